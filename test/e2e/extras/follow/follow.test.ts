// Trace validation must accept a log if and only if a naive search over sets of states finds a matching run.
import fc from "fast-check";
import {
  actorSystem,
  alternative,
  bag,
  type Checkable,
  canonicalText,
  defineLog,
  defineNode,
  type Event,
  follow,
  sameValue,
  transitionSystem,
} from "synod";
import { expect, test } from "vitest";
import { twoPhaseCommit } from "../../../../models/two-phase-commit/index.ts";
import { enabledIn } from "../../../steps.ts";

/** A counter that is incremented by messages, which may be lost. */
interface Add {
  readonly type: "add";
  readonly amount: number;
}

function counting(most = 9): Checkable {
  const counter = defineNode<{ total: number }, Add>({
    name: "counter",
    initial: () => ({ total: 0 }),
    on: {
      add(self, { amount }, { reached }) {
        if (self.total + amount > most) return reached("total");
        self.total += amount;
      },
    },
  });
  const sender = defineNode<object, Add>({
    name: "sender",
    initial: () => ({}),
    start(_, { send }) {
      for (const amount of [1, 2, 3]) send("counter 0", { type: "add", amount });
    },
    on: {},
  });
  const system = actorSystem({
    nodes: { counter: [counter], sender: [sender] },
    network: bag({ noop: "leave" }),
    faults: { loss: 2 },
    bounds: { total: most },
  });
  return { name: "counting", parameters: {}, system, properties: [] };
}

interface Line {
  readonly event?: object;
  /** The values of the components after the step, by name. */
  readonly after?: Readonly<Record<string, unknown>>;
}

/** Defines a log whose lines need no conversion. */
const literal = (model: Checkable, isUnlogged?: (event: Event) => boolean) =>
  defineLog<unknown, Line>({ model: () => model, tells: (line) => line, ...(isUnlogged && { isUnlogged }) });

/** The steps of each state. The random logs visit the same few states thousands of times. */
const stepsByState = new Map<string, ReturnType<typeof enabledIn>>();

/** Returns the length of the longest prefix of the log that matches some run. It must always get the same model. */
function explainedBy({ system }: Checkable, lines: readonly Line[], isUnlogged: (event: Event) => boolean): number {
  const names = system.components.map(({ name }) => name);
  let states = new Map(system.initial.map((values) => [canonicalText(values), values]));
  const next = (fits: (event: Event, after: readonly unknown[]) => boolean) =>
    [...states].flatMap(([text, values]) => {
      const enabled = stepsByState.get(text) ?? enabledIn(system, values);
      stepsByState.set(text, enabled);
      return enabled.flatMap(({ event, after }) => (fits(event, after) ? [after] : []));
    });
  for (const [at, line] of lines.entries()) {
    for (let size = -1; size < states.size; ) {
      size = states.size;
      for (const each of next(isUnlogged)) states.set(canonicalText(each), each);
    }
    const event = Object.entries(line.event ?? {});
    const after = Object.entries(line.after ?? {});
    const found = next(
      (other, values) =>
        event.every(([name, value]) => sameValue((other as unknown as Record<string, unknown>)[name], value)) &&
        after.every(([name, value]) => sameValue(values[names.indexOf(name)], value)),
    );
    states = new Map(found.map((values) => [canonicalText(values), values]));
    if (states.size === 0) return at;
  }
  return lines.length;
}

const steps = fc.array(
  fc.record({ choice: fc.nat(50), tells: fc.subarray(["action", "args", "state"]), isLogged: fc.boolean() }),
  { minLength: 1, maxLength: 9 },
);
const damage = fc.option(fc.record({ line: fc.nat(8), what: fc.constantFrom("dropped", "twice", "swapped") }));

