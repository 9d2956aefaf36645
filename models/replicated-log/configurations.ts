/**
 * What can be set, and where the replicated log is checked. Each configuration is a whole bounded space, so each answer
 * is certain, and each is about that space only: the sentence says what is in it.
 */
import { type Configuration, choice, integer, type Values } from "synod";
import { type Bug, type BugName, bugs } from "./bugs.ts";

export const parameters = {
  servers: integer({ default: 3, min: 1, max: 9, about: "how many servers" }),
  clients: integer({ default: 1, min: 1, max: 9, about: "how many clients" }),
  requests: integer({ default: 1, min: 1, max: 9, about: "how many requests each has" }),
  outstanding: integer({ default: 1, min: 1, max: 9, about: "how many of them may be under way at once (S19)" }),
  window: integer({ default: 9, min: 1, max: 9, about: "how many slots may be under way at once (S10)" }),
  timeouts: integer({ default: 0, max: 9, about: "how often a timer fires" }),
  impatient: choice({
    default: "all",
    of: ["all", "server 1", "servers 0 and 1", "learners"],
    about:
      "whose timers fire: those of all nodes, of servers that take over, or of learners that have missed something",
  }),
  late: choice({
    default: "nothing",
    of: ["nothing", "learn", "learn and request"],
    about: "what followers are sent and never receive, so that there are fewer states",
  }),
  ownVotes: choice({
    default: "at once",
    of: ["at once", "apart"],
    about: "when leaders promise, and vote for what they propose: in the same step, or in one of its own",
  }),
  restarts: integer({ default: 0, max: 9, about: "how often a server crashes and restarts" }),
  losses: integer({ default: 0, max: 9, about: "how often a message is lost" }),
  duplications: integer({ default: 0, max: 9, about: "how often a message is doubled" }),
  extension: choice({
    default: "none",
    of: ["none", "catching-up", "snapshots", "recovery", "all", "sessions", "members"],
    about: "what servers can do besides; with recovery one is destroyed, and replaced; all is without sessions",
  }),
  bug: choice({ default: "none", of: ["none", ...(Object.keys(bugs) as BugName[])], about: "a seeded bug" }),
} as const;

export type Options = Values<typeof parameters>;

/** Whether a server is destroyed with its disk, and replaced. */
export const losesVotes = ({ extension }: Options): boolean => extension === "recovery" || extension === "all";

/** Whether any majority of servers decides. */
export const decidesByMajority = (options: Options): boolean => !losesVotes(options) && options.extension !== "members";

const takeover = { timeouts: 1, impatient: "server 1" } as const;

const sound: readonly Configuration<typeof parameters>[] = [
  { name: "", about: "One request, and nothing goes wrong (S8). Small enough to draw." },
  {
    name: "pipelining",
    about: "Two requests of a client under way at once (S19), in two slots (S10).",
    set: { requests: 2, outstanding: 2 },
  },
  {
    name: "duplication",
    about: "Two requests, one after the other, and any message comes twice (S14, S18). Only the leader learns.",
    set: { requests: 2, duplications: 1, late: "learn and request" },
  },
  {
    name: "takeover",
    about: "Server 1 takes over at any moment (S5 to S9), while server 0 leads or still begins to.",
    set: takeover,
  },
  {
    name: "gap",
    about: "Server 1 takes over while two requests are under way, of which it may see only the later one (S11).",
    set: { ...takeover, clients: 2, late: "learn and request" },
    full: true,
  },
  {
    name: "two-takeovers",
    about: "Begins with two leaders, so that a third must choose between two votes in a slot (S9).",
    set: { clients: 2, timeouts: 2, impatient: "servers 0 and 1", late: "learn" },
    stages: [{ reach: "two-leaders-at-once" }, {}],
    full: true,
  },
  {
    name: "impatience",
    about: "Any timer fires once (S7, S16): a server takes over, or the client sends again. It always gets its reply.",
    set: { timeouts: 1 },
  },
  {
    name: "restart",
    about: "Server 1 takes over, and any server crashes and restarts (S12).",
    set: { ...takeover, restarts: 1 },
  },
  {
    name: "votes-apart",
    about: "The same with leaders that vote in a step of their own: a crash may come after a proposal and before it.",
    set: { ...takeover, restarts: 1, late: "learn and request", ownVotes: "apart" },
  },
  {
    name: "catching-up",
    about: "Two requests under way, and a server that hears of the second first asks for what it has missed (S12).",
    set: { clients: 2, timeouts: 1, impatient: "learners", extension: "catching-up" },
  },
  {
    name: "snapshots",
    about: "Server 1 takes over, and others may have forgotten what they have executed (S13, S20).",
    set: { ...takeover, extension: "snapshots" },
  },
  {
    name: "snapshots-restart",
    about: "Any server crashes and restarts, also with a snapshot (S12, S13). Only the leader learns.",
    set: { restarts: 1, late: "learn", extension: "snapshots" },
  },
  {
    name: "recovery",
    about: "Server 1 takes over, and any server is destroyed and replaced (S12). Only the leader learns.",
    set: { ...takeover, late: "learn", extension: "recovery" },
  },
  {
    name: "recovery-and-snapshots",
    about: "The same with servers that take snapshots (S13): the new one has to know what the others have forgotten.",
    set: { ...takeover, late: "learn", extension: "all" },
    full: true,
  },
  {
    name: "sessions",
    about: "A client opens a session, makes a request and closes it again. Any two messages come twice (S14).",
    set: { servers: 1, duplications: 2, extension: "sessions" },
  },
  {
    name: "too-many-sessions",
    about: "The same with a second client, for whose session the log closes that of the first one, or the reverse.",
    set: { servers: 1, clients: 2, duplications: 2, extension: "sessions" },
    full: true,
  },
  {
    name: "members",
    about: "The first request changes the members, from all servers to server 1 alone.",
    set: { servers: 2, clients: 2, timeouts: 1, impatient: "server 1", window: 2, extension: "members" },
  },
  {
    name: "members-restart",
    about: "The same if any timer fires, and any server crashes and restarts.",
    set: { servers: 2, clients: 2, timeouts: 1, restarts: 1, window: 2, extension: "members" },
    full: true,
  },
  {
    name: "members-three-clients",
    about: "The change of members with two requests beside it, which the old ones may have under way.",
    set: { servers: 2, clients: 3, timeouts: 1, impatient: "server 1", window: 2, extension: "members" },
    full: true,
  },
];

const seeded = Object.entries<Bug>(bugs).map(
  ([name, { about, slide, violates, needs, from }]): Configuration<typeof parameters> => ({
    name,
    about: `Seeded bug (${slide}): ${about}`,
    set: { ...needs, bug: name as BugName },
    ...(from !== undefined && { stages: [{ reach: from }, {}] }),
    expect: { violates },
    // The everyday check has the others as bugs of multi-paxos, which has no sessions.
    full: name !== "numbers-begin-again",
  }),
);

export const configurations = [...sound, ...seeded];
