/** The connections between servers. Each runs through a proxy in this process, which can cut it. */
import { randomInt } from "node:crypto";
import { connect, createServer, type Server, type Socket } from "node:net";
import { performance } from "node:perf_hooks";

const HOST = "127.0.0.1";
/** Milliseconds after which a cut connection is lost. Until then TCP retransmits. */
const GIVEN_UP = 1500;

/** The connections from one server to another. Hosts send only on connections that they have opened: one direction. */
async function linkTo(port: number) {
  const connections = new Map<Socket, Socket>();
  /** The time at which it was cut; undefined if it is whole. */
  let cutAt: number | undefined;
  const server = createServer((caller) => {
    const called = connect(port, HOST);
    connections.set(caller, called);
    // As in host/network.ts: if the server is down, the system may connect the socket with itself.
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
    /** Messages sent meanwhile arrive late, or are lost with their connection. */
    mend() {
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

/** Opens a link from each server to each, given the ports on which they listen. */
export async function linksAmong(ports: readonly number[]) {
  /** By sender and receiver. */
  const links = await Promise.all(ports.map(() => Promise.all(ports.map(linkTo))));
  return {
    /** Returns the endpoints for one server, or for clients, whose connections are never cut. */
    endpointsFor: (self?: number) =>
      ports.map((port, to) => `${HOST}:${self === undefined || self === to ? port : links[self]?.[to]?.port}`),
    /** Cuts off some servers from the others; if one-way, they still receive. Returns a function that mends it. */
    part(some: readonly number[], isOneWay: boolean): () => void {
      const cut = links.flatMap((own, from) =>
        own.filter((_, to) => some.includes(from) !== some.includes(to) && !(isOneWay && some.includes(to))),
      );
      for (const link of cut) link.cut();
      return () => {
        for (const link of cut) link.mend();
      };
    },
    close() {
      for (const link of links.flat()) link.close();
    },
  };
}

/**
 * Returns free ports. They stay free while a server is down, since most systems use only ports from 32768 on for
 * outgoing connections.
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
