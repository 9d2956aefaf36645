/** Membership changes. A request in the log replaces server 2 with server 3, which keeps its own name. */
import { type BaseConfiguration, duel, election, votesOnly } from "./configuration.ts";

/** Two clients, the first of which is the operator and sends to server 0. */
const spare = { servers: 4, spares: 1, clients: 2 } as const;

/** The number of slots in flight, which is also the delay before a change takes effect. */
const one = { window: 1, prepareWindow: 1 } as const;
const two = { window: 2, prepareWindow: 2 } as const;

/** Gives server 0 a request in addition to the operator's. Clients 2 and 3 send to servers that never lead. */
const busy = { clients: 5 } as const;

export const membershipConfigurations = {
  "members-change": {
    about:
      "Server 3 replaces server 2 while server 1 takes over. With one slot in flight, the next slot belongs to the new members. Decisions are not announced.",
    set: { ...election, ...votesOnly, ...spare, ...one, slots: 2 },
    full: true,
  },
  "members-change-duel": {
    about: "Like members-change, but clients send to both server 0 and server 1.",
    set: { ...duel, ...votesOnly, ...spare, ...one, ...busy, slots: 2 },
    full: true,
  },
  "members-change-two-at-once": {
    about:
      "With two slots in flight, the old members decide one more slot, which gets a noop if there is no request. Decisions are not announced.",
    set: { ...duel, ...votesOnly, ...spare, ...two, slots: 3 },
    full: true,
  },
  "members-change-announced": {
    about: "Two slots in flight and an extra request at server 0. Learners learn of a change before it takes effect.",
    set: { ...duel, ...spare, ...two, ...busy, slots: 2 },
    full: true,
  },
  "members-join": {
    about:
      "Server 3 replaces server 2 once it has persisted a snapshot. One leader and one crash. Decisions are not announced.",
    set: { ...votesOnly, ...spare, ...one, slots: 3, joins: "caught-up", restarts: 1 },
  },
  "members-join-announced": {
    about:
      "Like members-join, but without crashes. Decisions are announced, so server 3 may already know what the snapshot holds.",
    set: { ...spare, ...one, slots: 3, joins: "caught-up" },
  },
  "members-change-snapshots": {
    about:
      "Server 3 replaces server 2 while servers truncate their logs. A new leader gets the membership from a snapshot.",
    set: { ...duel, ...votesOnly, ...spare, ...one, slots: 2, snapshots: "own" },
  },
  "members-change-broadcast": {
    about: "Server 3 replaces server 2 while votes are broadcast. Learners wait until they know whose votes count.",
    set: { ...spare, ...one, learning: "broadcast", slots: 2 },
    full: true,
  },
  "members-join-two-at-once": {
    about:
      "Two slots in flight. A new member does not need the slots that are concurrent with the change. Decisions are not announced.",
    set: { ...votesOnly, ...spare, ...two, clients: 3, slots: 4, joins: "caught-up" },
    full: true,
  },
} as const satisfies Record<string, BaseConfiguration>;
