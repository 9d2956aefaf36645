// All commands evaluate properties and validate their results in the same way, and no property can mutate the state
// that other properties see.

import {
  actorSystem,
  always,
  alwaysEach,
  bag,
  check,
  defineNode,
  over,
  type Property,
  possible,
  type System,
  sharedBy,
  shrink,
  simulate,
  sometimes,
  step,
  stepEach,
  transitionSystem,
  violation,
} from "synod";
import { describe, expect, test } from "vitest";
import { IN_DOUBT } from "../../support/doubts.ts";
import { evaluateAtEnd, replay } from "../../support/steps.ts";

interface Counter {
  readonly n: number;
}
const counter = transitionSystem<Counter>({
  initial: { n: 0 },
  actions: [{ name: "up", reads: ["n"], next: ({ n }) => (n < 3 ? { n: n + 1 } : undefined) }],
});
const modelOf = <State>(system: System<State>, ...properties: Property<State>[]) => ({
  name: "model",
  parameters: {},
  system,
  properties,
});
const up = { event: { kind: "action", action: "up", args: {} }, choice: 0 } as const;

/** Every function that evaluates properties. */
const evaluators: Readonly<Record<string, (property: Property<Counter>) => unknown>> = {
  check: (property) => check(modelOf(counter, property)),
  simulate: (property) => simulate(modelOf(counter, property), { runs: 2, seed: 1 }),
  shrink: (property) => shrink(modelOf(counter, property), { property: property.name, initial: 0, steps: [up] }),
  replay: async (property) => evaluateAtEnd(counter, property, replay(counter, 0, [up])),
};

describe.each(Object.entries(evaluators))("%s rejects an invariant that returns", (_, evaluate) => {
  test.each<[string, unknown, string]>([
    ["zero", 0, "property odd returns 0, not a violation"],
    ["a number", 3, "property odd returns 3, not a violation"],
    ["a string", "n is too large", "property odd returns a string, not a violation"],
    ["an array", [], "property odd returns an array, not a violation"],
    [
      "evidence without a message",
      { details: {} },
      "property odd returns an object without a message, not a violation",
    ],
    ["a Promise", Promise.resolve(), "property odd returns a promise, which is never awaited"],
  ])("%s", async (_, returned, message) => {
    const properties = [always<Counter>("odd", () => returned as never), step<Counter>("odd", () => returned as never)];
    for (const property of properties)
      await expect((async () => evaluate(property))()).rejects.toMatchObject({ code: "SYN017", message });
  });
});

test.each(["check", "simulate"] as const)(
  "%s does not pass if an invariant creates a violation but does not return it",
  async (name) => {
    const verdictOn = async (property: Property<Counter>) => {
      const model = modelOf(counter, property);
      const { verdict } = name === "check" ? await check(model) : await simulate(model, { runs: 2, seed: 1 });
      return verdict === "no-failure" ? "held" : verdict;
    };
    const forgets = (n: number) => {
      if (n > 0) violation("n is too large");
      return undefined;
    };
    const properties = [
      always<Counter>("odd", ({ n }) => forgets(n)),
      step<Counter>("odd", (_, { n }) => forgets(n)),
      alwaysEach<Counter, number>("odd", ({ n }) => [n], forgets),
    ];
    for (const property of properties) expect(await verdictOn(property)).toBe("inconclusive");
    // The result is ignored for steps that change nothing, but the violation is still returned.
    const atRest = stepEach<Counter, number>(
      "at-rest",
      ({ n }) => [n],
      (was, is) => (was === is && is > 0 ? violation("stays") : undefined),
    );
    expect(await verdictOn(atRest)).toBe("held");
    const inAdvance = always<Counter>("in-advance", ({ n }) => {
      const tooLarge = violation(`n is ${n}`);
      return n > 99 ? tooLarge : undefined;
    });
    const small = always<Counter>("small", ({ n }) => (n < 1 ? undefined : violation(`n is ${n}`)));
    const asks = always<Counter>("asks", (state) => (small.check(state) && state.n > 99 ? violation("no") : undefined));
    expect(await verdictOn(inAdvance)).toBe("inconclusive");
    expect(await verdictOn(asks)).toBe("held");
  },
);

test("an invariant that collects violations gets a warning if it returns none of them", async () => {
  const collects = (most: number) =>
    always<Counter>("enough", ({ n }) => {
      const found = Array.from({ length: n }, (_, at) => violation(`${at} is there`));
      return found.length > most ? found[0] : undefined;
    });
  expect(await check(modelOf(counter, collects(2)))).toMatchObject({ verdict: "violated", warnings: [] });
  expect(await check(modelOf(counter, collects(3)))).toMatchObject({
    ...IN_DOUBT,
    warnings: [expect.stringContaining("creates a violation that it does not return")],
  });
});

test("validates the results of witnesses, goals, `unless` and `missing`", async () => {
  const late = (async () => false) as never;
  const never = () => false;
  const wrong: Property<Counter>[] = [
    sometimes<Counter>("odd", late),
    possible<Counter>("odd", late),
    possible<Counter>("odd", never, { unless: late }),
    possible<Counter>("odd", never, { missing: late }),
  ];
  for (const property of wrong)
    await expect(check(modelOf(counter, property))).rejects.toThrow("property odd returns a promise");
  const those = sometimes<Counter>("those", ({ n }) => [n].filter((each) => each > 9) as never);
  await expect(check(modelOf(counter, those))).rejects.toThrow(
    "returns an array, which counts as true even if it is empty",
  );
});

