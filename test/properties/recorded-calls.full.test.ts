// Tests `linearizability` on models: scripted events for single cases, and a register for the ways to check a model.
import * as fc from "fast-check";
import { type Address, actorSystem, always, check, defineModel, defineNode, fifo, simulate } from "synod";
import { schedules } from "synod/fast-check";
import {
  type CallEvent,
  invoked,
  judgeHistory,
  linearizability,
  type RegisterCall,
  type RegisterResult,
  register,
  returned,
  type SequentialObject,
  type TimedOperation,
} from "synod/properties";
import "synod/vitest";
import { describe, expect, test } from "vitest";

type RegisterEvent = CallEvent<RegisterCall, RegisterResult>;

const write = (id: number, value: string): RegisterEvent => ({ type: "invoked", id, call: { kind: "write", value } });
const read = (id: number): RegisterEvent => ({ type: "invoked", id, call: { kind: "read" } });
const written = (id: number): RegisterEvent => ({ type: "returned", id, result: { kind: "written" } });
const got = (id: number, value: string): RegisterEvent => ({ type: "returned", id, result: { kind: "read", value } });
const refused = (id: number): RegisterEvent => ({ type: "refused", id });

/** Returns the message of the violation, if any. An event is by client 0, unless it follows another address. */
function findViolation(script: readonly unknown[], object: SequentialObject<unknown, never, unknown> = register("")) {
  const { observers, properties } = linearizability(object);
  let history = observers.history.initial;
  let client: Address = "client 0";
  for (const each of script) {
    if (typeof each === "string") client = each as Address;
    else history = observers.history.observe(history, each as never, client);
  }
  const [property] = properties;
  return property?.kind === "always" ? property.check({ observed: { history } })?.message : "not an invariant";
}

