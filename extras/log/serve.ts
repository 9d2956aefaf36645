/** Runs one server of a replicated log in this process. */
import { SynodError } from "synod";
import { type Host, type HostedSystem, type HostOptions, host, type Patience } from "synod/host";
import { NOOP, type Slot } from "../../models/paxos/messages.ts";
import type { Bug } from "../../models/replicated-log/bugs.ts";
import { addressesOf } from "../../models/replicated-log/extensions/assembly.ts";
import { type Membered, memberRules } from "../../models/replicated-log/extensions/members.ts";
import type { Recovering } from "../../models/replicated-log/extensions/recovery.ts";
import type { Snapshotting } from "../../models/replicated-log/extensions/snapshots.ts";
import { lengthInFlight } from "../../models/replicated-log/served/refusals.ts";
import { syncRules } from "../../models/replicated-log/served/syncing.ts";
import type { Server } from "../../models/replicated-log/server.ts";
import { LogGate } from "./admission.ts";
import { firstStateOf, isComplete } from "./first-state.ts";
import {
  type Commands,
  computeSignature,
  endpointsOf,
  findVersionFor,
  measureData,
  type ReplicatedLog,
  type SystemOptions,
  serverOf,
  unknownIn,
  withRules,
} from "./log.ts";
import { decisionsIn, restoredFrom } from "./restore.ts";

/** Options for `serve`. */
export interface ServeOptions extends SystemOptions {
  /** The index of this server in `servers`. */
  readonly self: number;
  /**
   * The directory for this server's journal. It must not be shared with another server. Only its owner can read the
   * files in it.
   *
   * Use an absolute path, since a relative one depends on the working directory. Never use an old copy of the
   * directory. That is usually detected only if the copy predates the server's first disk loss, and the other servers
   * then ignore this one.
   *
   * A restart discards unsynced data and any partially written line. A running server stops within a second if its
   * journal is deleted, replaced or truncated. Delete the directory then, and let it recover.
   */
  readonly folder: string;
  /**
   * Set this when a server starts for the first time. Without it, a server with an empty directory is assumed to have
   * lost its disk, and does not participate until the others have reported the promises it may have made.
   *
   * The servers that create a log must have the same `initial`. Changing it later affects only new logs. Server 0 gives
   * the log a random identity, which every server keeps in its journal. A connection from another log is refused with
   * the line `it belongs to the log …`, and a server whose directory belongs to another log stops once it has met a
   * majority of the listed servers.
   *
   * The others confirm a first start before the server participates. A new log needs the first majority of its members,
   * such as servers 0 and 1 of three. Any other server needs a majority of the others. If one of them knows an earlier
   * disk of this server, the option is ignored, and the server recovers as it would without it.
   *
   * If you forget it when creating the log, all servers wait for each other. In that case only, stop them, delete all
   * their directories, and start them again with the option set.
   */
  readonly isFirstStart?: boolean;
  /**
   * The size in bytes at which the journal is replaced by a snapshot of the state. By default that happens at 64 MB, or
   * sooner if replaying the journal would take long.
   *
   * With this option, only the size counts. Either size is at least twice that of the last snapshot. Besides the state
   * and the cached replies, which it may contain twice, a snapshot has up to three copies of the commands in flight and
   * two of the last 100 commands.
   *
   * If the journal grows by 12 MB during a compaction, the server blocks until that has finished. At 24 MB it drops
   * incoming messages, which are later retransmitted. A crash during a compaction starts another one, with a new
   * allowance of 24 MB.
   *
   * A journal stays below 100 MB, or twice the last snapshot plus 32 MB if that is more. A `compactAfter` above 64 MB
   * raises this limit by the difference. A large message or a crash during a compaction can exceed the limit until the
   * compaction ends.
   */
  readonly compactAfter?: number;
  /**
   * A backup, or the folder of a surviving server, from which a new log takes its first state. Every server of the new
   * log needs a copy of the same one, together with `isFirstStart` and an empty folder.
   *
   * Each restore gets a new identity, so a directory from another restore is refused, as is a server with another
   * backup. The new log does not start while a server of an earlier restore of the same backup is running.
   *
   * From a folder, the new log gets every command that this server executed, and the later ones that it voted for, up
   * to the first gap, which a warning names. A truncated journal is accepted if you name the file instead of its
   * folder, but a corrupt one is not.
   */
  readonly restoreFrom?: string;
}

/** Messages do not stop these timers, because under load they arrive constantly. */
const regularly = (after: number, atMost = after): Patience => ({ after, atMost, until: [] });

const TIMERS: Readonly<Record<string, Patience>> = {
  heartbeat: regularly(100),
  // The backoff lets an election finish even on a slow disk.
  timeout: { after: 700, atMost: 4000, until: ["heartbeat", "accept", "prepare"] },
  "check quorum": regularly(1000),
  // No message starts this timer. It fires only when the server is closed.
  "hand over": { after: 0, from: [] },
  tell: { after: 1000, atMost: 4000, from: ["request"], until: ["heartbeat", "accept", "accepted", "learn"] },
  ask: regularly(50, 1000),
  leave: regularly(0),
  join: regularly(50, 1000),
  recover: regularly(100, 1000),
};

/** A restarted server must stand by every promise and vote that it has sent. Its other messages may change. */
const BINDING = ["promise", "accepted"];

