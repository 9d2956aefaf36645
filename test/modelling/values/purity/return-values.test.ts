// The return values of user functions are validated at runtime, because models are loaded without type checking.

import { AsyncLocalStorage } from "node:async_hooks";
import { actorSystem, always, bag, check, defineNode, type HandlerContext, transitionSystem, violation } from "synod";
import { describe, expect, onTestFinished, test } from "vitest";

interface Counter {
  readonly n: number;
}

/** Checks a node that counts to 1 when `enabled` allows it. */
function guarded(enabled: (self: Counter) => unknown) {
  const node = defineNode<Counter, never>({
    name: "node",
    initial: () => ({ n: 0 }),
    on: {},
    actions: {
      count: {
        enabled: enabled as () => boolean,
        run(self) {
          self.n = 1;
        },
      },
    },
  });
  const system = actorSystem({ nodes: { node: [node] }, network: bag({ noop: "leave" }) });
  return check({ name: "guarded", parameters: {}, system, properties: [] });
}

describe("a guard", () => {
  test.each([[0], [""], [null], [undefined], [Number.NaN]])("that returns %o disables the action", async (answer) => {
    expect(await guarded(() => answer)).toMatchObject({ distinct: 1, inconclusive: { actions: ["node: count"] } });
  });

  test.each([[1], ["leader"], [{}], [[]]])("that returns %o enables the action", async (answer) => {
    expect(await guarded(() => answer)).toMatchObject({ distinct: 2, verdict: "held" });
  });

  test.each([
    ["a promise, which is never awaited", async () => false],
    ["a promise, which is never awaited", () => Promise.reject(new Error("too late"))],
    ["a generator, which is never run", function* () {}],
    ["a generator, which is never run", async function* () {}],
    ["a function, which is never called", () => () => false],
  ])("must not return %s", async (what, enabled) => {
    const message = `node 0: count: enabled returns ${what}`;
    await expect(guarded(enabled)).rejects.toMatchObject({ code: "SYN017", message });
  });
});

/** Checks a system with one action, defined by `next`. */
function acting(next: () => unknown) {
  const system = transitionSystem<Counter>({
    initial: { n: 0 },
    actions: [{ name: "count", reads: ["n"], next: next as () => Counter }],
  });
  return check({ name: "acting", parameters: {}, system, properties: [] });
}

describe("an action", () => {
  test.each([[false], [null], [0], [""]])("that returns %o is not enabled", async (returned) => {
    expect(await acting(() => returned)).toMatchObject({ distinct: 1, inconclusive: { actions: ["count"] } });
  });

  test("must not return a Promise", async () => {
    const message = "action count returns a promise, which is never awaited";
    await expect(acting(async () => ({ n: 1 }))).rejects.toMatchObject({ code: "SYN017", message });
  });
});

interface Log {
  readonly entries: readonly string[];
  readonly last: { readonly text: string };
}

type Write = { readonly type: "write"; readonly entry: { readonly text: string } };

/** Returns the final state of a node that runs the given reducer once. */
async function written(run: (self: Log, context: HandlerContext<Write>) => unknown): Promise<Log> {
  const node = defineNode<Log, Write>({
    name: "log",
    initial: () => ({ entries: [], last: { text: "" } }),
    on: {},
    actions: { write: { enabled: ({ last }) => last.text === "", run: run as () => undefined } },
  });
  const system = actorSystem({ nodes: { log: [node] }, network: bag({ noop: "leave" }) });
  let end: Log | undefined;
  const watch = always<ReturnType<typeof system.state>>("watch", ({ nodes }) => {
    end = { ...(nodes.log[0] as Log) };
    return undefined;
  });
  await check({ name: "written", parameters: {}, system, properties: [watch] }, { maxStates: 10 });
  return end as Log;
}

const a = { text: "a" };

