// A command has the same effect on a log as on plain objects, whenever the log restarts, or else it is refused.
import { inspect, isDeepStrictEqual } from "node:util";
import { deserialize, serialize } from "node:v8";
import { check } from "synod";
import { expect, test, vi } from "vitest";
import { fromJson, toJson } from "../../../extras/log/host/index.ts";
import { checkable, replicatedLog } from "../../../extras/log/index.ts";
import { commandText, programOf, replyIn, withRules } from "../../../extras/log/log.ts";
import { marked, markForVersion, programByMark } from "../../../extras/log/program.ts";
import { unpacked } from "../../../extras/log/sharing.ts";
import { FAULTY, PURE } from "./idioms.ts";
import { loaded } from "./same-state.ts";

const reloaded = (state: unknown) => fromJson(toJson(state));

/** Executes a command body on the initial state. */
function run(body: string, isStrict = false) {
  const { initial, apply } = programOf(loaded({ run: body }, isStrict));
  const { state, reply } = apply(initial, '["run",0,"a"]');
  return { isChanged: toJson(unpacked(state).state) !== toJson(unpacked(initial).state), ...replyIn(reply) };
}

test.each([
  "s.more = 1",
  "s.queue[0].tags[0] = 1",
  "s.queue.length = 0",
  "delete s.running.n",
  "s.marked.add(1)",
  "s.index.more = 1",
  "Reflect.set(s, 'undo', 1)",
  "Object.defineProperty(Object.freeze(s.running), 'n', { value: 5 })",
  "Object.setPrototypeOf(s, null)",
  "Object.getOwnPropertyDescriptor(s, 'running').value.n = 2",
  "({ ...s }).running.n++",
])("refuses `%s` in both modes, even if the error is caught", (mutation) => {
  for (const isStrict of [false, true])
    for (const statement of [mutation, `try { ${mutation} } catch {}`])
      expect(run(`${statement}; return { state: { ...s, undo: 1 } }`, isStrict)).toMatchObject({
        kind: "mutation",
        isChanged: false,
      });
});

test("a command may change its arguments before it stores them", () => {
  const add = (_: unknown, job: { id?: number }) => ({ state: Object.assign(job, { id: 1 }) });
  expect(programOf({ initial: 0, commands: { add } }).apply(0, '["add",{}]').state).toEqual({ id: 1 });
});

test("a stored constant is never identical to the constant, nor to what another command stored", () => {
  const { initial, apply } = programOf(
    loaded({
      keep: "return { state: { ...s, [k]: DEFAULTS } }",
      both: "return { state: { ...s, both: new Set([s.a, s.b]) } }",
      ask: "return { reply: [s.a === DEFAULTS, s.a === s.b, s.both.size, s.both.has(s.b)] }",
    }),
  );
  const kept = apply(apply(initial, '["keep",0,"a"]').state, '["keep",0,"b"]').state;
  for (const state of [kept, reloaded(kept)])
    expect(replyIn(apply(apply(state, '["both"]').state, '["ask"]').reply).value).toEqual([false, false, 2, true]);
});

test("Maps and Sets in the state can be compared deeply", () => {
  type Sets = Record<"one" | "other", Set<number>>;
  const { initial, apply } = programOf({
    initial: { one: new Set([1]), other: new Set([2]) },
    commands: {
      compare: ({ one, other }: Sets) => ({
        reply: [isDeepStrictEqual(one, other), isDeepStrictEqual(new Set([1]), one)],
      }),
    },
  });
  expect(replyIn(apply(initial, '["compare"]').reply).value).toEqual([false, true]);
});

test("asking for the raw tag of a Map, as lodash does, is no mutation", () => {
  const body = "const tag = s.index[Symbol.toStringTag]; try { s.index[Symbol.toStringTag] = undefined; } catch {}";
  expect(run(`${body} return { reply: tag }`)).toEqual({ isChanged: false, value: "Map" });
  expect(run(`${body} s.index.set(1, 2); return {}`)).toMatchObject({ kind: "mutation" });
});

test("the state can be printed and serialized", () => {
  const initial = { list: [{ n: 1 }], map: new Map([["a", new Set([1])]]) };
  const commands = {
    print: (state: unknown) => ({ reply: inspect(state) }),
    copy: (state: unknown) => ({ reply: deserialize(serialize(state)) }),
    change: (state: typeof initial) => ({ reply: [serialize(state).length, state.list.pop()] }),
  };
  const reply = (name: string) => replyIn(programOf({ initial, commands }).apply(initial, `["${name}"]`).reply);
  expect(reply("print").value).toBe(inspect(initial));
  expect(reply("copy").value).toEqual(initial);
  expect(reply("change").kind).toBe("mutation");
});

