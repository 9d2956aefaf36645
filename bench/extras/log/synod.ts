/** Starts a cluster of Synod servers from the build of a checkout. */
import { type ChildProcess, fork } from "node:child_process";
import { join } from "node:path";
import { fileURLToPath } from "node:url";
import type { ServeOptions } from "synod/log";
import { freePorts } from "../../../extras/log/torture/links.ts";
import { ROOT } from "../../root.ts";
import { type Cluster, SERVERS, type Status, tracked } from "./cluster.ts";
import { proxyTo } from "./proxy.ts";
import { libraryOf, type StoreName, storeOf } from "./stores.ts";

/** The argument of a server process. */
export interface Start extends ServeOptions {
  readonly checkout: string;
  readonly store: StoreName;
}

export interface SynodStatus extends Status {
  readonly executed: number;
}

export interface SynodCluster extends Cluster {
  statusOf(self: number): Promise<SynodStatus>;
  /** Starts a stopped server, and returns the milliseconds from the call of `serve` until it was ready. */
  restart(self: number): Promise<number>;
  /** The bytes that each server has received from the others. They are counted only with proxies. */
  readonly received: readonly number[];
}

interface Options {
  readonly checkout?: string;
  readonly store?: StoreName;
  readonly hasProxies?: boolean;
}

export async function startSynod(folder: string, options: Options = {}): Promise<SynodCluster> {
  const { checkout = ROOT, store = "shelves", hasProxies = false } = options;
  const library = await libraryOf(checkout);
  const log = storeOf(library, store);
  const ports = await freePorts(SERVERS.length);
  const cuts = new Set<string>();
  const received = SERVERS.map(() => 0);
  const portFor = (from: number, to: number, port: number) => {
    if (!hasProxies || from === to) return port;
    return proxyTo(port, () => (chunk, isFromCaller) => {
      const receiver = isFromCaller ? to : from;
      received[receiver] = (received[receiver] ?? 0) + chunk.length;
      return !cuts.has(`${from} ${to}`);
    });
  };
  const routes = await Promise.all(
    SERVERS.map((from) => Promise.all(ports.map((port, to) => portFor(from, to, port)))),
  );
  const endpointsOf = (all: readonly number[] = []) => all.map((port) => `127.0.0.1:${port}`);
  const servers: ChildProcess[] = [];
  const start = (self: number, isFirstStart = false) => {
    const own = { servers: endpointsOf(routes[self]), self, folder: join(folder, `${self}`), isFirstStart };
    const argument = JSON.stringify({ checkout, store, ...own } satisfies Start);
    const server = tracked(fork(fileURLToPath(new URL("server.ts", import.meta.url)), [argument]));
    servers[self] = server;
    return answerOf<number>(server);
  };
  await Promise.all(SERVERS.map((self) => start(self, true)));
  return {
    servers,
    received,
    restart: start,
    connect: () => library.connect(log, { servers: endpointsOf(ports) }),
    statusOf(self) {
      const server = servers[self] as ChildProcess;
      server.send("status");
      return answerOf(server);
    },
    cut: (one, other) => void cuts.add(`${one} ${other}`).add(`${other} ${one}`),
  };
}

function answerOf<Answer>(server: ChildProcess): Promise<Answer> {
  return new Promise((resolve, reject) => {
    const fail = () => reject(new Error("a Synod server has exited"));
    server.once("exit", fail).once("message", (answer) => {
      server.off("exit", fail);
      resolve(answer as Answer);
    });
  });
}
