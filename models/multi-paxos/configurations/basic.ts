/**
 * The configurations in which Multi-Paxos is checked. Each is a bounded state space that is searched exhaustively, so
 * its verdict is conclusive, but only for that space. `about` describes what it covers and what it leaves out. Seeded
 * bugs run in the same configurations, where the correct protocol is known to pass.
 */

import { combinedConfigurations } from "./combinations.ts";
import { type BaseConfiguration, duel, election, votesOnly } from "./configuration.ts";
import { membershipConfigurations } from "./membership.ts";
import { recoveryConfigurations } from "./recovery.ts";
import { snapshotConfigurations } from "./snapshots.ts";

/** Two requests in two slots at once. */
const pipelining = { clients: 2, slots: 2 } as const;

/**
 * One client with two outstanding requests, and a leader that assigns a slot to every request it receives, even a
 * retransmitted one.
 */
const twice = { requests: 2, outstanding: 2, resends: 1, resendTo: "same", slots: 3, leaderDedupe: "off" } as const;

/** One leader on a separate node from the acceptors. After a crash it leads again in its next epoch. */
const again = { roles: "apart", leaders: 1, ...election, restarts: 1 } as const;

const oneSlot = {
  "happy-path": {
    about: "One leader and one request. Small enough to draw. The only fault is undelivered messages.",
    set: {},
  },
  broadcast: {
    about: "The happy path with votes broadcast to all learners, which takes more messages but saves a message delay.",
    set: { learning: "broadcast" },
  },
  "one-server": {
    about: "A single server is its own majority. Three commands take six steps, one request and one reply each.",
    set: { servers: 1, requests: 3, slots: 3 },
  },
  "five-servers": {
    about: "Five servers, one restart, one takeover and one request. Decisions are not announced.",
    set: { servers: 5, ...election, ...votesOnly, restarts: 1 },
    full: true,
  },
  "five-servers-duplication": {
    about: "Five servers, so that no two form a quorum, with one leader and one duplicated message.",
    set: { servers: 5, ...votesOnly, duplications: 1 },
  },
  "five-servers-partition": {
    about:
      "Five servers, two of them partitioned off. Those two lead but get no quorum, while the other three take turns leading and make decisions.",
    set: { servers: 5, cutOff: 2, clients: 3, targets: "spread", epochs: 4 },
  },
  "one-request": {
    about: "One takeover while one request is in flight. The new leader either adopts it or has nothing to do.",
    set: election,
  },
  duel: {
    about:
      "Two leaders with one request each compete for one slot. The second may adopt the first one's value, and neither retries.",
    set: duel,
  },
  "duel-commit": {
    about: "The duel, but learners are only told that a slot is decided and look up the value in their own votes.",
    set: { ...duel, learning: "commit" },
  },
  "duel-broadcast": {
    about: "The duel with votes broadcast to all learners, which count votes from both epochs as they arrive.",
    set: { ...duel, learning: "broadcast" },
  },
  "duel-network": {
    about:
      "The duel, but a server's messages to itself go through the network, so its vote for its own proposal may be delayed.",
    set: { ...duel, selfDelivery: "network" },
  },
  "duel-prepared": {
    about: "The duel, but the first leader prepares epoch 0 like any other epoch instead of starting as the leader.",
    set: { ...duel, bootstrap: "prepare" },
  },
  "no-step-down": {
    about:
      "The duel with a leader that does not step down for a later epoch. This is safe, because acceptors reject it.",
    set: { ...duel, stepDown: false, nacks: true },
  },
  loss: {
    about: "The duel with one lost message and one retransmission per leader. Decisions are not announced.",
    set: { ...duel, ...votesOnly, losses: 1, retransmissions: 1 },
  },
  duplication: {
    about: "The duel with one duplicated message. Decisions are not announced.",
    set: { ...duel, ...votesOnly, duplications: 1 },
  },
  restart: {
    about: "The duel, in which any one server may crash and restart at any point, losing its volatile state.",
    set: { ...duel, restarts: 1, stops: true },
  },
  "restarted-leader": {
    about:
      "One leader, two requests and one restart. A restarted leader cannot reuse its epoch, and there is no other.",
    set: { clients: 2, restarts: 1 },
  },
  "catching-up": {
    about: "The duel with one crash, after which the server asks the others for the decisions it lost.",
    set: { ...duel, restarts: 1, catchUp: true },
  },
  "three-epochs": {
    about: "Three servers lead in turn, so a vote can become outdated. Two requests compete for one slot.",
    set: { ...duel, epochs: 3 },
  },
  "leads-twice": {
    about:
      "Servers 1 and 2 take over as often as five epochs allow, so a server can get answers to its own earlier epochs. Decisions are not announced.",
    set: { ...duel, ...votesOnly, epochs: 5, patient: "first" },
    full: true,
  },
  "leads-twice-announced": {
    about: "Like leads-twice, but decisions are announced. It serves as a benchmark.",
    set: { ...duel, epochs: 5, patient: "first" },
    full: true,
  },
} as const satisfies Record<string, BaseConfiguration>;

