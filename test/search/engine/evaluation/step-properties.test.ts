// The search skips the evaluations of a step property that cannot have another result. It must skip no others.

import {
  action,
  actorSystem,
  check,
  defineNode,
  fifo,
  simulate,
  step,
  stepEach,
  transitionSystem,
  update,
  violation,
} from "synod";
import { describe, expect, test } from "vitest";
import { naive } from "../../../oracle/naive.ts";
import { modelOf } from "../../../support/model-of.ts";
import { counters } from "../counters.ts";
import type { Components } from "../random-systems.ts";

test("checks a step if the previous step changed another component that the property reads", async () => {
  const onlyInSecond = step<Components>("only while the second is at 0", (before, after) =>
    before["counter 0"] !== after["counter 0"] && before["counter 1"] !== 0 ? violation("it moved") : undefined,
  );
  const result = await check({ name: "two", parameters: {}, system: counters([1, 1]), properties: [onlyInSecond] });
  expect(result.properties[0]).toMatchObject({ status: "violated" });
  expect(result.properties[0]?.counterexample?.steps).toHaveLength(2);
});

test("checks a step that blindly updates a component that the property reads", async () => {
  const system = transitionSystem({
    initial: { ready: true, tally: 0, gate: "closed" },
    actions: [
      action<{ ready: boolean; tally: number; gate: string }, "ready">({
        name: "count",
        reads: ["ready"],
        next: ({ ready }) => (ready ? { ready: false, tally: update(["more"], (tally) => tally + 1) } : undefined),
      }),
      action<{ ready: boolean; tally: number; gate: string }, "gate">({
        name: "open",
        reads: ["gate"],
        next: ({ gate }) => (gate === "closed" ? { gate: "open" } : undefined),
      }),
    ],
  });
  const onlyClosed = step<{ tally: number; gate: string }>("counts behind a closed gate", (before, after) =>
    before.tally !== after.tally && before.gate !== "closed" ? violation("it was open") : undefined,
  );
  const result = await check({ name: "gate", parameters: {}, system, properties: [onlyClosed] });
  expect(result.properties[0]).toMatchObject({ status: "violated" });
  expect(result.properties[0]?.counterexample?.steps).toHaveLength(2);
});

// A step property may be known in advance to hold for a step. That does not determine what the property will read in
// the steps that follow.

test("evaluates a property after a step for which it was already known to hold", async () => {
  type State = { readonly x: number; readonly y: number; readonly z: number };
  const once = (name: "y" | "z") =>
    action<State, "y" | "z">({
      name,
      reads: [name],
      next: (state) => (state[name] === 0 ? { [name]: 1 } : undefined),
    });
  const advance = action<State, "x" | "y">({
    name: "x",
    reads: ["x", "y"],
    next: ({ x, y }) => (x === 0 ? { x: 1 } : x === 1 ? { x: y === 0 ? 2 : 3 } : undefined),
  });
  const system = transitionSystem<State>({ initial: { x: 0, y: 0, z: 0 }, actions: [advance, once("y"), once("z")] });
  const stays = step<State>("where x is 3 nothing moves", (before, after) =>
    before.x === 3 && before.z !== after.z ? violation("z moved") : undefined,
  );
  const result = await check({ name: "three", parameters: {}, system, properties: [stays] });
  expect(result.properties[0]?.counterexample?.steps).toHaveLength(4);
});

describe("a step that changes only what the property does not read", () => {
  type Doc = { version: number; title: string; body: string };
  type Docs = { readonly nodes: { readonly doc: readonly Doc[] } };
  const createSystem = (increase: number) => {
    const doc = defineNode<Doc, never>({
      name: "doc",
      initial: () => ({ version: 0, title: "", body: "" }),
      actions: {
        edit: { enabled: ({ body }) => body === "", run: (self) => ({ ...self, body: "text", version: 1 }) },
        rename: {
          enabled: ({ title, body }) => title === "" && body !== "",
          run: (self) => ({ ...self, title: "new", version: self.version + increase }),
        },
      },
      on: {},
    });
    return actorSystem({ nodes: { doc: [doc, doc] }, network: fifo() });
  };
  const requireRise = (before: number, after: number) => (after > before ? undefined : violation("the version stays"));
  const sumVersions = ({ nodes }: Docs) => nodes.doc.reduce((sum, { version }) => sum + version, 0);
  const properties = [
    step<Docs>("step", (before, after) => requireRise(sumVersions(before), sumVersions(after))),
    stepEach<Docs, Doc>(
      "stepEach",
      ({ nodes }) => nodes.doc,
      (before, after) => requireRise(before.version, after.version),
    ),
  ];

  test.each(properties)("can violate $name", async (property) => {
    for (const [increase, verdict, steps] of [
      [0, "violated", 2],
      [1, "held", undefined],
    ] as const) {
      const model = modelOf<Docs>(createSystem(increase), property);
      for (const engine of ["explicit", "diagrams"] as const) {
        const [result] = (await check(model, { engine })).properties;
        expect([result?.status, result?.counterexample?.steps.length]).toEqual([verdict, steps]);
      }
      for (const strategy of ["uniform", "in-place"] as const) {
        const { failures } = await simulate(model, { runs: 20, seed: 1, strategy });
        expect(failures.length > 0).toBe(verdict === "violated");
      }
      expect(naive(model.system, [property]).verdicts[property.name]?.verdict).toBe(verdict);
    }
  });
});
