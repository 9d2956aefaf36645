// Pins the state space sizes, some of which can be derived analytically.

import { check } from "synod";
import { describe, expect, test } from "vitest";
import { basicPaxos } from "../../../../models/basic-paxos/index.ts";
import { isFull } from "../../../full.ts";

describe("distinct states", () => {
  const large: [string, number][] = [
    ["", 75_240],
    ["nacks-three-epochs", 14_198],
    ["retry", 72_361],
    ["broadcast", 49_383],
    ["two-leaders", 126_954],
    ["unanimous", 75_240],
    ["four-acceptors-duplication", 14_377],
  ];

  test.each([["alone", 279], ...(isFull ? large : [])])(
    "basic-paxos/%s has %i states and all properties hold",
    async (name, distinct) => {
      const result = await check(basicPaxos.configured(name));
      expect(result).toMatchObject({ verdict: "held", distinct, notIdle: [] });
    },
  );
});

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

  test.each([[2, 3], [3, 2], ...(isFull ? [[4, 2]] : [])])("%i acceptors, %i epochs", async (acceptors, epochs) => {
    const one = await distinctOf(acceptors, 1);
    expect(await distinctOf(acceptors, epochs)).toBe(one ** epochs);
  });
});
