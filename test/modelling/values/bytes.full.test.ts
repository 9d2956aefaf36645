// A Uint8Array and a Buffer are values. The first of them changes what the process looks for, so this file is isolated.
import * as fc from "fast-check";
import {
  actorSystem,
  always,
  bag,
  type Checkable,
  canonicalText,
  check,
  type Draft,
  defineNode,
  type Failure,
  initialTransition,
  sameValue,
  scenario,
  schedules,
  shrink,
  simulate,
  transition,
  transitionSystem,
  violation,
} from "synod";
import { describe, expect, expectTypeOf, test, vi } from "vitest";
import { bytesSystem, isolated, summed } from "../../fixtures/bytes.ts";
import { modelOf } from "../../support/model-of.ts";

const correct = () => modelOf(bytesSystem(0), isolated, summed);
const crashing = () => modelOf(bytesSystem(1), isolated, summed);

const SEARCHES = [{ engine: "explicit" }, { engine: "diagrams" }, { engine: "explicit", reduce: true }] as const;

test.each(SEARCHES)("a search with %o keeps the bytes of different states apart", async (options) => {
  const held = await check(correct(), options);
  expect(held.verdict).toBe("held");
  // There is one state before any write, two after the first, and five after the second.
  if (!("reduce" in options)) expect(held.distinct).toBe(8);
  const counterexample = (await check(crashing(), options)).properties.find(
    ({ name }) => name === "summed",
  )?.counterexample;
  expect(counterexample?.property).toBe("summed");
  expect(counterexample?.steps).toHaveLength(5);
});

test.each(["portfolio", "paced", "guided", "in-place", "uniform"])("%s runs agree with a search", async (strategy) => {
  const options = { strategy, runs: 600, seed: 1 };
  expect(await simulate(correct(), options)).toMatchObject({ failures: [], warnings: [] });
  const counterexample = (await simulate(crashing(), options)).failures[0]?.counterexample;
  expect(counterexample?.property).toBe("summed");
  expect((await shrink(crashing(), counterexample as Failure))?.steps).toHaveLength(5);
});

test("generated schedules have bytes in their states", () =>
  fc.assert(
    fc.property(schedules(correct()), ({ holds }) => holds),
    { numRuns: 20, seed: 1 },
  ));

test("a scenario names a message by its bytes, even if they differ only at the end", () => {
  const writes = "writer 0  write\nwriter 0  write\n";
  const hint = (() => {
    try {
      return void scenario(correct(), `${writes}writer 0 → store 0  put`);
    } catch (thrown) {
      return (thrown as { hint: string }).hint;
    }
  })();
  const names = hint?.match(/buffer\(13\) a3 a3 a3 a3… ~[\da-f]{8}/g) ?? [];
  const ends = names.map((name) => scenario(correct(), `${writes}writer 0 → store 0  put data ${name}`).end);
  expect(ends.map(({ nodes }) => nodes.store[0]?.sum[0]).sort()).toEqual([1, 2]);
});

test("bytes are equal if their class and their content are", () => {
  const view = Uint8Array.of(9, 1, 2, 9).subarray(1, 3);
  expect(sameValue(view, Uint8Array.of(1, 2))).toBe(true);
  const different = [view, Buffer.of(1, 2), Uint8Array.of(1, 3), [1, 2], { 0: 1, 1: 2 }, canonicalText(view)];
  for (const one of different) expect(different.filter((other) => sameValue(one, other))).toEqual([one]);
  expect(new Set(different.map((each) => canonicalText(each))).size).toBe(different.length);
});

type Local = { data: Uint8Array; byKey: Map<Uint8Array, number> };
type Definition = Parameters<typeof defineNode<Local, { type: "none" }, Uint8Array>>[0];

const nodeWith = (step: NonNullable<Definition["actions"]>[string], more: Partial<Definition> = {}) =>
  defineNode<Local, { type: "none" }, Uint8Array>({
    name: "node",
    initial: () => ({ data: Uint8Array.of(0, 0), byKey: new Map([[Uint8Array.of(0), 1]]) }),
    on: {},
    actions: { step },
    ...more,
  });

const systemOf = (node: ReturnType<typeof nodeWith>, restart = 0) =>
  actorSystem({ nodes: { node: [node] }, network: bag({ noop: "consume" }), faults: { restart } });

type State = ReturnType<ReturnType<typeof systemOf>["state"]>;

const never = (isBad: (local: Local) => boolean) =>
  always<State>("never", ({ nodes }) => (isBad(nodes.node[0] as Local) ? violation("reached") : undefined));

const firstOf = (bytes: Uint8Array) => bytes[0] ?? 0;

const counting = nodeWith({
  enabled: (self) => firstOf(self.data) < 3,
  run: (self) => void self.data.set([firstOf(self.data) + 1]),
});

test("a handler may choose among bytes, and tells a Buffer from a Uint8Array", async () => {
  const node = nodeWith({
    run(self, { choose }) {
      self.data = choose([Uint8Array.of(1), Buffer.of(1), Buffer.of(1), Buffer.of(2)]);
    },
  });
  expect((await check(modelOf(systemOf(node)), { engine: "explicit" })).distinct).toBe(4);
});

