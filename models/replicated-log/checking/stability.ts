/**
 * The properties of stable leadership. Each one examines the fault-free runs from some states, with some nodes stopped
 * and only the timers that the feature needs, so that no other feature can stand in for it.
 */
import { type Address, always, faultFreeRuns, type Property, violation } from "synod";
import { calm, isLatest } from "./liveness.ts";
import { has, type Options } from "./parameters.ts";
import { LEADER_TIMERS, systemOf } from "./system.ts";
import { type LogState, type LogView, type ServerView, viewOf } from "./view.ts";

interface Trial {
  readonly name: string;
  readonly about: string;
  /** The timers of servers that fire during the run. */
  readonly timers: readonly string[];
  readonly impatient?: Options["impatient"];
  /** Returns the nodes to stop, or undefined if the trial does not start in this state. */
  readonly stops: (view: LogView) => readonly Address[] | undefined;
  readonly outcome: (view: LogView) => boolean;
  /** Whether the run must avoid the outcome instead of reaching it. */
  readonly isForbidden?: true;
}

const isLeading = ({ phase }: ServerView): boolean => phase === "leading";
const hasLeader = (view: LogView): boolean => isLatest("leading", view);
const latestEpoch = ({ leaders }: LogView): number => Math.max(...leaders.map(({ promised }) => promised));

/** Makes a trial start wherever the latest epoch has a leader, and no election is about to begin. */
const withLeader =
  (stops: (leader: ServerView, view: LogView) => readonly Address[] | undefined) => (view: LogView) => {
    const leader = view.leaders.find((each) => isLeading(each) && each.epoch === latestEpoch(view));
    return leader && view.inFlight("preVoted").length + view.inFlight("preVote").length === 0
      ? stops(leader, view)
      : undefined;
  };

const trials: readonly Trial[] = [
  {
    name: "a-minority-deposes-nobody",
    about: "While the other servers follow a leader, the timeouts of server 1 start no election.",
    timers: ["timeout"],
    impatient: "server 1",
    stops: withLeader((leader, { leaders: [first, second, third] }) => {
      const isBacked = [first, third].every((each) => each === leader || each?.leader === leader.name);
      return isBacked && second?.phase === "following" ? [] : undefined;
    }),
    outcome: (view) => !hasLeader(view) || view.leaders[1]?.phase !== "following",
    isForbidden: true,
  },
  {
    name: "a-leader-with-a-majority-stays",
    about: "A leader passes its quorum checks while one follower answers its heartbeats.",
    timers: ["heartbeat", "check quorum"],
    stops: withLeader((leader) => [leader.name === "server 2" ? "server 1" : "server 2"]),
    outcome: (view) => !hasLeader(view),
    isForbidden: true,
  },
  {
    name: "a-lone-leader-steps-down",
    about: "A leader steps down after the other servers have stopped.",
    timers: ["heartbeat", "check quorum"],
    stops: withLeader((leader, { leaders }) => leaders.filter((each) => each !== leader).map(({ name }) => name)),
    outcome: ({ leaders }) => !leaders.some(isLeading),
  },
  {
    name: "a-stopped-leader-is-replaced",
    about: "After the leader has stopped, another server takes over.",
    timers: ["timeout"],
    stops: withLeader(({ name }) => [name]),
    outcome: hasLeader,
  },
  {
    name: "the-successor-takes-over",
    about: "After a handover in the latest epoch, another server leads without a timeout.",
    timers: [],
    stops(view) {
      const handover = view
        .inFlight("handover")
        .find(({ to, message }) => to === message.successor && message.epoch === latestEpoch(view));
      return handover && [handover.from];
    },
    outcome: hasLeader,
  },
  {
    name: "heartbeats-spread-decisions",
    about: "Without further requests, every follower executes as much as the leader.",
    timers: ["heartbeat", "join"],
    stops: withLeader((_, { clients }) => clients.map(({ name }) => name as Address)),
    outcome: ({ learners }) =>
      learners.filter(isLeading).every((leader) => learners.every(({ executed }) => executed >= leader.executed)),
  },
  {
    name: "stalled-proposals-are-repeated",
    about: "A leader gets its proposals chosen after their clients have stopped.",
    timers: ["heartbeat", "check quorum"],
    stops: withLeader((_, { clients }) => clients.map(({ name }) => name as Address)),
    outcome: ({ leaders }) =>
      leaders.some(({ leadership }) => leadership?.phase === "leading" && leadership.open.size === 0),
  },
];

const TIMERS = ["timeout", "ask", "recover", "join", "tell", "leave", ...LEADER_TIMERS];

/** Enough for six quorum checks, since each delayed answer to a heartbeat can let the leader pass one. */
const TIMEOUTS = 12;

/** The trials assume three members that keep their disks. The membership stays if the only command is refused. */
export function stabilityIn(options: Options): readonly Property<LogState>[] {
  const { liveness, servers, clients, requests, unknownCommand, diskLosses } = options;
  const keepsMembers = clients === 0 || (unknownCommand && clients * requests === 1);
  const applies = liveness && has(options, "leadership") && servers === 3 && keepsMembers && diskLosses === 0;
  return applies ? trials.map((trial) => propertyFor(trial, options)) : [];
}

function propertyFor(trial: Trial, options: Options): Property<LogState> {
  const { name, about, timers, impatient = "all", stops, outcome, isForbidden = false } = trial;
  const view = viewOf(options);
  const stopped = TIMERS.filter((each) => !timers.includes(each));
  const newRun = () =>
    faultFreeRuns(systemOf({ ...calm(options), impatient }, { stopped }), {
      timeouts: TIMEOUTS,
      until: (state) => outcome(view(state)) || undefined,
    });
  let run: ReturnType<typeof newRun> | undefined;
  const check = (state: LogState) => {
    const without = stops(view(state));
    if (without === undefined) return undefined;
    run ??= newRun();
    if ((run(state, without) ?? false) !== isForbidden) return undefined;
    const problem = isForbidden ? "deposes the leader" : "does not reach the goal";
    return violation(`a fault-free run from here ${problem}`, { without, afterwards: run.steps(state, without) });
  };
  return always<LogState>(name, check, { about: `In a fault-free run: ${about}` });
}
