/** The protocol of the lecture: pipelining, takeovers, retries, crashes, catching up and snapshots. */
import type { Configuration } from "synod";
import type { parameters } from "../parameters.ts";

export const takeover = { timeouts: 1, impatient: "server 1" } as const;
const terminating = { ...takeover, termination: "auto" } as const;

export const lectureConfigurations: readonly Configuration<typeof parameters>[] = [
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
    name: "pipelining-retry",
    about: "A client has two outstanding requests to one server, and may resend them once.",
    set: { servers: 1, requests: 2, outstanding: 2, retries: 1 },
    full: true,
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
];