test("accepts exactly the same prefix of a log as a naive search", () => {
  const model = twoPhaseCommit({ rms: 3 });
  const { components, initial } = model.system;
  const isUnlogged = (event: Event) => "action" in event && event.action === "TMRcvPrepared";
  const seen = { explained: 0, violated: 0, "not explained": 0, "gave up": 0 };
  const property = fc.property(steps, damage, fc.boolean(), (choices, harm, hasGaps) => {
    let values = initial[0] as readonly unknown[];
    const lines = choices.flatMap(({ choice, tells, isLogged }): Line[] => {
      const enabled = enabledIn(model.system, values);
      const { event, after } = enabled[choice % enabled.length] as (typeof enabled)[number];
      const changed = components.findIndex((_, at) => !sameValue(values[at], after[at]));
      values = after;
      if (hasGaps && !isLogged && isUnlogged(event)) return [];
      const { action, args } = event as Extract<Event, { kind: "action" }>;
      return [
        {
          event: {
            kind: "action",
            ...(tells.includes("action") && { action }),
            ...(tells.includes("args") && Object.keys(args).length > 0 && { args }),
          },
          ...(tells.includes("state") &&
            changed >= 0 && { after: { [components[changed]?.name ?? ""]: after[changed] } }),
        },
      ];
    });
    const at = (harm?.line ?? 0) % Math.max(1, lines.length);
    if (harm?.what === "dropped") lines.splice(at, 1);
    if (harm?.what === "twice") lines.splice(at, 0, ...lines.slice(at, at + 1));
    if (harm?.what === "swapped") lines.splice(at, 2, ...lines.slice(at, at + 2).reverse());
    fc.pre(lines.length > 0);
    const mayBeMissing = hasGaps ? isUnlogged : () => false;
    const expected = explainedBy(model, lines, mayBeMissing);
    const { verdict, explained, about, run, unexplained } = follow(literal(model, mayBeMissing), lines);
    expect({ verdict, explained, about }).toEqual({
      verdict: expected === lines.length ? "explained" : "not explained",
      explained: expected,
      about: lines.length,
    });
    expect(unexplained?.line).toBe(expected === lines.length ? undefined : expected);
    if (!hasGaps) expect(run.steps).toHaveLength(expected);
    seen[verdict]++;
  });
  fc.assert(property, { seed: 11, numRuns: 5000 });
  expect(seen.explained).toBeGreaterThan(20);
  expect(seen["not explained"]).toBeGreaterThan(20);
});

const total = (value: number): Line => ({ after: { nodes: { counter: { 0: { total: value } } } } });

test("fills in unlogged steps, and rejects a log that matches no run", () => {
  const lines = [total(2), total(5), { event: { kind: "lose" } }];
  expect(follow(literal(counting()), lines)).toMatchObject({ verdict: "explained", explained: 3 });
  expect(follow(literal(counting()), [{ event: { kind: "deliver" } }, total(0)]).verdict).toBe("not explained");
});

test("distinguishes the outcomes of an action by name, in logged and unlogged steps", () => {
  const system = transitionSystem<{ written: number }>({
    initial: { written: 0 },
    actions: [
      {
        name: "write",
        reads: ["written"],
        next: ({ written }) => [alternative("done", { written: written + 1 }), alternative("disk full", { written })],
      },
    ],
  });
  const model: Checkable = { name: "disk", parameters: {}, system, properties: [] };
  const line = (name: string): Line => ({ event: { action: "write", alternative: name } });
  expect(follow(literal(model), [line("done"), line("disk full")]).verdict).toBe("explained");
  expect(follow(literal(model), [line("done"), line("late")]).verdict).toBe("not explained");
  const isDone = (event: Event) => event.kind === "action" && event.alternative === "done";
  expect(follow(literal(model, isDone), [{ after: { written: 3 } }]).verdict).toBe("explained");
});

test("reports the mismatch against the step closest to the line", () => {
  const { unexplained } = follow(literal(counting()), [{ event: { message: { amount: 2 } }, ...total(3) }]);
  expect(unexplained).toMatchObject({
    line: 0,
    differences: [{ path: "nodes.counter.0.total", logged: 3, model: 2 }],
    possible: expect.arrayContaining(["sender 0 → counter 0 add amount 2"]),
  });
});

test("is inconclusive when a bound cuts off steps, a limit is reached, or the log is empty", () => {
  const lines = [total(1), total(3), total(6)];
  expect(follow(literal(counting(5)), lines)).toMatchObject({
    verdict: "gave up",
    explained: 2,
    reason: expect.stringContaining("the bound total"),
  });
  const lost = { event: { kind: "lose" } };
  expect(follow(literal(counting()), [lost, lost, lost])).toMatchObject({
    verdict: "gave up",
    explained: 2,
    reason: "the log has more faults than the model allows for",
  });
  expect(follow(literal(counting()), [lost, lost, total(7)]).verdict).toBe("not explained");
  expect(follow(literal(counting()), lines, { maxStates: 1 })).toMatchObject({ verdict: "gave up", explained: 1 });
  const other = defineLog<unknown, Line>({ model: () => counting(), tells: () => undefined });
  expect(follow(other, lines)).toMatchObject({ verdict: "gave up", about: 0 });
});

test("a line that reports no change does not match a step that changes the state", () => {
  const system = transitionSystem<{ readonly at: number }>({
    initial: { at: 0 },
    actions: [{ name: "on", reads: ["at"], next: ({ at }) => ({ at: at + 1 }) }],
  });
  const model = () => ({ name: "counting", parameters: {}, system, properties: [] });
  const idle = defineLog<{ readonly at: number }, object>({
    model,
    tells: (_, before) => ({ event: { action: "on" }, after: before }),
  });
  expect(follow(idle, [{}]).verdict).toBe("not explained");
});
