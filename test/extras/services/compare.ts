/**
 * Compares many interleavings. For example, this runs 1,000 cases from seed 7:
 *
 * `node --conditions=synod-source --import tsx test/extras/services/compare.ts 1000 7 "read committed"`
 *
 * All isolation levels are used if none is named.
 */
import * as fc from "fast-check";
import type { Level, Statement } from "../../../extras/services/store/rows.ts";
import { detailsOf } from "../../support/run-details.ts";
import { differenceIn, type Mode } from "./interleavings.ts";
import { startPostgres } from "./postgres.ts";
import { featuresOf, interleavings } from "./random-statements.ts";
import { RealStore } from "./real-store.ts";

const [count = "1000", seed = "1", level] = process.argv.slice(2);
/** Cases run concurrently because most of the time is spent waiting for replies. */
const SIDE_BY_SIDE = 8;

/** How often each feature occurred, and how often its statement had to wait for another client. */
const tally: Record<string, { occurred: number; waited: number }> = {};
function note(statement: Statement, mode: Mode, hasWaited: boolean): void {
  for (const feature of featuresOf(statement, mode)) {
    const { occurred, waited } = tally[feature] ?? { occurred: 0, waited: 0 };
    tally[feature] = { occurred: occurred + 1, waited: waited + Number(hasWaited) };
  }
}

const postgres = await startPostgres();
const startedAt = performance.now();
const runs = Array.from({ length: SIDE_BY_SIDE }, async (_, lane) => {
  const real = await RealStore.start(postgres, `t${lane}`);
  const property = fc.property(interleavings(level as Level | undefined), async (interleaving) => {
    const difference = await differenceIn(interleaving, real, { count: note });
    if (difference !== undefined) throw new Error(difference);
  });
  const numRuns = Math.ceil(Number(count) / SIDE_BY_SIDE);
  const details = await detailsOf(property, { numRuns, seed: Number(seed) * SIDE_BY_SIDE + lane });
  if (details.failed) {
    process.exitCode = 1;
    console.log((details.errorInstance as Error).message);
  }
  return details.numRuns;
});
const done = (await Promise.all(runs)).reduce((sum, each) => sum + each);
const seconds = ((performance.now() - startedAt) / 1000).toFixed(1);
console.log(`${level ?? "all levels"}, seed ${seed}: ${done} cases, ${seconds} s`);
console.table(Object.fromEntries(Object.entries(tally).sort()));
await postgres.stop();
