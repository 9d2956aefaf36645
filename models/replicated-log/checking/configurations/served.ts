/** The servers that `serve` of `synod/log` runs: all features together, and disks that must be synced. */
import type { Configuration } from "synod";
import type { parameters } from "../parameters.ts";
import { takeover } from "./lecture.ts";

const served = { extension: "served", window: 1, diskLosses: 0 } as const;
const powerFailure = { syncs: true, restarts: 1 } as const;

export const servedConfigurations: readonly Configuration<typeof parameters>[] = [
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
    // With other parameters, it is hard to say whether these run, since they often do so without an effect.
    exercises: ["client: refused", "server: missing", "server: alive", "server: check quorum"],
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
];
