// The report of a timing failure shows its timers and unsynced writes, and blames only a change that matters.
import * as fc from "fast-check";
import {
  actorSystem,
  always,
  bag,
  type Checkable,
  check,
  defineNode,
  type HandlerContext,
  scenario,
  violation,
} from "synod";
import { describe, expect, test } from "vitest";
import { leaderLease } from "../../models/leader-lease/index.ts";
import { describeStepOutcome } from "../../src/modelling/trace/change-text.ts";
import { explainFailure } from "../../src/report/explanation.ts";
import { FILE_LAYOUT } from "../../src/report/parts/layout.ts";
import { renderTrace } from "../../src/report/parts/trace-text.ts";
import { replay } from "../support/steps.ts";

type Message = { readonly type: "ask" | "grant" | "note" };
type Client = { phase: "idle" | "waiting" | "holding" | "done"; isReminded: boolean; note?: string };
type State = { readonly nodes: { readonly client: readonly Client[] } };

interface Timing {
  readonly frees: number;
  readonly lease: number | readonly [number, number];
  /** No property can tell when the reminder fires, or whether it sends a note. */
  readonly reminder: number;
  readonly remindsFrom: Client["phase"];
  readonly sendsNote: boolean;
  readonly delay: number | undefined;
  readonly note?: string;
}

function lease({ frees, lease, reminder, remindsFrom, sendsNote, delay, note = "a" }: Timing): Checkable<State> {
  const server = defineNode<{ isGranted: boolean }, Message>({
    name: "server",
    initial: () => ({ isGranted: false }),
    timers: { frees: { after: frees, enabled: (self) => self.isGranted, run: () => ({ isGranted: false }) } },
    on: {
      ask(self, _, { from, send }) {
        if (self.isGranted) return;
        self.isGranted = true;
        send(from, { type: "grant" });
      },
    },
  });
  const client = defineNode<Client, Message>({
    name: "client",
    initial: () => ({ phase: "idle", isReminded: false }),
    actions: {
      asks: {
        enabled: ({ phase }) => phase === "idle",
        run(self, { send }) {
          self.phase = "waiting";
          self.note = note;
          send("server 0", { type: "ask" });
        },
      },
    },
    timers: {
      lease: {
        after: lease,
        enabled: ({ phase }) => phase === "waiting" || phase === "holding",
        run: (self): Client => ({ ...self, phase: "done" }),
      },
      reminder: {
        after: reminder,
        enabled: ({ phase, isReminded }) => !isReminded && (phase === remindsFrom || phase === "holding"),
        run(self, { send }) {
          self.isReminded = true;
          if (sendsNote) send("server 0", { type: "note" });
        },
      },
    },
    on: {
      grant(self) {
        if (self.phase === "waiting") self.phase = "holding";
      },
    },
  });
  const nodes = { server: [server], client: [client, client] };
  const system = actorSystem({ nodes, network: bag({ noop: "consume" }), time: { delay } });
  const oneHolder = always<State>("one-holder", ({ nodes }) =>
    nodes.client.every(({ phase }) => phase === "holding") ? violation("two clients hold it") : undefined,
  );
  return { name: "lease", parameters: {}, system, properties: [oneHolder] };
}

/** Returns the cause that is reported for a lease whose timing has been edited. */
async function causeOf(original: Timing, edits: Partial<Timing>) {
  const model = { ...lease({ ...original, ...edits }), sound: () => lease(original) } as Checkable<State>;
  const { counterexample } = (await check(model, { engine: "explicit" })).properties[0] ?? {};
  if (counterexample === undefined) throw new Error("the edit is no bug");
  const run = replay(model.system, counterexample.initial, counterexample.steps);
  return explainFailure(model, run, "one-holder", counterexample.evidence).cause;
}

const ORIGINAL: Timing = {
  frees: 100,
  lease: 90,
  reminder: 1,
  remindsFrom: "waiting",
  sendsNote: false,
  delay: undefined,
};

