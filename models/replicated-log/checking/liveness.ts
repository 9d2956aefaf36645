/**
 * The liveness properties of the features. Each one requires that a fault-free run from every state reaches a goal.
 * Most of these runs have no elections, because a new leader repeats nearly everything and would hide a feature that
 * does nothing.
 */
import { extendNode, over, type Property, recovers } from "synod";
import type { Feature, ServerNode } from "../extensions/assembly.ts";
import { CHANGE, has, isCutOff, losesMessages, losesVotes, nextMembersOf, type Options } from "./parameters.ts";
import { LEADER_TIMERS, serverIn, systemOf } from "./system.ts";
import { type LogState, type LogView, type ServerView, viewOf } from "./view.ts";

interface Goal {
  readonly name: string;
  readonly about: string;
  readonly feature?: Feature;
  readonly needsElections?: true;
  readonly appliesTo?: (options: Options) => boolean;
  readonly isReached: (view: LogView, options: Options) => boolean;
}

const hasClients = ({ clients }: Options): boolean => clients > 0;

const goals: readonly Goal[] = [
  {
    name: "clients-finish",
    about: "Every request is answered or refused.",
    needsElections: true,
    appliesTo: hasClients,
    isReached: clientsHaveFinished,
  },
  {
    name: "a-stable-leader-answers",
    about: "The leader of the latest epoch answers every request without another election.",
    // Only catching-up resends a proposal, and not to the leader itself.
    appliesTo: (options) =>
      !losesVotes(options) && !has(options, "votes apart") && (!losesMessages(options) || has(options, "catching-up")),
    isReached: (view) => clientsHaveFinished(view) || !isLatest("leading", view),
  },
  {
    name: "the-latest-election-ends",
    about: "The server that prepares the latest epoch gets its promises.",
    appliesTo: (options) => !losesVotes(options) && !losesMessages(options),
    isReached: (view) => !isLatest("preparing", view),
  },
  {
    name: "learners-catch-up",
    about: "A server that has learned a later slot catches up with the others.",
    feature: "catching-up",
    isReached: ({ learners }) => {
      const furthest = Math.max(...learners.map(({ executed }) => executed));
      const hasGap = ({ learned, executed }: ServerView) => learned.some(({ slot }) => slot > executed);
      return learners.every((server) => server.executed === furthest || !hasGap(server));
    },
  },
  {
    name: "executed-slots-are-discarded",
    about: "Every server replaces the slots that it has executed with a snapshot.",
    feature: "snapshots",
    isReached: ({ learners }) =>
      learners.every(({ learned, executed }) => learned.every(({ slot }) => slot >= executed)),
  },
  {
    name: "replacements-recover",
    about: "The replacement for a destroyed server finishes its recovery.",
    needsElections: true,
    appliesTo: losesVotes,
    isReached: ({ acceptors }) => acceptors.every(({ isRecovering }) => !isRecovering),
  },
  {
    name: "sessions-are-closed",
    about: "Some server discards the replies of all clients that have finished.",
    feature: "sessions",
    needsElections: true,
    appliesTo: hasClients,
    isReached: (view) =>
      clientsHaveFinished(view) &&
      view.learners.some(({ caches }) => caches.every(({ replies }) => replies.length === 0)),
  },
  {
    name: "new-members-are-told",
    about: "If a server has been removed, the new members learn of the change without an election.",
    feature: "members",
    isReached: ({ learners }) =>
      learners
        .filter(({ name, members }) => !members.includes(name))
        .every(({ members, since }) => learners.every((each) => !members.includes(each.name) || each.since >= since)),
  },
  {
    name: "new-members-take-over",
    about: "After a membership change, one of the new members leads.",
    feature: "members",
    needsElections: true,
    appliesTo: (options) => hasClients(options) && options.servers > 1,
    isReached: (view, options) => {
      const { leaders } = view;
      const next = nextMembersOf(options).join();
      // The change is never executed if its session is evicted first.
      if (clientsHaveFinished(view) && leaders.every(({ application }) => !application.includes(CHANGE))) return true;
      return leaders.some(({ phase, members }) => phase === "leading" && members.join() === next);
    },
  },
  {
    name: "non-members-leave",
    about: "A server that is not a member records that it has left.",
    feature: "leaving",
    isReached: ({ learners }) => learners.every((each) => each.members.includes(each.name) || each.left === each.since),
  },
];

function clientsHaveFinished({ clients }: LogView): boolean {
  return clients.every(({ outstanding }) => outstanding.length === 0);
}

export function isLatest(phase: ServerView["phase"], { leaders }: LogView): boolean {
  const latest = Math.max(...leaders.map(({ promised }) => promised));
  return leaders.some((server) => server.phase === phase && server.epoch === latest);
}

/** Returns the server of a fault-free run, which takes only fair actions. */
export function buildFairServer(options: Options): ServerNode {
  const server = serverIn(options);
  if (!has(options, "snapshots")) return server;
  return extendNode(server, { actions: { "take a snapshot": { fair: true, run: (_, __, plain) => plain() } } });
}

/** Returns the parameters of a fault-free run. A cut link stays cut. */
export function calm(options: Options): Options {
  const late = isCutOff(options) ? options.late : "nothing";
  const faults = { restarts: 0, losses: 0, duplications: 0, partitions: 0, diskLosses: 0 };
  return { ...options, ...faults, timeouts: 1, impatient: "all", late };
}

export function livenessIn(options: Options): readonly Property<LogState>[] {
  if (!options.liveness) return [];
  const applying = goals.filter(
    ({ feature, appliesTo = () => true }) => (feature === undefined || has(options, feature)) && appliesTo(options),
  );
  const buildSystem = (stopped: readonly string[]) =>
    systemOf(calm(options), { stopped, server: buildFairServer(options) });
  // A leader hands over only when it is closed. Its other timers would hide an idle feature, as elections do.
  const withElections = { system: buildSystem(["hand over"]) };
  // These goals may be true until the messages in flight arrive, so they must last. Elections would interrupt them.
  const withoutElections = { system: buildSystem(["timeout", ...LEADER_TIMERS]), lasting: 1 };
  const properties = applying.map(({ name, about, needsElections, isReached }) =>
    recovers<LogView>(name, (view) => isReached(view, options), {
      about: `In a fault-free run from any state: ${about}`,
      ...(needsElections ? withElections : withoutElections),
    }),
  );
  return overSeparateViews(properties, options);
}

/** A view is cached for only two states, and each `recovers` has its own, so they would evict each other. */
export const overSeparateViews = (properties: readonly Property<LogView>[], options: Options) =>
  properties.flatMap((property) => over<LogState, LogView>(viewOf(options), [property]));
