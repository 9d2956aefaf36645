/** Warns about properties that may hold only by accident. These warnings are the same for searches and random runs. */
import { isEnding, type Property } from "../define/property.ts";
import type { System } from "../define/system.ts";
import { type Checked, emptyFieldsIn } from "./empty-fields.ts";

/** Returns the warnings about properties that have not been violated. */
export function doubtsAbout<State>(properties: readonly Property<State>[], checked: Checked<State>): string[] {
  return [
    ...emptyFieldsIn(properties, checked),
    ...properties.flatMap(({ noticed = [] }) => [...noticed]),
    ...properties.filter(isEnding).flatMap(({ name }) => hiddenDeadlocks(name, checked.system)),
  ];
}

/** As in TLA+, an action that changes nothing is still a step, so no state in which it is enabled is terminal. */
function hiddenDeadlocks(property: string, { stuttering }: System<unknown>): string[] {
  const advice = "return undefined if it has nothing to do";
  return [...(stuttering?.() ?? [])]
    .sort()
    .map((action) => `action ${action} can change nothing, which hides a deadlock from ${property}; ${advice}`);
}
