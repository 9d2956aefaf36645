// The lemma on round trips accepts the nodes of the fixed protocols that record their requests and use no leases.
import { actorSystem, bag, type NodeDefinition, simulate } from "synod";
import { type Fact, replicatedStateMachine } from "synod/properties";
import { expect, test } from "vitest";
import { paxos } from "../../models/paxos/index.ts";
import { openraftRemovedLeader } from "../../models/published/openraft-removed-leader.ts";
import { scyllaStrayRefusal } from "../../models/published/scylla-stray-refusal.ts";
import { tigerbeetleAbdication } from "../../models/published/tigerbeetle-abdication.ts";
import { modelOf } from "../support/model-of.ts";

test.for([
  ["Paxos", paxos({ snapshots: true, clients: 2 }), "server", 0],
  ["OpenRaft", openraftRemovedLeader({ bug: false }), "server", 1],
  ["Scylla", scyllaStrayRefusal({ bug: false }), "server", 1],
  ["TigerBeetle", tigerbeetleAbdication({ bug: false }), "replica", 1],
] as const)("%s answers after hearing two of three servers", async ([protocol, model, of, firstSlot]) => {
  const membersOf = (role: string) =>
    model.system.components
      .filter(({ name, definition }) => definition && name.startsWith(role))
      .map(({ definition }) => definition as NodeDefinition<object, { type: string }, Fact>)
      // Its action removes members, until one server alone is a quorum.
      .map((node) => (protocol === "OpenRaft" && role === of ? { ...node, actions: {} } : node));
  const failuresWith = async (quorum: number, runs: number) => {
    const roundTrips = { of, quorum };
    const { observers, properties } = replicatedStateMachine({ firstSlot, without: ["exactly-once"], roundTrips });
    const nodes = { [of]: membersOf(of), client: membersOf("client") };
    const faults = { timeout: 12, duplication: 2, restart: 1 };
    const system = actorSystem({ nodes, network: bag({ noop: "consume" }), faults, observers });
    const lemma = properties.filter(({ name }) => name === "answers-follow-a-round-trip");
    return (await simulate(modelOf(system, ...lemma), { runs, seed: 1, depth: 150 })).failures;
  };
  expect(await failuresWith(2, 10)).toEqual([]);
  expect(await failuresWith(3, 2000)).toHaveLength(1);
});
