/** A model of Multi-Paxos. First read its protocol: messages.ts, state.ts, replica.ts, leader.ts and client.ts. */

import { type Address, actorSystem, bag, defineModel, extendNode, type Faults } from "synod";
import { replicatedStateMachine } from "synod/properties";
import { majority } from "../basic-paxos/quorum.ts";
import { type Bounds, configurations, parameters } from "./bounds.ts";
import { catchingUp } from "./catching-up.ts";
import { client } from "./client.ts";
import { invariants } from "./invariants.ts";
import { cast, clusterLemmas, localLemmas } from "./lemmas.ts";
import { commandOf, list, shown } from "./program.ts";
import { server, soundRules } from "./server.ts";
import { snapshotRules, snapshots } from "./snapshots.ts";
import { afterFaults, afterOutage, inFairRuns } from "./termination.ts";

export const paxos = defineModel({
  name: "paxos",
  about: "Multi-Paxos with the five guarantees and termination",
  source: "lecture: Optimizing and Implementing Paxos",
  parameters,
  configurations,
  build(bounds) {
    const { servers, clients, requests, outstanding, slots, lemmas } = bounds;
    const { observers, properties } = replicatedStateMachine({
      program: list,
      without: bounds.snapshots ? [] : ["gc-safety"],
      termination: terminationOf(bounds),
    });
    const commands = (index: number, number: number) => (number <= requests ? commandOf(index, number) : undefined);
    const withVotes = { ...observers, cast };
    const system = actorSystem({
      nodes: {
        server: copies(servers, serverOf(bounds)),
        client: copies(clients, client({ outstanding, commandOf: commands })),
      },
      network: bag({ noop: "leave" }),
      faults: faultsOf(bounds),
      observers: lemmas ? withVotes : (observers as typeof withVotes),
      show: shown,
    });
    const hasTwoSlots = clients * requests > 1 && slots !== 1;
    const outOfReach = [!hasTwoSlots && "two-slots-are-executed", slots > 0 && "termination"];
    const guarantees = properties.filter(({ name }) => !outOfReach.includes(name));
    const ofCluster = lemmas ? clusterLemmas(servers - quorumsOf(bounds).promises + 1) : [];
    return {
      system,
      properties: [...guarantees, ...invariants, ...localLemmas, ...ofCluster],
      leavesOut: omissionsOf(bounds),
    };
  },
});

const copies = <Node>(length: number, node: Node) => Array.from({ length }, () => node);

const quorumsOf = ({ servers, quorum }: Bounds) =>
  quorum === 0 ? soundRules.quorumSizes(servers) : { promises: quorum, votes: quorum };

function serverOf(bounds: Bounds) {
  const { servers, window, outstanding, slots } = bounds;
  const rules = { ...soundRules, quorumSizes: () => quorumsOf(bounds) };
  const core = extendNode(server({ servers, window, outstanding, rules }), catchingUp);
  const whole = extendNode(core, snapshots(bounds.snapshots ? 1 : Infinity, snapshotRules, core.on));
  if (slots === 0) return whole;
  // An ignored message stays in flight, so this only leaves out runs.
  return extendNode(whole, {
    on: {
      request: ({ leadership }, _, __, plain) =>
        (leadership?.phase !== "leading" || leadership.next < slots) && plain(),
      learn: (_, __, { from, self }, plain) => from === self && plain(),
    },
  });
}

function faultsOf({ servers, timeouts, rivals, retries, restarts, lossy, losses }: Bounds): Faults {
  const timeout = { times: timeouts, fair: false };
  if (lossy) return { timeout, loss: losses, duplication: 2, restart: restarts };
  const only = rivals
    ? Array.from({ length: servers }, (_, index): Address => `server ${index}`)
    : ["server 1" as const];
  return { timeout: { ...timeout, only: retries ? [...only, "client 0"] : only }, restart: restarts };
}

function terminationOf(bounds: Bounds) {
  const { servers, clients, requests, restarts, lossy, outage } = bounds;
  if (!lossy) return inFairRuns(clients * requests, restarts > 0);
  if (!outage) return afterFaults(clients * requests);
  const largest = Math.max(...Object.values(quorumsOf(bounds)));
  // Flexible quorums may spare fewer servers than a minority, but must spare one.
  const spare = { atMost: Math.max(1, servers - largest), of: "server" };
  return afterOutage(clients * requests, largest <= majority(servers) ? { minorityOf: "server" } : spare);
}

function omissionsOf({ servers, clients, timeouts, retries, restarts, snapshots, lossy, slots }: Bounds): string[] {
  return [
    servers < 3 && "a third server",
    clients < 2 && "a second client",
    timeouts < 2 && (timeouts === 0 ? "takeovers" : "a third epoch"),
    !retries && !lossy && "retries",
    restarts === 0 && "crashes",
    !snapshots && "snapshots",
    !lossy && "lost and duplicated messages",
    slots > 0 && "learning by followers, termination",
  ].filter((each) => each !== false);
}
