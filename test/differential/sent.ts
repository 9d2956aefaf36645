/**
 * Checks step properties about the messages that random nodes send. A reduced search, which removes messages, must give
 * the same results as a full search.
 */
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { actorSystem, check, sentBetween, step, violation } from "synod";
import { textOf } from "../oracle/texts.ts";
import type { View } from "../oracle/worlds.ts";
import { definitionOf, sightsOf } from "../search/engine/defined-actors.ts";
import { fingerprint } from "../search/engine/fingerprint.ts";
import { type ActorPlan, actorPlans } from "../search/engine/random-actors.ts";

interface SentPlan {
  readonly of: ActorPlan;
  readonly seed: number;
  readonly type: string;
}

export const sentPlans: fc.Arbitrary<SentPlan> = fc.noBias(
  fc.record({ of: actorPlans, seed: fc.nat(), type: fc.constantFrom("a", "b", "c") }),
);

export async function sentAlike({ of, seed, type }: SentPlan): Promise<void> {
  // The first accessor reads a node, not the in-flight messages.
  const [node] = sightsOf(of).looks;
  const sent = step<View>("sent", (before, after) => {
    const messages = sentBetween(before.network, after.network, type).map(textOf).sort();
    return fingerprint(seed, textOf([messages, node?.(after)])) % 5 === 0 ? violation("they are bad") : undefined;
  });
  const found = async (reduce: boolean) => {
    const model = { name: "random", parameters: {}, system: actorSystem(definitionOf(of)), properties: [sent] };
    const { inconclusive, properties } = await check(model, {
      reduce,
      maxDepth: 7,
      maxStates: 3_000,
    });
    fc.pre(inconclusive?.kind !== "limit" || inconclusive.limit === "depth");
    return properties.map(({ counterexample }) => counterexample?.steps.length);
  };
  assert.deepEqual(await found(true), await found(false));
}