test("a non-boolean condition is evaluated for truthiness", async () => {
  const found = sometimes<Counter>("found", ({ n }) => [0, 2].find((each) => each === n) as never);
  expect((await check(modelOf(counter, found))).witnesses).toMatchObject([{ reached: true, steps: 2 }]);
});

test("evidence details are optional", async () => {
  const bare = always<Counter>("bare", () => ({ message: "that is all" }) as never);
  const { properties } = await check(modelOf(counter, bare));
  expect(properties[0]?.counterexample?.evidence).toEqual({ message: "that is all", details: {} });
});

describe("rejects a property that depends on external state", () => {
  const outside: Readonly<Record<string, () => Property<Counter>>> = {
    "the largest value that it has seen": () => {
      let largest = 0;
      return always<Counter>("odd", ({ n }) => {
        largest = Math.max(largest, n);
        return n < largest ? violation(`${n} after ${largest}`) : undefined;
      });
    },
    "the states that it has already seen": () => {
      const seen = new Set<number>();
      return sometimes<Counter>("odd", ({ n }) => seen.size === seen.add(n).size);
    },
    "whether it has been called before": () => {
      let isFirst = true;
      return possible<Counter>("odd", ({ n }) => {
        const wasFirst = isFirst;
        isFirst = false;
        return wasFirst && n >= 0;
      });
    },
  };
  test.each(Object.entries(outside))("%s", async (_, make) => {
    await expect(check(modelOf(counter, make()))).rejects.toMatchObject({
      code: "SYN013",
      message: expect.stringContaining("property odd is not deterministic"),
    });
  });

  test("in random runs too", async () => {
    const largest = outside["the largest value that it has seen"] as () => Property<Counter>;
    const runs = simulate(modelOf(counter, largest()), { runs: 1, seed: 1 });
    await expect(runs).rejects.toThrow("property odd is not deterministic");
  });
});

describe("a property cannot mutate shared state", () => {
  const server = defineNode<{ n: number; log: number[] }, { readonly type: "ping" }>({
    name: "server",
    initial: () => ({ n: 0, log: [2, 1] }),
    on: { ping: () => undefined },
    actions: {
      add: {
        enabled: ({ n }) => n < 2,
        run(self, { broadcast }) {
          self.n++;
          broadcast("server", { type: "ping" });
        },
      },
    },
  });
  const system = actorSystem({
    nodes: { server: [server, server] },
    network: bag(),
    observers: { seen: { initial: [2, 1] as number[], observe: (seen: number[]) => seen } },
  });
  // biome-ignore lint/suspicious/noExplicitAny: these properties do what their types forbid
  type Any = any;
  const shared = sharedBy<Any, Any>((state) => ({
    servers: [0, 1].map((at) => ({
      at,
      get n() {
        return state.nodes.server[at].n;
      },
    })),
  }));

  test.each<[string, (state: Any) => unknown]>([
    ["by removing a server", ({ nodes }) => nodes.server.pop()],
    ["by reordering the servers", ({ nodes }) => nodes.server.reverse()],
    ["by deleting a role", ({ nodes }) => delete nodes.server],
    [
      "by assigning to a server's field",
      ({ nodes }) => {
        nodes.server[0].n = 5;
      },
    ],
    ["by sorting a server's log", ({ nodes }) => nodes.server[0].log.sort()],
    ["by changing an observer's state", ({ observed }) => observed.seen.push(3)],
    [
      "by adding a field to the state",
      (state) => {
        state.known ??= state.nodes.server[0].n;
      },
    ],
    [
      "by changing a message",
      ({ network }) =>
        network.ofType("ping").forEach(({ message }: Any) => {
          message.type = "pong";
        }),
    ],
    ["by changing a shared view", (state) => shared(state).servers.pop()],
    [
      "by changing an element of a shared view",
      (state) => {
        shared(state).servers[0].at = 1;
      },
    ],
  ])("%s", async (_, change) => {
    const meddling = always<Any>("meddling", (state) => void change(state));
    await expect(check(modelOf(system, meddling))).rejects.toMatchObject({
      code: "SYN011",
      message: expect.stringMatching(/^property meddling changes the state: (?!.*proxy)/),
    });
  });

  test("a property may mutate values that were created just for it", async () => {
    const pings = always<Any>("pings", ({ network }) => void network.ofType("ping").reverse().pop());
    const lists = over(
      (state: Any) => ({ all: state.nodes.server.map(({ n }: Any) => n) }),
      [
        always<Any>("lists", ({ all }) => void all.sort().pop()),
        alwaysEach<Any, number>(
          "each",
          ({ all }) => all.sort(),
          () => undefined,
        ),
      ],
    );
    const acceptWarnings = { "constant-observer": "only the other tests need it" };
    const model = { ...modelOf(system, pings, ...lists), idle: ["server: ping"], acceptWarnings };
    expect((await check(model)).verdict).toBe("held");
  });
});