const LARGE: NonNullable<HostOptions["large"]> = {
  snapshot: {
    summaryOf: ({ snapshot }: Snapshotting) => snapshot.executed,
    // A candidate repeats its prepare when the snapshot arrives (snapshots.ts).
    isWanted: ({ executed, leadership }: Server, offered: Slot) =>
      offered > executed || leadership?.phase === "preparing",
  },
};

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

function measure(self: Server & Recovering) {
  const { leadership, executed, sessions, unheard, state } = self;
  const isLeading = leadership?.phase === "leading";
  const underWay = isLeading ? leadership.next - executed : 0;
  const members = (state as Membered).members.length;
  const ofProtocol = { leading: Number(isLeading), members, executed: Math.max(executed, 0), underWay };
  const ofRequests = { inFlightLength: lengthInFlight(self), clients: sessions.size };
  return { ...ofProtocol, unheard: unheard.size, ...ofRequests, ...measureData(self) };
}

/**
 * Starts a server. Throws if its options or its journal are invalid. Await `ready` on the result to learn whether it
 * could start, and call `close` to stop it once all its steps have been synced.
 *
 * `ready` may resolve before the server can participate. `stopped` rejects if it later has to stop, and Node exits if
 * nothing handles that. A second process cannot start on the same port or directory. A message that the server cannot
 * handle is dropped with a warning. Without a `log` callback, lost disks and refused connections are warnings too.
 *
 * `metrics()` returns:
 * - `leading`: 1 on the leader, otherwise 0
 * - `reachesServer0`, `reachesServer1`, …: 1 if that server has responded in the last 4 s, otherwise 0
 * - `members`: the number of members
 * - `executed`: the number of executed slots; a membership change skips 2,100
 * - `underWay`: the slots that the leader has proposed but not yet executed
 * - `inFlightLength`: the characters in the commands of those slots
 * - `clients`: the open client sessions
 * - `stateBytes`, `stateDepth`: the size of the state as JSON, and how deeply it is nested
 * - `replyBytes`: the length of all cached replies
 * - `connections`: the open connections to this server
 * - `unheard`: during disk recovery, the number of servers that have not responded yet
 * - `startedAt`: the time of the last start, in seconds since the Unix epoch
 * - `steps`: the events handled since the last start
 * - `journalBytes`: the size of the journal
 * - `slowSyncs`: the writes that took longer than 0.1 s
 *
 * The leader sends a heartbeat every 0.1 to 0.2 s, and steps down after 1 to 4 s without a majority. A member asks for
 * an election after 0.7 to 1.4 s without a heartbeat. A server that is more than about 100 commands behind gets a
 * snapshot from one peer, and is blocked while it parses and stores it.
 *
 * A server has these limits:
 * - The leader admits 1,000 unexecuted requests, with 25,000,000 characters in their commands. A further request fails
 *   as `busy`, but one that was retransmitted or forwarded may wait instead.
 * - Cached replies may have 50,000,000 characters, not counting those of up to 500 characters.
 * - Beyond 1,024 client connections, the least recently used one is closed, and its client reconnects.
 */
export function serve<State, All extends Commands<State>>(log: ReplicatedLog<State, All>, options: ServeOptions): Host {
  return serveWith({}, log, options);
}

/** Starts a server with a seeded bug, to test that torture tests and trace validation detect it. */
export function serveWith<State, All extends Commands<State>>(
  broken: Bug["breaks"],
  log: ReplicatedLog<State, All>,
  { servers, self, restoreFrom, ...options }: ServeOptions,
): Host {
  const endpoints = endpointsOf(servers);
  const node = serverOf(log, servers.length, undefined, broken);
  const system = journalsOf(log);
  const earlier = (version: number) => system.nodeOf(`server ${self}`, addressesOf(servers.length), version);
  if (restoreFrom !== undefined && (typeof restoreFrom !== "string" || !options.isFirstStart))
    throw new SynodError("badParameter", "`restoreFrom` must be a path, and requires `isFirstStart`");
  return host(node, {
    ...options,
    ...(restoreFrom !== undefined && { restored: restoredFrom(restoreFrom, system, node, options.log) }),
    self: `server ${self}`,
    endpoints,
    timers: TIMERS,
    atClose: "hand over",
    leaves: broken.leaves ?? syncRules.leaves,
    binding: BINDING,
    large: LARGE,
    fromOthers: ["request"],
    gate: new LogGate(log.commands),
    prepared: withRules,
    versionFor: findVersionFor,
    hasIdentity: true,
    signature: computeSignature(log),
    listMembers: ({ state }: Server) => (state as Membered).members,
    firstState: (kind) => firstStateOf(node, self, kind),
    salvage: decisionsIn,
    isComplete,
    says: (state: Server & Recovering) => describe(state, self, log.commands),
    measure,
    inPlace: true,
    earlierVersions: { 1: earlier(1), 2: earlier(2), 3: earlier(3), 4: earlier(4) },
  });
}

/**
 * Returns the system definition that `synod follow` needs to validate the servers' journals.
 *
 * The journals can be read in place while the servers run, but a copy taken during a write may have gaps. After a power
 * failure, restart the server first. If a journal was compacted or the server lost its disk, validation starts from a
 * snapshot. Set a large `compactAfter` to keep the whole history.
 */
export function journalsOf<State, All extends Commands<State>>(log: ReplicatedLog<State, All>): HostedSystem {
  return {
    name: "replicated-log",
    inPlace: true,
    large: Object.keys(LARGE),
    binding: BINDING,
    nodeOf: (_self, { length }, version) => serverOf(log, length, undefined, {}, version),
  };
}
