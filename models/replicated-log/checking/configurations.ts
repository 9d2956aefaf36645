/**
 * The configurations of the replicated log. Each one that is not `simulateOnly` is a bounded state space that is
 * searched exhaustively, so its verdict is conclusive, but only for that space. `about` describes what it covers.
 */
import type { Configuration } from "synod";
import { type Bug, type BugName, bugs } from "../bugs.ts";
import type { parameters } from "./parameters.ts";

const takeover = { timeouts: 1, impatient: "server 1" } as const;
const terminating = { ...takeover, termination: "auto" } as const;
const served = { extension: "served", window: 1, diskLosses: 0 } as const;
const powerFailure = { syncs: true, restarts: 1 } as const;
const large = {
  servers: 5,
  clients: 3,
  requests: 3,
  outstanding: 3,
  ownVotes: "apart",
  extension: "snapshots",
  timeouts: 6,
  restarts: 2,
  losses: 2,
  duplications: 2,
} as const;

const sound: readonly Configuration<typeof parameters>[] = [
  { name: "", about: "One request and no faults. Small enough to draw." },
  {
    name: "pipelining",
    about: "One client has two outstanding requests, which are pipelined in two slots.",
    set: { requests: 2, outstanding: 2 },
  },
  {
    name: "duplication",
    about: "Two sequential requests, and any one message may be duplicated. Only the leader learns decisions.",
    set: { requests: 2, duplications: 1, late: "learn and request" },
  },
  {
    name: "takeover",
    about: "Server 1 takes over at any point, while server 0 is leading or still preparing.",
    set: takeover,
  },
  {
    name: "gap",
    about: "Server 1 takes over while two requests are in flight. It may see only the later one, which leaves a gap.",
    set: { ...takeover, clients: 2, late: "learn and request" },
    full: true,
  },
  {
    name: "two-slots",
    about: "Like gap, but every message can reach every server, so each leader can get a slot of its own chosen.",
    set: { ...terminating, clients: 2 },
    full: true,
  },
  {
    name: "two-slots-retry",
    about: "Server 1 takes over during two sequential requests and one retry. Only leaders learn decisions.",
    set: { ...terminating, requests: 2, retries: 1, late: "learn" },
    full: true,
  },
  {
    name: "two-slots-snapshots",
    about: "Server 1 takes over during two pipelined requests, with snapshots. Decisions are not announced.",
    set: { ...terminating, requests: 2, outstanding: 2, late: "learn", extension: "snapshots" },
    full: true,
  },
  {
    name: "two-slots-restart",
    about: "Like two-slots, and any one server crashes and restarts.",
    set: { ...terminating, clients: 2, restarts: 1 },
    full: true,
  },
  {
    name: "two-slots-retry-restart",
    about: "Like two-slots-retry, and any one server crashes and restarts.",
    set: { ...terminating, requests: 2, retries: 1, late: "learn", restarts: 1 },
    full: true,
  },
  {
    name: "two-slots-snapshots-restart",
    about: "Like two-slots-snapshots, and any one server crashes and restarts.",
    set: { ...terminating, requests: 2, outstanding: 2, late: "learn", extension: "snapshots", restarts: 1 },
    full: true,
  },
  {
    name: "all-guarantees",
    about: "Two pipelined requests, a retry, a takeover, a crash and snapshots. Decisions are not announced.",
    set: {
      ...terminating,
      requests: 2,
      outstanding: 2,
      retries: 1,
      late: "learn",
      extension: "snapshots",
      restarts: 1,
    },
    full: true,
  },
  {
    name: "two-takeovers",
    about: "Starts with two concurrent leaders, so that a third must choose between two votes in one slot.",
    set: { clients: 2, timeouts: 2, impatient: "servers 0 and 1", late: "learn" },
    stages: [{ reach: "two-leaders-at-once" }, {}],
    full: true,
  },
  {
    name: "third-leader",
    about: "Starts with two leaders that have proposed the same request in different slots. Then a third takes over.",
    set: { requests: 2, outstanding: 2, timeouts: 2, impatient: "servers 0 and 1", late: "learn" },
    stages: [
      { reach: "two-requests-are-proposed", set: { timeouts: 0 } },
      { reach: "a-request-is-proposed-in-two-slots", set: { timeouts: 1 } },
      { set: { late: "learn and request" } },
    ],
  },
  {
    name: "state-machine",
    about: "Like pipelining, and the servers must implement one sequential state machine.",
    set: { requests: 2, outstanding: 2, refinement: true },
  },
  {
    name: "re-election",
    about: "A leader of two servers times out and leads again, while votes for its first epoch are in flight.",
    set: { servers: 2, timeouts: 1, impatient: "server 0", ownVotes: "apart" },
  },
  {
    name: "reordering",
    about: "One server executes three pipelined requests in any order, and any one message may be duplicated.",
    set: { servers: 1, requests: 3, outstanding: 2, duplications: 1 },
  },
  {
    name: "impatience",
    about: "Any one timer fires, so a server takes over or the client resends. The client can always get its reply.",
    set: { timeouts: 1 },
  },
  {
    name: "restart",
    about: "Server 1 takes over, and any one server crashes and restarts.",
    set: { ...takeover, restarts: 1 },
  },
  {
    name: "votes-apart",
    about: "Like restart, but leaders vote in a separate step, so a leader can crash between proposing and voting.",
    set: { ...takeover, restarts: 1, late: "learn and request", ownVotes: "apart" },
  },
  {
    name: "catching-up",
    about: "Two requests are in flight. A server that learns the second one first asks for the slot it missed.",
    set: { clients: 2, timeouts: 1, impatient: "learners", extension: "catching-up" },
  },
  {
    name: "loss",
    about: "Two requests compete for a window of one slot, and any one message may be lost. Checks liveness.",
    set: { servers: 2, requests: 2, outstanding: 2, window: 1, losses: 1, extension: "catching-up", liveness: true },
  },
  {
    name: "snapshots",
    about: "Server 1 takes over after the other servers may have replaced their executed slots with a snapshot.",
    set: { ...takeover, extension: "snapshots" },
  },
  {
    name: "snapshots-restart",
    about: "Any one server crashes and restarts, possibly from a snapshot. Only the leader learns decisions.",
    set: { restarts: 1, late: "learn", extension: "snapshots" },
  },
  {
    name: "snapshots-behind",
    about: "Server 1 takes over two slots behind server 0, and needs its snapshots. Checks liveness.",
    set: { ...takeover, servers: 2, requests: 2, late: "learn and request", extension: "snapshots", liveness: true },
  },
  {
    name: "termination",
    about: "The second of two servers takes over during two requests, with snapshots. Every request is answered.",
    set: { ...terminating, servers: 2, requests: 2, late: "learn", extension: "snapshots" },
  },
  {
    name: "progress",
    about: "The bounds of termination. From every state, one more election and retries get every request answered.",
    set: { ...takeover, servers: 2, requests: 2, late: "learn", extension: "snapshots", progress: "all up" },
  },
  {
    name: "snapshots-loss",
    about: "Any one message may be lost, so a learner may need a snapshot to catch up. Checks liveness.",
    set: { servers: 2, requests: 2, losses: 1, late: "learn and request", extension: "snapshots", liveness: true },
  },
  {
    name: "recovery",
    about: "Server 1 takes over, and any one server is destroyed and replaced. Only the leader learns decisions.",
    set: { ...takeover, late: "learn", extension: "recovery" },
  },
  {
    name: "recovery-restart",
    about: "Any one server is destroyed and replaced, and any one restarts. Checks liveness.",
    set: { restarts: 1, late: "learn and request", ownVotes: "apart", extension: "recovery", liveness: true },
  },
  {
    name: "recovery-retry",
    about: "A replacement may learn a decision during its recovery, and then ask the other servers again.",
    set: { timeouts: 1, impatient: "learners", extension: "recovery" },
  },
  {
    name: "recovery-and-snapshots",
    about: "Like recovery, but with snapshots, so the replacement also needs the slots that the others discarded.",
    set: { ...takeover, late: "learn", extension: "all" },
    full: true,
  },
  {
    name: "sessions",
    about: "A client opens a session, sends a request and closes the session. Any two messages may be duplicated.",
    set: { servers: 1, duplications: 2, extension: "sessions" },
  },
  {
    name: "sessions-retry",
    about: "A session has two requests. One message may be lost, and one may be duplicated. Checks liveness.",
    set: { servers: 1, requests: 2, losses: 1, duplications: 1, extension: "sessions", liveness: true },
  },
  {
    name: "sessions-gap",
    about: "A server times out while two requests of a session are in flight, and may fill a gap with a noop.",
    set: { servers: 1, outstanding: 2, timeouts: 1, impatient: "server 0", ownVotes: "apart", extension: "sessions" },
  },
  {
    name: "too-many-sessions",
    about: "Like sessions, but with two clients and room for one session, so either client may evict the other.",
    set: { servers: 1, clients: 2, duplications: 2, extension: "sessions" },
    full: true,
  },
  {
    name: "members",
    about: "The first request changes the membership from all servers to server 1 alone.",
    set: { servers: 2, clients: 2, timeouts: 1, impatient: "server 1", window: 2, extension: "members" },
  },
  {
    name: "members-loss",
    about: "The only request changes the membership. Any timer may fire, and any message may be lost. Checks liveness.",
    set: { servers: 2, timeouts: 1, losses: 1, window: 1, extension: "members", liveness: true },
  },
  {
    name: "members-restart",
    about: "Like members, but any timer may fire, and any one server may crash and restart.",
    set: { servers: 2, clients: 2, timeouts: 1, restarts: 1, window: 2, extension: "members" },
    full: true,
  },
  {
    name: "members-three-clients",
    about: "A membership change runs concurrently with two requests, which the old members may have in flight.",
    set: { servers: 2, clients: 3, timeouts: 1, impatient: "server 1", window: 2, extension: "members" },
    full: true,
  },
  {
    name: "served",
    about: "All features. A client opens a session, adds the second server as a member and closes. Checks liveness.",
    set: { ...served, servers: 2, liveness: true },
  },
  {
    name: "served-refusals",
    about: "All features. The only member refuses an unknown command, and the other server leaves. Checks liveness.",
    set: { ...served, servers: 2, unknownCommand: true, liveness: true },
  },
  {
    name: "served-pipelining",
    about: "All features on one server. Three requests carry acknowledgements, and may find it busy. Checks liveness.",
    set: { ...served, servers: 1, requests: 3, outstanding: 2, liveness: true },
  },
  {
    name: "served-eviction",
    about: "All features on one server. Starts with one open session, which a second client may evict.",
    set: { ...served, servers: 1, clients: 2 },
    stages: [{ reach: "a-request-is-answered" }, {}],
  },
  {
    name: "served-recovery",
    about: "All features. Starts after a membership change. Then either server is destroyed and replaced.",
    set: { ...served, servers: 2, diskLosses: 1, timeouts: 1, impatient: "learners" },
    stages: [
      { reach: "a-request-is-answered", set: { diskLosses: 0, timeouts: 0 } },
      { reach: "new-members-decide", set: { diskLosses: 0, timeouts: 0 } },
      {},
    ],
  },
  {
    name: "served-skipping",
    about: "All features. A request may be chosen in a slot that a membership change skips. Only the leader learns.",
    set: { ...served, servers: 2, requests: 2, outstanding: 2, window: 2, late: "learn and request" },
    stages: [{ reach: "two-requests-are-proposed" }, {}],
  },
  {
    name: "served-leadership",
    about: "All features on three idle servers. Starts with an established leader. Any timer fires. Checks liveness.",
    set: { ...served, clients: 0, timeouts: 2, liveness: true },
    stages: [{ reach: "a-leader-is-established", set: { timeouts: 1 } }, {}],
  },
  {
    name: "served-elections",
    about: "Like served-leadership, but any two timers fire, so a pre-vote can succeed. Checks only safety.",
    set: { ...served, clients: 0, timeouts: 3 },
    stages: [{ reach: "a-leader-is-established", set: { timeouts: 1 } }, {}],
  },
  {
    name: "served-stalls",
    about: "All features on three servers. Starts with an open session. Any one message may be lost. Checks liveness.",
    set: { ...served, unknownCommand: true, losses: 1, late: "learn and request", liveness: true },
    stages: [{ reach: "a-slot-is-discarded", set: { losses: 0 } }, {}],
  },
  {
    name: "served-forwarding",
    about: "All features. The client cannot reach the only member, and uses the other server. Checks liveness.",
    set: { ...served, servers: 2, unknownCommand: true, timeouts: 2, late: "request to server 0", liveness: true },
  },
  {
    name: "served-rejoining",
    about: "All features on three servers. A follower is replaced after the leader has discarded a slot.",
    set: { ...served, unknownCommand: true, diskLosses: 1 },
    stages: [
      { reach: "a-slot-is-discarded", set: { diskLosses: 0 } },
      { reach: "a-vote-follows-a-snapshot", set: { diskLosses: 0 } },
      { reach: "server-1-is-replaced" },
      {},
    ],
  },
  {
    name: "served-disk-loss",
    about: "Like served-rejoining, but any one server is replaced at any point after the first discarded slot.",
    set: { ...served, unknownCommand: true, diskLosses: 1 },
    stages: [{ reach: "a-slot-is-discarded", set: { diskLosses: 0 } }, {}],
    full: true,
  },
  {
    name: "syncs",
    about: "Servers sync as in serve. One request, and two power failures that may lose unsynced writes.",
    set: { ...powerFailure, restarts: 2 },
  },
  {
    name: "syncs-takeover",
    about: "Server 1 takes over, and any one server loses power. Only the leader learns decisions.",
    set: { ...takeover, ...powerFailure, late: "learn and request" },
  },
  {
    name: "syncs-recovery",
    about: "Any one server is destroyed and replaced, and any one loses power. Only the leader learns decisions.",
    set: { ...powerFailure, late: "learn and request", extension: "recovery" },
    full: true,
  },
  {
    name: "served-syncs",
    about: "All features on three servers. A session is opened and closed, and any one server loses power.",
    set: { ...served, ...powerFailure, unknownCommand: true, late: "learn and request" },
  },
  {
    name: "served-syncs-leadership",
    about: "Like served-leadership, but any one server loses power. Checks only safety.",
    set: { ...served, ...powerFailure, clients: 0, timeouts: 2 },
    stages: [{ reach: "a-leader-is-established", set: { timeouts: 1 } }, {}],
  },
  {
    name: "served-syncs-forwarding",
    about: "Like served-forwarding, but either server loses power. Checks only safety.",
    set: { ...served, ...powerFailure, servers: 2, unknownCommand: true, timeouts: 2, late: "request to server 0" },
  },
  {
    name: "served-syncs-members",
    about: "Like served, but either server loses power. Checks only safety.",
    set: { ...served, ...powerFailure, servers: 2 },
    full: true,
  },
  {
    name: "served-syncs-elections",
    about: "Like served-elections, but any one server loses power.",
    set: { ...served, ...powerFailure, clients: 0, timeouts: 3 },
    stages: [{ reach: "a-leader-is-established", set: { timeouts: 1 } }, {}],
    full: true,
  },
  {
    name: "served-syncs-recovery",
    about: "Like served-recovery, but either server also loses power.",
    set: { ...served, ...powerFailure, servers: 2, diskLosses: 1, timeouts: 1, impatient: "learners" },
    stages: [
      { reach: "a-request-is-answered", set: { diskLosses: 0, timeouts: 0 } },
      { reach: "new-members-decide", set: { diskLosses: 0, timeouts: 0 } },
      {},
    ],
    full: true,
  },
  {
    name: "served-three",
    about: "Like served, but with three servers, of which server 0 is removed. Servers restart and messages are lost.",
    set: { ...served, restarts: 1, losses: 1 },
    full: true,
  },
  {
    name: "served-large",
    about: "All features on five servers, with two clients, a membership change and every kind of fault.",
    set: {
      extension: "served",
      servers: 5,
      clients: 2,
      requests: 2,
      outstanding: 2,
      window: 2,
      timeouts: 9,
      restarts: 2,
      losses: 2,
      duplications: 2,
    },
    simulateOnly: true,
  },
  {
    name: "five-guarantees",
    about: "Two requests, a retry, snapshots and a crash, checked only by replicatedStateMachine.",
    set: { facts: true, servers: 2, requests: 2, retries: 1, extension: "snapshots", restarts: 1 },
    full: true,
  },
  {
    name: "five-guarantees-takeover",
    about: "Server 1 takes over while two requests are in flight, checked only by replicatedStateMachine.",
    set: { ...takeover, facts: true, clients: 2, late: "learn and request" },
    full: true,
  },
  {
    name: "large",
    about: "Five servers with snapshots, nine pipelined requests, timeouts, crashes, and lost and duplicated messages.",
    set: large,
    simulateOnly: true,
  },
  {
    name: "large-progress",
    about: "Like large, with partitions. Once the faults are over, one election must get every request answered.",
    set: { ...large, partitions: 2, progress: "all up" },
    simulateOnly: true,
  },
  {
    name: "large-minority-down",
    about: "Like large-progress, but two of the five servers stay down.",
    set: { ...large, partitions: 2, progress: "minority down" },
    simulateOnly: true,
  },
];

/** The default check has a quickly found bug for each of the five guarantees, for sessions and for termination. */
const quickBugs: readonly BugName[] = [
  "half-is-enough",
  "noop-over-a-vote",
  "executes-over-a-gap",
  "executes-again",
  "discards-later-votes",
  "numbers-begin-again",
  "stalls-after-a-snapshot",
];

const seeded = Object.entries<Bug>(bugs).map(
  ([name, { about, topic, violates, needs, from }]): Configuration<typeof parameters> => ({
    name,
    about: `Seeded bug (${topic}): ${about}`,
    set: { ...needs, bug: name as BugName },
    ...(from !== undefined && { stages: [{ reach: from }, {}] }),
    expect: { violates },
    full: !quickBugs.includes(name as BugName),
  }),
);

export const configurations = [...sound, ...seeded];