const severalSlots = {
  pipelining: {
    about: "Two requests in two concurrent slots. They may be chosen in any order but are executed in slot order.",
    set: pipelining,
  },
  "pipelining-broadcast": {
    about: "Like pipelining, but learners count the votes for both slots themselves.",
    set: { ...pipelining, learning: "broadcast" },
  },
  "pipelining-three-slots": {
    about: "Three requests in three concurrent slots.",
    set: { clients: 3, slots: 3 },
    full: true,
  },
  "one-slot-at-a-time": {
    about: "Two requests and a leader that allows only one slot in flight, so the second request is queued.",
    set: { ...pipelining, window: 1, backlog: 1 },
  },
  election: {
    about: "Server 1 takes over with two requests in flight, adopts votes and fills gaps. Decisions are not announced.",
    set: { ...pipelining, ...election, ...votesOnly },
  },
  "election-announced": {
    about: "Like election, but decisions are announced and may arrive in any order.",
    set: { ...pipelining, ...election },
    full: true,
  },
  "election-resend": {
    about: "Like election, but clients resend unanswered requests to server 1, so it has requests of its own.",
    set: { ...pipelining, ...election, ...votesOnly, resends: 1 },
    full: true,
  },
  "election-backlog": {
    about: "Like election-resend, but the new leader queues one request until it has finished preparing.",
    set: { ...pipelining, ...election, ...votesOnly, resends: 1, backlog: 1 },
    full: true,
  },
  "prepare-window": {
    about: "The duel with two slots that are prepared one at a time. The second reuses the promise made for the first.",
    set: { ...duel, ...votesOnly, slots: 2, prepareWindow: 1 },
  },
  "prepare-window-resend": {
    about:
      "Slots are prepared one at a time, after two requests were in flight in both. The client resends them to the new leader.",
    set: { ...election, ...votesOnly, requests: 2, outstanding: 2, slots: 2, resends: 1, prepareWindow: 1 },
    full: true,
  },
} as const satisfies Record<string, BaseConfiguration>;