test("a handler may change the bytes that are the key of a Map", async () => {
  const node = nodeWith({
    run(self) {
      for (const key of self.byKey.keys()) key[0] = Math.min(firstOf(key) + 1, 2);
    },
  });
  expect((await check(modelOf(systemOf(node)), { engine: "explicit" })).distinct).toBe(3);
  const reached = never(({ byKey }) => [...byKey.keys()][0]?.[0] === 2);
  const { failures } = await simulate(modelOf(systemOf(node), reached), { strategy: "uniform", runs: 5 });
  expect(failures[0]?.counterexample.steps).toHaveLength(2);
});

test("a crash loses unsynced bytes as a whole", async () => {
  const node = nodeWith({ run: (self) => void self.data.fill(1) }, { durable: ["data"], unsynced: "subset" });
  const torn = never(({ data }) => data.length !== 2 || data[0] !== data[1]);
  expect((await check(modelOf(systemOf(node, 1), torn))).properties[0]?.status).toBe("held");
});

test("`transition` does not change the bytes of its arguments", () => {
  const { state } = initialTransition(counting);
  const next = transition(counting, state, { kind: "act", action: "step" });
  expect([state.data, next.state.data]).toEqual([Uint8Array.of(0, 0), Uint8Array.of(1, 0)]);
});

const changing = (next: (data: Uint8Array) => Uint8Array) =>
  modelOf(
    transitionSystem<{ data: Uint8Array }>({
      initial: { data: Uint8Array.of(0) },
      actions: [{ name: "next", reads: ["data"], next: ({ data }) => ({ data: next(data) }) }],
    }),
  );

test("a transition system may have bytes as a component", async () => {
  const result = await check(changing((data) => data.map((byte) => (byte + 1) % 5)));
  expect(result.distinct).toBe(5);
});

describe("a function that may only read gets SYN011 for changing bytes", () => {
  const observed = () =>
    actorSystem({
      nodes: { node: [nodeWith({ run: (self, { record }) => record(self.data) })] },
      network: bag({ noop: "consume" }),
      observers: { seen: { initial: 0, observe: (_: number, data: Uint8Array) => data.fill(7).length } },
    });
  const cases: [string, () => unknown][] = [
    [
      "node 0: step: enabled",
      () => modelOf(systemOf(nodeWith({ enabled: ({ data }) => data.fill(7).length > 0, run() {} }))),
    ],
    [
      "property never",
      () =>
        modelOf(
          systemOf(counting),
          never(({ data }) => data.fill(7).length === 0),
        ),
    ],
    ["observer seen", () => modelOf(observed())],
    ["action next", () => changing((data) => data.fill(7))],
  ];

  test.each(cases)("%s", async (what, build) => {
    const error = { code: "SYN011", message: expect.stringContaining(`${what} changes stored bytes`) };
    const model = () => build() as Checkable<unknown>;
    await expect(check(model(), { engine: "explicit" })).rejects.toMatchObject(error);
    await expect(check(model(), { engine: "diagrams" })).rejects.toMatchObject(error);
    await expect(simulate(model(), { runs: 50, seed: 1 })).rejects.toMatchObject(error);
  });
});

test("a property that reads an array of bytes in a loop looks for them only once", async () => {
  const blocks = Array.from({ length: 200 }, (_, at) => Uint8Array.of(at));
  const system = transitionSystem({ initial: { blocks }, actions: [] });
  const countLookups = async (reads: number) => {
    const isView = vi.spyOn(ArrayBuffer, "isView");
    const filled = always<{ blocks: Uint8Array[] }>("filled", (state) =>
      Array.from({ length: reads }, () => state.blocks.length).includes(0) ? violation("empty") : undefined,
    );
    await check(modelOf(system, filled), { engine: "explicit" });
    const { length } = isView.mock.calls;
    isView.mockRestore();
    return length;
  };
  expect(await countLookups(50)).toBeLessThan((await countLookups(1)) + 49 * blocks.length);
});

test("the bytes of a draft can be passed to a library", () => {
  expectTypeOf<Draft<{ data: Uint8Array; buffer: Buffer }>>().toExtend<{ data: Uint8Array; buffer: Buffer }>();
});

class Doc {}
class Packet extends Uint8Array {}

test.each([
  [new Int32Array(1), /^Use a Uint8Array/],
  [new ArrayBuffer(1), /^Use a Uint8Array/],
  [new DataView(new ArrayBuffer(1)), /^Use a Uint8Array/],
  [new Packet(1), /^Use a Uint8Array/],
  [new Doc(), /defineObjectNode: see node_modules\/synod\/docs\/guides\/libraries\.md$/],
  [new Date(0), /Set or Uint8Array\.$/],
])("%o is refused with a hint", async (value, hint) => {
  const node = nodeWith({ run: (self) => void Object.assign(self, { value }) });
  const error = { code: "SYN012", hint: expect.stringMatching(hint) };
  await expect(check(modelOf(systemOf(node)))).rejects.toMatchObject(error);
});