test("a state that looks like the record of shared objects is kept as it is", () => {
  const odd = { "synod.sharing": 1, state: 2 };
  const { apply } = programOf({ initial: 0, commands: { swap: (state) => ({ state: odd, reply: state }) } });
  expect(replyIn(apply(apply(0, '["swap"]').state, '["swap"]').reply).value).toEqual(odd);
});

test("changing one row of a table with shared rows rebuilds only one path of labels", () => {
  const put = "const job = { n }; return { state: { ...s, rows: table.set(s.rows, k, [job, job]) } }";
  const { initial, apply } = programOf(loaded({ put }));
  let state = initial;
  for (let key = 0; key < 300; key++) state = apply(state, commandText("put", [0, `${key}`])).state;
  const partsOf = (value: unknown): unknown[] =>
    typeof value === "object" && value !== null ? [value, ...Object.values(value).flatMap(partsOf)] : [];
  const old = new Set(partsOf(state));
  expect(partsOf(apply(state, '["put",1,"7"]').state).filter((part) => !old.has(part)).length).toBeLessThan(30);
});

test("an unknown field is refused without `state`, and is a single warning beside it", () => {
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => undefined);
  try {
    for (const result of ["{ sold: s, reply: 1 }", "{ sold: s }"])
      expect(run(`return ${result}`)).toMatchObject({ kind: "badReturn", error: expect.stringContaining("sold") });
    const { apply } = programOf({
      initial: 0,
      commands: { add: (state: number) => ({ state: state + 1, replay: 1 }) },
    });
    expect(apply(apply(0, '["add"]').state, '["add"]').state).toBe(2);
    expect(warn.mock.calls).toEqual([["the command add returns the unknown field replay, which is ignored"]]);
  } finally {
    warn.mockRestore();
  }
});

test("an unknown field without `state` is a type error, and fails `checkable`", async () => {
  const misnamed = replicatedLog({
    initial: 0,
    commands: {
      // @ts-expect-error: `sold` should be `state`
      sell: (count) => (count > 0 ? { reply: 0 } : { sold: 1, reply: 1 }),
      // @ts-expect-error: another branch has `state`
      mixed: (count) => (count > 0 ? { state: 0 } : { sold: 1, reply: 1 }),
      noted: (count) => (count > 0 ? { reply: 0 } : { state: 1, note: "" }),
      nothing: () => ({}),
      parsed: (_, text: string) => JSON.parse(text),
      optional: (): { state?: number; note: string } => ({ state: 1, note: "" }),
    },
  });
  const register = <T>(initial: T) =>
    replicatedLog({
      initial,
      commands: { swap: (old, state: T) => ({ state, reply: old }), get: (old) => ({ reply: old }) },
    });
  await expect(check(checkable(misnamed, { calls: [["sell"]] }))).rejects.toThrow("unknown field sold");
  expect(await check(checkable(register(0), { calls: [["swap", 1]] }))).toMatchObject({ verdict: "held" });
});

test("`checkable` fails on a mutation, and sees shared objects as a server does", async () => {
  const log = loaded({ ...FAULTY, ...PURE, finish: `if (!s.running) return {}; ${PURE.finish}` });
  const checked = (calls: unknown[][], holds = (_: never) => true) => check(checkable(log, { calls, holds } as never));
  await expect(checked([["assignDeep"]])).rejects.toThrow("mutates the state");
  const isRemoved = ({ running, queue }: { running: unknown; queue: unknown[] }) => running !== null || !queue.length;
  expect(await checked([["start", 0], ["finish"]], isRemoved)).toMatchObject({ verdict: "held" });
});

test("a command that an earlier release accepted keeps its result", () => {
  const { initial, apply } = programByMark(
    loaded({ old: "s.undo = 1; return { state: { n: s.undo }, extra: 1 }", ...FAULTY }),
  );
  for (const mark of [marked, (text: string) => markForVersion(text, 3)]) {
    expect(apply(initial, mark('["old"]')).state).toEqual({ n: null });
    expect(apply(initial, mark('["misnamed",1]')).reply).toBe('{"value":1}');
  }
  expect(replyIn(apply(initial, marked(markForVersion('["old"]', 4))).reply).kind).toBe("mutation");
});

test("the server that a client reaches decides on the rules, and a forwarded request arrives as it was sent", () => {
  const request = { type: "request", command: markForVersion("[]", 5) };
  const earlier = { type: "request", command: marked("[]") };
  expect(withRules(request, 3)).toEqual(earlier);
  expect(withRules(earlier, 5)).toEqual(request);
  const forward = { type: "forward", request: earlier };
  expect(withRules(forward, 5)).toBe(forward);
});
