// Whatever Synod ignores in a model causes a warning, or an error if no correct model can have it.
import {
  actorSystem,
  always,
  type Checkable,
  check,
  defineModel,
  defineNode,
  eventually,
  extendNode,
  fifo,
  integer,
  over,
  simulate,
  sometimes,
  transitionSystem,
} from "synod";
import { describe, expect, test } from "vitest";
import { modelOf } from "../../support/model-of.ts";

const refused = (hint: string) => expect.objectContaining({ code: "SYN006", hint: expect.stringContaining(hint) });
const warningsOf = async (model: Checkable) => (await check(model)).warnings;
const fine = always("fine", () => undefined);

/** Random runs audit only their first steps and a few later ones, so the call comes late. */
const LATE = 200;

function modelThatCalls(name: string, args: readonly unknown[]): Checkable {
  const node = defineNode<{ n: number }, never>({
    name: "node",
    initial: () => ({ n: 0 }),
    durable: [],
    on: {},
    timers: {
      tick: {
        after: 1,
        enabled: ({ n }) => n < LATE + 5,
        run(self, context) {
          const given = ++self.n === LATE ? args : args.slice(0, -1);
          Reflect.get(context, name)(...given);
        },
      },
    },
  });
  const disk = name === "sync" && ({ durable: ["n"], unsynced: "prefix" } as const);
  const sink = defineNode({ name: "sink", initial: () => ({}), on: { a() {}, b() {} }, optional: ["a", "b"] });
  const nodes = { node: [{ ...node, ...disk }], sink: [sink] };
  return modelOf(actorSystem({ nodes, network: fifo(), faults: { restart: 0 } }), fine);
}

describe.each([
  ["a search", (model: Checkable) => check(model, { maxDepth: LATE + 1, maxStates: 50_000 })],
  ["a simulation", (model: Checkable) => simulate(model, { seed: 1, runs: 2, depth: 3 * LATE })],
])("in %s, an argument too many", (_, examine) => {
  test.each([
    ["send", "sink 0"],
    ["broadcast", "sink"],
    ["multicast", ["sink 0"]],
  ])("of %s is an error if it is a message", async (name, to) => {
    const model = modelThatCalls(name, [to, { type: "a" }, { type: "b" }]);
    await expect(examine(model)).rejects.toThrow(refused(`Call ${name} once for each message`));
  });

  test.each([
    ["send", ["sink 0", { type: "a" }, { priority: 1 }]],
    ["record", [{ type: "a" }, { type: "b" }]],
    ["sync", ["log"]],
    ["resetTimer", ["tick", 100]],
    ["choose", [[1], [2]]],
  ])("of %s does not pass", async (name, args) => {
    // A search that stops at a limit is no pass anyway, and so keeps it as a warning.
    const problems = await examine(modelThatCalls(name, args)).then(
      ({ warnings, asExpected }) => (asExpected ? [] : warnings),
      ({ message }) => [message],
    );
    expect(problems).toContainEqual(expect.stringContaining(`calls ${name} with an argument too many`));
  });
});

const idle = defineNode({ name: "idle", initial: () => ({}), on: {} });
const actors = { nodes: { idle: [idle] }, network: fifo() };
const constant = { initial: { n: 0 }, actions: [] };

test("a second extension, or a second array of properties, is an error", () => {
  expect(() => over((state) => state, [], [fine] as never)).toThrow(refused("over(view, [first, second])"));
  expect(() => extendNode(idle, {}, {})).toThrow(refused("extendNode(extendNode("));
});

test("a second argument of a node, a system or a model is an error, unless it is an index", async () => {
  const build = () => ({ system: transitionSystem(constant), properties: [fine] });
  const models = (extra: unknown) => [
    modelOf(actorSystem(actors, extra), fine),
    modelOf(actorSystem({ ...actors, nodes: { idle: [extendNode(defineNode(idle, extra), {})] } }), fine),
    modelOf(transitionSystem(constant, extra), fine),
    defineModel({ name: "model", about: "", build }, extra)(),
  ];
  for (const model of models({ faults: { loss: 1 } }))
    await expect(warningsOf(model)).rejects.toThrow("has an argument too many");
  for (const model of models(0)) expect(await warningsOf(model)).toEqual([]);
});

test("a misplaced option causes a warning that names its place", async () => {
  const trigger = { from: () => true } as object;
  const model = modelOf(
    actorSystem({ ...actors, ...{ loss: 1 } }),
    eventually("ends", () => true, trigger),
  );
  expect(await warningsOf(model)).toEqual([
    expect.stringContaining("write it as in: leadsTo(name, from, to)"),
    expect.stringContaining("write it as in: actorSystem({ nodes, network, faults: { loss: … } })"),
  ]);
});

test("an invariant among the landmarks causes a warning, unless it is checked too", async () => {
  const landmarks = [fine, sometimes("begins", () => true)];
  const modelWith = (...properties: (typeof fine)[]) =>
    defineModel({
      name: "model",
      about: "",
      build: () => ({ system: transitionSystem(constant), properties, landmarks }),
    })();
  const other = always("other", () => undefined);
  expect(await warningsOf(modelWith(other))).toEqual([expect.stringContaining("fine is not checked")]);
  expect(await warningsOf(modelWith(fine))).toEqual([]);
});

test("an undefined budget causes a warning only if a parameter is misspelt", async () => {
  const modelWith = (budget: (values: Record<string, number>) => number | undefined) =>
    defineModel({
      name: "model",
      about: "",
      parameters: { duplicates: integer({ default: 0, about: "" }) },
      build: (values) => ({
        system: actorSystem({ ...actors, faults: { duplication: budget(values) } as object }),
        properties: [fine],
      }),
    })();
  expect(await warningsOf(modelWith(({ duplication }) => duplication))).toEqual([
    "build reads the parameter duplication, which does not exist (did you mean duplicates?)",
  ]);
  expect(await warningsOf(modelWith((values) => structuredClone(values).duplicates || undefined))).toEqual([]);
});

test("a property that is added only for other parameters causes a warning", async () => {
  const parameters = { size: integer({ default: 2, about: "" }) };
  const build = () => ({ system: transitionSystem(constant), properties: [fine] });
  const model = defineModel({ name: "model", about: "", parameters, build }).withProperties(({ size }) =>
    [always("large", () => undefined)].filter(() => size > 2),
  );
  expect(await warningsOf(model())).toEqual([expect.stringContaining("creates large, but does not return it")]);
  expect(await warningsOf(model({ size: 3 }))).toEqual([]);
});
