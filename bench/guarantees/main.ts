/**
 * Measures `replicatedStateMachine`. `bugs` and `sound` check the configurations of replicated-log and raft with the
 * five guarantees alone, and `cost` compares the starter with and without its history.
 */

import { actorSystem, type CheckResult, check, type Model, simulate } from "synod";
import { raft } from "../../models/raft/index.ts";
import { replicatedLog } from "../../models/replicated-log/index.ts";
import { log, nodesAndFaults } from "../../starter/replication/log.ts";
import { matching } from "../lib/arguments.ts";
import { BenchFailure } from "../lib/failure.ts";
import { main, type Settings } from "../lib/main.ts";
import { table } from "../lib/markdown.ts";
import { cpuSeconds } from "../lib/process.ts";
import { isSafetyBug } from "../lib/seeded-bugs.ts";
import { median } from "../lib/statistics.ts";

const violatedIn = ({ properties }: CheckResult) =>
  properties.filter(({ status }) => status === "violated").map(({ name }) => name);

/** Only a verdict of "held" shows that there is no violation within the bounds. */
const outcomeOf = ({ verdict, inconclusive }: CheckResult) =>
  verdict === "inconclusive" ? `inconclusive (${inconclusive?.kind})` : verdict;

const CONFIGURATIONS = [replicatedLog as Model, raft as Model].flatMap((model) =>
  model.configurations.map((each) => ({ ...each, model, label: `${model.modelName}/${each.name}` })),
);

/** A bug whose own bounds end before it has changed a decision is also looked for in the large configuration. */
async function bugs({ row, seconds: time = 10 }: Settings): Promise<void> {
  const rows: string[][] = [];
  const seeded = CONFIGURATIONS.filter(({ model, name }) => isSafetyBug(model.configured(name)));
  for (const { model, name, label, set = {} } of matching(row, seeded, ({ label }) => label)) {
    const result = await check(model.configured(name, { facts: true }), { time, statistics: false });
    const found = violatedIn(result);
    const within = found.length > 0 ? found.join(", ") : outcomeOf(result);
    const { bug, extension, members, syncs } = set as Record<string, string | undefined>;
    const kept = Object.entries({ bug, extension, members, syncs }).filter(([, value]) => value !== undefined);
    const large = model.configured("large", { ...Object.fromEntries(kept), servers: 3, facts: true });
    const { failures } = found.length > 0 ? { failures: [] } : await simulate(large, { seed: 1, runs: 1e6, time });
    rows.push([`\`${label}\``, within, found.length > 0 ? "" : (failures[0]?.counterexample.property ?? "not found")]);
    console.error(rows.at(-1)?.join("  "));
  }
  console.log(table(["seeded bug", "within its bounds", "in random runs of `large` with 3 servers"], rows));
}

async function sound({ row, seconds: time = 10 }: Settings): Promise<void> {
  const counts: Record<string, number> = { held: 0, violated: 0 };
  const unseeded = CONFIGURATIONS.filter(({ expect }) => expect === undefined);
  for (const { model, name, label } of matching(row, unseeded, ({ label }) => label)) {
    const result = await check(model.configured(name, { facts: true }), { time, statistics: false });
    const outcome = outcomeOf(result);
    counts[outcome] = (counts[outcome] ?? 0) + 1;
    for (const { counterexample } of result.properties)
      if (counterexample) console.error(label, counterexample.evidence.message);
  }
  console.log(table(Object.keys(counts), [Object.values(counts).map(String)]));
}

async function cost({ runs = 5 }: Settings): Promise<void> {
  const rows: string[][] = [];
  for (const restarts of [0, 1]) {
    const full = log({ restarts });
    const liveness = full.properties.filter(({ name }) => name === "every-request-is-answered");
    const bare = { ...full, system: actorSystem(nodesAndFaults(full.parameters as never)), properties: liveness };
    const sides = [full, bare].map((model) => ({ model, states: 0, seconds: [] as number[] }));
    for (let run = 0; run < runs; run++)
      for (const side of sides) {
        const before = cpuSeconds();
        const result = await check(side.model, { engine: "explicit" });
        if (result.verdict !== "held") throw new BenchFailure(`the starter's verdict is ${outcomeOf(result)}`);
        side.states = result.distinct;
        side.seconds.push(cpuSeconds() - before);
      }
    const [a, b] = sides.map(({ states, seconds }) => [states, median(seconds)] as const);
    if (a === undefined || b === undefined) continue;
    const both = ([states, seconds]: typeof a) => `${states.toLocaleString("en")} in ${seconds.toFixed(2)} s`;
    rows.push([`restarts=${restarts}`, both(a), both(b), (a[0] / b[0]).toFixed(2), (a[1] / b[1]).toFixed(2)]);
  }
  console.log(table(["starter", "with the history", "without", "states", "CPU time"], rows));
}

await main({ bugs, sound, cost }, { bugs: ["row", "seconds"], sound: ["row", "seconds"], cost: ["runs"] });
