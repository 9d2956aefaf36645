// The log refuses what it could not store and read back, in the same way on every server.
import { join } from "node:path";
import * as fc from "fast-check";
import { check } from "synod";
import { expect, test } from "vitest";
import { HostedNode } from "../../../extras/log/host/hosted-node.ts";
import { fromJson, toJson } from "../../../extras/log/host/index.ts";
import { checkable, connect, replicatedLog, serve, table } from "../../../extras/log/index.ts";
import { commandText, errorIn, measureData, programOf, replyIn, serverOf } from "../../../extras/log/log.ts";
import { marked, programByMark } from "../../../extras/log/program.ts";
import type { Server } from "../../../models/replicated-log/server.ts";
import { temporaryFolder } from "../../support/folder.ts";
import { freeEndpoints } from "../../support/ports.ts";

const folder = temporaryFolder("values");

function wrapped(times: number, wrap: (inner: unknown) => unknown, core: unknown = 0): unknown {
  let value = core;
  for (let level = 0; level < times; level++) value = wrap(value);
  return value;
}
const nested = (levels: number) => wrapped(levels, (inner) => [inner]);
const reloaded = (state: unknown) => fromJson(toJson(state));
const sizeOf = (state: unknown) => measureData({ state: { state }, sessions: new Map() });

/** Executes a command on a state. */
function run(before: unknown, command: (state: never) => object) {
  const { state, reply } = programOf({ initial: 0, commands: { run: command } }).apply(before, '["run"]');
  return { state, ...replyIn(reply) };
}

const cycle: unknown[] = [];
cycle.push(cycle, cycle);
const getter = { get: () => 1, enumerable: true };

test.each<[string, unknown, string]>([
  ["a Date", { at: new Date(0) }, "notAValue"],
  ["a Date in a frozen object", Object.freeze({ in: Object.freeze([new Date(0)]) }), "notAValue"],
  ["a class instance", new Set([new (class Seat {})()]), "notAValue"],
  ["a subclass of Map", new (class extends Map {})(), "notAValue"],
  ["a function", [() => 1], "notAValue"],
  ["a symbol", new Map([[Symbol(), 1]]), "notAValue"],
  ["a symbol key", { [Symbol()]: 1 }, "notAValue"],
  ["a getter", Object.defineProperty({}, "now", getter), "notAValue"],
  ["a getter in an array", Object.defineProperty([], 0, getter), "notAValue"],
  ["a non-enumerable field", Object.defineProperty({}, "hidden", { value: 1 }), "notAValue"],
  ["an array with a field", /a/.exec("a"), "notAValue"],
  ["a Map with a field", Object.assign(new Map(), { more: 1 }), "notAValue"],
  ["a cycle", cycle, "notAValue"],
  ["101 levels", nested(101), "notAValue"],
  ["100,000 levels", nested(100_000), "notAValue"],
  ["exponential sharing", wrapped(60, (inner) => [inner, inner]), "tooLarge"],
  ["exponential sharing of copied parts", wrapped(60, (a) => ({ a, b: a, c: undefined })), "tooLarge"],
  ["a huge sparse array", new Array(2 ** 32 - 1), "tooLarge"],
])("refuses %s as an argument, a reply, a state and an initial state", (_, value, kind) => {
  expect(() => commandText("run", [value])).toThrow(expect.objectContaining({ kind }));
  expect(run(0, () => ({ state: 1, reply: value }))).toMatchObject({ state: 0, kind });
  expect(run(0, () => ({ state: value }))).toMatchObject({ state: 0, kind });
  expect(() => serverOf({ initial: value, commands: {} }, 3)).toThrow(expect.objectContaining({ kind }));
});

test("keeps any plain data as it would be read back, and measures it exactly", async () => {
  const options = { withBigInt: true, withMap: true, withSet: true, withNullPrototype: true, withSparseArray: true };
  const key = fc.oneof(
    fc.string({ unit: fc.constantFrom(...'a#"\\\né😀\ud800'), maxLength: 3 }),
    fc.constantFrom("#map", "__proto__", "é".repeat(30)),
  );
  const property = fc.property(fc.anything({ ...options, key, maxDepth: 3 }), (value) => {
    const { state, error } = run(0, () => ({ state: [value] }));
    expect(error).toBeUndefined();
    expect(reloaded(state)).toStrictEqual(state);
    expect(sizeOf(state).stateBytes).toBe(Buffer.byteLength(toJson(state)));
    expect(sizeOf(reloaded(state))).toEqual(sizeOf(state));
  });
  await fc.assert(property, { seed: 51, numRuns: 100 });
});

