// Merging a call and its reply into one step must preserve all observable states, steps and liveness results.
import * as fc from "fast-check";
import { test } from "vitest";
import { comparedWithPlain } from "./compared-calls.ts";
import type { Plan } from "./plain-calls.ts";
import { plans } from "./random-services.ts";

const CASES = 40;

const here = (does: string) => ({ kind: "here", does }) as const;
const swap = (isWithin: boolean) => ({ kind: "call", to: 0, does: "swap", isWithin }) as const;

/** A crash can lose a reply after another flow has taken a step. Few random services cover this case. */
const lateCrash: Plan = {
  servers: 2,
  callers: [
    {
      isDurable: false,
      flows: [
        { isLoop: false, isDurable: true, ops: [here("read"), swap(true), swap(false), here("count")] },
        { isLoop: false, isDurable: true, ops: [here("count")] },
      ],
    },
  ],
  crashes: 1,
  timeouts: 0,
};

/** A call times out after it was handled but before the reply arrives. */
const lateTimeout: Plan = {
  servers: 2,
  callers: [
    {
      isDurable: false,
      flows: [
        {
          isLoop: true,
          isDurable: false,
          ops: [{ kind: "call", to: 0, does: "add", isWithin: true }, here("write")],
        },
      ],
    },
  ],
  crashes: 0,
  timeouts: 1,
};

/** After a crash, a durable flow repeats both its current call and an earlier one that has timed out. */
const repeatedTimeout: Plan = {
  servers: 2,
  callers: [
    {
      isDurable: false,
      flows: [
        {
          isLoop: false,
          isDurable: true,
          ops: [
            { kind: "call", to: 0, does: "add", isWithin: true },
            { kind: "call", to: 1, does: "add", isWithin: false },
          ],
        },
      ],
    },
  ],
  crashes: 1,
  timeouts: 1,
};

const add = { to: 0, does: "add" };

/** The reply to the first of two concurrent calls arrives last, and its value is the one that is written. */
const overtaking = (isDurable: boolean, crashes: number): Plan => ({
  servers: 2,
  callers: [
    {
      isDurable: false,
      flows: [{ isLoop: false, isDurable, ops: [{ kind: "all", calls: [add, add] }, here("write")] }],
    },
  ],
  crashes,
  timeouts: 0,
});

// As examples of the series, these would be skipped silently if they outgrew its limits.
test.each<[string, Plan]>([
  ["a late crash", lateCrash],
  ["a late timeout", lateTimeout],
  ["a timeout before a crash of a durable flow", repeatedTimeout],
  ["overtaking replies", overtaking(false, 0)],
  ["overtaking replies and a crash", overtaking(false, 1)],
  ["overtaking replies and a crash of a durable flow", overtaking(true, 1)],
])("a service behaves observably the same as its reference with %s", (_, plan) => comparedWithPlain(plan));

test("a service behaves observably the same as one whose replies are delayed", async () => {
  await fc.assert(fc.property(plans, comparedWithPlain), {
    numRuns: CASES,
    seed: 1,
    // Each shrinking step would cost another case.
    endOnFailure: true,
  });
});
