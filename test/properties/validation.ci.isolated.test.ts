// Histories are often read from JSON and views are written by hand, so a misnamed field must not make a check pass.
import { always, check, over, type Property, transitionSystem, violation } from "synod";
import {
  agreement,
  appendLog,
  chosenBy,
  explain,
  findOrder,
  judgeHistory,
  keyValueStore,
  linearizable,
  quorumsOf,
  register,
} from "synod/properties";
import { afterEach, expect, test, vi } from "vitest";
import { exactlyOnce } from "../../models/replicated-log/properties/exactly-once.ts";

afterEach(() => vi.restoreAllMocks());

const cell = register("");
const write = { call: { kind: "write", value: "a" }, invokedAt: 0 } as const;
const read = { call: { kind: "read" }, invokedAt: 2 } as const;
const stale = { kind: "read", value: "" } as const;
const written = { ...write, result: { kind: "written" }, returnedAt: 1 } as const;
const staleRead = { ...read, result: stale, returnedAt: 3 };

const checkHistory = (history: unknown, object: unknown = cell, limits: unknown = {}) =>
  judgeHistory(history as never, object as never, limits as never);
const error = (code: string, message: string, hint?: string) =>
  expect.objectContaining({ code, message: expect.stringContaining(message), ...(hint && { hint }) });

// This test comes first, since a warning is emitted only once.
test("an operation that returned without a result leaves the verdict unknown, with a warning", () => {
  const emitted = vi.spyOn(process, "emitWarning").mockImplementation(() => undefined);
  expect(checkHistory([written])).not.toHaveProperty("withoutResult");
  expect(checkHistory([write, staleRead])).toMatchObject({ verdict: "linearizable", withoutResult: 1 });
  expect(emitted).not.toHaveBeenCalled();

  const history = [{ ...written, result: undefined }, staleRead];
  expect(checkHistory(history).verdict).toBe("not linearizable");
  expect(checkHistory(JSON.parse(JSON.stringify(history)))).toMatchObject({ verdict: "unknown" });
  expect(emitted.mock.calls).toEqual([[expect.stringContaining("returnedAt but no result"), "SynodWarning"]]);

  const valueInCall = { call: stale, invokedAt: 2, returnedAt: 3 };
  expect(checkHistory([written, valueInCall])).toMatchObject({ verdict: "unknown" });
});

test.each<[field: string, call: object, object: object]>([
  ["value", { kind: "write", val: "1" }, cell],
  ["item", { kind: "append", value: "1" }, appendLog],
  ["value", { kind: "put", key: "k", val: "1" }, keyValueStore],
  ["key", { kind: "get", name: "k" }, keyValueStore],
  ["key", { kind: "delete" }, keyValueStore],
])("rejects a call without its %s: %j", (field, call, object) => {
  expect(() => checkHistory([{ ...written, call }], object)).toThrow(error("SYN006", `has no field ${field}`));
});

test.each<[message: string, hint: string | undefined, history: unknown]>([
  ["has the field result", "Is it in response?", [{ ...read, response: stale, returnedAt: 3 }]],
  ["a result, but no returnedAt", "Is it in end?", [{ ...write, result: written.result, end: 1 }, staleRead]],
  ["a result, but no returnedAt", undefined, [{ ...write, result: written.result }, staleRead]],
  ["operation 2 of the history has", "Did you mean result?", [written, { ...read, results: stale, returnedAt: 3 }]],
  ["unknown field reslt", "Did you mean result?", { "client 0": [{ call: read.call, reslt: stale, after: {} }] }],
  ["is a Set", undefined, new Set([written, staleRead])],
  ["is a Promise", undefined, Promise.resolve([written, staleRead])],
  ["after is undefined", undefined, { operations: [written, staleRead] }],
])("rejects an invalid history: %s", (message, hint, history) => {
  expect(() => checkHistory(history)).toThrow(error("SYN006", message, hint));
  expect(() => explain(history as never, cell)).toThrow(error("SYN006", message));
  expect(() => linearizable(cell).check({ history: history as never })).toThrow(error("SYN006", message));
});

test.each([[[]], [{}], [[write]]])("the verdict for %j is unknown because it has no results", (history) => {
  expect(checkHistory(history)).toEqual({ verdict: "unknown", limit: "minResults" });
  expect(checkHistory(history, cell, { minResults: 0 }).verdict).toBe("linearizable");
});

test("minResults does not hide a violation", () => {
  expect(checkHistory([written], cell, { minResults: 5 }).verdict).toBe("unknown");
  expect(checkHistory([written, staleRead], cell, { minResults: 5 }).verdict).toBe("not linearizable");
});

test("findOrder and explain throw if no operation has a result, unless that is allowed", () => {
  expect(() => explain([{ ...write, returnedAt: 1 }], cell)).toThrow(error("SYN025", "too few operations"));
  expect(() => findOrder([write], cell)).toThrow(error("SYN025", "too few operations"));
  expect(findOrder([write], cell, { minResults: 0 })).toEqual([]);
});

