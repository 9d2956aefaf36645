/** A model of Multi-Paxos. First read its protocol: messages.ts, state.ts, replica.ts, leader.ts and client.ts. */

import { actorSystem, defineModel } from "synod";
import { replicatedStateMachine } from "synod/properties";
import { type Bounds, configurations, parameters } from "./bounds.ts";
import { clusterOf, quorumsOf } from "./cluster.ts";
import { efficiency } from "./efficiency.ts";
import { invariants } from "./invariants.ts";
import { cast, catchUpLemma, clientLemma, clusterLemmas, localLemmas } from "./lemmas.ts";
import { workloadOf } from "./program.ts";
import { terminationOf } from "./termination.ts";

export const paxos = defineModel({
  name: "paxos",
  about: "Multi-Paxos with the five guarantees and termination",
  source: "lecture: Optimizing and Implementing Paxos",
  parameters,
  configurations,
  build(bounds) {
    const { servers, clients, requests, outstanding, snapshots, slots, lemmas } = bounds;
    const machine = replicatedStateMachine({
      program: workloadOf(bounds.blanks).program,
      without: snapshots ? [] : ["gc-safety"],
      termination: terminationOf(bounds),
    });
    const withVotes = { ...machine.observers, cast };
    const observers = lemmas ? withVotes : (machine.observers as typeof withVotes);
    const hasTwoSlots = clients * requests > 1 && slots !== 1;
    const outOfReach = [!hasTwoSlots && "two-slots-are-executed", slots > 0 && "termination"];
    const costly = lemmas ? [...clusterLemmas(servers - quorumsOf(bounds).promises + 1), catchUpLemma(bounds)] : [];
    const auxiliary = [...localLemmas, clientLemma(outstanding), ...costly, ...efficiency(bounds)];
    return {
      system: actorSystem({ ...clusterOf(bounds), observers }),
      properties: [
        ...machine.properties.filter(({ name }) => !outOfReach.includes(name)),
        ...invariants,
        ...auxiliary.map((each) => ({ ...each, role: "auxiliary" as const })),
      ],
      leavesOut: omissionsOf(bounds),
    };
  },
});

function omissionsOf(bounds: Bounds): string[] {
  const { servers, clients, requests, timeouts, retries, restarts, destroys, snapshots, lossy, slots } = bounds;
  return [
    servers < 3 && "a third server",
    clients < 2 && "a second client",
    timeouts < 2 && (timeouts === 0 ? "takeovers" : "a third epoch"),
    !retries && !lossy && "retries",
    restarts === 0 && "crashes",
    !snapshots && "snapshots",
    !lossy && "lost and duplicated messages",
    slots > 0 && "learning by followers, termination",
    destroys === 0 && "lost disks",
    requests <= 10 && "long logs",
  ].filter((each) => each !== false);
}
