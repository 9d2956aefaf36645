/** The parts that compare the stability of leadership with that of etcd. Every measurement gets a new cluster. */
import type { ChildProcess } from "node:child_process";
import { mkdtempSync } from "node:fs";
import { join } from "node:path";
import { performance } from "node:perf_hooks";
import { setTimeout } from "node:timers/promises";
import { type Cluster, killAll, leaderOf, SERVERS, stop } from "./cluster.ts";
import { startEtcd } from "./etcd.ts";
import { putAt, startLoad } from "./load.ts";
import { printHead, printRow, type Settings, spreadOf } from "./part.ts";
import { startSynod } from "./synod.ts";

/** Returns functions that start a Synod cluster and an etcd cluster. */
function startersOf({ folder, etcd }: Settings, hasProxies: boolean): (() => Promise<Cluster>)[] {
  const fresh = () => mkdtempSync(join(folder, "cluster-"));
  return [() => startSynod(fresh(), { hasProxies }), () => startEtcd(etcd, fresh(), { hasProxies, retries: true })];
}

/** Measures the gap in service after the leader receives a signal. */
export async function failover(settings: Settings): Promise<void> {
  printHead("Signal to the leader", "Synod, gap in ms", "etcd");
  for (const signal of ["SIGKILL", "SIGSTOP", "SIGTERM"] as const) {
    const gaps: number[][] = [[], []];
    for (let round = 0; round < settings.rounds; round++)
      for (const [at, start] of startersOf(settings, false).entries()) {
        gaps[at]?.push(await gapAfter(signal, await start()));
        await killAll();
      }
    printRow(signal, ...gaps.map(spreadOf));
  }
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

/** Counts elections while a follower is cut off from the leader, or from both other servers. */
export async function elections(settings: Settings): Promise<void> {
  printHead(`For ${settings.watch} s`, "Synod", "etcd");
  for (const isIsolated of [false, true]) {
    const clusters: Cluster[] = [];
    for (const start of startersOf(settings, true)) clusters.push(await start());
    const cells = await Promise.all(clusters.map((cluster) => electionsIn(cluster, isIsolated, settings.watch)));
    printRow(isIsolated ? "One follower unreachable" : "One link cut", ...cells);
    await killAll();
  }
}

/** An election is a new epoch at any server, whether or not it produces a leader. A pre-vote does not count. */
async function electionsIn(cluster: Cluster, isIsolated: boolean, seconds: number): Promise<string> {
  const client = cluster.connect();
  await putAt(client, 0);
  await setTimeout(1000);
  const leader = await leaderOf(cluster);
  const [follower = 0, third = 0] = SERVERS.filter((self) => self !== leader);
  const epochs = new Set<number>();
  const look = async () => {
    for (const self of SERVERS) epochs.add((await cluster.statusOf(self)).epoch);
  };
  await look();
  const before = epochs.size;
  cluster.cut(leader, follower);
  if (isIsolated) cluster.cut(third, follower);
  const end = performance.now() + 1000 * seconds;
  let replies = 0;
  const use = async () => {
    while (performance.now() < end) {
      await putAt(client, replies % 1024);
      replies++;
      await setTimeout(10);
    }
  };
  // Not awaited, because a cluster that has stopped serving must still get a result.
  use().catch(() => undefined);
  while (performance.now() < end) await setTimeout(100).then(look);
  client.close();
  return `${epochs.size - before} elections, ${replies} replies`;
}
