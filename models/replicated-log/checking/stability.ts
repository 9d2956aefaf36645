/**
 * The properties of stable leadership. Each one examines the fault-free runs from some states, with some nodes stopped
 * and only the timers that the feature needs, so that no other feature can stand in for it.
 */
import { type Address, extendNode, type Property, recovers } from "synod";
import { addressesOf, type ServerNode } from "../extensions/assembly.ts";
import { buildFairServer, calm, isLatest, overSeparateViews } from "./liveness.ts";
import { has, type Options } from "./parameters.ts";
import { LEADER_TIMERS, systemOf } from "./system.ts";
import type { LogState, LogView, ServerView } from "./view.ts";

interface Trial {
  readonly name: string;
  readonly about: string;
  /** The timers of servers that fire during the run. */
  readonly timers: readonly string[];
  /** The index of the only server whose election timer fires. */
  readonly candidate?: number;
  /** Returns the nodes to stop, or undefined if the trial does not start in this state. */
  readonly stops: (view: LogView) => readonly Address[] | undefined;
  readonly goal: (view: LogView) => boolean;
  /** For how many timeouts the goal must stay true. The default is 1, so that the messages in flight arrive first. */
  readonly lasting?: number;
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

/**
 * How long a leader must stay in office, since each delayed answer to a heartbeat can let it pass one quorum check. No
 * trial lets a deposed leader be elected again, so a goal that lasts has been true all along.
 */
const PATIENCE = 6;

const trials: readonly Trial[] = [
  {
    name: "a-minority-deposes-nobody",
    about: "While the other servers follow a leader, the timeouts of server 1 start no election.",
    timers: ["timeout"],
    candidate: 1,
    stops: withLeader((leader, { leaders: [first, second, third] }) => {
      const isBacked = [first, third].every((each) => each === leader || each?.leader === leader.name);
      return isBacked && second?.phase === "following" ? [] : undefined;
    }),
    goal: (view) => hasLeader(view) && view.leaders[1]?.phase === "following",
    lasting: PATIENCE,
  },
  {
    name: "a-leader-with-a-majority-stays",
    about: "A leader passes its quorum checks while one follower answers its heartbeats.",
    timers: ["heartbeat", "check quorum"],
    stops: withLeader((leader) => [leader.name === "server 2" ? "server 1" : "server 2"]),
    goal: hasLeader,
    lasting: PATIENCE,
  },
  {
    name: "a-lone-leader-steps-down",
    about: "A leader steps down after the other servers have stopped.",
    timers: ["heartbeat", "check quorum"],
    stops: withLeader((leader, { leaders }) => leaders.filter((each) => each !== leader).map(({ name }) => name)),
    goal: ({ leaders }) => !leaders.some(isLeading),
  },
  {
    name: "a-stopped-leader-is-replaced",
    about: "After the leader has stopped, another server takes over.",
    timers: ["timeout"],
    stops: withLeader(({ name }) => [name]),
    goal: hasLeader,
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
    goal: hasLeader,
  },
  {
    name: "heartbeats-spread-decisions",
    about: "Without further requests, every follower executes as much as the leader.",
    timers: ["heartbeat", "join"],
    stops: withLeader((_, { clients }) => clients.map(({ name }) => name as Address)),
    goal: ({ learners }) =>
      learners.filter(isLeading).every((leader) => learners.every(({ executed }) => executed >= leader.executed)),
  },
  {
    name: "stalled-proposals-are-repeated",
    about: "A leader gets its proposals chosen after their clients have stopped.",
    timers: ["heartbeat", "check quorum"],
    stops: withLeader((_, { clients }) => clients.map(({ name }) => name as Address)),
    goal: ({ leaders }) =>
      leaders.some(({ leadership }) => leadership?.phase === "leading" && leadership.open.size === 0),
  },
];

const TIMERS = ["timeout", "ask", "recover", "join", "tell", "leave", ...LEADER_TIMERS];

/** The trials assume three members that keep their disks. The membership stays if the only command is refused. */
export function stabilityIn(options: Options): readonly Property<LogState>[] {
  const { liveness, servers, clients, requests, unknownCommand, diskLosses } = options;
  const keepsMembers = clients === 0 || (unknownCommand && clients * requests === 1);
  const applies = liveness && has(options, "leadership") && servers === 3 && keepsMembers && diskLosses === 0;
  if (!applies) return [];
  const properties = trials.map((trial) => propertyFor(trial, options));
  return overSeparateViews(properties, options);
}

function propertyFor(trial: Trial, options: Options): Property<LogView> {
  const { name, about, timers, stops, goal, lasting = 1 } = trial;
  const stopped = TIMERS.filter((each) => !timers.includes(each));
  const servers = addressesOf(options.servers);
  // `recovers` starts from every state. Where a trial does not apply, it stops all servers, and nothing is required.
  const isExempt = (down: readonly Address[]) => servers.every((each) => down.includes(each));
  return recovers<LogView>(name, (view, down) => isExempt(down) || goal(view), {
    about: `In a fault-free run: ${about}`,
    system: systemOf(calm(options), { stopped, server: buildServer(trial, options) }),
    down: (view) => stops(view) ?? servers,
    lasting,
  });
}

/** A leader sends heartbeats more often than it checks its quorum, as in `serve`. */
function buildServer({ candidate }: Trial, options: Options): ServerNode {
  return extendNode(buildFairServer(options), {
    timers: {
      heartbeat: { after: 1, run: (_, __, plain) => plain() },
      "check quorum": { after: 2, run: (_, __, plain) => plain() },
      timeout: { run: (_, { index }, plain) => (candidate === undefined || index === candidate) && plain() },
    },
  });
}
