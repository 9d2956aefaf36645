/**
 * Runs a torture test: clients use a hosted system while its servers are killed, paused and partitioned, and lose their
 * power or their disks. Client replies are checked here. The servers' steps are journaled for later trace validation.
 */
import { setMaxListeners } from "node:events";
import { performance } from "node:perf_hooks";
import { setTimeout as wait } from "node:timers/promises";
import { deriveRunSeed, Random, recordCurrentModel, SEED_LIMIT, SynodError } from "../../internal.ts";
import type { Torturable, Used } from "../host/torturable.ts";
import { type Fault, faultsFrom, isLoss } from "./faults.ts";
import { startServers, TIMEOUT } from "./servers.ts";

export interface TortureOptions {
  /** The module that exports the system, which each server loads. */
  readonly file: string;
  /** The directory for the journals. */
  readonly folder: string;
  readonly servers: number;
  readonly clients: number;
  readonly seed: number;
  /** The duration in seconds. */
  readonly time: number;
  /** Stops the test early when aborted. */
  readonly signal: AbortSignal;
  /** Fault sequences to run concurrently. By default they are generated from the seed. */
  readonly faults?: readonly Iterable<Fault>[];
}

export interface Tortured {
  readonly seconds: number;
  /** The injected faults, in the order in which they ended. */
  readonly faults: readonly Fault[];
  readonly used?: Omit<Used, "judge"> & ReturnType<Used["judge"]>;
  /** Present if a server exited unexpectedly, hung, started with a damaged folder or did not recover. */
  readonly failure?: string;
}

/** How often to check whether a server has recovered, in milliseconds. */
const POLL = 20;

/** Runs the test. Throws SYN006 if a server fails to start the first time. */
export async function torture(system: Torturable, options: TortureOptions): Promise<Tortured> {
  const { file, folder, servers: count, clients, seed, time } = options;
  const over = new AbortController();
  const signal = AbortSignal.any([options.signal, over.signal]);
  // Every client and every fault adds a listener.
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
    throw new SynodError("badDefinition", `${failure} (on its first start)`);
  }
  const begun = performance.now();
  /** Resolves early if the test stops. */
  const pause = (milliseconds: number) => wait(milliseconds, undefined, { signal }).catch(() => undefined);
  const ended = pause(1000 * time).then(() => end());
  const mayLoseDisks = system.recovery !== undefined && count >= system.recovery.fewestServers;
  const strikes = (options.faults ?? faultsFrom(seed, count, mayLoseDisks)).map(async (planned, at) => {
    const random = new Random(seed + 2 + at);
    for (const fault of planned) {
      await pause(fault.after);
      // Only one disk may be lost at a time.
      while (isLoss(fault) && servers.recovering() !== undefined && !signal.aborted) await pause(POLL);
      if (signal.aborted) return;
      const heal = await servers.inflict(fault, random);
      await pause(fault.lasts);
      await heal();
      faults.push(fault);
    }
  });
  let used: Used | undefined;
  let seconds: number;
  try {
    const usage = { servers: servers.endpoints, clients: sourcesFrom(seed, clients), signal };
    [used] = await Promise.all([system.use?.(usage), ended]);
    seconds = (performance.now() - begun) / 1000;
    await Promise.all(strikes);
    const deadline = performance.now() + TIMEOUT;
    while (servers.recovering() !== undefined && failure === undefined && !options.signal.aborted) {
      if (performance.now() > deadline) end(`server ${servers.recovering()} did not recover its lost disk in a minute`);
      await wait(POLL);
    }
  } finally {
    end();
    await Promise.all(strikes);
    await servers.close();
  }
  // The time limit applies to the run, not to the checks that follow it.
  recordCurrentModel("");
  const checked = used && { used: { ...used, ...used.judge() } };
  return { seconds, faults, ...checked, ...(failure !== undefined && { failure }) };
}

function sourcesFrom(seed: number, count: number): (() => number)[] {
  return Array.from({ length: count }, (_, at) => {
    const random = new Random(deriveRunSeed(seed, at));
    return () => random.below(SEED_LIMIT) / SEED_LIMIT;
  });
}
