/** Routes every connection between servers through a proxy in this process, so that it can be cut. */
import { randomInt } from "node:crypto";
import { connect, createServer, type Server, type Socket } from "node:net";
import { performance } from "node:perf_hooks";

const HOST = "127.0.0.1";
/** A connection that stays cut for this many milliseconds is dropped. Shorter cuts model TCP retransmission. */
const GIVEN_UP = 1500;

/** The connections from one server to another. A link is one-way, since hosts send only on connections they opened. */
async function linkTo(port: number) {
  const connections = new Map<Socket, Socket>();
  /** When the link was cut, or undefined if it is up. */
  let cutAt: number | undefined;
  const server = createServer((caller) => {
    const called = connect(port, HOST);
    connections.set(caller, called);
    // As in host/network.ts, the OS may connect the socket to itself if the server is down.
    called.on("connect", () => called.localPort === called.remotePort && called.destroy());
    const end = () => {
      caller.destroy();
      called.destroy();
      connections.delete(caller);
    };
    for (const each of [caller, called]) each.setNoDelay(true).on("error", end).on("close", end);
    called.pipe(caller);
    if (cutAt === undefined) caller.pipe(called);
  });
  return {
    port: await listening(server),
    cut() {
      cutAt = performance.now();
      for (const [caller, called] of connections) caller.unpipe(called);
    },
    /** Restores the link. Messages sent while it was cut either arrive late or are lost with their connection. */
    heal() {
      const isGivenUp = performance.now() - (cutAt ?? 0) > GIVEN_UP;
      cutAt = undefined;
      for (const [caller, called] of connections) {
        if (isGivenUp) caller.destroy();
        else caller.pipe(called);
      }
    },
    close() {
      server.close();
      for (const caller of connections.keys()) caller.destroy();
    },
  };
}

/** Opens a link for every ordered pair of servers, given the ports they listen on. */
export async function linksAmong(ports: readonly number[]) {
  /** Indexed by sender, then by receiver. */
  const links = await Promise.all(ports.map(() => Promise.all(ports.map(linkTo))));
  /** Cuts the chosen links and returns a function that heals them. */
  function cutWhere(isChosen: (from: number, to: number) => boolean): () => void {
    const cut = links.flatMap((own, from) => own.filter((_, to) => isChosen(from, to)));
    for (const link of cut) link.cut();
    return () => {
      for (const link of cut) link.heal();
    };
  }
  return {
    /** Returns the endpoints that a server should use or, without `self`, the direct endpoints for clients. */
    endpointsFor: (self?: number) =>
      ports.map((port, to) => `${HOST}:${self === undefined || self === to ? port : links[self]?.[to]?.port}`),
    /**
     * Partitions servers from the rest (they still receive if `isOneWay`). Returns a function that heals the partition.
     */
    part: (some: readonly number[], isOneWay: boolean) =>
      cutWhere((from, to) => some.includes(from) !== some.includes(to) && !(isOneWay && some.includes(to))),
    /** Cuts both directions between two servers. Returns a function that heals them. */
    cut: (pair: readonly number[]) => cutWhere((from, to) => pair.includes(from) && pair.includes(to)),
    close() {
      for (const link of links.flat()) link.close();
    },
  };
}

/**
 * Returns free ports. They stay free while a server is down, because most systems allocate ephemeral ports only from
 * 32768 upward.
 */
export async function freePorts(count: number): Promise<number[]> {
  const ports = new Set<number>();
  while (ports.size < count) {
    const port = randomInt(10_000, 32_768);
    const server = createServer();
    try {
      await listening(server, port);
      ports.add(port);
    } catch (failure) {
      if ((failure as NodeJS.ErrnoException).code !== "EADDRINUSE") throw failure;
    }
    server.close();
  }
  return [...ports];
}

async function listening(server: Server, port = 0): Promise<number> {
  await new Promise<void>((resolve, reject) => server.on("error", reject).listen(port, HOST, resolve));
  return (server.address() as { readonly port: number }).port;
}
