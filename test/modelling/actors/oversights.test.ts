// Likely mistakes in an actor system are reported as warnings and do not affect the verdict.

import {
  actorSystem,
  always,
  bag,
  check,
  defineNode,
  type NodeDefinition,
  type Observer,
  sometimes,
  violation,
} from "synod";
import { describe, expect, test } from "vitest";
import { describeInconclusive } from "../../../src/report/inconclusive.ts";
import { IN_DOUBT } from "../../support/doubts.ts";

interface Local {
  n: number;
}
type Message = { readonly type: "vote" } | { readonly type: "voted" };
type Node = NodeDefinition<Local, Message>;

/** A node that acts once. */
const once = (run: NonNullable<Node["actions"]>[string]["run"], more: Partial<Node> = {}): Node =>
  defineNode<Local, Message>({
    name: "node",
    initial: () => ({ n: 0 }),
    on: {},
    actions: {
      act: {
        enabled: ({ n }) => n === 0,
        run(self, context) {
          self.n = 1;
          run(self, context);
        },
      },
    },
    ...more,
  });

const systemOf = (nodes: readonly Node[], observers: Readonly<Record<string, Observer<number, never>>> = {}) =>
  actorSystem({ nodes: { node: nodes }, network: bag({ noop: "leave" }), observers });

const resultOf = (system: ReturnType<typeof systemOf>, more: object = {}) =>
  check({ name: "node", parameters: {}, system, properties: [], ...more });

const warningsOn = async (...given: Parameters<typeof systemOf>) => (await resultOf(systemOf(...given))).warnings;

describe("an unhandled message", () => {
  const voting = (on: Node["on"]) => once((_, { broadcast }) => broadcast("node", { type: "vote" }), { on });

  test("is reported with the closest handler name", async () => {
    const node = voting(JSON.parse("{}"));
    expect(await warningsOn([node, node])).toEqual(["node receives vote, but has no handler for it"]);
    const misnamed = { ...node, on: { vot: () => undefined } } as Node;
    expect(await resultOf(systemOf([misnamed, misnamed]), { idle: ["node: vot"] })).toMatchObject({
      ...IN_DOUBT,
      warnings: ["node receives vote, but has no handler for it (did you mean vot?)"],
    });
  });

  test("is not reported if any node of the role handles it", async () => {
    expect(await warningsOn([voting({}), voting({ vote: () => undefined })])).toEqual([]);
  });

  test("is reported even if the run ends with a violation", async () => {
    const node = voting({});
    const properties = [
      always("quiet", ({ network }: { network: { all(): readonly unknown[] } }) =>
        network.all().length > 0 ? violation("a message") : undefined,
      ),
    ];
    expect(await resultOf(systemOf([node, node]), { properties })).toMatchObject({
      verdict: "violated",
      warnings: ["node receives vote, but has no handler for it"],
    });
  });
});

describe("an observer that never changes", () => {
  const elections = {
    initial: 0,
    observe: (seen: number, event: { readonly type: string }) => (event.type === "elected" ? seen + 1 : seen),
  };
  const recording = (event: unknown) => once((_, { record }) => record(event));

  test("is reported with the field that it read", async () => {
    expect(await warningsOn([recording({ type: "elected" })], { elections })).toEqual([]);
    expect(await warningsOn([recording({ typ: "elected" })], { elections })).toEqual([
      'observer elections never changes: it reads "type", which is not in {"typ":"elected"}',
    ]);
    expect(await warningsOn([recording({ type: "electd" })], { elections })).toEqual([
      'observer elections never changes: it ignores {"type":"electd"}',
    ]);
    expect(await warningsOn([once(() => undefined)], { elections })).toEqual([
      "observer elections never changes: no node records anything",
    ]);
    const elsewhere = once((_, { index, record }) => (index === 0 ? record({ type: "elected" }) : undefined));
    expect(await warningsOn([elsewhere, elsewhere], { elections: { ...elections, of: "node 1" } })).toEqual([
      "observer elections never changes: node 1 records nothing",
    ]);
  });

  test("is not reported if another observer uses the events", async () => {
    const crashes = {
      ...elections,
      observe: (seen: number, { type }: { readonly type: string }) => (type === "crashed" ? seen + 1 : seen),
    };
    expect(await warningsOn([recording({ type: "elected" })], { elections, crashes })).toEqual([]);
  });

  test("is not reported if another observer ignores the first event but uses a later one", async () => {
    const crashes = { ...elections, observe: (seen: number) => seen };
    const both = once((_, { record }) => {
      record("noise");
      record({ type: "elected" });
    });
    expect(await warningsOn([both], { elections, crashes })).toEqual([]);
  });

  test("is not reported if the search was incomplete", async () => {
    const result = await check(
      { name: "node", parameters: {}, system: systemOf([once(() => undefined)], { elections }), properties: [] },
      { maxDepth: 1 },
    );
    expect(result).toMatchObject({ verdict: "inconclusive", warnings: [] });
  });
});

