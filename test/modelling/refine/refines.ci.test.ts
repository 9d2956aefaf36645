// `refines` on a counter: what it accepts and rejects, in every engine, and how it reports mistakes.
import {
  type Action,
  actorSystem,
  bag,
  type Checkable,
  check,
  defineModel,
  defineNode,
  over,
  type Property,
  refines,
  sharedBy,
  shrink,
  simulate,
  transitionSystem,
} from "synod";
import { describe, expect, test } from "vitest";

interface Clock {
  readonly ticks: number;
  readonly noise: number;
}

const upTo = (name: keyof Clock, last: number): Action<Clock> => ({
  name,
  reads: [name],
  next: (state) => (state[name] < last ? { [name]: state[name] + 1 } : undefined),
});

/** Counts ticks up to 6. `noise` changes independently. */
function clock(properties: readonly Property<Clock>[], starts: readonly number[] = [0]): Checkable<Clock> {
  const initial = starts.map((ticks) => ({ ticks, noise: 0 }));
  const system = transitionSystem<Clock>({ initial, actions: [upTo("ticks", 6), upTo("noise", 2)] });
  return defineModel({ name: "clock", about: "", build: () => ({ system, properties }) })();
}

/** An unbounded counter. */
const counter = (...starts: readonly number[]) =>
  transitionSystem<{ count: number }>({
    initial: starts.map((count) => ({ count })),
    actions: [{ name: "increment", reads: ["count"], next: ({ count }) => ({ count: count + 1 }) }],
  });

const counts = (countOf: (ticks: number) => number, ...starts: readonly number[]) =>
  refines("counts", counter(...starts), ({ ticks }: Clock) => ({ count: countOf(ticks) }));

const halves = counts((ticks) => ticks >> 1, 0);
const skipsThree = counts((ticks) => (ticks < 3 ? ticks : ticks + 1), 0);

const searches = [{ engine: "explicit" }, { engine: "diagrams" }, { reduce: true }] as const;

