/** A server of a replicated log, one of several processes. */
import { type Host, type HostedSystem, host } from "synod/host";
import type { Bug } from "../models/replicated-log/bugs.ts";
import { type Membered, memberRules } from "../models/replicated-log/members.ts";
import { NOOP } from "../models/replicated-log/messages.ts";
import type { Recovering } from "../models/replicated-log/recovery.ts";
import type { Server } from "../models/replicated-log/server.ts";
import { type Commands, endpointsOf, type ReplicatedLog, type SystemOptions, serverOf, unknownIn } from "./log.ts";

export interface ServeOptions extends SystemOptions {
  /** The index of this server in `servers`. */
  readonly self: number;
  /** The folder of its journal, which no other server uses. */
  readonly folder: string;
  /**
   * Set at the first start of each server. Later, a server with an empty folder has lost its disk, and takes no part
   * until the others have reported the promises that it may have made.
   */
  readonly isFirstStart?: boolean;
  /** The size in bytes at which the journal is replaced by a snapshot of the state; by default 64 MB. */
  readonly compactAfter?: number;
}

/** Long enough for a leader that starts to serve hundreds of clients at once on a busy machine. */
const SILENCE = { after: 1000, atMost: 4000, from: ["request"], until: ["accept", "accepted", "learn"] };
const TIMERS = {
  // A server takes over if the leader leaves requests without a reply.
  timeout: SILENCE,
  tell: SILENCE,
  // Not stopped by messages: under load they arrive all the time.
  ask: { after: 50, atMost: 1000, until: [] },
  leave: { after: 0, until: [] },
  join: { after: 50, atMost: 1000, until: [] },
  recover: { after: 100, atMost: 1000, until: [] },
};

/** Returns the status of a server for an operator. */
function describe(self: Server & Recovering, index: number, commands: object): string {
  const { leadership, chosen, executed, unheard } = self;
  const next = chosen.get(executed) ?? NOOP;
  const unknown = next === NOOP ? undefined : unknownIn(next.command, commands);
  if (unheard.size > 0) return `has lost its disk: it takes no part until it has heard from ${[...unheard].join(", ")}`;
  if (unknown !== undefined) return `waits, since it does not have the command ${unknown}: upgrade it`;
  if (!memberRules.mayLead(self, index)) return "is not a member: it executes what the members decide";
  if (leadership === null) return "takes part as a member";
  return leadership.phase === "leading" ? "leads" : "leads as soon as a majority of the members answers";
}

function measure({ leadership, executed, sessions, unheard, state }: Server & Recovering) {
  const isLeading = leadership?.phase === "leading";
  const underWay = isLeading ? leadership.next - executed : 0;
  const members = (state as Membered).members.length;
  return { leading: Number(isLeading), members, executed, underWay, clients: sessions.size, unheard: unheard.size };
}

/** Starts a server. Its `close` ends it when its steps are on disk. */
export function serve<State, All extends Commands<State>>(log: ReplicatedLog<State, All>, options: ServeOptions): Host {
  return serveWith({}, log, options);
}

/** Starts a server that breaks some rules, to test that the torture and the follower find its bug. */
export function serveWith<State, All extends Commands<State>>(
  broken: Bug["breaks"],
  log: ReplicatedLog<State, All>,
  { servers, self, ...options }: ServeOptions,
): Host {
  return host(serverOf(log, servers.length, undefined, broken), {
    ...options,
    self: `server ${self}`,
    endpoints: endpointsOf(servers),
    timers: TIMERS,
    // The vote of a leader counts only when it is on disk, so its proposal need not wait for that (`votesApart`).
    leaves: { accept: "at once", reply: "at once", learn: "later" },
    fromOthers: ["request"],
    says: (state: Server & Recovering) => describe(state, self, log.commands),
    measure,
    inPlace: true,
  });
}

/** Returns the system with which `synod follow` reads the journals of the servers. */
export function journalsOf<State, All extends Commands<State>>(log: ReplicatedLog<State, All>): HostedSystem {
  return { name: "replicated-log", inPlace: true, nodeOf: (_self, { length }) => serverOf(log, length) };
}
