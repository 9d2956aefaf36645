// A handler that reports a bound takes no step. Its behaviour is outside the model, so no liveness verdict may rely on
// it.

import {
  actorSystem,
  alwaysEventually,
  bag,
  type Checkable,
  check,
  defineNode,
  endsOnlyWhen,
  eventually,
  type Faults,
  fifo,
  type HandlerContext,
  leadsTo,
  type NodeDefinition,
  type Property,
  possible,
  shrink,
  simulate,
} from "synod";
import { expect, test } from "vitest";
import { IN_DOUBT } from "../support/doubts.ts";
import { evaluateAtEnd, replay } from "../support/steps.ts";

interface Caller {
  /** The number of calls made and whether the caller is waiting for a reply. */
  calls: number;
  waits: boolean;
  isUp: boolean;
}
type Message = { readonly type: "call" | "busy" };
interface View {
  readonly nodes: { readonly caller: readonly Caller[] };
}

const CALLS = 1;

function modelWith(
  own: Partial<NodeDefinition<Caller, Message>>,
  properties: readonly Property<View>[],
  faults: Faults = {},
): Checkable<View> {
  const caller = defineNode<Caller, Message>({
    name: "caller",
    initial: () => ({ calls: 0, waits: false, isUp: true }),
    on: {},
    ...own,
  });
  const line = defineNode<{ calls: number }, Message>({
    name: "line",
    initial: () => ({ calls: 0 }),
    on: { call: (_, __, { from, send }) => send(from, { type: "busy" }) },
  });
  const system = actorSystem({
    nodes: { caller: [caller], line: [line] },
    network: own.restart || own.timers ? bag({ noop: "leave" }) : fifo(),
    faults,
    bounds: { calls: CALLS, flips: 1 },
  });
  return { name: "calls", parameters: {}, system, properties };
}

/** Retries whenever the line is busy, until it reaches the bound. */
const persistent: Partial<NodeDefinition<Caller, Message>> = {
  start: (_, { send }) => send("line 0", { type: "call" }),
  on: {
    busy(self, _, { send, reached }) {
      if (self.calls === CALLS) return reached("calls");
      self.calls += 1;
      send("line 0", { type: "call" });
    },
  },
};

async function outcomeOf(model: Checkable<View>) {
  const { verdict, properties, distinct } = await check(model);
  return { verdict, distinct, properties: properties.map(({ status, cutOff }) => [status, cutOff?.bounds]) };
}

const open = { verdict: "inconclusive", properties: [["unknown", ["calls"]]] };

test("a run that stops at a bound is not treated as terminal", async () => {
  const neverEnds = endsOnlyWhen<View>("it-never-ends", () => false);
  expect(await outcomeOf(modelWith(persistent, [neverEnds]))).toEqual({ ...open, distinct: 4 });
  const upToThat = endsOnlyWhen<View>("it-never-ends", () => false, { upTo: ["calls"] });
  expect(await outcomeOf(modelWith(persistent, [upToThat]))).toMatchObject({ verdict: "held" });
});

test("a bound reached in `start` makes all liveness verdicts unknown", async () => {
  const waits = ({ nodes }: View) => nodes.caller[0]?.waits === true;
  const wait = {
    enabled: (self: Caller) => !self.waits,
    run(self: Caller) {
      self.waits = true;
    },
  };
  const start = (_: Caller, { reached }: { reached(bound: string): void }) => reached("calls");
  const begun = (property: Property<View>) => modelWith({ start, timers: { wait } }, [property]);
  const { properties } = open;
  expect(await outcomeOf(begun(eventually("it-waits", waits)))).toMatchObject({ properties });
  expect(await outcomeOf(begun(endsOnlyWhen("it-waits", () => false)))).toMatchObject({ properties });
  const upToThat = begun(eventually("it-waits", waits, { upTo: ["calls"] }));
  expect(await check(upToThat)).toMatchObject({ inconclusive: { kind: "vacuous", witnesses: ["it-waits"] } });
  const never = begun(eventually("it-never-waits", () => false));
  expect((await simulate(never, { runs: 5, seed: 1 })).failures).toEqual([]);
});

test("random runs do not report a liveness violation at a bound", async () => {
  const neverEnds = endsOnlyWhen<View>("it-never-ends", () => false);
  const gets = alwaysEventually<View>("it-gets-through", ({ nodes }) => nodes.caller[0]?.isUp === false);
  const { failures } = await simulate(modelWith(persistent, [neverEnds, gets]), { runs: 50, seed: 1 });
  expect(failures).toEqual([]);
});

test("a handler that changes state and then reports a bound takes no step", async () => {
  const calls: Partial<NodeDefinition<Caller, Message>> = {
    actions: {
      call: {
        enabled: ({ waits }) => !waits,
        run(self, { reached, send }) {
          self.waits = true;
          if (self.calls === CALLS) return reached("calls");
          self.calls += 1;
          send("line 0", { type: "call" });
        },
      },
    },
    on: {
      busy(self) {
        self.waits = false;
      },
    },
  };
  const waits = ({ nodes }: View) => nodes.caller[0]?.waits === true;
  const answered = leadsTo<View>("is-answered", waits, (state) => !waits(state));
  const { verdict, distinct, warnings } = await check(modelWith(calls, [answered]));
  expect({ verdict, distinct }).toEqual({ verdict: "held", distinct: 4 });
  expect(warnings).toEqual([]);
});

