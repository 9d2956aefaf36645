// A failing run shrinks to the shortest run that violates the same property, for every kind of property, and its steps
// are put in causal order.

import {
  action,
  actorSystem,
  alternative,
  always,
  alwaysEach,
  bag,
  type Checkable,
  defineNode,
  type Property,
  type System,
  shrink,
  step,
  stepEach,
  transitionSystem,
  violation,
} from "synod";
import { describe, expect, test } from "vitest";
import { basicPaxos } from "../../../models/basic-paxos/index.ts";
import type { EvaluableProperty } from "../../../src/modelling/define/property.ts";
import { CandidateRunner } from "../../../src/random/shrink/candidate-runner.ts";
import { sortCausally } from "../../../src/random/shrink/causal-order.ts";
import { lowerNumbers } from "../../../src/random/shrink/lower-numbers.ts";
import type { TraceStep } from "../../support/steps.ts";
import { RandomWalks } from "./random-walk.ts";

interface Counters {
  readonly a: number;
  readonly b: number;
}

const by = (name: "a" | "b", amount: number) =>
  action<Counters, "a" | "b">({
    name: "add",
    args: { name, amount },
    reads: [name],
    next: (state) => (state[name] < 20 ? { [name]: state[name] + amount } : undefined),
  });

const counters: System<Counters> = transitionSystem<Counters>({
  initial: { a: 0, b: 0 },
  actions: [by("a", 1), by("a", 3), by("b", 1), by("b", 2)],
});

const add = (name: "a" | "b", amount: number): TraceStep => ({
  event: { kind: "action", action: "add", args: { name, amount } },
  choice: 0,
});

const both = ({ a, b }: Counters) => [a, b];
const high = (count: number) => (count > 8 ? violation(`the count is ${count}`) : undefined);
const leap = (before: number, after: number) =>
  before > 5 && after > before + 1 ? violation(`a leap from ${before}`) : undefined;

const properties: readonly Property<Counters>[] = [
  always<Counters>("low", (state) => high(Math.max(...both(state)))),
  alwaysEach<Counters, number>("each-low", both, high),
  step<Counters>("no-leap", (before, after) => leap(before.a, after.a) ?? leap(before.b, after.b)),
  stepEach<Counters, number>("no-leap-each", both, leap),
  always<Counters>("fine", () => undefined),
];

const model: Checkable<Counters> = { name: "counters", parameters: {}, system: counters, properties };

const run = [1, 1, 1, 1, 1, 1, 1, 1, 1].flatMap((one) => [add("b", one), add("a", one), add("b", 2)]);

test("handles a step property that reads different components in different steps", async () => {
  const alone = step<Counters>("b-waits", (before, after) =>
    before.a === after.a && before.b !== after.b ? violation("b moves by itself") : undefined,
  );
  const failure = { property: alone.name, initial: 0, steps: [add("a", 1), add("b", 1)] };
  const shrunk = await shrink({ ...model, properties: [alone] }, failure);
  expect(shrunk).toMatchObject({ steps: [add("b", 1)], isShortest: true });
});

describe.each([
  ["low", 3],
  ["each-low", 3],
  ["no-leap", 3],
  ["no-leap-each", 3],
])("a violation of %s", (property, shortest) => {
  test(`shrinks to ${shortest} steps and is marked as shortest`, async () => {
    const shrunk = await shrink(model, { property, initial: 0, steps: run });
    expect(shrunk?.steps).toHaveLength(shortest);
    expect(shrunk).toMatchObject({ property, isShortest: true, before: run.length });
  });

  // Without a search, the shrinker spends its whole allowance on variations.
  test("shrinks without a search but is not marked as shortest", async () => {
    const shrunk = await shrink(model, { property, initial: 0, steps: run }, { maxStates: 1 });
    expect(shrunk?.isShortest).toBe(false);
    expect(shrunk?.steps.length).toBeLessThan(run.length / 2);
    expect(shrunk?.steps.length).toBeGreaterThanOrEqual(shortest);
  });
});

test("removes redundant steps from a run that is too long for pairwise deletion", async () => {
  const flips = transitionSystem<Counters>({
    initial: { a: 0, b: 0 },
    actions: [by("a", 1), action<Counters, "b">({ name: "flip", reads: ["b"], next: ({ b }) => ({ b: 1 - b }) })],
  });
  const flip: TraceStep = { event: { kind: "action", action: "flip", args: {} }, choice: 0 };
  const steps = Array.from({ length: 300 }, (_, at) => (at % 30 === 29 ? add("a", 1) : flip));
  const shrunk = await shrink({ ...model, system: flips }, { property: "low", initial: 0, steps }, { maxStates: 1 });
  expect(shrunk).toMatchObject({ before: 300 });
  expect(shrunk?.steps).toHaveLength(9);
});

test("returns undefined for a run without a violation", async () => {
  expect(await shrink(model, { property: "fine", initial: 0, steps: run })).toBeUndefined();
  expect(await shrink(model, { property: "low", initial: 0, steps: run.slice(0, 3) })).toBeUndefined();
});

