// An invariant or a step property may return a boolean or null. A `false` that may mean a violation never passes.

import {
  always,
  alwaysEach,
  check,
  violation as fail,
  type Property,
  simulate,
  step,
  stepEach,
  transitionSystem,
  violation,
} from "synod";
import { describe, expect, test } from "vitest";

type Counter = { readonly n: number };
type Check = Parameters<typeof always<Counter>>[1];

function modelOf(property: Property<Counter>) {
  const system = transitionSystem<Counter>({
    initial: { n: 0 },
    actions: [{ name: "up", reads: ["n"], next: ({ n }) => (n < 3 ? { n: n + 1 } : undefined) }],
  });
  return { name: "model", parameters: {}, system, properties: [property] };
}

/** Ways to require that `n` stays below a limit. */
const STYLES: Readonly<Record<string, (limit: number) => Check>> = {
  "a predicate": (limit) => (state) => state.n < limit,
  "a conjunction": (limit) => (state) => state.n >= 0 && state.n < limit,
  "null or a violation": (limit) => (state) => (state.n < limit ? null : violation("large")),
  "good || violation(…)": (limit) => (state) => state.n < limit || violation("large"),
  "bad && violation(…)": (limit) => (state) => state.n >= limit && violation("large"),
  "that under another name": (limit) => (state) => state.n >= limit && fail("large"),
  "several of those": (limit) => (state) => {
    if (state.n === 1) return true;
    if (state.n === 2) return;
    return (state.n < 0 && violation("negative")) || (state.n >= limit && violation("large"));
  },
  "a violation, and then a predicate": (limit) => (state) => (state.n < 0 ? violation("negative") : state.n < limit),
};

describe.each(Object.entries(STYLES))("an invariant that returns %s", (_, below) => {
  test.each([0, 3, 4])("has the right verdict for the limit %i", async (limit) => {
    const isViolated = limit < 4;
    const properties = [always("p", below(limit)), alwaysEach("p", ({ n }: Counter) => [{ n }], below(limit))];
    for (const property of properties) {
      for (const engine of ["explicit", "diagrams"] as const)
        expect((await check(modelOf(property), { engine })).verdict).toBe(isViolated ? "violated" : "held");
      const { verdict } = await simulate(modelOf(property), { runs: 2, seed: 1 });
      expect(verdict).toBe(isViolated ? "violated" : "no-failure");
    }
  });
});

test.each<[string, Property<Counter>]>([
  ["held", step("p", (before, after) => after.n > before.n)],
  ["violated", step("p", (before, after) => after.n < before.n)],
  ["held", step("p", (before, after) => after.n < before.n && violation("falls"))],
  ["violated", step("p", (before, after) => after.n > before.n && violation("rises"))],
  [
    "violated",
    stepEach(
      "p",
      ({ n }: Counter) => [n],
      (before, after) => after < before,
    ),
  ],
])("step property %# is %s", async (verdict, property) => {
  expect(await check(modelOf(property))).toMatchObject({ verdict });
});

const findLarge = ({ n }: Counter) => n > 9 && violation("large");

test.each<[string, Check]>([
  ["beside a predicate", ({ n }) => (n < 3 ? n > 9 && violation("large") : n < 3)],
  ["with more than a violation on its right", ({ n }) => n < 3 && (n < 9 || violation("large"))],
  ["before ??", ({ n }) => (n > 9 && violation("large")) ?? violation("never reached")],
  ["in a helper", (state) => findLarge(state)],
])("a false is an error if && is %s", async (_, unclear) => {
  const hint = expect.stringContaining("bad ? violation(…) : undefined");
  await expect(check(modelOf(always("p", unclear)))).rejects.toMatchObject({ code: "SYN017", hint });
});

test("a violation that `every` takes for true does not pass", async () => {
  const property = always<Counter>("p", ({ n }) => [n].every((each) => each < 3 || violation("large")));
  expect(await check(modelOf(property))).toMatchObject({ verdict: "inconclusive" });
});
