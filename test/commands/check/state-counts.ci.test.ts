// Compares the state counts in the CLI's JSON output with those of other checkers: TLC, SPIN, rumur and Stateright for
// two-phase commit; TLC, SPIN and rumur for Lamport's Paxos; and Stateright for register Paxos. The numbers appear
// nowhere else, so the code cannot have them built in.

import { expect, test } from "vitest";
import { counted } from "./read-counts.ts";

test.each([
  ["two-phase-commit", { rms: 3 }, { distinct: 288, generated: 1_146, depth: 11 }],
  ["two-phase-commit", { rms: 5 }, { distinct: 8_832, generated: 58_146, depth: 17 }],
  ["lamport-paxos", { acceptors: 1, values: 1, ballots: 2 }, { distinct: 25, generated: 82, depth: 9 }],
  ["lamport-paxos", { acceptors: 3, values: 1, ballots: 2 }, { distinct: 1_681, depth: 17 }],
  ["lamport-paxos", { acceptors: 3, values: 2, ballots: 2 }, { distinct: 3_921, generated: 23_563, depth: 17 }],
  ["register-paxos", { clients: 1 }, { distinct: 265, generated: 482, depth: 14, terminal: 20 }],
  ["register-paxos", { clients: 2 }, { distinct: 16_668, generated: 32_971, depth: 21, terminal: 1_268 }],
  ["register-paxos", { clients: 1, network: "fifo" }, { distinct: 237, generated: 512, depth: 15 }],
  ["register-paxos", { clients: 1, network: "set" }, { distinct: 634, generated: 1_783, depth: 15 }],
])("%s with %o", async (model, set, counts) => {
  expect(await counted(model, set)).toMatchObject({ name: model, verdict: "held", ...counts });
});

test("register Paxos needs at least 8 deliveries to choose a value", async () => {
  const witness = { name: "a-value-is-chosen", reached: true, steps: 8 };
  expect(await counted("register-paxos", { clients: 1 })).toMatchObject({ witnesses: [witness] });
});
