// Properties read a node's local state through a wrapper that tracks each field. It behaves like the underlying object,
// and the result depends only on the fields that were read.

import { actorSystem, always, bag, defineNode, violation } from "synod";
import { describe, expect, test } from "vitest";
import { ExplicitSearch, resolveLimits } from "../../support/search.ts";

interface Local {
  readonly x: number;
  readonly noise: number;
  readonly y?: number;
}

const node = defineNode<Local, never>({
  name: "node",
  initial: () => ({ x: 1, noise: 0 }),
  on: {},
  actions: {
    count: {
      enabled: ({ x }) => x < 3,
      run: (self) => {
        self.x++;
        self.y = 0;
      },
    },
    hum: { enabled: ({ noise }) => noise < 50, run: (self) => void self.noise++ },
  },
});

const system = actorSystem({ nodes: { node: [node] }, network: bag({ noop: "leave" }) });

/** Returns whether the predicate holds in all 153 states and how often it was evaluated. */
function evaluated(isGood: (local: Local) => boolean) {
  const good = always<ReturnType<(typeof system)["state"]>>("good", ({ nodes }) =>
    isGood(nodes.node[0] as Local) ? undefined : violation("bad"),
  );
  const search = new ExplicitSearch(system, [good], { limits: resolveLimits({ maxMemory: 2 ** 22 }) });
  search.run(10_000);
  const [evaluated] = search.evaluator.properties;
  return { holds: evaluated?.decidedAt === -1, evaluations: evaluated?.evaluations, states: search.coverage.distinct };
}

describe("a local state", () => {
  test.each<[string, (local: Local) => boolean]>([
    ["exposes its fields", ({ x, y }) => (x === 1 ? y === undefined : y === 0)],
    ["exposes its keys", (local) => Object.keys(local).includes("y") === "y" in local],
    ["can be spread", (local) => ({ ...local, z: 1 }).x === local.x],
    ["can be destructured", ({ x, ...rest }) => x > 0 && !("x" in rest)],
    ["can be serialized as JSON", (local) => (JSON.parse(JSON.stringify(local)) as Local).x === local.x],
    ["has no extra fields", (local) => (local as { z?: number }).z === undefined && !Object.hasOwn(local, "z")],
    ["supports the standard Object methods", (local) => Object.hasOwn(local, "x") && `${local}` === "[object Object]"],
  ])("%s", (_, isGood) => {
    expect(evaluated(isGood)).toMatchObject({ holds: true, states: 153 });
  });

  test("cannot be mutated", () => {
    expect(evaluated((local) => !Reflect.set(local, "x", 9) && !Reflect.deleteProperty(local, "x")).holds).toBe(true);
  });
});

test("a property is evaluated once for each value of the fields that it reads", () => {
  expect(evaluated(({ x }) => x > 0).evaluations).toBe(3);
  expect(evaluated(({ x, y }) => x > 0 || y === undefined).evaluations).toBe(3);
  expect(evaluated((local) => Object.keys(local).length > 0).evaluations).toBe(153);
});