describe("a reducer", () => {
  test.each<[string, (self: Log) => unknown]>([
    ["can mutate its draft", (self) => void Object.assign(self, { entries: ["a"], last: a })],
    ["can return a new state", (self) => ({ ...self, entries: [...self.entries, "a"], last: a })],
    ["can return its draft", (self) => Object.assign(self, { entries: ["a"], last: a })],
    ["can return a copy of its draft", (self) => ({ ...Object.assign(self, { entries: ["a"], last: a }) })],
  ])("%s", async (_, run) => {
    expect(await written(run)).toEqual({ entries: ["a"], last: a });
  });

  test.each<[string, (self: Log, context: HandlerContext<Write>) => unknown]>([
    [
      "the value of an assignment",
      (self) => Object.assign(self, { last: undefined }) && Reflect.set(self, "last", a) && a,
    ],
    ["a part of its draft", (self) => Reflect.set(self, "last", a) && self.last],
    [
      "an array of undefined values",
      (self, { record }) => Reflect.set(self, "last", a) && ["a"].map((each) => record(each)),
    ],
    ["an unrelated object", (self) => Reflect.set(self, "last", a) && { done: true }],
    ["a number", (self) => Reflect.set(self, "last", a) && 1],
  ])("may return %s, which is ignored", async (_, run) => {
    expect(await written(run)).toEqual({ entries: [], last: a });
  });

  const sent = { type: "write", entry: a, last: a } as const;
  test.each<[string, (self: Log, context: HandlerContext<Write>) => unknown]>([
    ["the message that it has sent", (_, { send }) => send("log 0", sent) ?? sent],
    ["the event that it has recorded", (_, { record }) => record({ last: a }) ?? { last: a }],
    ["an object with no state fields", () => ({ isSent: true })],
  ])("may change nothing and return %s, which is not treated as a state", async (_, run) => {
    expect(await written(run)).toEqual({ entries: [], last: { text: "" } });
  });

  test.each<[string, (message: object) => unknown]>([
    ["the message that it received", (message) => message],
    ["a copy of the message", (message) => ({ ...message })],
  ])("may change nothing and return %s, even if it resembles a state", async (_, run) => {
    const node = defineNode<Counter, { readonly type: "count"; readonly n: number }>({
      name: "counter",
      initial: () => ({ n: 0 }),
      start: (_self, { self, send }) => send(self, { type: "count", n: 1 }),
      on: { count: (_self, message) => run(message) as undefined },
    });
    const system = actorSystem({ nodes: { counter: [node] }, network: bag({ noop: "consume" }) });
    const stays = always<ReturnType<typeof system.state>>("stays", ({ nodes }) =>
      nodes.counter[0]?.n === 0 ? undefined : violation("it counts"),
    );
    const acceptWarnings = { "constant-field": "the handler is meant to change nothing" };
    const model = { name: "heard", parameters: {}, system, properties: [stays], acceptWarnings };
    const { properties, distinct } = await check(model);
    expect({ status: properties[0]?.status, distinct }).toEqual({ status: "held", distinct: 2 });
  });

  test("may be async if it awaits nothing", async () => {
    const counting = (run: (self: { n: number }) => Promise<void>) => {
      const count = { enabled: ({ n }: Counter) => n === 0, run };
      const node = defineNode<Counter, never>({ name: "node", initial: () => ({ n: 0 }), on: {}, actions: { count } });
      const system = actorSystem({ nodes: { node: [node] }, network: bag({ noop: "leave" }) });
      return check({ name: "counting", parameters: {}, system, properties: [] });
    };
    const counted = { distinct: 2, warnings: [] };
    expect(await counting(async (self) => void self.n++).catch(String)).toMatchObject(counted);
    const waits = async (self: { n: number }) => {
      await undefined;
      self.n++;
    };
    await expect(counting(waits)).rejects.toMatchObject({ code: "SYN017" });

    // Async hooks change how a Promise is printed, and the matchers use them in concurrent tests.
    const storage = new AsyncLocalStorage<string>();
    onTestFinished(() => storage.disable());
    await storage.run("hooked", async () => {
      expect(await counting(async (self) => void self.n++).catch(String)).toMatchObject(counted);
      await expect(counting(waits)).rejects.toMatchObject({ code: "SYN017" });
    });
  });

  test.each<[string, (self: Log) => unknown]>([
    ["returns a promise, which is never awaited", async (self) => Reflect.set(self, "last", a)],
    ["changes its state and returns another", (self) => Reflect.set(self, "last", a) && { ...self, entries: ["a"] }],
    ["changes its state and returns another", (self) => Reflect.set(self, "last", a) && { entries: ["a"] }],
    ["returns an object without entries", () => ({ last: a })],
  ])("is rejected if it %s", async (trouble, run) => {
    await expect(written(run)).rejects.toMatchObject({ code: "SYN017", message: `log 0: write ${trouble}` });
  });
});

describe("a node's `initial` function", () => {
  let times = 0;
  test.each<[string, string, () => unknown]>([
    ["must return a state", "SYN017", () => undefined],
    ["must be synchronous", "SYN017", async () => ({ n: 0 })],
    ["must be deterministic", "SYN013", () => ({ n: times++ })],
  ])("%s", (_, code, initial) => {
    const node = defineNode<Counter, never>({ name: "node", initial: initial as () => Counter, on: {} });
    const system = () => actorSystem({ nodes: { node: [node] }, network: bag({ noop: "leave" }) });
    expect(system).toThrow(expect.objectContaining({ code, message: expect.stringContaining("node 0: initial ") }));
  });
});
