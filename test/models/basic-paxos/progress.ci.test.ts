// The last proposer can reach a decision provided that it does not crash and its messages arrive. The model only claims
// progress when both are guaranteed.

import { check, over } from "synod";
import { expect, test } from "vitest";
import { basicPaxos } from "../../../models/basic-paxos/index.ts";
import { viewOf } from "../../../models/basic-paxos/view.ts";
import { aValueCanBeChosen } from "../../../properties/single-value/can-be-chosen.ts";

/** Returns the length of the shortest run that uses up the epochs and can no longer decide, if there is one. */
async function lostAfter(set: Parameters<typeof basicPaxos>[0]): Promise<number | undefined> {
  const properties = over(viewOf({ proposers: set?.proposers ?? 2, wishes: "different" }), [aValueCanBeChosen]);
  const [result] = (await check({ ...basicPaxos(set), properties })).properties;
  expect(result?.status).toBe(result?.cutOff === undefined ? "held" : "unknown");
  return result?.cutOff?.steps;
}

test("a decision stays reachable with two proposers that have one epoch each", async () => {
  expect(await lostAfter({ learners: 0, learning: "broadcast" })).toBeUndefined();
});

test("no decision is reachable after the only proposer crashes in the only epoch", async () => {
  expect(await lostAfter({ proposers: 1, epochs: 1, restarts: 1 })).toBe(2);
});

test("a proposer tolerates one lost prepare but not two", async () => {
  expect(await lostAfter({ proposers: 1, epochs: 1, losses: 1 })).toBeUndefined();
  expect(await lostAfter({ proposers: 1, epochs: 1, losses: 2 })).toBe(3);
});