test("warns if a property reads a field that no node ever has", async () => {
  const node = once(() => undefined);
  const system = systemOf([node, node]);
  const below = (field: string) =>
    always<ReturnType<typeof system.state>>("below-9", ({ nodes }) =>
      nodes.node.some((each) => Reflect.get(each, field) > 9) ? violation("it is above") : undefined,
    );
  const { warnings } = await check({ name: "node", parameters: {}, system, properties: [below("n")] });
  expect(warnings).toEqual([]);
  const misspelt = await check({ name: "node", parameters: {}, system, properties: [below("m")] });
  expect(misspelt).toMatchObject({
    ...IN_DOUBT,
    warnings: expect.arrayContaining(["a property reads m, which no node ever has (did you mean n?)"]),
  });
  const other = await check({ name: "node", parameters: {}, system, properties: [below("optional")] });
  expect(other.warnings).toEqual(["property below-9 reads nodes.node[].optional, which is undefined in every state"]);
  const optional = { ...below("optional"), mayBeEmpty: ["nodes.node[].optional"] };
  expect((await check({ name: "node", parameters: {}, system, properties: [optional] })).warnings).toEqual([]);
  const ofRole = always<{ nodes: object }>("of-role", ({ nodes }) =>
    Reflect.get(Object(nodes).node, "n") ? violation("") : undefined,
  );
  expect((await check({ name: "node", parameters: {}, system, properties: [ofRole as never] })).warnings).toEqual([
    "property of-role reads nodes.node.n, which is undefined in every state",
  ]);
});

test("warns if a property reads a field that no handler changes", async () => {
  const counting = (vote: NonNullable<Node["on"]["vote"]>) => {
    const voter = once((_, { send }) => send("node 1", { type: "vote" }));
    const system = systemOf([voter, once(() => undefined, { actions: {}, on: { vote } })]);
    type State = ReturnType<typeof system.state>;
    const few = always<State>("few", ({ nodes }) => ((nodes.node[1]?.n ?? 0) > 1 ? violation("many") : undefined));
    return resultOf(system, { properties: [few] });
  };
  const forgets = (self: Local) => {
    self = { n: self.n + 1 };
    return void self;
  };
  const warnings = ["no handler changes n, which property few reads"];
  expect(await counting(forgets)).toMatchObject({ warnings });
  expect(await counting((self) => ({ n: self.n + 1 }))).toMatchObject({ verdict: "held", warnings: [] });
});

test("does not warn about a field that changes in an earlier stage", async () => {
  const system = systemOf([once(() => undefined), once(() => undefined)]);
  type State = ReturnType<typeof system.state>;
  const few = always<State>("few", ({ nodes }) => ((nodes.node[0]?.n ?? 0) > 1 ? violation("many") : undefined));
  const acted = sometimes<State>("has-acted", ({ nodes }) => nodes.node[0]?.n === 1);
  const properties = [few, acted];
  const stages = [
    { reach: "has-acted", system, properties },
    { system, properties },
  ];
  expect(await resultOf(system, { properties, stages })).toMatchObject({ verdict: "held", warnings: [] });
});

test("warns about a durable field that never exists", async () => {
  const durable = JSON.parse('["m"]');
  expect(await warningsOn([once(() => undefined, { durable })])).toEqual([
    "no node ever has the durable field m (did you mean n?)",
  ]);
});

describe("when a search stops at a violation or a limit", () => {
  const violated = [always<unknown>("never-so", () => violation("so it is"))];
  const endings = [
    { ending: "violated", properties: violated, limits: {} },
    { ending: "inconclusive", properties: [], limits: { maxDepth: 1 } },
  ];
  const early = (durable: string, { properties, limits }: (typeof endings)[number], more: Partial<Node> = {}) => {
    const system = systemOf([once(() => undefined, { durable: JSON.parse(durable), ...more })]);
    return check({ name: "node", parameters: {}, system, properties }, limits);
  };

  test.each(endings)("warns about a misspelled durable field: $ending", async (how) => {
    expect(await early('["m"]', how)).toMatchObject({
      verdict: how.ending,
      warnings: ["no node seen so far has the durable field m (did you mean n?)"],
    });
  });

  test.each(endings)("does not warn about a durable field that may appear later: $ending", async (how) => {
    expect(await early('["snapshot"]', how)).toMatchObject({ verdict: how.ending, warnings: [] });
    expect(await early('["n", "m"]', how)).toMatchObject({ verdict: how.ending, warnings: [] });
  });
});

test("a vacuous result suggests the action that an idle name may mean", async () => {
  const system = systemOf([once(() => undefined, { initial: () => ({ n: 1 }) })]);
  expect(describeInconclusive(await resultOf(system, { idle: ["node: akt"] }))).toContain(
    "node: akt is declared idle, but no action has that name (did you mean node: act?)",
  );
});