describe("recorded events", () => {
  test.each<[string, unknown[]]>([
    ["an abandoned write never takes effect", [write(1, "A"), read(2), got(2, "")]],
    ["it takes effect late", [write(1, "A"), write(2, "B"), written(2), read(3), got(3, "B"), read(4), got(4, "A")]],
    ["its result arrives late", [write(1, "A"), read(2), got(2, ""), written(1)]],
    ["results overtake each other", [write(1, "A"), read(2), got(2, "A"), written(1)]],
    ["a result is duplicated", [read(1), got(1, ""), write(2, "A"), written(2), got(1, "")]],
    ["two clients use the same id", [write(1, "A"), "client 1", read(1), got(1, "A"), "client 0", written(1)]],
    ["a refused write is not read", [write(1, "A"), refused(1), refused(1), read(2), got(2, "")]],
    [
      "a server has similar events",
      ["server 0", { type: "executed", id: 1, result: "" }, { type: "refused", term: 3 }],
    ],
    ["other observers have events", [{ type: "retry", id: 1 }, { kind: "handled" }, 7, read(1), got(1, "")]],
  ])("are linearizable if %s", (_, script) => {
    expect(findViolation(script)).toBeUndefined();
  });

  test.each<[string, unknown[]]>([
    ['read → "X" by client 0; there is one for read → "A"', [write(1, "A"), written(1), read(2), got(2, "X")]],
    [
      'read → "" by client 0 after write A by client 0; there is one for read → "A"',
      [write(1, "A"), read(2), got(2, ""), written(1), read(3), got(3, "")],
    ],
    [
      'read → "" by client 0 after write A by client 0; there is one for read → "A"',
      [write(1, "A"), written(1), read(2), written(1), got(2, "")],
    ],
    [
      'read → "" by client 1 after read → "A" by client 0; there is one for read → "A"',
      [write(1, "A"), read(2), got(2, "A"), "client 1", read(1), got(1, "")],
    ],
    [
      'read → "B" by client 0 after write B by client 0, then write C by client 0; there is one for read → "C"',
      [..."ABC"].flatMap((value, id) => [write(id, value), written(id)]).concat(read(9), got(9, "B")),
    ],
    [
      'read → "A" by client 0; write A … by client 0 was refused; there is one for read → ""',
      [write(1, "A"), read(2), got(2, "A"), refused(1)],
    ],
  ])("violate it: %s", (message, script) => {
    expect(findViolation(script)).toBe(`no order of the operations explains ${message}`);
  });

  test("a specification needs no `show`, and concurrent results can contradict each other", () => {
    const counter = { initial: 0, apply: (count: number) => ({ state: count + 1, result: count }) };
    const script = [1, 2].map((id) => ({ type: "invoked", id, call: "next" }));
    expect(findViolation([...script, ...[1, 2].map((id) => ({ type: "returned", id, result: 0 }))], counter)).toBe(
      'no order of the operations explains "next" → 0 by client 0 concurrently with "next" → 0 by client 0; there is one for "next" → 1',
    );
  });

  test("a result may be undefined if the specification's is", () => {
    const cell = { initial: undefined, apply: (state: unknown, call: string) => ({ state: call, result: state }) };
    const swap = (id: number) => [
      { type: "invoked", id, call: "a" },
      { type: "returned", id },
    ];
    expect(findViolation(swap(1), cell)).toBeUndefined();
    expect(findViolation([...swap(1), ...swap(2)], cell)).toMatch("with the result undefined");
  });

  test("a result may be undefined in some states only", () => {
    const pool = { initial: [1], apply: (free: number[]) => ({ state: free.slice(1), result: free[0] }) };
    const take = (id: number, result?: number) => [
      { type: "invoked", id, call: "take" },
      { type: "returned", id, result },
    ];
    expect(findViolation([...take(1, 1), ...take(2)], pool)).toBeUndefined();
    expect(findViolation(take(1), pool)).toMatch("with the result undefined");
  });

  test.each<[string, unknown[]]>([
    ["client 0 records a result of call 1, but no such call", [written(1)]],
    ["client 1 records a result of call 1, but no such call", [read(1), "client 1", got(1, "")]],
    ["client 0 records two results of call 1", [read(1), got(1, ""), got(1, "A")]],
    ['call 1: a refusal and {kind: "written"}', [write(1, "A"), refused(1), written(1)]],
    ["a second call with the id 1", [read(1), read(1)]],
    ["a second call with the id 1", [read(1), got(1, ""), write(1, "A")]],
    ["returned with the unknown field reslt", [read(1), { type: "returned", id: 1, reslt: "" }]],
    ["invoked without call", [{ type: "invoked", id: 1 }]],
    ["without a string or a number as its id", [{ type: "invoked", call: { kind: "read" } }]],
    ['whose type is not "returned"', [read(1), { ...got(1, ""), type: "retruned" }]],
    ['whose type is not "invoked"', [{ kind: "invoked", id: 1, call: { kind: "read" } }]],
    ['whose type is not "refused"', [read(1), { type: "refuse", id: 1 }]],
    ["has the unknown field vaule", [read(1), { ...got(1, ""), result: { kind: "read", vaule: "" } }]],
    ["has no field value", [{ ...read(1), call: { kind: "write", vaule: "A" } }, written(1)]],
  ])("are rejected: %s", (message, script) => {
    expect(() => findViolation(script)).toThrow(expect.objectContaining({ code: "SYN006" }));
    expect(() => findViolation(script)).toThrow(message);
  });

  test("a result that is missing is a violation, and says so", () => {
    expect(findViolation([read(1), { type: "returned", id: 1 }])).toMatch("with the result undefined");
  });

  test("a specification that changes its argument is rejected", () => {
    const counter = { initial: { n: 0 }, apply: (state: { n: number }) => ({ state, result: ++state.n }) };
    const script = [
      { type: "invoked", id: 1, call: "next" },
      { type: "returned", id: 1, result: 1 },
    ];
    expect(() => findViolation(script, counter)).toThrow("changes its argument");
  });

  test("a system without the observer is rejected", () => {
    const [property] = linearizability(register("")).properties;
    expect(() => property?.kind === "always" && property.check({ observed: {} } as never)).toThrow(
      "lacks the observer",
    );
  });

  test("`returned` needs an id if several calls are outstanding", () => {
    const history = invoked(invoked({}, "client 0", "a"), "client 0", "b");
    expect(() => returned(history, "client 0", "ok")).toThrow("has several outstanding calls");
  });

  test("give the same verdict as their exact times, however the calls overlap", async () => {
    const move = fc.record({ client: fc.nat(1), answers: fc.option(fc.nat(3), { freq: 2 }), isRead: fc.boolean() });
    const moves = fc.array(fc.tuple(move, fc.constantFrom("", "A", "B")), { minLength: 8, maxLength: 14 });
    const verdicts = { linearizable: 0, "not linearizable": 0, unknown: 0 };
    const compare = fc.property(moves, (all) => {
      const operations: TimedOperation<RegisterCall, RegisterResult>[] = [];
      const script = all.flatMap<unknown>(([{ client, answers, isRead }, value], time) => {
        const open = operations.filter((each) => each.returnedAt === undefined);
        const answered = answers === null ? undefined : open[answers % open.length];
        if (answered === undefined) {
          const call: RegisterCall = isRead ? { kind: "read" } : { kind: "write", value };
          const id = operations.push({ client: `client ${client}`, call, invokedAt: time }) - 1;
          return [`client ${client}`, { type: "invoked", id, call }];
        }
        const id = operations.indexOf(answered);
        const result: RegisterResult = answered.call.kind === "read" ? { kind: "read", value } : { kind: "written" };
        operations[id] = { ...answered, result, returnedAt: time };
        return [answered.client, { type: "returned", id, result }];
      });
      const { verdict } = judgeHistory(operations, register(""));
      verdicts[verdict]++;
      expect(findViolation(script) !== undefined).toBe(verdict === "not linearizable");
    });
    await fc.assert(compare, { numRuns: 500, seed: 1 });
    expect(Math.min(verdicts.linearizable, verdicts["not linearizable"])).toBeGreaterThan(50);
  });
});