test("rejects an unknown property", async () => {
  await expect(shrink(model, { property: "high", initial: 0, steps: run })).rejects.toThrow(
    "counters has no property high",
  );
});

test("skips an event that is not enabled", async () => {
  const unknown: TraceStep = { event: { kind: "action", action: "reset", args: {} }, choice: 0 };
  const shrunk = await shrink(model, { property: "low", initial: 0, steps: [unknown, ...run] });
  expect(shrunk?.steps).toHaveLength(3);
});

test("returns the best run so far when interrupted", async () => {
  const stop = new AbortController();
  stop.abort();
  const shrunk = await shrink(model, { property: "low", initial: 0, steps: run }, { signal: stop.signal });
  expect(shrunk).toMatchObject({ stoppedBy: "interrupted", isShortest: false });
  expect(shrunk?.evidence.message).toBe("the count is 9");
});

test("returns the best run so far at the time limit", async () => {
  const shrunk = await shrink(model, { property: "low", initial: 0, steps: run }, { time: 1e-9 });
  expect(shrunk).toMatchObject({ stoppedBy: "time", isShortest: false });
});

const jumps: System<Counters> = transitionSystem<Counters>({
  initial: [
    { a: 0, b: 0 },
    { a: 4, b: 0 },
  ],
  actions: [
    by("a", 1),
    by("b", 1),
    action<Counters, "a">({ name: "jump", reads: ["a"], next: ({ a }) => [2, 5, 9].map((to) => ({ a: a + to })) }),
  ],
});

const jump = (choice: number): TraceStep => ({ event: { kind: "action", action: "jump", args: {} }, choice });
const far = always<Counters>("near", ({ a }) => (a > 8 ? violation(`at ${a}`) : undefined));
const jumping = (...more: readonly Property<Counters>[]): Checkable<Counters> => ({
  name: "jumps",
  parameters: {},
  system: jumps,
  properties: [far, ...more],
});

test("preserves the choice among steps with the same event", async () => {
  const steps = [add("b", 1), add("a", 1), jump(2), add("a", 1)];
  const shrunk = await shrink(jumping(), { property: "near", initial: 0, steps }, { maxStates: 1 });
  expect(shrunk?.steps).toMatchObject([jump(2)]);
});

test("identifies an alternative by name, even if another alternative changes nothing", async () => {
  const system = transitionSystem<Counters>({
    initial: { a: 2, b: 0 },
    actions: [
      {
        name: "toss",
        reads: ["a"],
        next: ({ a }) => [alternative<Counters>("up", { a: a + 1 }), alternative<Counters>("stay", { a })],
      },
    ],
  });
  const toss = (name: string): TraceStep => ({
    event: { kind: "action", action: "toss", args: {}, alternative: name },
    choice: 0,
  });
  const rises = step<Counters>("never-up", (before, { a }) => (a > before.a ? violation("up") : undefined));
  const model = { name: "coin", parameters: {}, system, properties: [rises] };
  const shrunk = await shrink(model, { property: "never-up", initial: 0, steps: [toss("stay"), toss("up")] });
  expect(shrunk?.steps).toMatchObject([toss("up")]);
});

test("switches to another initial state if that gives a shorter run", async () => {
  const steps = Array.from({ length: 9 }, () => add("a", 1));
  const system = transitionSystem<Counters>({
    initial: [
      { a: 0, b: 0 },
      { a: 4, b: 0 },
    ],
    actions: [by("a", 1)],
  });
  const shrunk = await shrink({ ...jumping(), system }, { property: "near", initial: 0, steps });
  expect(shrunk).toMatchObject({ initial: 1, isShortest: true });
  expect(shrunk?.steps).toHaveLength(5);
});

test("a step property is violated by a step that changes nothing that it reads", async () => {
  const moves = step<Counters>("b-moves", (before, after) =>
    after.b === before.b || after.b === 3 ? violation(`b is ${after.b}`) : undefined,
  );
  const steps = [add("a", 1), add("b", 1), add("a", 1), add("b", 1), add("b", 1)];
  const shrunk = await shrink(jumping(moves), { property: "b-moves", initial: 0, steps });
  expect(shrunk?.steps).toHaveLength(1);
  expect(shrunk?.evidence.message).toBe("b is 0");
});

interface Ping {
  readonly type: "ping";
  readonly round: number;
}

/** Each pinger sends a ping in every round; the listener fails when it has received two of one round. */
const pinger = defineNode<{ readonly round: number }, Ping>({
  name: "pinger",
  initial: () => ({ round: 0 }),
  on: {},
  actions: {
    send: {
      enabled: ({ round }) => round < 3,
      run(self, { send }) {
        self.round += 1;
        send("listener 0", { type: "ping", round: self.round });
      },
    },
  },
});

const listener = defineNode<{ readonly heard: readonly number[] }, Ping>({
  name: "listener",
  initial: () => ({ heard: [] }),
  on: {
    ping(self, { round }) {
      self.heard.push(round);
    },
  },
});

