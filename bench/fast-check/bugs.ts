/** Counts the seeds with which a test of `schedules` finds each seeded bug of replicated-log, in built checkouts. */
import fc from "fast-check";
import type * as Synod from "../../src/index.ts";
import { columnsOf, table } from "../markdown.ts";
import { cpuSeconds } from "../random/large.ts";
import { builtIn, modelIn, versionIn } from "../random/version.ts";
import { ROOT } from "../root.ts";

const FLAGSHIP = "replicated-log";

interface Tally {
  found: number;
  seconds: number;
}

async function tallyOf(root: string, bug: string, seeds: readonly number[], numRuns: number): Promise<Tally> {
  const { schedules }: typeof Synod = await builtIn(root, "synod.js");
  const model = modelIn(await versionIn(root), FLAGSHIP);
  const start = cpuSeconds();
  // Runs do not depend on earlier ones, so the seeds can share the memoised steps.
  const property = fc.property(schedules(model.configured(bug)), ({ holds }) => holds);
  const found = seeds.filter((seed) => fc.check(property, { seed, numRuns, endOnFailure: true }).failed).length;
  return { found, seconds: cpuSeconds() - start };
}

const cellsOf = ({ found, seconds }: Tally) => [`${found}`, seconds.toFixed(1)];

export async function countBugs(roots: readonly string[], seeds: readonly number[], runs: number, row: RegExp) {
  const { configurations } = modelIn(await versionIn(ROOT), FLAGSHIP);
  const bugs = configurations.filter(({ name, expect }) => expect !== undefined && row.test(name));
  const checkouts = roots.map((root) => ({ root, found: 0, seconds: 0 }));
  const rows: string[][] = [];
  for (const { name } of bugs) {
    const cells = [name];
    for (const checkout of checkouts) {
      const tally = await tallyOf(checkout.root, name, seeds, runs);
      checkout.found += tally.found;
      checkout.seconds += tally.seconds;
      cells.push(...cellsOf(tally));
    }
    rows.push(cells);
    console.error(cells.join(" | "));
  }
  const titles = roots.flatMap((root) => [root === ROOT ? "found here" : "by the other version", "CPU s"]);
  const total = [`all ${bugs.length * seeds.length} tests`, ...checkouts.flatMap(cellsOf)];
  console.log(table(columnsOf(`${seeds.length} tests of ${runs} runs each`, ...titles), [...rows, total]));
}
