// Checks the small pinned configurations, and the state space sizes that can be derived analytically.

import { check } from "synod";
import { describe, expect, test } from "vitest";
import { basicPaxos } from "../../../models/basic-paxos/index.ts";
import { testSmallOnes } from "../pinned.ts";
import { pinned } from "./spaces.ts";

testSmallOnes(basicPaxos, pinned);

/**
 * With no learners and one epoch per proposer, every stage of one epoch can be combined with every stage of another:
 * let the earlier epoch take all its steps first. The stages of the epochs determine the rest of the state, since an
 * acceptor never returns to a lower epoch. The state count is therefore the product of the counts per epoch.
 */
describe("the state count is the product of the counts per epoch", () => {
  const distinctOf = async (acceptors: number, proposers: number) => {
    const model = basicPaxos({ acceptors, proposers, epochs: proposers, learning: "broadcast", learners: 0 });
    return (await check(model)).distinct;
  };

  test.each([
    [2, 3],
    [3, 2],
    [4, 2],
  ])("%i acceptors, %i epochs", async (acceptors, epochs) => {
    const one = await distinctOf(acceptors, 1);
    expect(await distinctOf(acceptors, epochs)).toBe(one ** epochs);
  });
});
