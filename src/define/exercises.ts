/** Divides the actions that must be enabled among the configurations of a model. */
import { requireKnown } from "./names.ts";

interface Exercising {
  readonly exercises?: readonly string[];
  readonly expect?: object;
  readonly full?: boolean;
  readonly simulateOnly?: boolean;
}

/** Only a configuration that a plain `synod check` searches to its end can relieve the others of an action. */
const isRoutine = ({ full, simulateOnly, expect }: Exercising) => !full && !simulateOnly && !expect;

/** Returns the actions that only other configurations must enable. Throws SYN006 if one of `own` does not exist. */
export function exercisedElsewhere(
  label: string,
  actions: readonly string[],
  own: readonly string[],
  configurations: readonly Exercising[],
): string[] {
  for (const action of own) requireKnown(`${label} exercises`, action, actions);
  const listed = configurations.filter(isRoutine).flatMap(({ exercises = [] }) => exercises);
  return actions.filter((action) => listed.includes(action) && !own.includes(action));
}
