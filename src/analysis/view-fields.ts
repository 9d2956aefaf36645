/**
 * Detects mistakes in the views passed to `over`: a view that returns undefined, and a property that reads a field
 * which the view provides under a similar name. Such a property compares against `undefined` and usually holds by
 * accident.
 */
import { type Property, viewedBy } from "../define/property.ts";
import type { Evaluator } from "../engine/evaluation/evaluator.ts";
import type { Search } from "../engine/search.ts";
import { stateOf } from "../trace/interpret.ts";
import { RecordedReads } from "./recorded-reads.ts";

/** The number of states on which every property is examined, and the number used to confirm a suspected mistake. */
export const EXAMINED = 2;
const CONFIRMED = 64;

/** Returns a warning for each mistake. `sample` returns at most a given number of reachable states. */
export function mistakesInViews<State>(evaluator: Evaluator<State>, sample: (most: number) => State[]): string[] {
  const examined = sample(EXAMINED);
  return evaluator.properties.flatMap(({ property }) => {
    if (mistakesIn(property, examined).length === 0) return [];
    return mistakesIn(property, sample(CONFIRMED));
  });
}

/** Returns evenly spaced states, ending with the last one. */
export function sampleOf<State>({ space, visited, coverage }: Search<State>, most: number): State[] {
  const { layout, system } = space;
  const count = Math.min(most, coverage.distinct);
  return Array.from({ length: count }, (_, at) => {
    const state = Math.ceil(((at + 1) * coverage.distinct) / count) - 1;
    return stateOf(system, space.valuesOf(layout.unpack(visited.rows, state * layout.words)));
  });
}

function mistakesIn<State>(property: Property<State>, states: readonly State[]): string[] {
  const viewed = viewedBy(property);
  if (viewed === undefined || states.length === 0) return [];
  const { name } = property;
  const reads = new RecordedReads(name, viewed, states);
  if (reads.views.every((view) => view === undefined)) return [`the view of property ${name} returns undefined`];
  return reads.misspelled.map(([field, meant]) => `property ${name} reads ${field}, but its view has ${meant} instead`);
}