interface RegisterOptions {
  readonly losesWrites?: boolean;
  /** The kinds of result that the clients do not record. */
  readonly omits?: readonly RegisterResult["kind"][];
  readonly value?: string;
  /** The fields that survive a client's crash. Without it, clients do not crash. */
  readonly durable?: readonly ("calls" | "hasCalled")[];
}

/** Each client writes and then reads, without waiting for the first result. */
function createRegister({ losesWrites = false, omits = [], value = "A", durable }: RegisterOptions = {}) {
  type Message =
    { type: "call"; id: number; call: RegisterCall } | { type: "result"; id: number; result: RegisterResult };
  const server = defineNode<{ value: string }, Message>({
    name: "server",
    initial: () => ({ value: "" }),
    on: {
      call(self, { id, call }, { from, send }) {
        if (call.kind === "write" && !losesWrites) self.value = call.value;
        const result: RegisterResult = call.kind === "read" ? { kind: "read", value: self.value } : { kind: "written" };
        send(from, { type: "result", id, result });
      },
    },
  });
  const client = defineNode<{ calls: number; hasCalled: boolean }, Message, RegisterEvent>({
    name: "client",
    initial: () => ({ calls: 0, hasCalled: false }),
    ...(durable && { durable }),
    actions: {
      call: {
        enabled: ({ calls }) => calls < 2,
        run(self, { record, send }) {
          const id = self.calls++;
          const call: RegisterCall = id === 0 ? { kind: "write", value } : { kind: "read" };
          self.hasCalled = true;
          record({ type: "invoked", id, call });
          send("server 0", { type: "call", id, call });
        },
      },
    },
    on: {
      result(_, { id, result }, { record }) {
        if (!omits.includes(result.kind)) record({ type: "returned", id, result });
      },
    },
  });
  // A user's specification need not say which calls are writes.
  const { overwrites: _, ...specification } = register("");
  const { observers, properties } = linearizability(specification);
  const nodes = { server: [server], client: durable ? [client] : [client, client] };
  const system = actorSystem({
    nodes,
    network: fifo(),
    faults: durable ? { restart: { times: 1, only: ["client 0" as const] } } : {},
    observers,
  });
  // Another property that holds must not turn a vacuous check into a pass.
  const other = always<ReturnType<typeof system.state>>("other", ({ nodes }) => void nodes.client[0]?.calls);
  return defineModel({
    name: "register",
    about: "one server",
    build: () => ({ system, properties: [...properties, other] }),
  })();
}

