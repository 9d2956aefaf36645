/** The tortured servers, each in its own process, and the faults that strike them. */
import { type ChildProcess, fork } from "node:child_process";
import { join, relative } from "node:path";
import { clearTimeout, setTimeout } from "node:timers";
import type { TorturedServer } from "../host/torturable.ts";
import type { Random } from "../simulate/random.ts";
import { threadFile } from "../threads/thread.ts";
import { losePower } from "./disk.ts";
import type { Fault } from "./faults.ts";
import { freePorts, linksAmong } from "./links.ts";

/** The argument of a server process. */
export interface Start extends TorturedServer {
  /** The module that exports the system. */
  readonly file: string;
}

/** The message of a server process after it has started or failed. */
export interface Said {
  readonly failure?: string;
}

/** Milliseconds that a server may take to start or to end. */
const PATIENCE = 60_000;

/**
 * Starts the servers of a module, with their journals in a folder. Returns when all run, since a server that is killed
 * before that has never started. `fail` is called if a server ends unexpectedly, or hangs.
 */
export async function startServers(file: string, journals: string, count: number, fail: (what: string) => void) {
  const ports = await freePorts(count);
  const links = await linksAmong(ports);
  /** The processes by server, without those that are being ended. */
  const running: (ChildProcess | undefined)[] = [];
  const folderOf = (self: number) => join(journals, `${self}`);

  /** Returns when the server has reported that it runs. */
  async function start(self: number, isFirstStart = false): Promise<void> {
    const [absolute, fromHere] = [folderOf(self), relative("", folderOf(self))];
    // A server locks its folder, for which the path must be short.
    const folder = fromHere.length < absolute.length ? fromHere : absolute;
    const servers = links.endpointsFor(self);
    const given: Start = { file, self, folder, servers, isFirstStart, compactAfter: Number.MAX_SAFE_INTEGER };
    // The output of servers goes to stderr: stdout is for the result of the command.
    const stdio = ["ignore", 2, 2, "ipc"] as const;
    const server = fork(threadFile("tortured-server"), [JSON.stringify(given)], { stdio: [...stdio], execArgv: [] });
    running[self] = server;
    await new Promise<void>((resolve) => {
      const overdue = setTimeout(() => end("has not started in a minute"), PATIENCE);
      const end = (failure?: string) => {
        clearTimeout(overdue);
        if (failure !== undefined && running[self] === server) fail(`server ${self} ${failure}`);
        resolve();
      };
      server.on("message", ({ failure }: Said) => end(failure && `has failed: ${failure}`));
      server.on("exit", (code, signal) => end(`has ended (${signal ?? `exit code ${code}`})`));
    });
  }

  async function stop(self: number, end: (server: ChildProcess) => void): Promise<void> {
    const server = running[self];
    running[self] = undefined;
    if (server === undefined || server.exitCode !== null || server.signalCode !== null) return;
    const overdue = setTimeout(() => {
      fail(`server ${self} has not ended in a minute`);
      server.kill("SIGKILL");
    }, PATIENCE);
    await new Promise((resolve) => end(server.once("exit", resolve)));
    clearTimeout(overdue);
  }

  /** Begins a fault. Returns a function that ends it. */
  async function inflict({ kind, servers: some }: Fault, random: Random): Promise<() => unknown> {
    if (kind === "partition" || kind === "one-way partition") return links.part(some, kind === "one-way partition");
    if (kind === "pause") {
      for (const self of some) running[self]?.kill("SIGSTOP");
      return () => some.map((self) => running[self]?.kill("SIGCONT"));
    }
    const kill = async (self: number) => {
      await stop(self, (server) => server.kill("SIGKILL"));
      if (kind === "power failure") losePower(folderOf(self), random);
    };
    await Promise.all(some.map(kill));
    return () => Promise.all(some.map((self) => start(self)));
  }

  /** Ends all servers in order, so that their journals are complete. */
  async function close(): Promise<void> {
    await Promise.all(ports.map((_, self) => stop(self, (server) => server.disconnect())));
    links.close();
  }

  await Promise.all(ports.map((_, self) => start(self, true)));
  return { endpoints: links.endpointsFor(), inflict, close };
}
