// Verdicts of trace validation: properties, merged logs, bounds, limits and vacuous checks.
import {
  actorSystem,
  always,
  bag,
  type Checkable,
  defineLog,
  defineNode,
  follow,
  followMerged,
  step,
  type Told,
  transitionSystem,
  violation,
} from "synod";
import { expect, test } from "vitest";
import { at, defineProcess } from "../../../extras/services/index.ts";
import { raft } from "../../../models/raft/index.ts";

const modelOf = (system: Checkable["system"], properties: Checkable["properties"] = []): Checkable => ({
  name: "model",
  parameters: {},
  system,
  properties,
});
const logOf = (model: Checkable) => defineLog<unknown, object>({ model: () => model, tells: (event) => ({ event }) });

type Stock = { readonly left: number };
const change = (name: string, by: number) => ({
  name,
  args: { by },
  reads: ["left"] as const,
  next: ({ left }: Stock) => ({ left: left + by }),
});
const stock = transitionSystem<Stock>({
  initial: { left: 2 },
  actions: [change("sell", -3), change("sell", -1), change("refill", 5)],
});
const inStock = always<Stock>("in-stock", ({ left }) => (left < 0 ? violation(`${left} left`) : undefined));
const shop = logOf(modelOf(stock, [inStock]));
const sell = { action: "sell" };
const refill = { action: "refill" };

test("reports the line at which every run violates an invariant, even if it holds again later", () => {
  const one = { ...sell, args: { by: -1 } };
  const result = follow(shop, [one, one, one, refill]);
  expect(result).toMatchObject({ verdict: "violated", violation: { property: "in-stock", at: { line: 2 } } });
  expect(result.run.steps).toHaveLength(3);
  expect(follow(shop, [sell, sell, sell]).verdict).toBe("violated");
});

test("remembers a violation early in a long log", () => {
  const lines = [{ ...sell, args: { by: -3 } }, ...Array.from({ length: 700 }, () => refill)];
  expect(follow(shop, lines)).toMatchObject({ verdict: "violated", violation: { at: { line: 0 } } });
});

test("is inconclusive if only some runs violate a property, and ignores violations in dead ends", () => {
  expect(follow(shop, [sell])).toMatchObject({ verdict: "gave up", violation: { property: "in-stock" } });
  const log = defineLog<unknown, Told<unknown>>({ model: shop.model as () => Checkable, tells: (line) => line });
  expect(follow(log, [{ event: sell }, { after: { left: 6 } }])).toMatchObject({ verdict: "explained", warnings: [] });
});

test("reports no violation if a limit stops the search for a valid run", () => {
  expect(follow(shop, [sell, sell, sell], { maxStates: 4 }).verdict).toBe("gave up");
});

test("evaluates step properties and the initial state", () => {
  const falls = step<Stock>("falls", (before, after) => (after.left > before.left ? violation("it rose") : undefined));
  expect(follow(logOf(modelOf(stock, [falls])), [sell, refill]).violation).toMatchObject({ at: { line: 1 } });
  const notTwo = always<Stock>("not-two", ({ left }) => (left === 2 ? violation("two") : undefined));
  const { verdict, violation: found } = follow(logOf(modelOf(stock, [notTwo])), [sell]);
  expect([verdict, found?.at]).toEqual(["violated", undefined]);
});

const election = logOf(raft({ servers: 3 }));
const receives = (server: number, type: string) => ({ node: `server ${server}`, message: { type } });
const timeout = { node: "server 0", timer: "election timeout" };
const voted = receives(0, "voted");
const voters = [[receives(1, "requestVote")], [receives(2, "requestVote")]];

test("ignoring a message counts as one step per copy", () => {
  const lines = [timeout, ...voters.flat(), voted, voted];
  expect(follow(election, lines).verdict).toBe("explained");
  expect(follow(election, [...lines, voted])).toMatchObject({ verdict: "not explained", explained: 5 });
});

test("merged logs are ordered only within each log", () => {
  expect(followMerged(election, [...voters, [timeout, voted]])).toMatchObject({ verdict: "explained", explained: 4 });
  expect(followMerged(election, [...voters, [voted, timeout]]).verdict).toBe("not explained");
  expect(followMerged(shop, [[sell, sell, sell], [refill]]).reason).toContain("the order across files");
});

