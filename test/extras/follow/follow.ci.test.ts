// Trace validation must accept a log if and only if a naive search over sets of states finds a matching run.
import {
  actorSystem,
  alternative,
  bag,
  type Checkable,
  defineLog,
  defineNode,
  type Event,
  follow,
  transitionSystem,
} from "synod";
import { expect, test } from "vitest";
import { type Line, literal } from "./lines.ts";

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
