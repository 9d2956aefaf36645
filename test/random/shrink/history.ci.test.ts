// A failure that needs a long history loses the takeovers in it, and its reports stay small.
import { type Address, actorSystem, always, bag, defineNode, type Event, recovers, shrink, violation } from "synod";
import { assert, expect, test } from "vitest";
import { evaluateAlongRun } from "../../../src/report/page/evaluations.ts";
import { FILE_LAYOUT } from "../../../src/report/parts/layout.ts";
import { renderTrace } from "../../../src/report/parts/trace-text.ts";
import { modelOf } from "../../support/model-of.ts";
import { replay } from "../../support/steps.ts";

type Message = { type: "claim" } | { type: "append" } | { type: "next"; slot: number };

const writer = defineNode<{ slot: number }, Message>({
  name: "writer",
  initial: () => ({ slot: 0 }),
  on: {
    next(self, { slot }, { send }) {
      self.slot = slot;
      send("log 0", { type: "append" });
    },
  },
  timers: { takeOver: { run: (_, { send }) => send("log 0", { type: "claim" }) } },
});

const log = defineNode<{ owner: Address; length: number; claimedAt: number }, Message>({
  name: "log",
  initial: () => ({ owner: "writer 0", length: 0, claimedAt: 0 }),
  start: (_, { send }) => send("writer 0", { type: "next", slot: 0 }),
  on: {
    claim(self, _, { from, send }) {
      self.owner = from;
      self.claimedAt = self.length;
      send(from, { type: "next", slot: self.length });
    },
    append(self, _, { from, send }) {
      if (from === self.owner && self.length < 300) send(from, { type: "next", slot: ++self.length });
    },
  },
});

const system = actorSystem({
  nodes: { writer: [writer, writer, writer], log: [log] },
  network: bag({ noop: "leave" }),
});
type State = ReturnType<typeof system.state>;
const deliver = (from: Address, node: Address, message: Message): Event => ({ kind: "deliver", from, node, message });

/** The writers take turns. Each appends some entries, and then the next one takes over. */
function turns(count: number, entries: number) {
  const events: Event[] = [];
  for (let turn = 0; turn < count; turn++) {
    const [owner, next] = [`writer ${turn % 3}`, `writer ${(turn + 1) % 3}`] as const;
    for (let slot = turn * entries; slot < (turn + 1) * entries; slot++)
      events.push(deliver("log 0", owner, { type: "next", slot }), deliver(owner, "log 0", { type: "append" }));
    events.push({ kind: "timeout", node: next, timer: "takeOver" }, deliver(next, "log 0", { type: "claim" }));
  }
  return events.map((event) => ({ event, choice: 0 }));
}

test("removes the takeovers from a history that the failure needs", async () => {
  const early = always<State>("early", ({ nodes }) =>
    nodes.log.some(({ claimedAt }) => claimedAt >= 50) ? violation("late") : undefined,
  );
  const failure = { property: "early", initial: 0, steps: turns(10, 5) };
  const shrunk = await shrink(modelOf(system, early), failure, { maxStates: 100 });
  expect(shrunk?.steps.filter(({ event }) => event.kind === "timeout")).toHaveLength(1);
  expect(shrunk?.steps).toHaveLength(102);
});

test("lowers a large chosen number without trying every value", async () => {
  const options = Array.from({ length: 1000 }, (_, at) => at);
  const picker = defineNode<{ size: number }, Message>({
    name: "picker",
    initial: () => ({ size: 0 }),
    on: {},
    actions: {
      pick: {
        enabled: ({ size }) => size === 0,
        run(self, { choose }) {
          self.size = choose(options);
        },
      },
    },
  });
  const picking = actorSystem({ nodes: { picker: [picker] }, network: bag({ noop: "leave" }) });
  const small = always<ReturnType<typeof picking.state>>("small", ({ nodes }) =>
    nodes.picker.some(({ size }) => size >= 613) ? violation("large") : undefined,
  );
  const event: Event = { kind: "act", node: "picker 0", action: "pick", chose: [990] };
  const shrunk = await shrink(modelOf(picking, small), {
    property: "small",
    initial: 0,
    steps: [{ event, choice: 0 }],
  });
  expect(shrunk?.steps[0]?.event.chose).toEqual([613]);
  expect(shrunk?.tries).toBeLessThan(300);
});

function textOf(steps: ReturnType<typeof turns>, message = ""): string {
  const view = { ...replay(system, 0, steps), property: "", model: "", ending: "", evidence: { message } };
  return renderTrace({ ...view, mark: "✗" }, { ...FILE_LAYOUT, width: 120, verbose: false });
}

test("the text folds an uneventful beginning", () => {
  expect(textOf(turns(1, 18))).toContain("29 steps that only deliver messages");
});

test("the text keeps an earlier takeover, and the step that the evidence cites", () => {
  const numbers = textOf(turns(2, 20), "late (see step 20)").match(/^ +\d+/gm);
  expect(numbers?.map(Number)).toEqual([1, 2, 3, 20, 41, 79, 80, 81, 82, 83, 84]);
});

test("the page makes fault-free runs from only some states of a long trace, and still finds the fatal step", () => {
  const alone = actorSystem({
    nodes: { writer: [{ ...writer, timers: {} }], log: [log] },
    network: bag({ noop: "leave" }),
  });
  const exact = recovers<State>("exact", ({ nodes }) => nodes.log[0]?.length === 20);
  const { states } = replay(alone, 0, turns(1, 100).slice(0, -2));
  const [evaluation] = evaluateAlongRun(modelOf(alone, exact), states);
  assert(evaluation);
  expect(evaluation.statuses.indexOf("violated")).toBe(42);
  expect(evaluation.statuses.filter((status) => status === "not evaluated").length).toBeGreaterThan(100);
});