const heardTwice = always<{ readonly nodes: { readonly listener: readonly { readonly heard: readonly number[] }[] } }>(
  "heard-twice",
  ({ nodes }) => {
    const heard = nodes.listener[0]?.heard ?? [];
    return new Set(heard).size < heard.length ? violation(`heard ${heard}`) : undefined;
  },
);

const pings = actorSystem({
  nodes: { pinger: [pinger, pinger, pinger], listener: [listener] },
  network: bag({ noop: "leave" }),
});

const send = (node: number): TraceStep => ({
  event: { kind: "act", node: `pinger ${node}`, action: "send" },
  choice: 0,
});
const hear = (from: number, round: number): TraceStep => ({
  event: { kind: "deliver", node: "listener 0", from: `pinger ${from}`, message: { type: "ping", round } as Ping },
  choice: 0,
});

const scheduled = (steps: readonly TraceStep[]) => {
  const runner = new CandidateRunner(pings, [heardTwice], 0);
  return { runner, schedule: runner.run(runner.internSteps(steps))?.steps ?? [] };
};

test("puts each effect right after its cause and normalizes the order of independent events", () => {
  const orders = [
    [send(0), send(1), hear(1, 1), hear(0, 1)],
    [send(1), send(0), hear(0, 1), hear(1, 1)],
    [send(1), send(0), hear(1, 1), hear(0, 1)],
  ];
  for (const order of orders) {
    const { runner, schedule } = scheduled(order);
    const ordered = sortCausally(runner, schedule);
    expect(ordered).toEqual([send(0), hear(0, 1), send(1), hear(1, 1)]);
  }
});

test("puts an effect before the next step of the node that caused it", () => {
  const { runner, schedule } = scheduled([send(0), send(0), send(1), hear(0, 1), hear(1, 1)]);
  const ordered = sortCausally(runner, schedule);
  expect(ordered).toEqual([send(0), hear(0, 1), send(0), send(1), hear(1, 1)]);
});

test("substitutes lower-numbered nodes of a role if the run still fails", () => {
  const { runner, schedule } = scheduled([send(2), hear(2, 1), send(1), hear(1, 1)]);
  const lower = lowerNumbers(runner, schedule);
  expect(lower.map(({ event }) => ("node" in event ? event.node : ""))).not.toContain("pinger 2");
});

test("replaces an event that is not enabled with the most similar one that is", () => {
  const runs = new CandidateRunner(pings, [heardTwice], 0, { wants: "any" });
  expect(runs.run(runs.internSteps([send(0), send(0), hear(0, 3)]))?.steps).toEqual([send(0), send(0), hear(0, 2)]);
});

test("renumbers later rounds when a round is removed", async () => {
  const rounds = [send(2), send(2), send(2), send(1), send(1), send(1)];
  const steps = [...rounds, hear(2, 3), hear(1, 3)];
  const checkable = { name: "pings", parameters: {}, system: pings, properties: [heardTwice] };
  const shrunk = await shrink(checkable, { property: "heard-twice", initial: 0, steps }, { maxStates: 1 });
  expect(shrunk?.steps.map(({ event }) => event)).toEqual(
    [send(0), hear(0, 1), send(1), hear(1, 1)].map(({ event }) => event),
  );
});

test("the same seed gives the same walk and the same shrunk run", async () => {
  const paxos = basicPaxos.configured("lose-promise");
  const agreement = paxos.properties.find(({ name }) => name === "agreement") as EvaluableProperty<unknown>;
  const walks = { walks: 2000, depth: 300 };
  const [once, twice] = [1, 2].map(() => new RandomWalks(paxos, agreement).untilFailure(3, walks));
  expect(once).toEqual(twice);
  expect(once?.failure).toBeDefined();
  if (once?.failure === undefined) return;
  const shrunk = await shrink(paxos, once.failure);
  expect(shrunk?.steps).toHaveLength(15);
});

test("detects an impure reducer when the result is replayed", async () => {
  let runs = 0;
  const counting = defineNode<{ readonly heard: readonly number[] }, Ping>({
    name: "listener",
    initial: () => ({ heard: [] }),
    on: {
      ping(self) {
        self.heard.push(runs++);
      },
    },
  });
  const system = actorSystem({ nodes: { pinger: [pinger], listener: [counting] }, network: bag({ noop: "leave" }) });
  const hears = always<{ readonly nodes: { readonly listener: readonly { readonly heard: readonly number[] }[] } }>(
    "hears-nothing",
    ({ nodes }) => (nodes.listener[0]?.heard.length ? violation("it heard something") : undefined),
  );
  const checkable = { name: "counting", parameters: {}, system, properties: [hears] };
  const failure = { property: "hears-nothing", initial: 0, steps: [send(0), hear(0, 1)] };
  await expect(shrink(checkable, failure)).rejects.toMatchObject({ code: "SYN013" });
  // The reducer ran once during shrinking, and then repeatedly until it was found to be impure, and why.
  expect(runs).toBe(6);
});
