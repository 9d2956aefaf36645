/** Looks for a seeded bug of the replicated log with the default settings of `schedules`. */
import fc from "fast-check";
import { schedules } from "synod";
import { expect } from "vitest";
import { replicatedLog } from "../../models/replicated-log/index.ts";

export function expectSchedulesToFind(bug: string, seeds: readonly number[]): void {
  const found = seeds.filter((seed) => {
    const holding = fc.property(schedules(replicatedLog.configured(bug)), ({ holds }) => holds);
    return fc.check(holding, { seed, endOnFailure: true }).counterexample?.[0].failure !== undefined;
  });
  expect(2 * found.length).toBeGreaterThan(seeds.length);
}
