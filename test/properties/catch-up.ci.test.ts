// `catchUp` does not trust what a replica had executed before a crash.
import { actorSystem, bag, check, defineNode, simulate } from "synod";
import { type Fact, replicatedStateMachine } from "synod/properties";
import { describe, expect, test } from "vitest";
import { modelOf } from "../support/model-of.ts";

type Replica = { log: string[]; state: string[]; executed: number; isWarm: boolean };

describe.for(["recovers", "eventually"] as const)("by %s", (by) => {
  function modelWith(durable: (keyof Replica)[], recordsRestart = false) {
    const replica = defineNode<Replica, { type: "learn" }, Fact>({
      name: "replica",
      initial: () => ({ log: [], state: [], executed: 0, isWarm: false }),
      durable,
      start(_, { self, send, record }) {
        record({ type: "submitted", id: "a" });
        send(self, { type: "learn" });
      },
      restart({ executed, state }, { record }) {
        if (recordsRestart) record({ type: "restored", next: executed, state: [...state] });
      },
      on: {
        learn(_, __, { record }) {
          record({ type: "decided", slot: 0, id: "a" });
          record({ type: "executed", slot: 0, state: ["a"] });
          record({ type: "answered", id: "a", reply: ["a"] });
          return { log: ["a"], state: ["a"], executed: 1, isWarm: true };
        },
      },
    });
    const { observers, properties } = replicatedStateMachine({ termination: { by, catchUp: "replica" } });
    const nodes = { replica: [replica, replica] };
    const system = actorSystem({ nodes, network: bag({ noop: "consume" }), faults: { restart: 1 }, observers });
    return modelOf(system, ...properties.filter(({ name }) => name === "termination"));
  }

  test.for<(keyof Replica)[]>([[], ["log"], ["log", "executed"], ["log", "state"]])(
    "a replica that may have lost its state gets a warning (%#)",
    async (durable) => {
      const warned = { namedWarnings: [{ name: "unrecorded-restart" }] };
      expect(await check(modelWith(durable))).toMatchObject(warned);
      expect(await simulate(modelWith(durable), { seed: 1, runs: 50 })).toMatchObject(warned);
    },
  );

  test("recording `restored` exposes the loss", async () => {
    expect(await check(modelWith([], true))).toMatchObject({ verdict: "violated", warnings: [] });
  });

  test("a durable state passes, if it is evident or recorded", async () => {
    for (const model of [modelWith(["log", "state", "executed"]), modelWith(["state", "executed"], true)])
      expect(await check(model)).toMatchObject({ verdict: "held", warnings: [] });
  });
});
