// The sizes of the spaces, some of which can be computed beforehand.

import { check } from "synod";
import { describe, expect, test } from "vitest";
import { basicPaxos } from "../../../models/basic-paxos/index.ts";

describe("distinct states", () => {
  const large: [string, number][] = [
    ["broadcast", 49_383],
    ["two-leaders", 126_954],
    ["unanimous", 75_240],
  ];

  test.each([["", 75_240], ["alone", 279], ["nacks-three-epochs", 14_198], ...(process.env.SYNOD_FULL ? large : [])])(
    "basic-paxos/%s has %i, and everything holds",
    async (name, distinct) => {
      const result = await check(basicPaxos.configured(name));
      expect(result).toMatchObject({ verdict: "held", distinct, notIdle: [] });
    },
  );
});

/**
 * Without learners and with one epoch for each proposer, any progress of one epoch can occur with any progress of
 * another: let the earlier epoch take all its steps first. The progress of each epoch determines the rest of the state,
 * since an acceptor never goes back. So the spaces multiply.
 */
describe("epochs multiply", () => {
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