describe.each(searches)("with %o", (options) => {
  const resultOf = (model: Checkable) => check(model, options);
  const counterexampleOf = async (model: Checkable) =>
    (await resultOf(model)).properties.find(({ status }) => status === "violated")?.counterexample;

  test("steps may stutter", async () => {
    const { verdict, witnesses } = await resultOf(clock([halves]));
    expect({ verdict, witnesses }).toMatchObject({ verdict: "held", witnesses: [{ name: "counts-advances" }] });
  });

  test("a step that is two steps of the specification is a violation", async () => {
    const found = await counterexampleOf(clock([skipsThree]));
    expect(found?.steps).toHaveLength(3);
    expect(found?.evidence.details).toMatchObject({ from: { count: 2 }, to: { count: 4 } });
  });

  test("a step back to a visited state of the specification is a violation", async () => {
    expect((await counterexampleOf(clock([counts((ticks) => ticks % 2, 0)])))?.steps).toHaveLength(2);
  });

  test("a wrong initial state is a violation without steps", async () => {
    expect(await counterexampleOf(clock([counts((ticks) => ticks, 1)]))).toMatchObject({ steps: [] });
  });

  test("every initial state must map to one of the specification's", async () => {
    expect(await resultOf(clock([counts((ticks) => ticks, 0, 2, 9)], [0, 2]))).toMatchObject({ verdict: "held" });
    const found = await counterexampleOf(clock([counts((ticks) => ticks, 0, 9)], [0, 2]));
    expect(found).toMatchObject({ steps: [], initial: 1 });
  });

  test("a constant mapping is vacuous", async () => {
    const { verdict, inconclusive } = await resultOf(clock([counts(() => 0, 0)]));
    expect({ verdict, inconclusive }).toMatchObject({ verdict: "inconclusive", inconclusive: { kind: "vacuous" } });
  });

  test("a mapping that differs only between initial states is vacuous", async () => {
    const model = clock([counts((ticks) => 2 * (ticks >> 3), 0, 2)], [0, 8]);
    expect(await resultOf(model)).toMatchObject({ verdict: "inconclusive" });
  });

  test("a mapping may advance from one initial state to another", async () => {
    const all = [0, 1, 2, 3, 4, 5, 6];
    expect(await resultOf(clock([counts((ticks) => ticks, ...all)], all))).toMatchObject({ verdict: "held" });
  });

  test("the initial states are checked again when the properties move to another system", async () => {
    const moved = { ...clock([halves]), system: clock([], [4]).system };
    expect(await counterexampleOf(moved)).toMatchObject({ property: "counts-initially", steps: [] });
    expect(await resultOf({ ...clock([halves], [4]), system: clock([]).system })).toMatchObject({ verdict: "held" });
  });

  test("a prepared start need not map to an initial state, but its steps are checked", async () => {
    const prepared = (property: Property<Clock>) => ({ ...clock([property], [2]), startsFrom: "two ticks" });
    expect(await resultOf(prepared(halves))).toMatchObject({ verdict: "held" });
    expect((await counterexampleOf(prepared(skipsThree)))?.steps).toHaveLength(1);
  });

  test("two refinements of the same name each keep their check of the initial states", async () => {
    const model = clock([halves, halves, counts((ticks) => ticks, 1)]);
    expect(await counterexampleOf(model)).toMatchObject({ property: "counts (2)-initially" });
  });

  test.each([0, 3])("an exception in the mapping after %i ticks is an error", async (at) => {
    const throwing = counts((ticks) => (ticks === at ? JSON.parse("{") : ticks), 0);
    await expect(resultOf(clock([throwing]))).rejects.toMatchObject({ code: "SYN016" });
  });

  test("a lazy view is read at both ends of a step", async () => {
    const view = sharedBy((state: Clock) => ({
      get count() {
        return state.ticks < 3 ? state.ticks : 9;
      },
    }));
    const model = clock(over(view, [refines("counts", counter(0), (seen: { count: number }) => seen)]));
    expect((await counterexampleOf(model))?.steps).toHaveLength(3);
  });

  describe("a variable that is an object", () => {
    const boxed = transitionSystem<{ box: { count: number } }>({
      initial: { box: { count: 0 } },
      actions: [{ name: "increment", reads: ["box"], next: ({ box }) => ({ box: { count: box.count + 1 } }) }],
    });

    test("may be a frozen, lazy view", async () => {
      const view = sharedBy((state: Clock) => ({
        box: {
          get count() {
            return state.ticks < 3 ? state.ticks : 9;
          },
        },
      }));
      const model = clock(over(view, [refines("counts", boxed, (seen: { box: { count: number } }) => seen)]));
      expect((await counterexampleOf(model))?.steps).toHaveLength(3);
    });

    test("may be reused and changed by the mapping", async () => {
      const box = { count: 0 };
      const reusing = ({ ticks }: Clock) => ({ box: Object.assign(box, { count: ticks < 3 ? ticks : 9 }) });
      expect((await counterexampleOf(clock([refines("counts", boxed, reusing)])))?.steps).toHaveLength(3);
    });
  });

  test("Sets and Maps are compared by value, whatever their order", async () => {
    type Collections = { set: ReadonlySet<{ id: number }>; map: ReadonlyMap<number, string> };
    const growing = transitionSystem<Collections>({
      initial: { set: new Set(), map: new Map() },
      actions: [
        {
          name: "add",
          reads: ["set", "map"],
          next: ({ set, map }) => ({ set: new Set(set).add({ id: set.size }), map: new Map(map).set(map.size, "x") }),
        },
      ],
    });
    const mapping = ({ ticks }: Clock): Collections => {
      const ids = Array.from({ length: ticks }, (_, id) => id).reverse();
      // Equal members are one member of a state.
      return { set: new Set([...ids, ...ids].map((id) => ({ id }))), map: new Map(ids.map((id) => [id, "x"])) };
    };
    expect(await resultOf(clock([refines("grows", growing, mapping)]))).toMatchObject({ verdict: "held" });
  });
});

describe("random runs", () => {
  test("pass if the refinement holds, and are vacuous for a constant mapping", async () => {
    expect(await simulate(clock([halves]), { seed: 1, runs: 20 })).toMatchObject({ verdict: "no-failure" });
    expect(await simulate(clock([counts(() => 0, 0)]), { seed: 1, runs: 20 })).toMatchObject({
      verdict: "inconclusive",
    });
  });

  test.each([
    ["step", skipsThree, 3],
    ["initial state", counts((ticks) => ticks, 1), 0],
  ])("find a wrong %s", async (_, property, steps) => {
    const { failures } = await simulate(clock([property]), { seed: 1, runs: 20 });
    const ticks = failures[0]?.counterexample.steps.filter(
      ({ event }) => "action" in event && event.action === "ticks",
    );
    expect(ticks).toHaveLength(steps);
  });
});

