/** The parts that measure how a server comes back. */
import type { ChildProcess } from "node:child_process";
import { join } from "node:path";
import { performance } from "node:perf_hooks";
import { setTimeout } from "node:timers/promises";
import { type Cluster, killAll, leaderOf, SERVERS, stop } from "./cluster.ts";
import { putAt, startLoad } from "./load.ts";
import { printHead, printRow, type Settings, spreadOf } from "./part.ts";
import { startSynod } from "./synod.ts";

const VALUE = "x".repeat(100_000);
/** How long a follower may take to catch up, in milliseconds. */
const TIMEOUT = 60_000;

/** Adds about this many megabytes to the state, under keys that the load does not overwrite. */
async function fill(cluster: Cluster, megabytes: number): Promise<void> {
  const client = cluster.connect();
  await putAt(client, 0);
  for (let key = 0; key * VALUE.length < 1e6 * megabytes; key++) await client.put("large", `${key}`, VALUE);
  client.close();
}

/** Compares the start of a leader that was killed under load with its next start, which follows a clean close. */
export async function starts({ folder, megabytes, rounds, load }: Settings): Promise<void> {
  printHead("Added state, MB", "Start after kill -9, ms", "Start after close()");
  for (const size of new Set([0, megabytes])) {
    const cluster = await startSynod(join(folder, `${size}`));
    await fill(cluster, size);
    const killed: number[] = [];
    const closed: number[] = [];
    for (let round = 0; round < rounds; round++) {
      const end = startLoad(cluster, { clients: 10, outstanding: 8 });
      await setTimeout(1000 * load);
      const self = await leaderOf(cluster);
      await stop(cluster.servers[self] as ChildProcess);
      await end();
      killed.push(await cluster.restart(self));
      await stop(cluster.servers[self] as ChildProcess, "SIGTERM");
      closed.push(await cluster.restart(self));
    }
    printRow(size, spreadOf(killed), spreadOf(closed));
    await killAll();
  }
}

/** Measures the return of a follower that has missed so much that it needs a snapshot. */
export async function returning({ folder, megabytes, load }: Settings): Promise<void> {
  const cluster = await startSynod(folder, { hasProxies: true });
  await fill(cluster, megabytes);
  const leader = await leaderOf(cluster);
  const follower = (leader + 1) % SERVERS.length;
  const executedBy = async (self: number) => (await cluster.statusOf(self)).executed;
  await stop(cluster.servers[follower] as ChildProcess, "SIGTERM");
  let slowest = 0;
  const end = startLoad(cluster, { clients: 4, outstanding: 1 }, (time) => {
    slowest = Math.max(slowest, time);
  });
  await setTimeout(1000 * load);
  const before = { slowest, bytes: cluster.received[follower] ?? 0, time: performance.now() };
  slowest = 0;
  await cluster.restart(follower);
  let hasCaughtUp = false;
  while (!hasCaughtUp && performance.now() < before.time + TIMEOUT) {
    const target = await executedBy(leader);
    await setTimeout(100);
    hasCaughtUp = (await executedBy(follower)) >= target;
  }
  const took = hasCaughtUp ? ((performance.now() - before.time) / 1000).toFixed(1) : "did not catch up";
  // Include any further snapshots that are already on their way.
  await setTimeout(2000);
  await end();
  const received = ((cluster.received[follower] ?? 0) - before.bytes) / 1e6;
  printHead("State, MB", "Received, MB", "Return, s", "Slowest reply before, ms", "Slowest reply during the return");
  printRow(megabytes, received.toFixed(1), took, before.slowest.toFixed(0), slowest.toFixed(0));
}