test("servers check the depth of arguments, and accept 100 levels", () => {
  const { apply } = programOf({ initial: 0, commands: { keep: (_, value) => ({ state: value, reply: value }) } });
  const maps = wrapped(100, (inner) => new Map([[0, inner]]), 1n);
  expect(sizeOf(apply(0, commandText("keep", [maps])).state).stateDepth).toBe(100);
  for (const levels of [101, 50_000])
    for (const core of ["0", '{"#bigint":"1"}'])
      expect(replyIn(apply(0, `["keep",${"[".repeat(levels)}${core}${"]".repeat(levels)}]`).reply)).toEqual({
        error: "the command contains a cycle or is nested more than 100 levels deep",
        kind: "notAValue",
      });
  expect(replyIn(apply(0, toJson(["keep", 0, "x".repeat(200_000)])).reply).kind).toBe("tooLarge");
});

test("a cached part counts at its new depth and once per reference", () => {
  const { state } = run(0, () => ({ state: [nested(99), "x".repeat(1_000_000)] }));
  for (const before of [state, reloaded(state)]) {
    expect(run(before, (old) => ({ state: [old] })).kind).toBe("notAValue");
    expect(run(before, ([, text]: [0, string]) => ({ state: Array(50).fill([text]) })).kind).toBe("tooLarge");
  }
});

test("the state may have exactly 50 MB, and a state over a limit may change but not grow", () => {
  const text = "x".repeat(50_000_000 - '["",1]'.length);
  const full = run(0, () => ({ state: [text, 1] }));
  expect(sizeOf(full.state).stateBytes).toBe(50_000_000);
  expect(run(full.state, () => ({ state: [text, 10] })).kind).toBe("tooLarge");
  const over = [text, 100];
  expect(run(over, () => ({ state: [text, 999] })).error).toBeUndefined();
  expect(run(over, () => ({ state: [text, 1000] })).kind).toBe("tooLarge");
  const deep = nested(20_000);
  expect(run([deep], () => ({ state: [deep, 1] })).error).toBeUndefined();
  expect(run([deep], () => ({ state: [[deep]] })).kind).toBe("notAValue");
});

test("freezes a loaded state in place and all of a partly frozen one, but not a caller's arguments", () => {
  const loaded = { seats: ["1a"] };
  expect(run(loaded, ({ seats }: typeof loaded) => ({ reply: seats.push("1b") })).kind).toBe("mutation");
  expect(Object.isFrozen(loaded.seats)).toBe(true);
  expect(run(loaded, () => ({})).state).toBe(loaded);
  const { state } = run(0, () => ({ state: Object.freeze([Object.freeze(new Map())]) }));
  expect(run(state, ([map]: [Map<0, 0>]) => ({ reply: map.set(0, 0) })).error).toContain("frozen");
  const argument = {};
  commandText("run", [argument]);
  expect(Object.isFrozen(argument)).toBe(false);
});

test("does not visit unchanged parts again", () => {
  let visits = 0;
  const ownKeys = (target: object) => {
    visits++;
    return Reflect.ownKeys(target);
  };
  const { state } = run(0, () => ({ state: { part: new Proxy({ text: "x".repeat(100) }, { ownKeys }) } }));
  const first = visits;
  expect(run(state, (old: object) => ({ state: { ...old, more: 1 } })).error).toBeUndefined();
  expect([first > 0, visits]).toEqual([true, first]);
});

test("bounds the message of an error, and survives one that has no text", () => {
  const throwing = (thrown: unknown) =>
    run(0, () => {
      throw thrown;
    });
  expect(throwing(new Error("x".repeat(300_000))).error).toHaveLength(1000);
  expect(throwing(Object.create(null)).error).toContain("cannot be converted");
});

