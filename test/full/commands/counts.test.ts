// The state counts of large models equal those of TLC, SPIN, rumur and Stateright.
import { expect, test } from "vitest";
import { counted } from "../../e2e/commands/counted.ts";

test.each([
  ["two-phase-commit", { rms: 7 }, { distinct: 296_448, generated: 2_744_706, depth: 23 }],
  ["lamport-paxos", { acceptors: 3, values: 1, ballots: 3 }, { distinct: 68_921, depth: 25 }],
  ["lamport-paxos", { acceptors: 3, values: 2, ballots: 3 }, { distinct: 185_369, generated: 1_361_380, depth: 25 }],
  ["register-paxos", { clients: 3 }, { distinct: 1_194_428, generated: 2_420_477, depth: 28, terminal: 89_684 }],
  ["register-paxos", { clients: 2, network: "set" }, { distinct: 42_805, generated: 133_965 }],
  ["two-phase-commit", { rms: 8 }, { distinct: 1_745_408, generated: 18_507_778, depth: 26 }],
  ["two-phase-commit", { rms: 9 }, { distinct: 10_340_352, generated: 123_558_402, depth: 29 }],
  ["lamport-paxos", { ballots: 4 }, { distinct: 8_220_065 }],
  ["register-paxos", { clients: 4 }, { distinct: 2_372_188, generated: 4_807_983, depth: 28 }],
])("%s with %o", { timeout: 600_000 }, async (model, set, counts) => {
  expect(await counted(model, set)).toMatchObject({ name: model, verdict: "held", ...counts });
});
