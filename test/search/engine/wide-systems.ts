/** Checks the search of wide systems against the oracle and against arithmetic. */
import * as fc from "fast-check";
import { expect } from "vitest";
import { StateSpace } from "../../../src/search/engine/state-space.ts";
import { naive } from "../../oracle/naive.ts";
import type { ExplicitSearch } from "../../support/search.ts";
import { counters } from "./counters.ts";
import { explored, fast, resultOf } from "./fast.ts";
import { propertiesOf, propertyPlans } from "./random-properties.ts";
import { type Components, looksAt, systemOf, widePlans } from "./random-systems.ts";

/** Whether a footprint has too many id bits for a directly indexed table. */
function isHashed({ space }: ExplicitSearch<Components>): boolean {
  const bitsOf = (reads: readonly number[]) =>
    reads.reduce((sum, each) => sum + (space.layout.width[each] as number), 0);
  return space.system.groups.some(({ reads }) => bitsOf(reads) > 20);
}

function isRepacked({ space }: ExplicitSearch<Components>): boolean {
  return new StateSpace(space.system).layout.width.join() !== space.layout.width.join();
}

export async function compareWideSystems(runs: number): Promise<void> {
  const seen = { repacked: 0, hashed: 0, severalWords: 0, manyComponents: 0 };
  const alike = fc.property(widePlans, propertyPlans, fc.constantFrom(1, 7, 512), (plan, properties, batch) => {
    const checked = propertiesOf(properties, looksAt(plan));
    const search = explored(systemOf(plan), checked, { batch, maxStates: 700 });
    const result = search.stoppedBy === undefined && search.visited.size < 700 ? resultOf(search) : undefined;
    fc.pre(result !== undefined);
    expect(result).toEqual(naive(systemOf(plan), checked));
    if (isRepacked(search)) seen.repacked++;
    if (isHashed(search)) seen.hashed++;
    if (search.space.layout.words > 1) seen.severalWords++;
    if (plan.domains.length > 31) seen.manyComponents++;
  });
  await fc.assert(alike, { numRuns: runs, seed: 4 });
  for (const times of Object.values(seen)) expect(times).toBeGreaterThan(runs / 8);
}

export function expectComputedCounts(ends: readonly number[]): void {
  const distinct = ends.reduce((product, end) => product * (end + 1), 1);
  const generated = 1 + ends.reduce((sum, end) => sum + (distinct / (end + 1)) * end, 0);
  const depth = 1 + ends.reduce((sum, end) => sum + end, 0);
  expect(fast(counters(ends))).toEqual({ distinct, generated, depth, terminal: 1, verdicts: {} });
}
