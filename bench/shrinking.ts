/**
 * Measures the shrinker. For every seeded bug that a single run can expose, it generates 20 failing runs of 100 to 300
 * steps and shrinks each one. It takes about 30 minutes of CPU time, which its worker processes share, and rewrites
 * reports/shrinking.md after every bug.
 *
 * Usage: `node --conditions=synod-source --import tsx bench/shrinking.ts [--traces 20] [--workers 2] [filter]`
 */
import { fork } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import { parseArgs } from "node:util";
import { basicPaxos } from "../models/basic-paxos/index.ts";
import { multiPaxos } from "../models/multi-paxos/index.ts";
import { check } from "../src/check/check.ts";
import type { Evaluable } from "../src/define/property.ts";
import type { Checkable, Model } from "../src/index.ts";
import { shrinkWith } from "../src/shrink/shrink.ts";
import { ignore, longRuns, SHORTEST } from "./long-runs.ts";
import { table } from "./markdown.ts";
import { REPORTS } from "./root.ts";

const { values: options, positionals } = parseArgs({
  options: { traces: { type: "string", default: "20" }, workers: { type: "string", default: "2" } },
  allowPositionals: true,
});
const TRACES = Number(options.traces);

/**
 * Overrides that enlarge the state space: more faults, requests, epochs and slots. The parameters that define the bug
 * are unchanged.
 */
const larger = {
  "basic-paxos": { epochs: 9, proposers: 3, learners: 2, nacks: true, network: "set", restarts: 9, duplications: 0 },
  "multi-paxos": {
    epochs: 9,
    slots: 9,
    requests: 9,
    resends: 9,
    retransmissions: 9,
    patient: "nobody",
    late: "consumed",
    restarts: 3,
    losses: 2,
    duplications: 9,
  },
} as const;
const CLIENTS = 3;

interface Row {
  readonly name: string;
  /** The number of runs that are random walks. The others are embedded failures. */
  readonly walked: number;
  /** The length of the shortest counterexample in the small space, found by exhaustive search. */
  readonly shortest: number;
  readonly before: readonly number[];
  readonly after: readonly number[];
  /** CPU time of each shrink, in seconds. */
  readonly seconds: readonly number[];
  readonly yardstick: number;
}

const cpu = () => {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1e6;
};

async function shortestIn(model: Checkable): Promise<number> {
  const name = model.expect?.violates;
  const { properties } = await check(model);
  return properties.find((each) => each.name === name)?.counterexample?.steps.length ?? Number.POSITIVE_INFINITY;
}

async function rowOf(model: Model, name: keyof typeof larger, bug: string): Promise<Row | undefined> {
  const small = model.configured(bug);
  const clients = Math.max(CLIENTS, Number(small.parameters.clients));
  const large = model.configured(bug, { ...larger[name], ...(name === "multi-paxos" && { clients }) });
  const property = large.properties.find((each) => each.name === small.expect?.violates);
  // A single run cannot violate a `possible` property.
  if (property === undefined || property.kind === "possible") return undefined;
  const shortest = await shortestIn(small);
  // The initial state already violates the property, so there is nothing to shrink.
  if (shortest === 0) return undefined;
  const { walked, hidden } = longRuns(small, large, property as Evaluable<unknown>, TRACES);
  const row = { before: [] as number[], after: [] as number[], seconds: [] as number[] };
  for (const failure of [...walked, ...hidden]) {
    // Use a fresh system so that no memoised transitions carry over from other runs.
    const model = { ...large, system: large.system.fresh() };
    const startedAt = cpu();
    // With the default time limit, the lengths would depend on the load of the machine.
    const shrunk = await shrinkWith(model, failure, { time: Number.POSITIVE_INFINITY }, ignore);
    row.seconds.push(cpu() - startedAt);
    row.before.push(failure.steps.length);
    row.after.push(shrunk?.steps.length ?? Number.NaN);
  }
  return { name: `${name}/${bug}`, walked: walked.length, shortest, yardstick: yardstick(), ...row };
}

/** Times a fixed workload in CPU seconds, to show how much the speed of a shared machine varies. */
function yardstick(): number {
  const startedAt = cpu();
  const counts = new Map<string, number>();
  for (let at = 0; at < 500_000; at++) {
    const text = `${Math.imul(at, 0x9e3779b1) % 50_000}`;
    counts.set(text, (counts.get(text) ?? 0) + 1);
  }
  return cpu() - startedAt;
}

/**
 * The length of the shortest known failing run, from either the exhaustive search of the small space or any shrunk run
 * in the large one.
 */
const optimumOf = ({ shortest, after }: Row) => Math.min(shortest, ...after);
const ratiosOf = (row: Row) => row.after.map((after) => after / optimumOf(row));

function median(values: readonly number[]): number {
  return values.toSorted((a, b) => a - b)[Math.floor(values.length / 2)] ?? Number.NaN;
}

const range = (values: readonly number[]) => {
  const least = Math.min(...values);
  const most = Math.max(...values);
  return least === most ? `${least}` : `${least}–${most}`;
};

