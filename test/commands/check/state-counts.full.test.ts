// The state counts of large models equal those of TLC, SPIN, rumur and Stateright. Those of the largest named
// configurations are pinned in test/models/other-models.full.test.ts, which searches them anyway.
import { expect, test } from "vitest";
import { counted } from "./read-counts.ts";

test.each([
  ["two-phase-commit", { rms: 7 }, { distinct: 296_448, generated: 2_744_706, depth: 23 }],
  ["lamport-paxos", { acceptors: 3, values: 1, ballots: 3 }, { distinct: 68_921, depth: 25 }],
  ["lamport-paxos", { acceptors: 3, values: 2, ballots: 3 }, { distinct: 185_369, generated: 1_361_380, depth: 25 }],
  ["register-paxos", { clients: 2, network: "set" }, { distinct: 42_805, generated: 133_965 }],
  ["two-phase-commit", { rms: 8 }, { distinct: 1_745_408, generated: 18_507_778, depth: 26 }],
  ["register-paxos", { clients: 4 }, { distinct: 2_372_188, generated: 4_807_983, depth: 28 }],
])("%s with %o", async (model, set, counts) => {
  expect(await counted(model, set)).toMatchObject({ name: model, verdict: "held", ...counts });
});
