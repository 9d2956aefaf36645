/**
 * A model of Multi-Paxos. First read the protocol that it imports: messages.ts, state.ts, replica.ts, leader.ts and
 * client.ts. Their comments also mention optional extensions, which are in Synod's models/replicated-log/.
 */
import { type Address, actorSystem, bag, defineModel, extendNode, flag, integer, type Values } from "synod";
import { type MachineObservers, replicatedStateMachine } from "synod/properties";
import { client } from "../replicated-log/client.ts";
import { catchingUp } from "../replicated-log/extensions/catching-up.ts";
import { snapshotRules, snapshots } from "../replicated-log/extensions/snapshots.ts";
import { commandOf, list, shown } from "../replicated-log/program.ts";
import { server, soundRules } from "../replicated-log/server.ts";
import { clientWithFacts, serverWithFacts } from "./facts.ts";
import { invariants, type State } from "./invariants.ts";
import { needsTimeout, oneElection, withUnfairTimers } from "./termination.ts";

const parameters = {
  servers: integer({ default: 3, min: 2, max: 7, about: "the number of servers" }),
  quorum: integer({ default: 0, max: 7, about: "the size of every quorum, or 0 for `quorumSizes` in leader.ts" }),
  clients: integer({ default: 1, min: 1, max: 5, about: "the number of clients" }),
  requests: integer({ default: 2, min: 1, max: 9, about: "the number of requests of each client" }),
  outstanding: integer({ default: 1, min: 1, max: 9, about: "how many requests a client pipelines" }),
  timeouts: integer({ default: 1, max: 99, about: "how often a timer of server 1 may fire" }),
  retries: flag({ default: false, about: "client 0 may spend the timeouts too, to resend its requests" }),
  restarts: integer({ default: 0, max: 99, about: "how often a node may crash" }),
  snapshots: flag({ default: false, about: "servers take snapshots and discard their logs" }),
  lossy: flag({ default: false, about: "messages are lost and duplicated, and any node may time out" }),
};

/** Returns the system that is checked, or the one in which it must recover once the faults are over. */
function systemOf(bounds: Values<typeof parameters>, observers: MachineObservers, isRecovering = false) {
  const { servers, quorum, clients, requests, outstanding, timeouts, retries, restarts, lossy } = bounds;
  const rules = quorum === 0 ? soundRules : { ...soundRules, quorumSizes: () => ({ promises: quorum, votes: quorum }) };
  const core = extendNode(server({ servers, outstanding, rules }), catchingUp);
  const whole = extendNode(core, snapshots(bounds.snapshots ? 1 : Infinity, snapshotRules, core.on));
  const serverNode = serverWithFacts(isRecovering ? extendNode(whole, oneElection) : withUnfairTimers(whole));
  const commands = (index: number, number: number) => (number <= requests ? commandOf(index, number) : undefined);
  const asking = client({ outstanding, commandOf: commands });
  const clientNode = clientWithFacts(isRecovering ? asking : withUnfairTimers(asking));
  const only: Address[] = retries ? ["server 1", "client 0"] : ["server 1"];
  const faults = lossy ? { timeout: timeouts, loss: 2, duplication: 2 } : { timeout: { times: timeouts, only } };
  return actorSystem({
    nodes: {
      server: Array.from({ length: servers }, () => serverNode),
      client: Array.from({ length: clients }, () => clientNode),
    },
    // During recovery an ignored message is lost, so that a missing retransmission shows.
    network: bag({ noop: isRecovering ? "consume" : "leave" }),
    faults: isRecovering ? { timeout: 1 } : { ...faults, restart: restarts },
    observers,
    show: shown,
  });
}

export const paxos = defineModel({
  name: "paxos",
  about: "Multi-Paxos with the five guarantees and termination",
  source: "lecture: Optimizing and Implementing Paxos",
  parameters,
  configurations: [
    { name: "", about: "Three servers, two sequential requests and a takeover." },
    {
      name: "pipelining",
      about: "Two servers with snapshots, two pipelined requests and a takeover.",
      set: { servers: 2, outstanding: 2, snapshots: true },
    },
    {
      name: "crash",
      about: "Two servers with snapshots, two sequential requests, two crashes, and a takeover or a retry.",
      set: { servers: 2, retries: true, restarts: 2, snapshots: true },
    },
    {
      name: "burst",
      about: "Two servers and three pipelined requests, without a takeover.",
      set: { servers: 2, requests: 3, outstanding: 3, timeouts: 0 },
    },
    { name: "gap", about: "With three servers and pipelining, noops fill gaps.", set: { outstanding: 2 }, full: true },
    {
      name: "duel",
      about: "Three servers take over from each other again and again, for random runs.",
      set: { clients: 2, outstanding: 2, timeouts: 6, lossy: true },
      simulateOnly: true,
    },
    {
      name: "large",
      about: "Five servers, two clients and every fault, for random runs.",
      set: { servers: 5, clients: 2, outstanding: 2, timeouts: 6, restarts: 2, snapshots: true, lossy: true },
      simulateOnly: true,
    },
    {
      name: "drawn",
      about: "Random runs draw the sizes, and generous numbers of faults.",
      set: { lossy: true },
      draw: {
        servers: [3, 3, 3, 4, 5],
        clients: { min: 1, max: 3 },
        requests: { min: 1, max: 4 },
        outstanding: { min: 1, max: 3 },
        timeouts: { min: 1, max: 16 },
        restarts: { min: 0, max: 7 },
        snapshots: [false, true],
      },
      where: ({ clients, requests }) => clients * requests > 1,
    },
  ],
  build(bounds) {
    const { clients, timeouts, restarts, retries, lossy } = bounds;
    const requests = clients * bounds.requests;
    const unless = (state: State) => needsTimeout(state, restarts > 0);
    const { observers, properties } = replicatedStateMachine({
      program: list,
      without: bounds.snapshots ? [] : ["gc-safety"],
      termination: lossy
        ? { by: "recovers", system: (same) => systemOf(bounds, same, true), requests }
        : { by: "eventually", upTo: ["timeout budget"], unless, requests },
    });
    const applicable = properties.filter(({ name }) => requests > 1 || name !== "two-slots-are-executed");
    return {
      system: systemOf(bounds, observers),
      properties: [...applicable, ...invariants],
      // These steps cannot happen within the bounds. If any other step never happens, the check is vacuous.
      idle: [
        "server: recover",
        ...(restarts > 0 ? ["client: restart"] : []),
        ...(timeouts > 0 && (lossy || retries) ? [] : ["client: resend"]),
        ...(timeouts > 0 ? [] : ["server: timeout"]),
        ...(timeouts > 0 && requests > 1 ? [] : ["server: ask", "server: missing"]),
        ...(bounds.snapshots ? [] : ["server: take a snapshot", "server: snapshot"]),
      ],
    };
  },
});
