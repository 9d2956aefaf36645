// Tests the log execution properties, both for a single learner and for pairs of learners.
import { describe, expect, test } from "vitest";
import { equalLogsEqualStates } from "../../models/replicated-log/properties/equal-logs-equal-states.ts";
import { exactlyOnce } from "../../models/replicated-log/properties/exactly-once.ts";
import { executesInOrder } from "../../models/replicated-log/properties/executes-in-order.ts";

/** A learner that knows these requests by slot, and has executed some. */
const learner = (
  learned: readonly (string | null | undefined)[],
  executed: number,
  log: readonly [number, string][],
) => ({
  learners: [
    {
      name: "server 0",
      executed,
      learned: learned.flatMap((request, slot) => (request === undefined ? [] : [{ slot, request }])),
      log: log.map(([slot, request]) => ({ slot, request })),
    },
  ],
});

describe("exactly once", () => {
  test("holds when a request chosen twice is executed in its first slot and noops are skipped", () => {
    expect(
      exactlyOnce.check(
        learner(["a", null, "a", "b"], 4, [
          [0, "a"],
          [3, "b"],
        ]),
      ),
    ).toBeUndefined();
  });

  test("fails when a request is executed twice", () => {
    expect(
      exactlyOnce.check(
        learner(["a", "a"], 2, [
          [0, "a"],
          [1, "a"],
        ]),
      )?.message,
    ).toBe("server 0 has executed a in slot 0 and again in slot 1");
  });

  test("fails when a request is skipped", () => {
    expect(exactlyOnce.check(learner(["b", "a"], 2, [[0, "b"]]))?.message).toBe(
      "server 0 has passed slot 1 without ever executing a",
    );
  });
});

describe("executes in order", () => {
  test("holds when slots after a gap are not yet executed", () => {
    expect(executesInOrder.check(learner(["a", undefined, "c"], 1, [[0, "a"]]))).toBeUndefined();
  });

  test("fails when a gap is skipped", () => {
    expect(
      executesInOrder.check(
        learner(["a", undefined, "c"], 3, [
          [0, "a"],
          [2, "c"],
        ]),
      )?.message,
    ).toBe("server 0 has executed up to slot 2, but does not know slot 1");
  });

  test("fails when an earlier slot is executed after a later one", () => {
    expect(
      executesInOrder.check(
        learner(["a", "b"], 2, [
          [1, "b"],
          [0, "a"],
        ]),
      )?.message,
    ).toBe("server 0 has executed a of slot 0 out of order");
  });
});

describe("equal logs, equal states", () => {
  const messageFor = (...learners: [executed: number, application: string, cache: string][]) =>
    equalLogsEqualStates.check({
      learners: learners.map(([executed, application, cache], server) => ({
        name: `server ${server}`,
        executed,
        application,
        cache,
      })),
    })?.message;

  test("learners at different slots may differ", () => {
    expect(messageFor([1, "a", "x"], [2, "a b", "y"], [1, "a", "x"])).toBeUndefined();
  });

  test("learners at the same slot must have the same state and cache", () => {
    expect(messageFor([1, "a", "x"], [1, "b", "x"])).toBe(
      'server 0 and server 1 have executed slots 0 to 0, but their application states differ: "a" and "b"',
    );
    expect(messageFor([1, "a", "x"], [1, "a", ""])).toBe(
      'server 0 and server 1 have executed slots 0 to 0, but their cache states differ: "x" and ""',
    );
  });
});
