/**
 * The liveness properties of the features. Each one requires that a fault-free run from every state reaches a goal.
 * Most of these runs have no elections, because a new leader repeats nearly everything and would hide a feature that
 * does nothing.
 */
import { always, faultFreeRuns, type Property, violation } from "synod";
import type { Feature } from "../extensions/assembly.ts";
import { CHANGE, has, isCutOff, losesMessages, losesVotes, nextMembersOf, type Options } from "./parameters.ts";
import { LEADER_TIMERS, systemOf } from "./system.ts";
import { type LogState, type LogView, type ServerView, viewOf } from "./view.ts";

interface Goal {
  readonly name: string;
  readonly about: string;
  readonly feature?: Feature;
  readonly needsElections?: true;
  readonly appliesTo?: (options: Options) => boolean;
  readonly isReached: (view: LogView, options: Options) => boolean;
}

const goals: readonly Goal[] = [
  {
    name: "clients-finish",
    about: "Every request is answered or refused.",
    needsElections: true,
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

/** Fault-free runs do not update observers, so this reads the clients instead of the replies that they recorded. */
function clientsHaveFinished({ clients }: LogView): boolean {
  return clients.every(({ outstanding }) => outstanding.length === 0);
}

export function isLatest(phase: ServerView["phase"], { leaders }: LogView): boolean {
  const latest = Math.max(...leaders.map(({ promised }) => promised));
  return leaders.some((server) => server.phase === phase && server.epoch === latest);
}

/** Enough for every timer to fire several times. */
const TIMEOUTS = 40;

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
  return [true, false].flatMap((hasElections) => {
    const some = applying.filter(({ needsElections = false }) => needsElections === hasElections);
    return propertiesFor(some, hasElections, options);
  });
}

function propertiesFor(some: readonly Goal[], hasElections: boolean, options: Options): Property<LogState>[] {
  const view = viewOf(options);
  // A leader hands over only when it is closed. Its other timers would hide an idle feature, as elections do.
  const stopped = hasElections ? ["hand over"] : ["timeout", ...LEADER_TIMERS];
  const runsTo = (wanted: readonly Goal[]) =>
    faultFreeRuns(systemOf(calm(options), { stopped }), {
      timeouts: TIMEOUTS,
      until: (state) => wanted.every(({ isReached }) => isReached(view(state), options)) || undefined,
    });
  // The goals share one run, because each run has its own cache of steps. They are told apart only if it fails.
  let toAll: ReturnType<typeof runsTo> | undefined;
  return some.map((goal) => {
    let toOwn: ReturnType<typeof runsTo> | undefined;
    const check = (state: LogState) => {
      toAll ??= runsTo(some);
      if (toAll(state)) return undefined;
      toOwn ??= runsTo([goal]);
      if (toOwn(state)) return undefined;
      return violation("a fault-free run from here does not reach the goal", { afterwards: toOwn.steps(state) });
    };
    return always<LogState>(goal.name, check, { about: `In a fault-free run from any state: ${goal.about}` });
  });
}
