/**
 * A replicated register whose leader holds a lease and answers reads locally. Unlike Paxos, it depends on time for
 * safety, so it is checked with drifting clocks and process pauses. Messages may take any time. Read server.ts first.
 */
import { type Address, actorSystem, bag, choice, defineModel, flag, integer, over } from "synod";
import { linearizability, register } from "synod/properties";
import { type BugName, bugs } from "./bugs.ts";
import { client } from "./client.ts";
import { clientWithFacts, guarantees, serverWithFacts } from "./facts.ts";
import { UNWRITTEN } from "./messages.ts";
import { SERVERS, server, soundRules } from "./server.ts";
import {
  aDeposedLeaderIsStale,
  aSuccessorInheritsAWrite,
  aWriteIsReadLocally,
  type LeaseState,
  type LeaseView,
  viewOf,
} from "./view.ts";

export type { LeaseView as LeaderLeaseView };

const calls = linearizability(register(UNWRITTEN));

const parameters = {
  lease: integer({ default: 9500, min: 1, max: 1e9, about: "how long a leader serves, in milliseconds" }),
  promise: integer({ default: 10_000, min: 2, max: 1e9, about: "how long a grant binds a server, in milliseconds" }),
  ppm: integer({ default: 20_000, min: 0, max: 999_999, about: "maximum clock drift, in parts per million" }),
  pauses: integer({ default: 0, min: 0, max: 9, about: "number of process pauses" }),
  longestPause: integer({ default: 0, min: 0, max: 1e9, about: "maximum pause in milliseconds, or 0 for no limit" }),
  epochs: integer({ default: 2, min: 1, max: 99, about: "number of epochs, which belong to the servers in turn" }),
  clients: integer({ default: 1, min: 1, max: 9, about: "clients; each writes once, then reads once" }),
  elected: flag({ default: true, about: "whether server 0 has just been elected when the run starts" }),
  facts: flag({ default: false, about: "whether to check only the guarantees of replicatedStateMachine" }),
  bug: choice({ default: "none", of: ["none", ...(Object.keys(bugs) as BugName[])], about: "a planted bug" }),
} as const;

export const leaderLease = defineModel({
  name: "leader-lease",
  about: "a replicated register whose leader answers reads locally while it holds a lease",
  parameters,
  configurations: [
    {
      name: "",
      about: "A lease of 9.5 s, promises of 10 s, and clocks that drift by up to 2%. The leader changes once.",
    },
    { name: "one-leader", about: "The leader has no successor. This is the smallest case.", set: { epochs: 1 } },
    { name: "first-election", about: "The run starts without a leader.", set: { elected: false } },
    { name: "pause", about: "The leader or its successor may pause once, for any time.", set: { pauses: 1 } },
    {
      name: "pause-in-elections",
      about: "The same, starting without a leader.",
      set: { elected: false, pauses: 1 },
      full: true,
    },
    { name: "two-clients", about: "The operations of two clients overlap.", set: { clients: 2 }, full: true },
    { name: "three-leaders", about: "Both other servers may succeed the leader.", set: { epochs: 3 }, full: true },
    ...Object.entries(bugs).map(([name, { about, needs }]) => ({
      name,
      about: `Seeded bug: ${about}`,
      set: { ...needs, bug: name as BugName },
      expect: { violates: "linearizable" },
    })),
  ],
  build({ lease, promise, ppm, pauses, longestPause, epochs, clients, elected, facts, bug }) {
    const rules = bug === "none" ? soundRules : { ...soundRules, ...bugs[bug].breaks };
    // Only these servers own an epoch. A pause of another one only prolongs its promise, and delays its messages.
    const candidates = Array.from({ length: Math.min(epochs, SERVERS) }, (_, index): Address => `server ${index}`);
    const plainServer = server({ lease, promise, epochs, isElected: elected, rules });
    const oneServer = facts ? serverWithFacts(plainServer) : plainServer;
    const oneClient = facts ? clientWithFacts(client(candidates)) : client(candidates);
    const isPauseUnlimited = pauses > 0 && longestPause === 0;
    const ofSuccessors = [aSuccessorInheritsAWrite, ...(isPauseUnlimited ? [aDeposedLeaderIsStale] : [])];
    const witnesses = over<LeaseState, LeaseView>(viewOf, [aWriteIsReadLocally, ...(epochs > 1 ? ofSuccessors : [])]);
    return {
      system: actorSystem({
        nodes: {
          server: Array.from({ length: SERVERS }, () => oneServer),
          client: Array.from({ length: clients }, () => oneClient),
        },
        network: bag(),
        time: { drift: ppm / 1e6 },
        faults: { pause: { times: pauses, only: candidates, atMost: longestPause === 0 ? undefined : longestPause } },
        observers: { ...calls.observers, ...(facts && guarantees.observers) },
      }),
      view: viewOf,
      // The state has the observer of the guarantees only with `facts`.
      properties: facts ? (guarantees.properties as never) : [...calls.properties, ...witnesses],
      idle: epochs > 1 ? [] : ["server: campaign", "server: ask", "server: grant"],
      startsFrom: elected ? "the election of server 0" : undefined,
    };
  },
});

export default leaderLease;