describe("a model whose clients do not wait", () => {
  const broken = createRegister({ losesWrites: true });
  const vacuous = { verdict: "inconclusive", inconclusive: { kind: "vacuous", witnesses: ["linearizable"] } };

  test.each([{ engine: "explicit" }, { engine: "diagrams" }, { reduce: true }] as const)(
    "gets the right verdicts with %j",
    async (options) => {
      expect(await check(createRegister(), options)).toMatchObject({ verdict: "held", warnings: [] });
      expect(await check(broken, options)).toMatchObject({ verdict: "violated" });
      expect(await check(createRegister({ omits: ["read", "written"] }), options)).toMatchObject(vacuous);
      expect(await check(createRegister({ omits: ["read"] }), options)).toMatchObject(vacuous);
      expect(await check(createRegister({ omits: ["written"], losesWrites: true }), options)).toMatchObject(vacuous);
    },
  );

  test("is vacuous without reads, even if a write changes nothing", async () => {
    expect(await check(createRegister({ omits: ["read"], value: "" }))).toMatchObject(vacuous);
  });

  test("gets them in random runs", async () => {
    const options = { runs: 50, seed: 1 };
    expect(await simulate(createRegister(), options)).toMatchObject({ verdict: "no-failure" });
    expect(await simulate(broken, options)).toMatchObject({ verdict: "violated" });
    expect(await simulate(createRegister({ omits: ["read"] }), options)).toMatchObject(vacuous);
    expect(await simulate(createRegister({ omits: ["written"] }), options)).toMatchObject(vacuous);
  });

  test("gets them from the matchers, in the user's words", async () => {
    await expect(createRegister()).toHold("linearizable");
    await expect(broken).toViolate("linearizable");
    const failure = await expect(broken).toHold("linearizable").catch(String);
    expect(failure).toMatch('explains read → "" by client');
    expect(failure).not.toMatch("member");
    const forgetful = expect(createRegister({ omits: ["read"] })).toHold("linearizable");
    await expect(forgetful).rejects.toThrow("no client records a result that depends on another call");
  });

  test("gets them from fast-check", async () => {
    const assertHolds = async (options: RegisterOptions) =>
      fc.assert(
        fc.property(schedules(createRegister(options)), ({ holds }) => holds),
        { seed: 1, numRuns: 5, endOnFailure: true },
      );
    await assertHolds({});
    await expect(assertHolds({ losesWrites: true })).rejects.toThrow("linearizable");
    await expect(assertHolds({ omits: ["read"] })).rejects.toThrow(
      "no client records a result that depends on another call",
    );
  });

  test.each([[[]], [["calls"]]] as const)("may crash with the durable fields %j", async (durable) => {
    expect(await check(createRegister({ durable }))).toMatchObject({ verdict: "held" });
    expect(await check(createRegister({ durable, losesWrites: true }))).toMatchObject({ verdict: "violated" });
  });

  test("must not reuse an id after a crash that leaves some state, since that may be a retry", async () => {
    await expect(check(createRegister({ durable: ["hasCalled"] }))).rejects.toThrow("a second call with the id 0");
  });
});
