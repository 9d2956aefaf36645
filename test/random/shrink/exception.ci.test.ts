// A run that ends in an exception shrinks to a short run with the same exception.
import { always, type Checkable, check, type ModelError, simulate, transitionSystem } from "synod";
import { describe, expect, test } from "vitest";
import { WorkAllowance } from "../../../src/base/allowance.ts";
import { attachShortTrace } from "../../../src/check/violations.ts";
import { attachTrace, ThrownAfter } from "../../../src/modelling/trace/exception.ts";
import { shrinkException, shrinkExceptionSync } from "../../../src/random/shrink/exception.ts";
import { resolveLimits } from "../../../src/search/engine/limits.ts";
import { buffer } from "../../fixtures/buffer.ts";
import { deep } from "../../fixtures/deep.ts";

const UNHURRIED = { time: Number.POSITIVE_INFINITY, maxStates: 100, isQuick: true };

const errorOf = (run: Promise<unknown>) =>
  run.then(
    () => expect.fail("nothing was thrown"),
    (thrown: ModelError) => thrown,
  );

/** Returns the run with these names of actions. */
function runOf(actions: string) {
  const stepOf = (action: string) => ({ event: { kind: "action", action, args: {} } as const, choice: 0 });
  return { initial: 0, steps: actions.split(" ").map(stepOf) };
}

const errorAfter = (model: Checkable, actions: string) =>
  attachTrace(model, new ThrownAfter(new Error("out of range"), runOf(actions))) as ModelError;

const actionsIn = ({ run }: ModelError) => run.steps.map(({ event }) => Object(event).action).join(" ");

describe.each([
  ["within a time limit", (model: Checkable, error: ModelError) => shrinkException(model, error, UNHURRIED)],
  ["synchronously", shrinkExceptionSync],
])("shrinking %s", (_, shrunkFrom) => {
  test.each(["handler", "action", "observer", "receiver", "invariant", "transition"] as const)(
    "keeps the code, the place and the seed of an exception in the %s",
    async (throws) => {
      const model = deep({ throws });
      const shortest = (await errorOf(check(model))).run.steps.length;
      const error = await errorOf(simulate(model, { seed: 3, strategy: "uniform" }));
      const { run, code } = await shrunkFrom(model, error);
      const { property, random, steps } = error.run;
      expect(code).toBe(error.code);
      expect(run).toMatchObject({ property, random, shrinking: { before: steps.length } });
      expect(run.thrownAt[0]).toEqual(error.run.thrownAt[0]);
      expect(run.steps).toHaveLength(shortest);
    },
  );

  test("ignores a nearer exception with the same message from the same helper", async () => {
    const model = buffer({ takes: true });
    const shrunk = await shrunkFrom(model, errorAfter(model, "put ping take put put ping take put put put"));
    expect(actionsIn(shrunk)).toBe("put put put put");
  });

  test("accepts another message from the same place", async () => {
    const property = always<{ items: number; pings: number }>("fits", ({ items, pings }) => {
      if (items === 2) throw new Error(pings === 0 ? "full" : "full and busy");
      return undefined;
    });
    const model = { ...buffer(), properties: [property] };
    const shrunk = await shrunkFrom(model, errorAfter(model, "ping put ping put"));
    expect(actionsIn(shrunk)).toBe("put put");
    expect(shrunk.message).toMatch(/threw: full$/);
  });
});

/** The last counter throws at its limit, too deep for the explicit search that precedes the diagrams. */
function counters(): Checkable {
  const names = ["a", "b", "c", "d", "e", "f", "last"];
  const system = transitionSystem<Record<string, number>>({
    initial: Object.fromEntries(names.map((name) => [name, 0])),
    actions: names.map((name) => ({
      name,
      reads: [name],
      next(state) {
        const count = state[name] ?? 0;
        if (name === "last" && count === 11) throw new Error("overflow");
        return count < 11 ? { [name]: count + 1 } : undefined;
      },
    })),
  });
  return { name: "counters", parameters: {}, system, properties: [] };
}

test("a check shrinks an exception that diagrams have found", async () => {
  const { run } = await errorOf(check(counters(), { engine: "diagrams" }));
  expect(run.shrinking).toBeDefined();
  expect(run.steps).toHaveLength(12);
});

// A real check starts its random runs only after seconds of searching.
test("a check shrinks the exception of a random run", async () => {
  const random = { seed: 1, run: 7, strategy: "uniform" };
  const thrown = new ThrownAfter(new Error("out of range"), { ...runOf("put ping put ping put put"), random });
  const context = {
    checkDeadline: () => undefined,
    allowance: new WorkAllowance(),
    getLimits: () => resolveLimits({}),
    pause: async () => {},
    signal: undefined,
  };
  const error = await attachShortTrace(buffer(), thrown, context);
  expect(error).toMatchObject({ run: { random, steps: { length: 4 }, shrinking: { before: 6, isShortest: true } } });
});

test("a check leaves the shortest run of its explicit search as it is", async () => {
  expect((await errorOf(check(buffer()))).run.shrinking).toBeUndefined();
});
