/** Looks for a seeded bug of the replicated log with the default settings of `schedules`. */
import * as fc from "fast-check";
import { schedules } from "synod";
import { expect } from "vitest";
import { replicatedLog } from "../../../models/replicated-log/index.ts";
import { detailsOf } from "../../support/run-details.ts";

export async function expectSchedulesToFind(bug: string, seeds: readonly number[]): Promise<void> {
  let found = 0;
  const holding = fc.property(schedules(replicatedLog.configured(bug)), ({ holds }) => holds);
  for (const seed of seeds) {
    if ((await detailsOf(holding, { seed, endOnFailure: true })).counterexample?.[0].failure !== undefined) found++;
    // The remaining seeds cannot undo a majority.
    if (2 * found > seeds.length) break;
  }
  expect(2 * found).toBeGreaterThan(seeds.length);
}
