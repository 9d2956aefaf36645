/** The extensions for replacing a destroyed server, for sessions and for membership changes. */
import type { Configuration } from "synod";
import type { parameters } from "../parameters.ts";
import { takeover } from "./lecture.ts";

export const extensionsConfigurations: readonly Configuration<typeof parameters>[] = [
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
];
