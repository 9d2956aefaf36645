/** Puts a cluster under load and measures it. Each request writes 16 bytes to a random key. */

import { performance } from "node:perf_hooks";
import { setTimeout } from "node:timers/promises";
import type { Settings } from "../lib/main.ts";
import { cpuSecondsOf } from "../lib/process.ts";
import { median } from "../lib/statistics.ts";
import type { Client, Cluster } from "./cluster.ts";

export interface Workload {
  readonly clients: number;
  /** The number of outstanding requests per client. */
  readonly outstanding: number;
  /** Defaults to 1,024. */
  readonly keys?: number;
}

/** Writes to the key with the given number. */
export const putAt = (client: Client, key: number) => client.put(`${key >> 5}`, `${key % 32}`, "sixteen letters.");

export interface Figures {
  readonly perSecond: number;
  /** Latency in milliseconds: the median and the 99th percentile. */
  readonly median: number;
  readonly p99: number;
  /** CPU time per request in microseconds, summed over all servers. */
  readonly cpu: number;
}

/** Generates closed-loop load: each client keeps `outstanding` puts in flight until `isOver` returns true. */
async function load(
  cluster: Cluster,
  { clients, outstanding, keys = 1024 }: Workload,
  isOver: () => boolean,
  done: (time: number) => void,
) {
  const all = Array.from({ length: clients }, () => cluster.connect());
  await Promise.all(
    all.flatMap((client) =>
      Array.from({ length: outstanding }, async () => {
        while (!isOver()) {
          const since = performance.now();
          await putAt(client, Math.floor(keys * Math.random()));
          done(performance.now() - since);
        }
      }),
    ),
  );
  for (const client of all) client.close();
}

async function measure(cluster: Cluster, workload: Workload, seconds: number): Promise<Figures> {
  const begin = performance.now() + 200 * seconds;
  const end = begin + 1000 * seconds;
  const times: number[] = [];
  const loading = load(
    cluster,
    workload,
    () => performance.now() > end,
    (time) => {
      const now = performance.now();
      if (now > begin && now < end) times.push(time);
    },
  );
  await setTimeout(begin - performance.now());
  const before = cpuOf(cluster);
  await setTimeout(end - performance.now());
  const cpu = (cpuOf(cluster) - before) / times.length;
  await loading;
  times.sort((a, b) => a - b);
  const p99 = times[Math.floor(0.99 * times.length)] ?? Number.NaN;
  return { perSecond: times.length / seconds, median: median(times), p99, cpu };
}

/** Returns the CPU time of the servers so far, in microseconds. */
const cpuOf = ({ servers }: Cluster) => 1e6 * servers.reduce((sum, { pid }) => sum + cpuSecondsOf(pid), 0);

/** Generates load until the returned function is called, which resolves once the last request has been answered. */
export function startLoad(cluster: Cluster, workload: Workload, done: (time: number) => void = () => undefined) {
  let isOver = false;
  const loading = load(cluster, workload, () => isOver, done);
  return () => {
    isOver = true;
    return loading;
  };
}

/** Measures the clusters alternately, after warming up the JIT compiler. Returns each one's figures per round. */
export async function alternately(
  runs: readonly (readonly [Cluster, Workload])[],
  { runs: rounds = 5, seconds = 2 }: Settings,
): Promise<Figures[][]> {
  for (const [cluster, workload] of runs) await measure(cluster, workload, seconds);
  const figures = runs.map((): Figures[] => []);
  for (let round = 0; round < rounds; round++)
    for (const [at, [cluster, workload]] of runs.entries())
      figures[at]?.push(await measure(cluster, workload, seconds));
  return figures;
}
