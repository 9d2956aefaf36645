// Reading a field that an envelope lacks gets a warning, however the envelope was obtained.
import { isDeepStrictEqual } from "node:util";
import { Ajv } from "ajv";
import {
  actorSystem,
  always,
  bag,
  check,
  defineModel,
  defineNode,
  eventually,
  type NetworkView,
  type Observer,
  over,
  type Property,
  recovers,
  sentBetween,
  simulate,
  sometimes,
  step,
  violation,
} from "synod";
import { describe, expect, test } from "vitest";

type Accept = { readonly type: "accept"; readonly slot: number; readonly note?: string };
type State = { readonly network: NetworkView<Accept> };

/** Its message is in flight in neither the first nor the last state of a run. */
const node = defineNode<{ phase: number }, Accept>({
  name: "node",
  initial: () => ({ phase: 0 }),
  actions: {
    propose: {
      fair: true,
      enabled: ({ phase }) => phase === 0,
      run(self, { send }) {
        self.phase = 1;
        send("node 0", { type: "accept", slot: 1 });
      },
    },
  },
  on: { accept: () => ({ phase: 2 }) },
});

const modelWith = (property: Property<State>, observers: Record<string, Observer<number, unknown>> = {}) => ({
  name: "envelopes",
  parameters: {},
  system: actorSystem({ nodes: { node: [node] }, network: bag({ noop: "consume" }), observers }),
  properties: [property],
});
type Model = ReturnType<typeof modelWith>;

const noneHas = (field: string, envelopes: readonly object[]) =>
  envelopes.some((each) => Reflect.get(each, field)) ? violation(`one has ${field}`) : undefined;
const reading = (field: string) => always<State>("p", ({ network }) => noneHas(field, network.all()));

const envelope = { from: "node 0", to: "node 0", message: { type: "accept", slot: 1 } };
const correct = always<State>("p", ({ network }) => {
  for (const each of network.all()) {
    expect(each).toStrictEqual(envelope);
    const copies = [each, { ...each }, structuredClone(each), JSON.parse(JSON.stringify(each))];
    if (!copies.every((copy) => isDeepStrictEqual(copy, envelope))) return violation("a copy differs");
    if ("slot" in each || each.message.note !== undefined) return violation("it has too many fields");
  }
  return undefined;
});

describe.each([
  ["the explicit search", (model: Model) => check(model, { engine: "explicit" })],
  ["decision diagrams", (model: Model) => check(model, { engine: "diagrams" })],
  ["random runs", (model: Model) => simulate(model, { runs: 3, seed: 1 })],
])("%s", (_, run) => {
  const ofSlot = [expect.stringContaining("(did you mean message.slot?)")];
  const accepts = ({ network }: State) => network.ofType("accept");

  test.each([
    ["ofType", always<State>("p", (state) => noneHas("slot", accepts(state)))],
    ["all", reading("slot")],
    ["sentBetween", step<State>("p", (a, b) => noneHas("slot", sentBetween(a.network, b.network, "accept")))],
    ["a view", over(accepts, [always<readonly object[]>("p", (view) => noneHas("slot", view))])[0] as Property<State>],
    [
      "a liveness property",
      eventually<State>("p", (state) => accepts(state).length > 0 && !noneHas("slot", accepts(state))),
    ],
    ["a goal of recovers", recovers<State>("p", (state) => !noneHas("slot", accepts(state)))],
  ])("warns about an envelope from %s", async (_, property) => {
    expect((await run(modelWith(property))).warnings).toEqual(expect.arrayContaining(ofSlot));
  });

  test("warns about the envelope that an observer gets", async () => {
    const last: Observer<number, unknown> = {
      initial: 0,
      observe: (seen) => seen,
      observeMessage: (_, passage) => Reflect.get(passage, "slot") ?? 1,
    };
    expect((await run(modelWith(correct, { last }))).warnings).toEqual(ofSlot);
  });

  test("lets a correct property copy and compare envelopes", async () => {
    const { verdict, warnings } = await run(modelWith(correct));
    expect(verdict).not.toBe("violated");
    expect(warnings).toEqual([]);
  });
});

test.each([
  ["form", "did you mean from?"],
  ["slots", "did you mean message.slot?"],
  ["sender", "it has from, to and message"],
])("the hint for %s is: %s", async (field, hint) => {
  expect((await check(modelWith(reading(field)))).warnings).toEqual([expect.stringContaining(hint)]);
});

test("lets a library probe an envelope with code that it has generated", async () => {
  const ajv = new Ajv().addSchema({ type: "object", properties: { trace: { type: "string" } } }, "envelope");
  const isValid = always<State>("p", ({ network }) => network.all().every((each) => ajv.validate("envelope", each)));
  expect(await check(modelWith(isValid))).toMatchObject({ verdict: "held", warnings: [] });
});

test("a staged search warns too", async () => {
  const { system, properties } = modelWith(reading("slot"));
  const sent = sometimes<State>("sent", ({ network }) => network.all().length > 0);
  const model = defineModel({
    name: "staged",
    about: "",
    configurations: [{ name: "", about: "", stages: [{ reach: "sent" }, {}] }],
    build: () => ({ system: system.fresh(), properties: [...properties, sent] }),
  });
  expect((await check(model.configured(""))).warnings).toEqual([expect.stringContaining("message.slot")]);
});

test("envelopes in evidence can be sent to another thread", async () => {
  const quiet = always<State>("quiet", ({ network }) =>
    network.all().length > 0 ? violation("not quiet", { sent: network.all() }) : undefined,
  );
  const { properties, warnings } = await check(modelWith(quiet));
  expect(JSON.stringify(structuredClone(properties))).toContain('"sent":[{"from":"node 0"');
  expect(warnings).toEqual([]);
});
