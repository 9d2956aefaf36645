// Handlers must be pure functions of the state and the event. Each kind of impurity causes an error that names the node
// and the event.

import { actorSystem, bag, check, defineNode, type Handler, type HandlerContext, SynodError } from "synod";
import { describe, expect, test } from "vitest";
import { createStateView } from "../../../support/steps.ts";

interface Local {
  count: number;
  readonly seen: Map<string, number>;
  extra?: unknown;
}

interface Poke {
  readonly type: "poke";
  readonly list: readonly number[];
  readonly set: ReadonlySet<number>;
  readonly inner: { readonly n: number };
}

type PokeHandler = Handler<Local, Poke, Poke>;

/** Checks two nodes: the first pokes the second, which runs the given handler. */
function poked(poke: PokeHandler) {
  const node = defineNode<Local, Poke>({
    name: "node",
    initial: () => ({ count: 0, seen: new Map([["a", 1]]) }),
    start: (_, { index, send }) => {
      if (index === 0) send("node 1", { type: "poke", list: [1, 2], set: new Set([1]), inner: { n: 1 } });
    },
    on: { poke },
  });
  const system = actorSystem({ nodes: { node: [node, node] }, network: bag({ noop: "consume" }) });
  return check({ name: "poked", parameters: {}, system, properties: [] });
}

const FROZEN = Object.freeze({ n: 1, list: Object.freeze([1]) });

const what = "node 1: poke from node 0";

async function refusal(poke: PokeHandler): Promise<SynodError> {
  const thrown = await poked(poke).catch((error: unknown) => error);
  expect(thrown).toBeInstanceOf(SynodError);
  const error = thrown as SynodError;
  expect(error.message).toContain(what);
  return error;
}

/** Bypasses the readonly types, as a careless author might. */
function careless(value: unknown) {
  return value as { n: number; list: number[] } & unknown[] & Set<number>;
}

test("a handler may mutate its draft, send messages and record events", async () => {
  const result = await poked((self, { list }, { send, record, from }) => {
    self.count += list.length;
    self.seen.set("b", 2);
    record({ counted: self.count });
    if (self.count < 5) send(from, { type: "poke", list: [], set: new Set(), inner: { n: self.count } });
  });
  expect(result).toMatchObject({ verdict: "held" });
});

test("the error for a throwing handler includes the original exception", async () => {
  const error = await refusal(() => {
    throw new RangeError("no such slot\nand more");
  });
  expect(error).toMatchObject({ code: "SYN010", message: `${what} threw: no such slot` });
  expect(error.cause).toBeInstanceOf(RangeError);
  const frozen = await refusal(() => {
    throw new Error("the account is frozen");
  });
  expect(frozen).toMatchObject({ code: "SYN010" });
});

test("the error for a mutating guard explains that guards must not mutate", async () => {
  const enabled = (self: Local) => {
    self.count = 1;
    return true;
  };
  const node = defineNode<Local, Poke>({
    name: "node",
    initial: () => ({ count: 0, seen: new Map() }),
    on: {},
    actions: { go: { enabled, run: () => undefined } },
  });
  const system = actorSystem({ nodes: { node: [node] }, network: bag({ noop: "consume" }) });
  await expect(check({ name: "guarded", parameters: {}, system, properties: [] })).rejects.toMatchObject({
    code: "SYN011",
    hint: "It must not change its arguments.",
  });
});

test.each<[string, (frozen: typeof FROZEN) => unknown]>([
  ["an object", (frozen) => careless(frozen).n++],
  ["an array", ({ list }) => careless(list).push(3)],
])("a handler must not mutate %s that is frozen", async (_, change) => {
  const error = await refusal(() => void change(FROZEN));
  expect(error).toMatchObject({ code: "SYN011", hint: "It may change only `self` and its message." });
  // Immer's errors contain only a number when NODE_ENV is "production".
  expect(error.message).not.toContain("Immer");
});

describe("reports the path of a value that is not plain data", () => {
  test.each<[string, PokeHandler, string]>([
    [
      "in the state",
      (self) => {
        self.extra = new Date(0);
      },
      "state.extra",
    ],
    [
      "in the state, when the handler also sends",
      (self, message, { send }) => {
        self.extra = { f: () => 1 };
        send("node 0", message);
      },
      "state.extra",
    ],
    ["in a message", (_, message, { send }) => send("node 0", { ...message, list: [Number.NaN] }), "message.list[0]"],
    ["in a recorded event", (_self, _message, { record }) => record({ at: Symbol("now") }), "event.at"],
  ])("%s", async (_, handler, place) => {
    expect(await refusal(handler)).toMatchObject({ code: "SYN012", message: expect.stringContaining(place) });
  });
});

test("rejects an invalid value even if the handler only produces it sometimes", async () => {
  let runs = 0;
  const handler: PokeHandler = (self) => {
    self.count = runs++ === 0 ? 1 : Number.NaN;
  };
  expect(await refusal(handler)).toMatchObject({ code: "SYN012" });
});

describe("rejects a nondeterministic handler", () => {
  let outside = 0;
  test.each<[string, PokeHandler]>([
    [
      "that stores a random value",
      (self) => {
        self.count = Math.random();
      },
    ],
    ["that sends a random value", (_, message, { send }) => send("node 0", { ...message, list: [Math.random()] })],
    ["that records a random value", (_self, _message, { record }) => record(Math.random())],
    [
      "that depends on an external variable",
      (self) => {
        self.count = ++outside;
      },
    ],
  ])("%s", async (_, handler) => {
    expect(await refusal(handler)).toMatchObject({ code: "SYN013" });
  });
});

test("ignores a return value that is not a state", async () => {
  const returning: PokeHandler = (self) => self.count;
  expect(await poked(returning)).toMatchObject({ verdict: "held", distinct: 2 });
  const changing = ((self: Local) => self.seen.set("b", 2)) as unknown as PokeHandler;
  expect(await poked(changing)).toMatchObject({ verdict: "held", distinct: 2 });
});

interface Take {
  readonly type: "take";
  readonly list: readonly number[];
}

test("messages are copied when they are sent, even if they contain parts of the draft", () => {
  const node = defineNode<{ list: number[] }, Take>({
    name: "node",
    initial: () => ({ list: [] }),
    on: {},
    start(self, { index, send }: HandlerContext<Take>) {
      if (index === 1) return;
      self.list.push(1);
      const own = { type: "take" as const, list: [5] };
      send("node 1", { type: "take", list: self.list });
      send("node 1", own);
      self.list.push(2);
      own.list.push(6);
    },
  });
  const system = actorSystem({ nodes: { node: [node, node] }, network: bag({ noop: "consume" }) });
  const { nodes, network } = createStateView(system, system.initial[0] ?? []);
  expect({ ...nodes.node[0] }).toEqual({ list: [1, 2] });
  expect(network.all().map(({ message }) => message.list)).toEqual([[1], [5]]);
});
