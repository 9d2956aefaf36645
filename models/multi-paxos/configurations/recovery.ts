/** Destroyed servers. A server loses its disk while its messages are still in flight, and a new one replaces it. */
import { type BaseConfiguration, duel, votesOnly } from "./configuration.ts";

/**
 * Five servers. The last one is destroyed while one of its messages is in flight, and the duel continues from there.
 */
const five = { ...duel, ...votesOnly, servers: 5, destroys: 1, fragile: "last" } as const;
const itsPromise = [{ reach: "a-promise-outlives-its-acceptor" }, {}] as const;
const itsVote = [{ reach: "a-vote-outlives-its-acceptor" }, {}] as const;

const destroyed = { ...duel, destroys: 1 } as const;

export const recoveryConfigurations = {
  destroyed: {
    about:
      "The duel with any one server destroyed. Its replacement reads from both other servers before it participates.",
    set: destroyed,
  },
  "destroyed-only-votes": {
    about: "Like destroyed, but decisions are not announced.",
    set: { ...destroyed, ...votesOnly, stops: true },
  },
  "destroyed-catching-up": {
    about:
      "The replacement also asks for the chosen values. No other server depends on its learner. Decisions are not announced.",
    set: { ...destroyed, ...votesOnly, catchUp: true },
  },
  "destroyed-restart": {
    about:
      "One server is destroyed and one restarts, in either order and possibly the same one. Decisions are not announced.",
    set: { ...destroyed, ...votesOnly, restarts: 1 },
    full: true,
  },
  "destroyed-snapshots": {
    about:
      "A server is destroyed while servers truncate their logs, so its replacement receives snapshots. Decisions are not announced.",
    set: { ...destroyed, ...votesOnly, snapshots: "own" },
  },
  "destroyed-twice": {
    about:
      "Server 2 is destroyed twice and restarts once, so it asks again while stale answers are in flight. Decisions are not announced.",
    set: { ...destroyed, ...votesOnly, destroys: 2, restarts: 1, fragile: "last" },
    full: true,
  },
  "destroyed-five-quorum": {
    about:
      "One of five servers is destroyed and recovers from a quorum. Its old promise is counted, but no server in that quorum knew of it.",
    set: { ...five, recovery: "quorum" },
    stages: itsPromise,
    violates: "agreement",
  },
  "destroyed-five-vectors": {
    about: "Like destroyed-five-quorum, but promises and votes carry crash vectors, so the old promise is not counted.",
    set: { ...five, recovery: "vectors" },
    stages: itsPromise,
  },
  "destroyed-five-vectors-vote": {
    about: "Five servers with crash vectors, starting with a vote from the destroyed server in flight.",
    set: { ...five, recovery: "vectors" },
    stages: itsVote,
    full: true,
  },
  "destroyed-while-preparing": {
    about:
      "A server prepares slot 0 and is destroyed. Its replacement prepares slot 1 in the same epoch. Starts with a promise for slot 0 in flight.",
    set: { ...destroyed, requests: 2, slots: 2, prepareWindow: 1 },
    stages: [
      { reach: "a-request-is-answered", set: { slots: 1 } },
      { reach: "a-prepare-outlives-its-leader", set: { slots: 1 } },
      { reach: "a-promise-is-for-other-slots" },
      {},
    ],
  },
  "destroyed-learner": {
    about:
      "Leaders and their learners are separate from the acceptors. One is destroyed, and its replacement catches up from any other.",
    set: { ...duel, roles: "apart", destroys: 1, catchUp: true },
  },
  "destroyed-vectors": {
    about: "Three servers with crash vectors, any one of which may be destroyed. Decisions are not announced.",
    set: { ...destroyed, ...votesOnly, recovery: "vectors" },
    full: true,
  },
  "destroyed-broadcast-vectors": {
    about: "Crash vectors with broadcast votes, starting with a vote from the destroyed server in flight.",
    set: { ...destroyed, learning: "broadcast", recovery: "vectors" },
    stages: itsVote,
  },
  "destroyed-broadcast": {
    about:
      "One server is destroyed while votes are broadcast. The destroyed leader's vote for its own proposal is still counted.",
    set: { ...destroyed, learning: "broadcast" },
    violates: "agreement",
    full: true,
  },
} as const satisfies Record<string, BaseConfiguration>;