test("a handler that sends a message and then reports a bound leaves the check in doubt", async () => {
  const run = (self: Caller, { reached, send }: HandlerContext<Message>) => {
    send("line 0", { type: "call" });
    if (self.calls === CALLS) return reached("calls");
    self.calls += 1;
  };
  expect(
    await check(modelWith({ actions: { call: { run } }, on: { busy() {} }, optional: ["busy"] }, [])),
  ).toMatchObject({
    ...IN_DOUBT,
    warnings: ["caller: call reaches the bound calls, which discards its other changes"],
  });
});

test("a liveness property that holds only through exemptions is vacuous", async () => {
  const next = ({ calls }: Caller) => calls < CALLS;
  const call = (fair: boolean) => ({
    fair,
    run(self: Caller, { reached }: { reached(bound: string): void }) {
      if (!next(self)) return reached("calls");
      self.calls += 1;
    },
  });
  const hangUp = {
    enabled: ({ isUp }: Caller) => isUp,
    run(self: Caller) {
      self.isUp = false;
    },
  };
  const isDown = ({ nodes }: View) => nodes.caller[0]?.isUp === false;
  const upToThat = eventually<View>("it-hangs-up", isDown, { upTo: ["calls"] });
  const unlessLast = eventually<View>("it-hangs-up", isDown, {
    unless: ({ nodes }) => nodes.caller[0]?.calls === CALLS,
  });
  const verdict = async (fair: boolean, hangsUp: boolean, promise: Property<View>) => {
    const own = { timers: { call: call(fair) }, actions: { hangUp: { ...hangUp, fair: hangsUp } } };
    const { inconclusive, properties } = await check(modelWith(own, [promise]));
    return [inconclusive?.kind, properties[0]?.status, properties[0]?.saysNothing];
  };
  // The timer drives every run to the bound, whether or not the caller hangs up.
  expect(await verdict(true, false, upToThat)).toEqual([
    "vacuous",
    "unknown",
    "it would hold even if the goal were never reached, as every run would reach the bound calls (use `recovers` if the goal needs a timer, or else give the timers fair: false)",
  ]);
  expect(await verdict(true, false, unlessLast)).toEqual([
    "vacuous",
    "unknown",
    "it would hold even if the goal were never reached, as every run would be exempt",
  ]);
  // A run can avoid the bound, in which case the caller must hang up.
  expect((await verdict(false, true, upToThat))[1]).toBe("held");
  expect((await verdict(false, true, unlessLast))[1]).toBe("held");
  expect((await verdict(false, false, upToThat))[1]).toBe("violated");
});

test("warns about a name in upTo that cuts off no run, and lists the candidate bounds", async () => {
  const call = {
    run(self: Caller) {
      self.calls = 1 - self.calls;
    },
  };
  const warningsFor = async (upTo: readonly string[]) => {
    const isDown = eventually<View>("it-hangs-up", ({ nodes }) => nodes.caller[0]?.isUp === false, { upTo });
    return (await check(modelWith({ timers: { call } }, [isDown], { timeout: 1 }))).warnings;
  };
  expect(await warningsFor(["timeout budget"])).toEqual([]);
  expect(await warningsFor(["timeouts"])).toEqual([
    "`upTo` of it-hangs-up names timeouts, which never cuts off a run; these bounds can: timeout budget, calls, flips",
  ]);
});

test.each(["explicit", "diagrams"] as const)("a goal beyond a bound is undecided in the %s engine", async (engine) => {
  const hangsUp = possible<View>("it-hangs-up", ({ nodes }) => nodes.caller[0]?.isUp === false);
  const resultOf = async (own: Parameters<typeof modelWith>[0], faults?: Faults) =>
    (await check(modelWith(own, [hangsUp], faults), { engine })).properties[0];
  const { system } = modelWith(persistent, []);
  expect(await resultOf(persistent)).toMatchObject({ status: "unknown", cutOff: { bounds: ["calls"], steps: 3 } });
  expect(evaluateAtEnd(system, hangsUp, replay(system, 0, []))).toBeUndefined();
  const hangUp = { enabled: ({ calls }: Caller) => calls === 0, run: (self: Caller) => ({ ...self, isUp: false }) };
  const wait = { run: (self: Caller) => ({ ...self, waits: true }) };
  expect(await resultOf({ timers: { hangUp, wait } }, { timeout: 1 })).toMatchObject({
    status: "unknown",
    cutOff: { bounds: ["timeout budget"], steps: 1 },
  });
  // A dead end that no bound explains is still a violation, although a shallower state is cut off.
  const jam = { enabled: ({ waits }: Caller) => waits, run: (self: Caller) => ({ ...self, calls: 1 }) };
  const jammed = await resultOf({ timers: { hangUp, wait }, actions: { jam } }, { timeout: 1 });
  expect([jammed?.status, jammed?.counterexample?.steps.length]).toEqual(["violated", 2]);
});

