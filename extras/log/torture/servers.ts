/** Runs the servers under test, one process each, and injects faults into them. */
import { type ChildProcess, fork } from "node:child_process";
import { rmSync } from "node:fs";
import { join, relative } from "node:path";
import { clearTimeout, setTimeout } from "node:timers";
import { type Random, resolveThreadFile } from "../../internal.ts";
import type { TorturedServer } from "../host/torturable.ts";
import { damage, losePower } from "./disk.ts";
import { type Fault, isLoss } from "./faults.ts";
import { freePorts, linksAmong } from "./links.ts";
import { keepJournal } from "./lost-journals.ts";

/** The argument passed to a server process. */
export interface Start extends TorturedServer {
  /** The module that exports the system. */
  readonly file: string;
  /** Whether the server has lost its disk and has not yet reported its recovery. */
  readonly isRecovering: boolean;
}

/** The message that a server process sends once it has started, failed or recovered from the loss of its disk. */
export interface Said {
  readonly failure?: string;
  /** Whether the failure is a refusal to read the folder. */
  readonly isRefusal?: boolean;
  readonly hasRecovered?: boolean;
}

/** How long a server may take to start, stop or recover, in milliseconds. */
export const TIMEOUT = 60_000;

/**
 * Starts the servers of a module, keeping their journals in the given directory. Resolves only once all of them are
 * running, because a server killed earlier would never have started. Calls `fail` if a server crashes or hangs.
 */
export async function startServers(file: string, journals: string, count: number, fail: (what: string) => void) {
  const ports = await freePorts(count);
  const links = await linksAmong(ports);
  /** The process of each server, excluding those being stopped. */
  const running: (ChildProcess | undefined)[] = [];
  const folderOf = (self: number) => join(journals, `${self}`);
  /** The server that has lost its disk and has not recovered yet. */
  let recovering: number | undefined;
  let losses = 0;

  /** Resolves once the server reports that it is running or, if its folder is damaged, that it refuses to run. */
  async function start(self: number, isFirstStart = false, damagedBy?: Fault["kind"]): Promise<void> {
    const absolute = folderOf(self);
    const fromHere = relative("", absolute);
    // Use the shorter path, because the directory lock is a socket whose path length is limited.
    const folder = fromHere.length < absolute.length ? fromHere : absolute;
    const servers = links.endpointsFor(self);
    const compactAfter = Number.MAX_SAFE_INTEGER;
    const given: Start = { file, self, folder, servers, isFirstStart, compactAfter, isRecovering: recovering === self };
    // Server output goes to stderr, because stdout is reserved for the command's result.
    const stdio = ["ignore", 2, 2, "ipc"] as const;
    const server = fork(resolveThreadFile("tortured-server"), [JSON.stringify(given)], {
      stdio: [...stdio],
      execArgv: [],
    });
    running[self] = server;
    await new Promise<void>((resolve) => {
      const overdue = setTimeout(() => end("did not start within a minute"), TIMEOUT);
      const end = (failure?: string) => {
        clearTimeout(overdue);
        if (failure !== undefined && running[self] === server) fail(`server ${self} ${failure}`);
        resolve();
      };
      server.on("message", ({ failure, isRefusal, hasRecovered }: Said) => {
        if (hasRecovered) recovering = recovering === self ? undefined : recovering;
        else if (damagedBy === undefined) end(failure && `failed: ${failure}`);
        else if (isRefusal) void kill(self).then(() => end());
        else end(failure === undefined ? `started despite a ${damagedBy}` : `failed: ${failure}`);
      });
      server.on("exit", (code, signal) => end(`exited (${signal ?? `exit code ${code}`})`));
    });
  }

  async function stop(self: number, end: (server: ChildProcess) => void): Promise<void> {
    const server = running[self];
    running[self] = undefined;
    if (server === undefined || server.exitCode !== null || server.signalCode !== null) return;
    const overdue = setTimeout(() => {
      fail(`server ${self} did not stop within a minute`);
      server.kill("SIGKILL");
    }, TIMEOUT);
    await new Promise((resolve) => end(server.once("exit", resolve)));
    clearTimeout(overdue);
  }

  const kill = (self: number) => stop(self, (server) => server.kill("SIGKILL"));

  /** Takes a server's disk away. Returns a function that restarts it with an empty folder, as an operator would. */
  async function loseDisk(self: number, kind: Fault["kind"], random: Random): Promise<() => unknown> {
    await kill(self);
    keepJournal(journals, losses++, self);
    if (kind === "truncated journal" || kind === "zeroed tail") {
      damage(folderOf(self), kind, random);
      await start(self, false, kind);
      await kill(self);
    }
    rmSync(folderOf(self), { recursive: true });
    recovering = self;
    return () => start(self);
  }

  /** Injects a fault and returns a function that heals it. */
  async function inflict({ kind, servers: some }: Fault, random: Random): Promise<() => unknown> {
    if (kind === "partition" || kind === "one-way partition") return links.part(some, kind === "one-way partition");
    if (kind === "cut link") return links.cut(some);
    if (isLoss({ kind })) return loseDisk(some[0] as number, kind, random);
    if (kind === "pause") {
      for (const self of some) running[self]?.kill("SIGSTOP");
      return () => some.map((self) => running[self]?.kill("SIGCONT"));
    }
    const crash = async (self: number) => {
      await kill(self);
      if (kind === "power failure") losePower(folderOf(self), random);
    };
    await Promise.all(some.map(crash));
    return () => Promise.all(some.map((self) => start(self)));
  }

  /** Shuts all servers down gracefully, so that their journals are complete. */
  async function close(): Promise<void> {
    await Promise.all(ports.map((_, self) => stop(self, (server) => server.disconnect())));
    links.close();
  }

  await Promise.all(ports.map((_, self) => start(self, true)));
  return { endpoints: links.endpointsFor(), inflict, recovering: () => recovering, close };
}