describe("of two changed durations", () => {
  test("the one that matters is the cause, although the other comes first", async () => {
    expect(await causeOf(ORIGINAL, { frees: 80, reminder: 200 })).toMatchObject({
      step: 2,
      happened: ["starts the timer frees, which takes 80"],
      expected: ["starts the timer frees, which takes 100"],
      isSufficient: true,
    });
  });

  test("a duration is named even if the same step also changes a field differently", async () => {
    const cause = await causeOf(ORIGINAL, { lease: 110, note: "b" });
    expect(cause?.happened).toEqual(["note: – → b", "starts the timer lease, which takes 110"]);
  });

  test("one that runs from the start can be the cause", async () => {
    const model = leaderLease.configured("ignores-drift");
    const { counterexample } = (await check(model)).properties.find(({ name }) => name === "linearizable") ?? {};
    const { initial = 0, steps = [], evidence = { message: "", details: {} } } = counterexample ?? {};
    expect(explainFailure(model, replay(model.system, initial, steps), "linearizable", evidence).cause).toMatchObject({
      step: 0,
      expected: ["starts the timer lease of server 0, which takes 9310 to 9690"],
      isSufficient: true,
    });
  });

  test("the harmless one is never sufficient", { timeout: 600_000 }, async () => {
    const reminders = fc.integer({ min: 1, max: 30 });
    const timings = fc.record({
      frees: fc.integer({ min: 13, max: 20 }),
      lease: fc.constantFrom<Timing["lease"]>(8, 12, [6, 12]),
      reminder: reminders,
      remindsFrom: fc.constantFrom<Client["phase"]>("waiting", "holding"),
      sendsNote: fc.boolean(),
      delay: fc.constantFrom(undefined, 1, 3),
    });
    const edits = fc.record({ frees: fc.integer({ min: 1, max: 7 }), reminder: reminders });
    let sufficient = 0;
    const blamesOnlyTheServer = fc.property(timings, edits, async (original, edit) => {
      const cause = await causeOf(original, edit);
      if (!cause?.isSufficient) return;
      sufficient++;
      expect(cause.happened).toEqual([`starts the timer frees, which takes ${edit.frees}`]);
    });
    await fc.assert(blamesOnlyTheServer, { seed: 1, numRuns: 15, endOnFailure: true });
    expect(sufficient).toBeGreaterThan(5);
  });
});

test("a changed field that nobody reads is not the cause", async () => {
  type Note = { readonly type: "add"; readonly note: string };
  const counter = (note: string, amount: number): Checkable => {
    const node = defineNode<{ hasSent: boolean; sum: number }, Note>({
      name: "node",
      initial: () => ({ hasSent: false, sum: 0 }),
      actions: {
        ask: {
          enabled: ({ hasSent }, index) => index === 0 && !hasSent,
          run(self, { send }) {
            self.hasSent = true;
            send("node 1", { type: "add", note });
          },
        },
      },
      on: { add: (self) => ({ ...self, sum: self.sum + amount }) },
    });
    const system = actorSystem({ nodes: { node: [node, node] }, network: bag({ noop: "consume" }) });
    const low = always<{ nodes: { node: readonly { sum: number }[] } }>("low", ({ nodes }) =>
      nodes.node.some(({ sum }) => sum > 1) ? violation("too much") : undefined,
    );
    return { name: "counter", parameters: {}, system, properties: [low] } as Checkable;
  };
  const model = { ...counter("b", 2), sound: () => counter("a", 1) } as Checkable;
  const run = replay(model.system, 0, scenario(model.system, "node 0 ask\nnode 0 -> node 1 add").steps);
  const { cause } = explainFailure(model, run, "low", { message: "too much", details: {} });
  expect(cause).toMatchObject({ step: 2, isSufficient: true });
});

describe("a step shows", () => {
  const outcomesIn = (system: Checkable["system"], script: string) =>
    scenario(system, script).steps.map((step) => describeStepOutcome(step).join("; "));

  test("which timers it starts and stops, and when they are due", () => {
    const { system } = lease({ ...ORIGINAL, lease: [60, 90], reminder: 70 });
    expect(outcomesIn(system as Checkable["system"], "client 0 asks\nclient 0 lease\nclient 1 asks")).toEqual([
      "phase: idle → waiting; note: – → a; sends ask to server 0; starts lease (due t=60 to 90); starts reminder (due t=70)",
      "phase: waiting → done; stops reminder",
      "phase: idle → waiting; note: – → a; sends ask to server 0; starts lease (due t=120 to 150); starts reminder (due t=130)",
    ]);
  });

  test.each(["prefix", "subset"] as const)("which writes to a disk of kind %s are unsynced", (unsynced) => {
    const store = defineNode<{ term: number; log: number[] }, never>({
      name: "store",
      initial: () => ({ term: 0, log: [] }),
      durable: ["term", "log"],
      unsynced,
      on: {},
      actions: {
        append: { run: (self) => void self.log.push(1) },
        flush: { run: (_, { sync }: HandlerContext<Message>) => sync() },
      },
    });
    const system = actorSystem({
      nodes: { store: [store] },
      network: bag({ noop: "consume" }),
      faults: { restart: 1 },
    });
    expect(outcomesIn(system as Checkable["system"], "store 0 append\nstore 0 flush")).toEqual([
      "log gains 1; not synced: log",
      "all writes are synced",
    ]);
  });
});

test("a trace names the timers that run from the start", () => {
  const { steps } = scenario(lease({ ...ORIGINAL, remindsFrom: "idle" }).system, "client 0 reminder");
  expect(renderTrace({ mark: "✗", property: "p", model: "lease", ending: "", steps }, FILE_LAYOUT)).toContain(
    "running from the start: reminder (due t=1) at client 0, client 1",
  );
});