test("an undeclared bound also makes a liveness verdict unknown", async () => {
  const counter = defineNode<{ count: number }, Message>({
    name: "counter",
    initial: () => ({ count: 0 }),
    timers: {
      count: {
        run(self, { reached }) {
          if (self.count === 2) return reached("counts");
          self.count += 1;
        },
      },
    },
    on: {},
  });
  const system = actorSystem({ nodes: { counter: [counter] }, network: bag({ noop: "leave" }) });
  const ends = eventually("it-ends", () => false);
  const { properties } = await check({ name: "counts", parameters: {}, system, properties: [ends] });
  expect(properties).toMatchObject([{ status: "unknown", cutOff: { bounds: ["counts"], steps: 2 } }]);
});

test("a bound reached in a restart handler makes a liveness verdict unknown", async () => {
  const restart = (self: Caller, { reached }: { reached(bound: string): void }) => {
    if (self.calls === CALLS) return reached("calls");
    self.calls += 1;
  };
  const waits = ({ nodes }: View) => nodes.caller[0]?.waits === true;
  const wait = {
    enabled: (self: Caller) => !self.waits,
    run(self: Caller) {
      self.waits = true;
    },
  };
  const model = (restarts: number) =>
    modelWith({ timers: { wait }, durable: ["calls"], restart }, [eventually("it-waits", waits)], {
      restart: restarts,
    });
  expect(await outcomeOf(model(2))).toMatchObject(open);
  expect(await outcomeOf(model(1))).toMatchObject({ properties: [["held", undefined]] });
});

test("timers that share a function each reach its bound", async () => {
  const run = (_: Caller, { reached }: { reached(bound: string): void }) => reached("calls");
  const isUp = eventually<View>("it-is-down", ({ nodes }) => nodes.caller[0]?.isUp === false);
  const model = modelWith({ timers: { maybe: { run, fair: false }, surely: { run } } }, [isUp]);
  expect(await outcomeOf(model)).toMatchObject(open);
});

test("a bound that a timer would reach counts even after the timeout budget is spent", async () => {
  // The message changes the timer's behaviour only once it is delivered.
  const tick = {
    run(self: Caller, { reached, send }: Pick<HandlerContext<Message>, "reached" | "send">) {
      if (self.calls > 0) reached("calls");
      send("caller 0", { type: "busy" });
    },
  };
  const busy = (self: Caller) => {
    self.calls = CALLS;
  };
  const options = { upTo: ["timeout budget"] };
  for (const isDown of [
    endsOnlyWhen<View>("it-is-down", () => false, options),
    eventually<View>("it-is-down", ({ nodes }) => nodes.caller[0]?.isUp === false, options),
  ])
    expect(await outcomeOf(modelWith({ timers: { tick }, on: { busy } }, [isDown], { timeout: 1 }))).toMatchObject(
      open,
    );
});

/**
 * A caller that makes `calls` calls, by an action or a timer, and toggles between up and down. The single timeout in
 * the budget can be spent on either.
 */
function impatient(calls: number): Checkable<View> {
  const call = {
    enabled: (self: Caller) => self.calls < calls,
    run(self: Caller) {
      self.calls += 1;
    },
  };
  const drop = {
    enabled: ({ isUp }: Caller) => isUp,
    fair: false,
    run(self: Caller) {
      self.isUp = false;
    },
  };
  const waits = eventually<View>("it-waits", ({ nodes }) => nodes.caller[0]?.waits === true);
  const flip = {
    run(self: Caller) {
      self.isUp = !self.isUp;
    },
  };
  return modelWith({ timers: { call, drop }, actions: { call, flip } }, [waits], { timeout: 1 });
}

test("shrinks a run that continues after the timeout budget is spent", async () => {
  const node = "caller 0";
  // The run loops, and the only steps that it neglects are those of a timer.
  const steps = [
    { event: { kind: "timeout", node, timer: "drop" }, choice: 0 },
    { event: { kind: "act", node, action: "flip" }, choice: 0 },
    { event: { kind: "act", node, action: "flip" }, choice: 0 },
    { event: { kind: "act", node, action: "call" }, choice: 0 },
  ] as const;
  // Prevents the search from finding a shorter run.
  const options = { maxStates: 1 };
  const shrunk = await shrink(impatient(1), { property: "it-waits", initial: 0, steps, loop: 4 }, options);
  expect(shrunk?.steps).toHaveLength(1);
});

test("random runs find a violation long after the timeout budget is spent", async () => {
  const { failures } = await simulate(impatient(30), { runs: 20, seed: 1, strategy: "uniform" });
  expect(failures.map(({ counterexample }) => counterexample.property)).toEqual(["it-waits"]);
});
