/** Warns about properties that may hold only by accident. These warnings are the same for searches and random runs. */
import { isEnding, type Property, type Viewed, viewedBy } from "../define/property.ts";
import type { System } from "../define/system.ts";
import type { TrackedProperty } from "../engine/evaluation/evaluator.ts";
import type { Space } from "../engine/space.ts";
import { stateOf } from "../trace/interpret.ts";
import { type Checked, emptyFieldsIn } from "./empty-fields.ts";
import { type Evaluation, RecordedReads } from "./recorded-reads.ts";
import { mistakesInView } from "./view-fields.ts";

/** A property that has not been violated, and a sample of the evaluations of its check or goal. */
export interface Sampled<State> {
  readonly property: Property<State>;
  readonly sample: readonly Evaluation<State>[];
}

/** Returns the evaluations that an evaluator has kept. There are none if the property has no evaluator. */
export function sampleIn<State>(space: Space<State>, tracked: TrackedProperty<State> | undefined): Evaluation<State>[] {
  return (tracked?.examples.all ?? []).map(({ span, ends }) => {
    const states = ends.map((ids) => stateOf(space.system, space.valuesOf(ids)));
    return { span, before: states[0] as State, after: states.at(-1) as State };
  });
}

export function doubtsAbout<State>(sampled: readonly Sampled<State>[], checked: Checked<State>): string[] {
  const properties = sampled.map(({ property }) => property);
  return [
    ...new Set(sampled.flatMap(partsOf).flatMap((each) => doubtsAboutReads(each, checked))),
    ...properties.flatMap(({ noticed = [] }) => [...noticed]),
    ...properties.filter(isEnding).flatMap(({ name }) => hiddenDeadlocks(name, checked.system)),
  ];
}

/** Splits a conjunction of invariants, whose members are those of its parts in turn (property-list.ts). */
function partsOf<State>({ property, sample }: Sampled<State>): Sampled<State>[] {
  const parts = "parts" in property ? property.parts : undefined;
  if (parts === undefined) return [{ property, sample }];
  return parts.flatMap((part, at) => {
    const inPart = (member: number) => Math.ceil((member - at) / parts.length);
    const own = sample.map((each) => ({ ...each, span: { from: inPart(each.span.from), to: inPart(each.span.to) } }));
    return partsOf({ property: part, sample: own.filter(({ span }) => span.from < span.to) });
  });
}

function doubtsAboutReads<State>({ property, sample }: Sampled<State>, checked: Checked<State>): string[] {
  if (property.kind === "sometimes") return [];
  const own = viewedBy(property);
  const direct = "goal" in property ? { check: property.goal } : property;
  const viewed = own ?? ({ view: (state) => state, property: direct } as Viewed);
  const reads = new RecordedReads(property.name, viewed, sample);
  // After a partial search, a field of a view may be yet to appear.
  const ofView = own !== undefined && checked.valuesHad !== undefined ? mistakesInView(property.name, reads) : [];
  return [...ofView, ...emptyFieldsIn(property, viewed, reads, checked)];
}

/** As in TLA+, an action that changes nothing is still a step, so no state in which it is enabled is terminal. */
function hiddenDeadlocks(property: string, { stuttering }: System<unknown>): string[] {
  const advice = "return undefined if it has nothing to do";
  return [...(stuttering?.() ?? [])]
    .sort()
    .map((action) => `action ${action} can change nothing, which hides a deadlock from ${property}; ${advice}`);
}
