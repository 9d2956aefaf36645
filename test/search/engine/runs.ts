/** Runs a search to completion and returns its states, paths and verdicts. */
import * as fc from "fast-check";
import { canonicalText, type Property, type System } from "synod";
import { ExplicitSearch, resolveLimits } from "../../support/search.ts";

const LARGEST = 10_000;

export function run<State>(system: System<State>, properties: readonly Property<State>[], maxDepth: number) {
  const limits = resolveLimits({ maxStates: LARGEST, maxDepth });
  const search = new ExplicitSearch(system, properties, { limits, until: ["what never happens"] });
  while (!search.isDone) search.run(1000);
  // The exact point at which a limit stops a search depends on the number of pending successors.
  if (search.stoppedBy !== undefined && search.stoppedBy !== "depth") fc.pre(false);
  const { space, visited } = search;
  const { rows, parents, size } = visited;
  // Compare by value, because ids depend on how the states are stored.
  const stateAt = (state: number) => space.toValues(space.layout.unpack(rows, state * space.layout.words));
  const verdicts = search.evaluator.properties.map(({ property, decidedAt }) => [property.name, decidedAt]);
  return [
    search.coverage,
    Array.from({ length: size }, (_, state) => canonicalText(stateAt(state))),
    Array.from(parents.subarray(0, size)),
    verdicts,
  ];
}