test("shrinking removes the steps that stutter, and replays the rest", async () => {
  const steps = ["noise", "ticks", "ticks", "noise", "ticks", "ticks"].map((action) => ({
    event: { kind: "action", action, args: {} } as const,
    choice: 0,
  }));
  const failure = { property: "counts", initial: 0, steps };
  expect((await shrink(clock([skipsThree]), failure))?.steps).toHaveLength(3);
  expect(await shrink(clock([halves]), failure)).toBeUndefined();
});

test("with --reduce, a mapping that tells identical nodes apart is still checked in every state", async () => {
  const node = defineNode<{ isOn: boolean }, never>({
    name: "lamp",
    initial: () => ({ isOn: false }),
    on: {},
    actions: { light: { enabled: ({ isOn }) => !isOn, run: (self) => void Object.assign(self, { isOn: true }) } },
  });
  const system = actorSystem({ nodes: { lamp: [node, node] }, network: bag({ noop: "leave" }) });
  for (const first of [0, 1]) {
    const inOrder = refines("in-order", counter(0), ({ nodes }: ReturnType<typeof system.state>) => {
      const lit = nodes.lamp.filter(({ isOn }) => isOn).length;
      return { count: lit === 1 && !nodes.lamp[first]?.isOn ? -1 : lit };
    });
    const model = defineModel({ name: "lamps", about: "", build: () => ({ system, properties: [inOrder] }) })();
    expect(await check(model, { reduce: true })).toMatchObject({ verdict: "violated" });
  }
});

describe("a mapping", () => {
  test.each([
    ["nothing", () => undefined, "SYN017", "the mapping of counts returns undefined"],
    ["an array", () => [0], "SYN017", "the mapping of counts returns an array"],
    ["no variable", () => ({}), "SYN017", "the mapping of counts returns no count"],
    ["an unknown variable", () => ({ cuont: 0 }), "SYN017", "returns the unknown variable cuont"],
    ["a promise", async () => ({ count: 0 }), "SYN017", "the mapping of counts returns a promise"],
    ["a class instance", () => ({ count: [new Date(0)] }), "SYN012", "count is an instance of Date"],
    ["NaN", () => ({ count: Number.NaN }), "SYN012", "count is NaN"],
  ])("that returns %s is an error", async (_, mapping, code, message) => {
    const model = clock([refines("counts", counter(0), mapping as never)]);
    await expect(check(model)).rejects.toMatchObject({ code, message: expect.stringContaining(message) });
  });

  test("that returns a cycle is an error", async () => {
    const count: unknown[] = [];
    count.push(count);
    const model = clock([refines("counts", counter(0), () => ({ count: count as never }))]);
    await expect(check(model)).rejects.toMatchObject({ code: "SYN012" });
  });

  test("must be a function", () => {
    expect(() => refines("counts", counter(0), {} as never)).toThrow("the mapping of counts is an object");
  });
});

describe("a specification", () => {
  const node = defineNode<object, never>({ name: "node", initial: () => ({}), on: {} });
  const bounded = transitionSystem<{ count: number }>({
    initial: { count: 0 },
    actions: [],
    constraints: [{ name: "count", limit: 1, reads: ["count"], holds: ({ count }) => count < 1 }],
  });

  test.each([
    ["missing", undefined, "is undefined"],
    [
      "a model that has not been called",
      defineModel({ name: "m", about: "", build: () => clock([]) }),
      "is a function",
    ],
    [
      "an actor system",
      actorSystem({ nodes: { node: [node] }, network: bag({ noop: "leave" }) }),
      "is an actor system",
    ],
    ["constrained", bounded, "has state constraints"],
  ])("that is %s is refused", (_, given, problem) => {
    const define = () => refines("counts", given as never, () => ({}));
    expect(define).toThrow(`the specification of counts ${problem}`);
  });

  const withAction = (next: Action<{ count: number }>["next"]) => {
    const system = transitionSystem({ initial: { count: 0 }, actions: [{ name: "step", reads: ["count"], next }] });
    return clock([refines("counts", system, ({ ticks }: Clock) => ({ count: ticks }))]);
  };

  test("that throws is an error", async () => {
    const model = withAction(({ count }) => (count === 2 ? JSON.parse("{") : { count: count + 1 }));
    await expect(check(model)).rejects.toThrow("action step threw");
  });

  test("that is not deterministic is an error", async () => {
    const model = withAction(({ count }) => [{ count: count + 1 }, { count: Math.random() }]);
    await expect(check(model)).rejects.toMatchObject({ code: "SYN013" });
  });
});