const clients = {
  "two-outstanding": {
    about: "One client with two outstanding requests, which may arrive, and therefore be executed, in either order.",
    set: { requests: 2, outstanding: 2, slots: 2 },
  },
  "answered-at-last": {
    about:
      "No faults or timeouts. A leader prepares, and a client with two outstanding requests eventually gets both replies.",
    set: { bootstrap: "prepare", requests: 2, outstanding: 2, slots: 2, backlog: 2, progress: "promised" },
  },
  "client-order": {
    about:
      "Like two-outstanding, but the leader accepts a client's requests in order, so the second waits for the first.",
    set: { requests: 2, outstanding: 2, slots: 2, leaderDedupe: "in-order" },
  },
  "client-order-election": {
    about:
      "Like client-order, but across a takeover. A noop may displace the first request, which then uses a third slot. Decisions are not announced.",
    set: {
      ...election,
      ...votesOnly,
      requests: 2,
      outstanding: 2,
      slots: 3,
      resends: 1,
      leaderDedupe: "in-order",
    },
  },
  dedupe: {
    about:
      "Two requests are each sent twice to a leader that does not deduplicate. Learners execute each one only once.",
    set: twice,
    full: true,
  },
  "dedupe-acknowledged": {
    about: "Like dedupe, but learners evict replies once a later request acknowledges them.",
    set: { ...twice, pruning: "ack" },
    full: true,
  },
  "dedupe-only-votes": {
    about: "Like dedupe-acknowledged, but decisions are not announced.",
    set: { ...twice, ...votesOnly, pruning: "ack" },
  },
  "dedupe-election": {
    about: "One request is sent to one leader and then to the next, so it may get two slots.",
    set: { ...election, resends: 1, slots: 2 },
  },
  redirects: {
    about: "Like dedupe-election, but servers redirect clients to the leader, and every learner replies.",
    set: { ...election, resends: 1, slots: 2, redirects: true, answers: "everybody" },
  },
  "cache-window": {
    about: "Three requests, at most two of them outstanding. Learners evict replies by acknowledgement and by window.",
    set: { requests: 3, outstanding: 2, slots: 3, pruning: "both" },
  },
  "cache-window-resend": {
    about:
      "Like cache-window, but replies are evicted by window only, and requests may be resent after they were executed.",
    set: { requests: 3, outstanding: 2, resends: 1, resendTo: "same", slots: 4, pruning: "window" },
  },
  register: {
    about:
      "Checks linearizability of a register on which two clients run two operations each. Decisions are not announced.",
    set: { ...votesOnly, clients: 2, requests: 2, slots: 4, application: "register", watched: true },
  },
  "register-restart": {
    about:
      "One client writes a register and another reads it. Any node may restart, and clients keep their request numbers. Decisions are not announced.",
    set: { ...votesOnly, clients: 2, slots: 2, restarts: 1, application: "register", watched: true },
  },
  "register-election": {
    about:
      "Checks linearizability for one client that writes and reads a register across a takeover. Decisions are not announced.",
    set: { ...election, ...votesOnly, requests: 2, slots: 3, resends: 1, application: "register", watched: true },
  },
} as const satisfies Record<string, BaseConfiguration>;

const apart = {
  "roles-apart": {
    about: "The duel with two leaders, each with its own learner, and three separate acceptors that send nacks.",
    set: { ...duel, roles: "apart", nacks: true },
  },
  "three-leaders-apart": {
    about:
      "Three leaders with one epoch each and three separate acceptors, which may vote without having promised. Decisions are not announced.",
    set: { ...duel, ...votesOnly, roles: "apart", leaders: 3, epochs: 3 },
    full: true,
  },
  "duplication-apart": {
    about:
      "One leader prepares with three separate acceptors, and one message is duplicated. The leader has no promise of its own to mask double counting.",
    set: { ...votesOnly, roles: "apart", leaders: 1, bootstrap: "prepare", duplications: 1 },
  },
  "restart-apart": {
    about: "One leader and three separate acceptors. The leader crashes, restarts and leads again in its next epoch.",
    set: again,
  },
  "restart-apart-prepared": {
    about:
      "Like restart-apart, but with two requests and a prepared first epoch, so stale promises are in flight. Decisions are not announced.",
    set: { ...again, ...votesOnly, clients: 2, bootstrap: "prepare" },
  },
} as const satisfies Record<string, BaseConfiguration>;

export const baseConfigurations = {
  ...oneSlot,
  ...severalSlots,
  ...clients,
  ...apart,
  ...snapshotConfigurations,
  ...recoveryConfigurations,
  ...membershipConfigurations,
  ...combinedConfigurations,
} as const;

export type BaseConfigurationName = keyof typeof baseConfigurations;