test("a line can specify the result of a call", () => {
  const counter = defineProcess({ name: "counter", initial: () => ({ n: 0 }), on: { add: (self) => ++self.n } });
  const client = defineProcess({
    name: "client",
    once: { main: () => at<typeof counter>("counter 0").add() },
  });
  const nodes = { counter: [counter], client: [client] };
  const log = logOf(modelOf(actorSystem({ nodes, network: bag({ noop: "leave" }) })));
  expect([1, 2].map((ok) => follow(log, [{ answer: { ok } }]).verdict)).toEqual(["explained", "not explained"]);
});

test("a bound makes the result inconclusive only if it cuts off a step that could match a line", () => {
  const node = defineNode<{ ticks: number; jobs: number }, { readonly type: "none" }>({
    name: "node",
    initial: () => ({ ticks: 0, jobs: 0 }),
    on: {},
    timers: { tick: { run: (self) => void self.ticks++ } },
    actions: { work: { run: (self, { reached }) => (self.jobs > 0 ? reached("jobs") : void self.jobs++) } },
  });
  const system = actorSystem({ nodes: { node: [node] }, network: bag({ noop: "leave" }), faults: { timeout: 1 } });
  const log = logOf(modelOf(system));
  const tick = { timer: "tick" };
  const work = { action: "work" };
  expect(follow(log, [tick, work, { action: "rest" }]).verdict).toBe("not explained");
  expect(follow(log, [tick, tick]).reason).toContain("the bound timeout budget");
  expect(follow(log, [work, work]).reason).toContain("the bound jobs");
});

test("runs only the actions that could match a line, including during replay", () => {
  const run = new Set<number>();
  const actions = [0, 1, 2].map((key) => ({
    name: "put",
    args: { key },
    reads: [],
    next: () => (run.add(key) ? { key } : undefined),
  }));
  const log = logOf(modelOf(transitionSystem({ initial: { key: 0 }, actions })));
  expect(follow({ ...log, isUnlogged: ({ kind }) => kind === "lose" }, [{ args: { key: 1 } }]).explained).toBe(1);
  expect([...run]).toEqual([1]);
});

test("a long run keeps its last steps, reports progress and stops at a limit", () => {
  const lines = Array.from({ length: 1300 }, () => refill);
  const phases = new Set<string>();
  const { run } = follow(shop, lines, { onProgress: ({ phase }) => void phases.add(phase) });
  expect([run.steps.length, run.states.at(-1), ...phases]).toEqual([300, [6502], "searching"]);
  expect(follow(shop, lines, { time: 0 }).reason).toContain("time limit");
  const endless = { ...shop, isUnlogged: () => true };
  expect(follow(endless, [{ action: "close" }], { maxMemory: 1 }).reason).toContain("memory limit");
});

test("counts skipped lines before and after a rejected line", () => {
  const log = defineLog<unknown, string>({
    model: () => modelOf(stock),
    tells: (action) => (action === "note" ? undefined : { event: { action } }),
  });
  expect(follow(log, ["note", "sell", "steal", "note"])).toMatchObject({ explained: 1, about: 2, skipped: 2 });
});

test("a vacuous check does not pass", () => {
  for (const blank of [{}, { action: undefined }, { kind: "action", args: { by: undefined } }])
    expect(follow(shop, [refill, blank])).toMatchObject({ verdict: "gave up", explained: 1, about: 2 });
  expect(follow(shop, []).verdict).toBe("gave up");
  expect(follow(shop, [{ ...refill, args: { by: undefined } }]).warnings?.[0]).toContain("event.args.by");
});

test.each([
  [false, "a boolean"],
  [null, "null"],
  [[{ event: sell }], ""],
  [Promise.resolve({ event: sell }), "a promise"],
  [sell, "the unknown field action"],
  [{ event: sell, afer: {} }, "the unknown field afer"],
  [{ event: "sell" }, "a string as event"],
  [{ event: { acton: "sell" } }, "event.acton"],
])("`tells` must not return %j", (returned, problem) => {
  expect(() => follow({ ...shop, tells: () => returned as never }, [{}])).toThrow(`line 1: tells returns ${problem}`);
});

test("validates the options and the result of `model`", () => {
  expect(() => defineLog({ ...shop, unlogged: () => true } as never)).toThrow("defineLog has no option unlogged");
  expect(() => follow({ ...shop, model: () => stock as never }, [sell])).toThrow("model returns an object");
  expect(() => follow(shop, [sell], { timeout: 1 } as never)).toThrow("follow has no option timeout");
  expect(() => follow(shop, [sell], { time: Number.NaN })).toThrow("time must be a number");
});
