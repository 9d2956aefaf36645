/** Compares the time of a failover with that of etcd. Every measurement gets a new cluster. */

import type { ChildProcess } from "node:child_process";
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { performance } from "node:perf_hooks";
import { setTimeout } from "node:timers/promises";
import { matching } from "../lib/arguments.ts";
import type { Settings } from "../lib/main.ts";
import { table } from "../lib/markdown.ts";
import { medianAndRange } from "../lib/units.ts";
import { type Cluster, killAll, leaderOf, stop } from "./cluster.ts";
import { startEtcd } from "./etcd.ts";
import { startLoad } from "./load.ts";
import { startSynod } from "./synod.ts";

/** Returns functions that start a Synod cluster and an etcd cluster. */
function startersOf(folder: string): (() => Promise<Cluster>)[] {
  const fresh = () => mkdtempSync(join(folder, "cluster-"));
  return [() => startSynod(fresh()), () => startEtcd(fresh(), { retries: true })];
}

/** Measures the gap in service after the leader receives a signal. */
export async function failover({ folder, row, runs = 3 }: Settings): Promise<void> {
  const rows: string[][] = [];
  for (const signal of matching(row, ["SIGKILL", "SIGSTOP", "SIGTERM"] as const)) {
    const gaps: number[][] = [[], []];
    for (let round = 0; round < runs; round++)
      for (const [at, start] of startersOf(folder).entries()) {
        gaps[at]?.push(await gapAfter(signal, await start()));
        await killAll();
      }
    rows.push([signal, ...gaps.map(medianAndRange)]);
  }
  console.log(table(["Signal to the leader", "Synod, gap in ms", "etcd"], rows));
}

/** Returns the longest time between two replies to one client, from the signal until service is steady again. */
async function gapAfter(signal: NodeJS.Signals, cluster: Cluster): Promise<number> {
  const replies: number[] = [];
  const end = startLoad(cluster, { clients: 1, outstanding: 1 }, () => replies.push(performance.now()));
  while (replies.length === 0) await setTimeout(10);
  // The random part keeps the signal from always falling at the same point between two heartbeats.
  await setTimeout(300 + 300 * Math.random());
  const leader = cluster.servers[await leaderOf(cluster)] as ChildProcess;
  replies.splice(0, replies.length - 1);
  if (signal === "SIGSTOP") leader.kill(signal);
  else await stop(leader, signal);
  await setTimeout(500);
  await end();
  return replies.reduce((most, time, at) => Math.max(most, time - (replies[at - 1] ?? time)), 0);
}
