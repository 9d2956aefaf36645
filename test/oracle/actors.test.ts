// The reference interpreter for actors matches the state counts of other checkers, so it can be trusted on models for
// which no other counts exist.

import { bag, fifo } from "synod";
import { expect, test } from "vitest";
import { registerPaxos } from "./register-paxos.ts";

const bags = bag({ noop: "leave" });

test("matches Stateright's state count for register Paxos", () => {
  expect(registerPaxos(1, bags)).toMatchObject({ distinct: 265, generated: 482, depth: 14, terminal: 20 });
});

test("matches Stateright's state count for register Paxos on an ordered network", () => {
  const counts = registerPaxos(1, fifo({ noop: "consume" }));
  expect(counts).toMatchObject({ distinct: 237, generated: 512, depth: 15 });
});