function reportOf(all: readonly Row[]): string {
  const rows = all.filter(({ after }) => after.length > 0);
  const unseen = all.filter(({ after }) => after.length === 0).map(({ name }) => `\`${name}\``);
  const ratios = rows.flatMap(ratiosOf);
  const seconds = rows.flatMap((row) => row.seconds);
  const yardsticks = rows.map((row) => row.yardstick);
  const walked = rows.reduce((sum, row) => sum + row.walked, 0);
  const above = (limit: number) => ratios.filter((ratio) => ratio > limit).length;
  const worstRows = rows.filter((row) => median(ratiosOf(row)) > 1.1).map(({ name }) => `\`${name}\``);
  return `# Shrinking long failing runs

This report covers the seeded bugs of basic Paxos and Multi-Paxos that a single run can expose.
Each bug runs in a far larger state space than the one it is normally checked in: nine epochs and slots, nine requests
from three clients, and budgets for crashes, losses, duplicates and retransmissions. Violating steps are postponed until
a run has ${SHORTEST} steps, because most bugs would otherwise appear too early to test the shrinker.

Of these runs, ${walked} are random walks that hit the bug. Most bugs are rarely hit that late, so the other runs embed a
random failing run from the small space in a random run of the large one. A random step is inserted only if the embedded
run can still continue.

The optimum is the length of the shortest known failing run, from exhaustive search of the small space or from any of
the shrunk runs.

- **${ratios.length.toLocaleString("en-US")} runs of ${rows.length} bugs.** Shrunk length / optimum: median ${median(ratios).toFixed(2)}, worst ${Math.max(...ratios).toFixed(2)}; ${above(1)} above 1, ${above(1.1)} above 1.1, ${above(1.5)} above 1.5.
- Bugs with a median ratio above 1.1: ${worstRows.length === 0 ? "none" : worstRows.join(", ")}.${unseen.length === 0 ? "" : ` No long failing run was found for ${unseen.join(" or ")}.`}
- CPU seconds per shrink: median ${median(seconds).toFixed(2)}, worst ${Math.max(...seconds).toFixed(2)}; ${seconds.filter((each) => each > 1).length} above 1. A process shrinks many runs, so the JIT is warm, but no
  memoised transitions carry over between runs.
- A fixed workload, timed once per bug, took ${Math.min(...yardsticks).toFixed(2)} to ${Math.max(...yardsticks).toFixed(2)} s, median ${median(yardsticks).toFixed(2)}. This shows how much the speed of the machine varied.

${table(
  [
    { title: "bug", align: "left" },
    ...["runs", "walks", "before", "after", "optimum", "median ratio", "worst ratio", "median s", "worst s"].map(
      (title) => ({ title, align: "right" }) as const,
    ),
  ],
  rows.map((row) => [
    `\`${row.name}\``,
    `${row.after.length}`,
    `${row.walked}`,
    range(row.before),
    range(row.after),
    `${optimumOf(row)}${optimumOf(row) < row.shortest ? ` (${row.shortest})` : ""}`,
    median(ratiosOf(row)).toFixed(2),
    Math.max(...ratiosOf(row)).toFixed(2),
    median(row.seconds).toFixed(2),
    Math.max(...row.seconds).toFixed(2),
  ]),
)}

A number in parentheses is the optimum in the small space, shown when the large space has a shorter failing run.
${left === 0 ? "" : `\nThis report is incomplete: ${left} bugs have not been measured.\n`}`;
}

const [wanted = ""] = positionals;
const bugs = [["basic-paxos", basicPaxos] as const, ["multi-paxos", multiPaxos] as const]
  .flatMap(([name, model]) =>
    model.configurations
      .filter(({ set, expect }) => set !== undefined && "bug" in set && expect !== undefined)
      .map((bug) => ({ name, model: model as unknown as Model, bug: bug.name })),
  )
  .filter(({ name, bug }) => `${name}/${bug}`.includes(wanted));
/** The results in the order of `bugs`. A bug that has nothing to shrink has no row. */
const results: (Row | undefined)[] = [];
const waiting = [...bugs.keys()];
let left = bugs.length;

if (process.send === undefined) {
  await Promise.all(Array.from({ length: Number(options.workers) }, measureInWorker));
  if (wanted !== "") process.stdout.write(report());
} else {
  process.on("message", async (index: number) => {
    const { model, name, bug } = bugs[index] as (typeof bugs)[number];
    process.send?.({ row: await rowOf(model, name, bug) });
  });
}

/** Starts a worker process, and gives it one waiting bug after another. */
async function measureInWorker(): Promise<void> {
  const worker = fork(fileURLToPath(import.meta.url), process.argv.slice(2), { serialization: "advanced" });
  worker.on("exit", (code) => {
    if (code !== 0) throw new Error("a worker process has failed");
  });
  for (let index = waiting.shift(); index !== undefined; index = waiting.shift()) {
    worker.send(index);
    const [{ row }] = (await once(worker, "message")) as [{ row: Row | undefined }];
    results[index] = row;
    left--;
    if (row !== undefined) process.stderr.write(`${row.name} ${row.after.join(" ")}\n`);
    if (wanted === "") write();
  }
  worker.disconnect();
}

function report(): string {
  return reportOf(results.filter((row) => row !== undefined));
}

function write(): void {
  mkdirSync(REPORTS, { recursive: true });
  writeFileSync(join(REPORTS, "shrinking.md"), report());
}