test("other fields are allowed, but leave the verdict unknown if only operations without a result have them", () => {
  const emitted = vi.spyOn(process, "emitWarning").mockImplementation(() => undefined);
  const history = [
    { ...written, id: 1 },
    { ...read, id: 2, answer: stale, returnedAt: 3 },
  ];
  expect(checkHistory(history.slice(0, 1)).verdict).toBe("linearizable");
  expect(checkHistory(history).verdict).toBe("unknown");
  expect(emitted.mock.calls).toEqual([[expect.stringContaining("with answer have no result"), "SynodWarning"]]);
});

test("a refused operation needs no result, and may have fields that describe the error", () => {
  const emitted = vi.spyOn(process, "emitWarning").mockImplementation(() => undefined);
  const refused = { ...write, returnedAt: 1, refused: true, reason: "busy" };
  expect(checkHistory([refused, staleRead])).toEqual({ verdict: "linearizable", order: [staleRead] });
  expect(checkHistory([refused])).toEqual({ verdict: "unknown", limit: "minResults" });
  expect(emitted).not.toHaveBeenCalled();
  expect(findOrder([refused], cell, { minResults: 0 })).toEqual([]);
});

test("an operation that is marked as not refused may have fields that describe a timeout", () => {
  const history = [{ ...write, refused: false, error: "timeout" }, staleRead];
  expect(checkHistory(history).verdict).toBe("linearizable");
});

test("warns of a misspelled `refused`", () => {
  const emitted = vi.spyOn(process, "emitWarning").mockImplementation(() => undefined);
  checkHistory([{ ...write, refusd: true }, staleRead]);
  expect(emitted.mock.calls).toEqual([[expect.stringMatching(/with refusd .* refused: true/), "SynodWarning"]]);
});

test("rejects a sequential object whose functions return the wrong type", () => {
  const history = [written, staleRead];
  expect(() => checkHistory(history, { ...cell, partOf: () => ["key"] })).toThrow(error("SYN017", "`partOf`"));
  expect(() => checkHistory(history, { ...cell, apply: async () => ({}) })).toThrow(error("SYN017", "`apply`"));
  expect(() => checkHistory(history, register)).toThrow(error("SYN006", "the sequential object is a function"));
});

test("rejects a limit that is not a number", () => {
  expect(() => checkHistory([written], cell, { time: Number.NaN })).toThrow(error("SYN006", "time is NaN"));
});

test("a check of a model whose history stays empty is vacuous", async () => {
  const system = transitionSystem({ initial: { history: {} }, actions: [] });
  const properties = over((state: { history: object }) => ({ history: state.history as never }), [linearizable(cell)]);
  const { inconclusive } = await check({ name: "silent", parameters: {}, system, properties });
  expect(inconclusive).toMatchObject({ kind: "vacuous", witnesses: ["linearizable"] });
});

test("a check of a model whose writes have no results is vacuous", async () => {
  const write = { call: { kind: "write", value: "A" }, after: 0 } as const;
  const read = { call: { kind: "read" }, result: { kind: "read", value: "A" }, after: 0, until: 0 } as const;
  const system = transitionSystem({ initial: { history: { "client 0": [write, read] } }, actions: [] });
  const { inconclusive } = await check({
    name: "reads",
    parameters: {},
    system,
    properties: [linearizable(register(""))],
  });
  expect(inconclusive).toMatchObject({ kind: "vacuous", witnesses: ["linearizable"] });
});

test("rejects a quorum size that is not an integer", () => {
  const votes = [{ acceptor: "acceptor 0", epoch: 0, value: "a" }];
  expect(() => chosenBy(votes, undefined as never)).toThrow(error("SYN006", "quorum cannot be undefined"));
  expect(() => quorumsOf(["a", "b", "c"], 1.5)).toThrow(error("SYN006", "quorum cannot be 1.5"));
});

const counter = transitionSystem<{ n: number }>({
  initial: { n: 0 },
  actions: [{ name: "count", reads: ["n"], next: ({ n }) => (n < 9 ? { n: n + 1 } : undefined) }],
});
const checkThrough = <View>(view: (state: { n: number }) => unknown, property: Property<View>) =>
  check({ name: "counter", parameters: {}, system: counter, properties: over(view as never, [property]) });

test("agreement throws on decisions without a value field", async () => {
  const decisions = ["a", "b"].map((decided) => ({ by: "learner 0", decided }));
  await expect(checkThrough(() => ({ decisions }), agreement)).rejects.toEqual(error("SYN006", "no field value"));
});

test("warns when a view has a misspelled field", async () => {
  const learners = ["a", "b"].map((name) => ({
    name,
    executed: 0,
    learned: [],
    log: [{ slot: 0, reqest: name }],
  }));
  const { warnings } = await checkThrough(() => ({ learners }), exactlyOnce);
  expect(warnings).toContain("property exactly-once reads request, but its view has reqest instead");
});

test("warns when a view always returns undefined, but not when it only sometimes does", async () => {
  const small = always<number>("small", (n) => (n > 5 ? violation("too large") : undefined));
  expect((await checkThrough(() => {}, small)).warnings).toEqual(["the view of property small returns undefined"]);
  expect((await checkThrough(({ n }) => (n === 1 ? n : undefined), small)).warnings).toEqual([]);
});
