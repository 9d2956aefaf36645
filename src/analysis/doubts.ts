/** Warns about properties that may hold only by accident. These warnings are the same for searches and random runs. */

import { warning } from "../base/warning.ts";
import type { Span } from "../define/evaluate.ts";
import { isEnding, type Property, type Viewed, viewedBy } from "../define/property.ts";
import type { System } from "../define/system.ts";
import type { TrackedProperty } from "../engine/evaluation/evaluator.ts";
import type { Space } from "../engine/space.ts";
import { stateOf, type Values } from "../trace/interpret.ts";
import type { Value } from "../values/value.ts";
import { type Checked, emptyFieldsIn } from "./empty-fields.ts";
import { type Evaluation, RecordedReads } from "./recorded-reads.ts";
import { mistakesInView } from "./view-fields.ts";

/** An evaluation, with the values of its state or of both ends of its step. */
interface Example {
  readonly span: Span;
  readonly ends: readonly Values[];
}

/** A property that has not been violated, and a sample of the evaluations of its check or goal. */
export interface Sampled<State> {
  readonly property: Property<State>;
  readonly sample: readonly Example[];
}

/** Returns the evaluations that an evaluator has kept. There are none if the property has no evaluator. */
export function sampleIn<State>(space: Space<State>, tracked: TrackedProperty<State> | undefined): Example[] {
  return (tracked?.examples.all ?? []).map(({ span, ends }) => ({
    span,
    ends: ends.map((ids) => space.valuesOf(ids)),
  }));
}

export function doubtsAbout<State>(sampled: readonly Sampled<State>[], checked: Checked<State>): string[] {
  const properties = sampled.map(({ property }) => property);
  const evaluationsOf = evaluatingIn(checked.system);
  const ofReads = sampled
    .flatMap(partsOf)
    .flatMap(({ property, sample }) => doubtsAboutReads(property, evaluationsOf(sample), checked));
  return [
    ...new Set(ofReads),
    ...new Set(properties.flatMap(({ noticed = [] }) => [...noticed])),
    ...properties.flatMap(silentAssertions),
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

/** Shows all examples through the same two states, because building a view costs more than most evaluations. */
function evaluatingIn<State>(system: System<State>) {
  const values: [before: Value[], after: Value[]] = [[], []];
  const [before, after] = [stateOf(system, values[0]), stateOf(system, values[1])];
  return function* (sample: readonly Example[]): Generator<Evaluation> {
    for (const { span, ends } of sample) {
      for (const [at, end] of ends.entries()) Object.assign(values[at]!, end);
      yield { span, before, after: ends.length === 1 ? before : after };
    }
  };
}

function doubtsAboutReads<State>(
  property: Property<State>,
  sample: Iterable<Evaluation>,
  checked: Checked<State>,
): string[] {
  if (property.kind === "sometimes") return [];
  const own = viewedBy(property);
  const direct = "goal" in property ? { check: property.goal } : property;
  const viewed = withGoalAsCheck(own ?? ({ view: (state) => state, property: direct } as Viewed));
  const reads = new RecordedReads(property.name, viewed, sample);
  // After a partial search, a field of a view may be yet to appear.
  const ofView = own !== undefined && checked.valuesHad !== undefined ? mistakesInView(property.name, reads) : [];
  return [...ofView, ...emptyFieldsIn(property, viewed, reads, checked)];
}

/** The check of `recovers` reads the whole state, so only its goal can show a mistake. */
function withGoalAsCheck(viewed: Viewed): Viewed {
  const { recovery } = viewed.property;
  return recovery ? { ...viewed, property: { check: (view) => recovery.goal(view, recovery.down(view)) } } : viewed;
}

function silentAssertions<State>({ name, written }: Property<State>): string[] {
  if (!/\bconsole\.assert\(/.test(String(written))) return [];
  return [warning("unchecked-property", [name], `console.assert cannot make ${name} fail; use node:assert instead`)];
}

/** As in TLA+, an action that changes nothing is still a step, so no state in which it is enabled is terminal. */
function hiddenDeadlocks(property: string, { stuttering }: System<unknown>): string[] {
  const advice = "return undefined if it has nothing to do";
  return [...(stuttering?.() ?? [])]
    .sort()
    .map((action) =>
      warning(
        "hidden-deadlock",
        [action, property],
        `action ${action} can change nothing, which hides a deadlock from ${property}; ${advice}`,
      ),
    );
}
