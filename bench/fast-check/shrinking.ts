/** Measures the traces that `fc.assert` prints for seeded bugs, against the shortest known counterexamples. */
import { readFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { models } from "../../models/index.ts";
import { type Checkable, type Run, schedules } from "../../src/index.ts";
import { table } from "../markdown.ts";
import { cpuSeconds } from "../random/large.ts";
import { median } from "../random/seeds.ts";
import { REPORTS } from "../root.ts";

const RUNS = 5000;

/**
 * The bugs, and overrides that make their runs longer. They add only requests and faults, and no nodes, so the shortest
 * counterexample of the bug's own configuration is still a run.
 */
const BUGS = [
  {
    model: "basic-paxos",
    set: { epochs: 6, restarts: 3 },
    bugs: ["no-promise-guard", "ignore-promised-values", "stale-promise", "lose-vote", "adopt-lowest"],
  },
  {
    model: "replicated-log",
    set: { requests: 3, timeouts: 6, restarts: 2, losses: 2, duplications: 2 },
    bugs: ["votes-not-guarded", "reports-nothing", "adopts-any-vote", "executes-again", "votes-not-on-disk"],
  },
  {
    model: "multi-paxos",
    set: { epochs: 6, slots: 4, requests: 4, restarts: 2 },
    bugs: ["lose-promise", "commit-own-value", "noop-overwrites", "adopt-lowest", "snapshot-no-cache", "amnesia"],
  },
  { model: "raft", set: {}, bugs: ["vote-not-durable", "votes-for-anybody"] },
  { model: "leader-election", set: {}, bugs: ["timeout-fixed", "duel-without-patience"] },
];

/** The length of each bug's shortest counterexample, as `synod mutants` found it by searching its own configuration. */
const searched = new Map(
  Array.from(
    readFileSync(join(REPORTS, "mutants.md"), "utf8").matchAll(/^\| `(\S+)` \| \S+ \| (\d+) \|/gm),
    ([, name, steps]) => [name, Number(steps)],
  ),
);

/** Returns the length of the first failing run and of the reported one, and the CPU time in between. */
function measured(model: Checkable, seed: number) {
  let first: { readonly before: number; readonly at: number } | undefined;
  const holds = (run: Run<unknown>) => {
    if (run.failure !== undefined) first ??= { before: run.failure.steps.length, at: cpuSeconds() };
    return run.holds;
  };
  const { counterexample } = fc.check(fc.property(schedules(model), holds), { seed, numRuns: RUNS });
  if (first === undefined || counterexample === null) return [];
  return [{ before: first.before, after: counterexample[0].events.length, seconds: cpuSeconds() - first.at }];
}

export function measureShrinking(seeds: number, row: RegExp): void {
  const rows: string[][] = [];
  const ratios: number[] = [];
  for (const { model, set, bugs } of BUGS)
    for (const bug of bugs.filter((each) => row.test(`${model}/${each}`))) {
      const name = `${model}/${bug}`;
      const defined = models.find((each) => each.modelName === model);
      const known = searched.get(name);
      if (defined === undefined || known === undefined) throw new Error(`there is no seeded bug ${name}`);
      const whole = defined.configured(bug, set);
      // Other properties may fail sooner, so keep only the one that the known length refers to.
      const expected = defined.configured(bug).expect?.violates;
      const properties = whole.properties.filter((each) => each.name === expected);
      if (properties.length === 0) throw new Error(`${name} has no property ${expected}`);
      const found = Array.from({ length: seeds }, (_, at) => measured({ ...whole, properties }, at + 1)).flat();
      const all = (field: "before" | "after" | "seconds") => found.map((each) => each[field]);
      const shortest = Math.min(known, ...all("after"));
      const ratio = median(all("after")) / shortest;
      // A bug that no seed finds must not improve the result.
      ratios.push(found.length === 0 ? Number.POSITIVE_INFINITY : ratio);
      const lengths = [all("before").join(", "), all("after").join(", "), `${shortest}`];
      rows.push([`\`${name}\``, ...lengths, ratio.toFixed(2), median(all("seconds")).toFixed(1)]);
      process.stderr.write(`${rows.at(-1)?.join(" | ")}\n`);
    }

  const titles = ["generated", "printed", "shortest known", "median ratio", "CPU s to shrink"];
  const columns = titles.map((title) => ({ title, align: "right" }) as const);
  console.log(table([{ title: "bug", align: "left" }, ...columns], rows));
  console.log(
    `\nPrinted length / shortest known over ${ratios.length} bugs: median ${median(ratios).toFixed(2)}, worst ${Math.max(...ratios).toFixed(2)}.`,
  );
}
