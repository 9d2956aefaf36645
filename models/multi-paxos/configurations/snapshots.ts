/** Snapshots and log truncation. Slots are deleted while other servers still need them. */
import { type BaseConfiguration, duel, election, votesOnly } from "./configuration.ts";

const own = { snapshots: "own" } as const;

export const snapshotConfigurations = {
  snapshots: {
    about:
      "The duel with servers that take a snapshot and delete the votes it covers, which the other leader then requests.",
    set: { ...duel, ...own, stops: true },
  },
  "snapshots-two-slots": {
    about:
      "Like snapshots, but with two slots, so one can be in a snapshot while the other is in flight. Decisions are not announced.",
    set: { ...duel, ...votesOnly, ...own, slots: 2, stops: true },
    full: true,
  },
  "snapshots-announced": {
    about: "Two slots with announced decisions, so all three servers take snapshots.",
    set: { ...duel, ...own, slots: 2 },
    full: true,
  },
  "snapshots-election": {
    about:
      "With two requests in flight, server 1 takes over from a leader that truncates its log. Decisions are not announced.",
    set: { ...election, ...votesOnly, ...own, clients: 2, slots: 2 },
    full: true,
  },
  "snapshots-false-gap": {
    about:
      "Starts with a promise in flight that reports slot 0 as deleted and a vote in slot 1. The new leader may learn slot 0 first. Further snapshots are two slots apart.",
    set: { ...election, ...own, requests: 2, slots: 2 },
    stages: [{ reach: "a-deleted-slot-looks-like-a-gap" }, { set: { snapshotEvery: 2 } }],
  },
  "snapshots-cache": {
    about: "One request is sent to one leader and then to the next, which can only know of it from a snapshot.",
    set: { ...election, ...own, resends: 1, slots: 2, learning: "leader-only", stops: true },
  },
  "snapshots-cache-announced": {
    about: "Like snapshots-cache, but leaders do not deduplicate and decisions are announced.",
    set: { ...election, ...own, resends: 1, slots: 2, leaderDedupe: "off" },
    full: true,
  },
  "snapshots-restart": {
    about: "Any one server may crash at any point and restart from its snapshot.",
    set: { ...duel, ...own, restarts: 1, stops: true },
    full: true,
  },
  "snapshots-catching-up": {
    about: "One server crashes, asks the others for decisions and receives a snapshot. Decisions are not announced.",
    set: { ...duel, ...votesOnly, ...own, restarts: 1, catchUp: true },
  },
  "snapshots-quorum": {
    about: "Snapshots are announced, and votes are deleted once a quorum has a snapshot that covers them.",
    set: { ...duel, snapshots: "quorum" },
  },
  "snapshots-quiet": {
    about:
      "One leader and one request. Votes are deleted once all servers have a snapshot, which must happen by quiescence.",
    set: { snapshots: "all", stops: true },
  },
  "snapshots-all": {
    about: "Votes are deleted once all servers have a snapshot that covers them, so no snapshot ever has to be sent.",
    set: { ...duel, snapshots: "all" },
  },
} as const satisfies Record<string, BaseConfiguration>;