const holds = replicatedLog({
  initial: table.empty<unknown>(),
  commands: {
    hold: (all, seat: string) => ({ state: table.set(all, seat, new Date(0)), reply: "held" }),
    sell: (all, seat: string) => ({ state: table.set(all, seat, "sold"), reply: table.entries(all) }),
    text: (_, length: number) => ({ reply: "x".repeat(length) }),
    fail: () => {
      throw Object.assign(new Error("sold out"), { code: "SOLD_OUT" });
    },
  },
});

test("a call is rejected with the kind of a refusal or the code of an error", async () => {
  const servers = await freeEndpoints(1);
  const server = serve(holds, { servers, self: 0, folder: join(folder, "kinds"), isFirstStart: true });
  const client = connect(holds, { servers });
  try {
    await expect(client.hold("1a")).rejects.toMatchObject({
      kind: "notAValue",
      message: "the state after hold contains a Date at .root[0][1], which is not plain data",
    });
    await expect(client.text(200_000)).rejects.toMatchObject({ kind: "tooLarge", code: "SYN015" });
    await expect(client.fail()).rejects.toMatchObject({ name: "Error", message: "sold out", code: "SOLD_OUT" });
    expect(await client.sell("1a")).toEqual([]);
  } finally {
    await client.close();
    await server.close();
  }
});

test("`checkable` fails if a call is refused as not plain data", async () => {
  await expect(check(checkable(holds, { calls: [["hold", "1a"]] }))).rejects.toThrow("contains a Date");
  expect(await check(checkable(holds, { calls: [["sell", "1a"]] }))).toMatchObject({ verdict: "held" });
});

/** Starts a single server of a journal format, with a function that opens a session and returns its client. */
function alone(version?: number) {
  const node = new HostedNode(serverOf(holds, 1, undefined, {}, version), "server 0", ["server 0"], true);
  function replyTo(event: Parameters<HostedNode["take"]>[0]): string {
    const replies = (node.take(event) ?? []).map(({ to, text }) => {
      const { message } = fromJson(text) as { message: { type: string; reply: string } };
      return to === "server 0" ? replyTo({ kind: "deliver", node: to, from: to, message }) : message.reply;
    });
    return replies.join("");
  }
  replyTo({ kind: "start", node: "server 0" });
  function open(index: number) {
    const ask = (number: number, command: string) => {
      const message = { type: "request", number, command };
      return replyTo({ kind: "deliver", node: "server 0", from: `client ${index}`, message });
    };
    let number = Number(ask(0, "open"));
    return (command: string) => ask(++number, command);
  }
  return { node, open };
}

test("refuses a long reply when the cached replies are at their limit", () => {
  const { node, open } = alone();
  const long = commandText("text", [200_000 - '{"value":""}'.length]);
  for (let index = 0; index < 5; index++) {
    const ask = open(index);
    for (let count = 0; count < 50; count++) ask(long);
  }
  expect(measureData(node.state as Server).replyBytes).toBe(50_000_000);
  const ask = open(5);
  expect(errorIn(ask(commandText("text", [500])))).toMatchObject({ kind: "tooLarge" });
  expect(ask(commandText("text", [1]))).toBe('{"value":"x"}');
});

test("servers of earlier formats validate nothing, not even a command that a newer leader marked", () => {
  const ask = alone(2).open(0);
  expect(ask('["hold","1a"]')).toBe('{"value":"held"}');
  expect(ask(marked('["hold","1b"]'))).toBe('{"value":"held"}');
  expect(ask('["fail"]')).toBe('{"error":"sold out"}');
  expect(ask('["text",200000]')).toBe('{"error":"the reply to text is too long"}');
  expect(["open", "close", "[]", "[] "].map(marked)).toEqual(["open", "close", "[] ", "[] "]);
});

test("an unmarked command may store a Date, which the next marked one sees as a restarted server would", () => {
  const { initial, apply } = programByMark(holds);
  const { state, reply } = apply(initial, '["hold","1a"]');
  expect(reply).toBe('{"value":"held"}');
  const sale = marked('["sell","1b"]');
  expect(apply(state, sale).reply).toBe('{"value":[["1a","1970-01-01T00:00:00.000Z"]]}');
  for (const command of [sale, marked('["hold","1b"]')])
    expect(apply(state, command)).toStrictEqual(apply(reloaded(state), command));
});
