/** Runs one server of a replicated log in this process. */
import { type Host, type HostedSystem, host } from "synod/host";
import type { Bug } from "../models/replicated-log/bugs.ts";
import { type Membered, memberRules } from "../models/replicated-log/members.ts";
import { NOOP } from "../models/replicated-log/messages.ts";
import type { Recovering } from "../models/replicated-log/recovery.ts";
import type { Server } from "../models/replicated-log/server.ts";
import { type Commands, endpointsOf, type ReplicatedLog, type SystemOptions, serverOf, unknownIn } from "./log.ts";

/** Options for `serve`. */
export interface ServeOptions extends SystemOptions {
  /** The index of this server in `servers`. */
  readonly self: number;
  /** The directory for this server's journal. It must not be shared with another server. */
  readonly folder: string;
  /**
   * Set this when a server starts for the first time. Without it, a server with an empty directory is assumed to have
   * lost its disk, and does not participate until the others have reported the promises it may have made.
   */
  readonly isFirstStart?: boolean;
  /** The size in bytes at which the journal is replaced by a snapshot of the state. Defaults to 64 MB. */
  readonly compactAfter?: number;
}

/** Long enough for a new leader on a busy machine to start serving hundreds of clients at once. */
const SILENCE = { after: 1000, atMost: 4000, from: ["request"], until: ["accept", "accepted", "learn"] };
const TIMERS = {
  // A server takes over if the leader leaves requests unanswered.
  timeout: SILENCE,
  tell: SILENCE,
  // Messages must not stop these timers, because under load they arrive constantly.
  ask: { after: 50, atMost: 1000, until: [] },
  leave: { after: 0, until: [] },
  join: { after: 50, atMost: 1000, until: [] },
  recover: { after: 100, atMost: 1000, until: [] },
};

/** The servers that wrote journal format 1 lacked two rules, so their steps must be replayed without them. */
const RULES_OF_VERSION_1: Bug["breaks"] = { mayDecide: () => true, mayTakeOver: () => true };

/** Describes the server's status for the operational log. */
function describe(self: Server & Recovering, index: number, commands: object): string {
  const { leadership, chosen, executed, unheard } = self;
  const next = chosen.get(executed) ?? NOOP;
  const unknown = next === NOOP ? undefined : unknownIn(next.command, commands);
  if (unheard.size > 0)
    return `has lost its disk: it will not participate until it hears from ${[...unheard].join(", ")}`;
  if (unknown !== undefined) return `is stalled at the unknown command ${unknown}: upgrade it`;
  if (!memberRules.mayLead(self, index)) return "is not a member: it executes what the members decide";
  if (leadership === null) return "participates as a member";
  return leadership.phase === "leading" ? "leads" : "will lead once a majority of the members responds";
}

function measure({ leadership, executed, sessions, unheard, state }: Server & Recovering) {
  const isLeading = leadership?.phase === "leading";
  const underWay = isLeading ? leadership.next - executed : 0;
  const members = (state as Membered).members.length;
  return { leading: Number(isLeading), members, executed, underWay, clients: sessions.size, unheard: unheard.size };
}

/** Starts a server. Calling `close` on the result stops it once all its steps have been synced. */
export function serve<State, All extends Commands<State>>(log: ReplicatedLog<State, All>, options: ServeOptions): Host {
  return serveWith({}, log, options);
}

/** Starts a server with a seeded bug, to test that torture tests and trace validation detect it. */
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
    // The leader's own vote counts only once it is synced (`votesApart`), so its proposal can be sent before that.
    leaves: { accept: "at once", reply: "at once", learn: "later" },
    fromOthers: ["request"],
    says: (state: Server & Recovering) => describe(state, self, log.commands),
    measure,
    inPlace: true,
    earlierVersions: { 1: serverOf(log, servers.length, undefined, { ...RULES_OF_VERSION_1, ...broken }, 1) },
  });
}

/** Returns the system definition that `synod follow` needs to validate the servers' journals. */
export function journalsOf<State, All extends Commands<State>>(log: ReplicatedLog<State, All>): HostedSystem {
  return {
    name: "replicated-log",
    inPlace: true,
    nodeOf: (_self, { length }, version) =>
      version === 1 ? serverOf(log, length, undefined, RULES_OF_VERSION_1, version) : serverOf(log, length),
  };
}
