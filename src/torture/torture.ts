/**
 * Torture of a system of hosts: clients use it while its servers are killed, paused, cut off from each other and lose
 * power. The replies to clients are judged here; the steps of the servers are in their journals, to be followed.
 */
import { setMaxListeners } from "node:events";
import { performance } from "node:perf_hooks";
import { setTimeout as wait } from "node:timers/promises";
import { SynodError } from "../errors.ts";
import type { Torturable, Used } from "../host/torturable.ts";
import { Random, SEEDS, seedOfRun } from "../simulate/random.ts";
import { type Fault, faultsFrom } from "./faults.ts";
import { startServers } from "./servers.ts";

export interface TortureOptions {
  /** The module that exports the system, which each server loads. */
  readonly file: string;
  /** The folder for the journals. */
  readonly folder: string;
  readonly servers: number;
  readonly clients: number;
  readonly seed: number;
  /** Seconds. */
  readonly time: number;
  /** Ends it early. */
  readonly signal: AbortSignal;
  /** Concurrent sequences of faults; by default those of the seed. */
  readonly faults?: readonly Iterable<Fault>[];
}

export interface Tortured {
  readonly seconds: number;
  /** The faults so far, in the order of their ends. */
  readonly faults: readonly Fault[];
  readonly used?: Omit<Used, "judge"> & ReturnType<Used["judge"]>;
  /** Set if a server has ended unexpectedly, or hangs. */
  readonly failure?: string;
}

/** Throws SYN006 if a server does not start at all. */
export async function torture(system: Torturable, options: TortureOptions): Promise<Tortured> {
  const { file, folder, servers: count, clients, seed, time } = options;
  const over = new AbortController();
  const signal = AbortSignal.any([options.signal, over.signal]);
  // Each client and each fault has a listener.
  setMaxListeners(0, signal);
  let failure: string | undefined;
  const end = (what?: string) => {
    failure ??= what;
    over.abort();
  };
  const faults: Fault[] = [];
  const servers = await startServers(file, folder, count, end);
  if (failure !== undefined) {
    await servers.close();
    throw new SynodError("badDefinition", `${failure}, at its first start`);
  }
  const begun = performance.now();
  /** Returns early if the torture ends. */
  const pause = (milliseconds: number) => wait(milliseconds, undefined, { signal }).catch(() => undefined);
  const ended = pause(1000 * time).then(() => end());
  const strikes = (options.faults ?? faultsFrom(seed, count)).map(async (planned, at) => {
    const random = new Random(seed + 2 + at);
    for (const fault of planned) {
      await pause(fault.after);
      if (signal.aborted) return;
      const mend = await servers.inflict(fault, random);
      await pause(fault.lasts);
      await mend();
      faults.push(fault);
    }
  });
  let used: Used | undefined;
  let seconds: number;
  try {
    const usage = { servers: servers.endpoints, clients: sourcesFrom(seed, clients), signal };
    [used] = await Promise.all([system.use?.(usage), ended]);
    seconds = (performance.now() - begun) / 1000;
  } finally {
    end();
    await Promise.all(strikes);
    await servers.close();
  }
  const judged = used && { used: { ...used, ...used.judge() } };
  return { seconds, faults, ...judged, ...(failure !== undefined && { failure }) };
}

function sourcesFrom(seed: number, count: number): (() => number)[] {
  return Array.from({ length: count }, (_, at) => {
    const random = new Random(seedOfRun(seed, at));
    return () => random.below(SEEDS) / SEEDS;
  });
}
