/** What the benchmarks need from a cluster of three servers on this machine, whether it runs Synod or etcd. */
import type { ChildProcess } from "node:child_process";
import { once } from "node:events";
import { setTimeout } from "node:timers/promises";

export const SERVERS = [0, 1, 2];

export interface Client {
  put(shelf: string, key: string, value: string): Promise<unknown>;
  close(): void;
}

export interface Cluster {
  readonly servers: readonly ChildProcess[];
  connect(): Client;
  isLeader(self: number): Promise<boolean>;
}

const processes: ChildProcess[] = [];

/** Registers a process for `killAll`. */
export function tracked(child: ChildProcess): ChildProcess {
  processes.push(child);
  return child;
}

/** Sends a signal to a process, and resolves once it has exited. */
export async function stop(child: ChildProcess, signal: NodeJS.Signals = "SIGKILL"): Promise<void> {
  if (child.kill(signal)) await once(child, "exit");
}

/** Kills all servers. The signals are sent before the function returns. */
export const killAll = () => Promise.all(processes.splice(0).map((each) => stop(each)));

export async function leaderOf({ isLeader }: Pick<Cluster, "isLeader">): Promise<number> {
  for (let attempt = 0; attempt < 300; attempt++) {
    for (const self of SERVERS) if (await isLeader(self).catch(() => false)) return self;
    await setTimeout(100);
  }
  throw new Error("no server became the leader");
}
