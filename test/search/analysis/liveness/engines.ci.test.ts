// Both engines decide liveness alike. Each rule by which the diagrams discard steps or states has its boundary here.
import {
  actorSystem,
  bag,
  type Checkable,
  type CheckOptions,
  check,
  defineNode,
  eventually,
  leadsTo,
  ModelError,
} from "synod";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { FairStates } from "../../../../src/search/engine/diagrams/liveness/fair-states.ts";
import { withTurns } from "../../../check/forced-turns.ts";
import { inRange } from "../../../check/stopping-points.ts";
import { modelOf } from "../../../support/model-of.ts";
import { counters } from "../../engine/counters.ts";
import type { Components } from "../../engine/random-systems.ts";
import { type Arrow, FAIRNESS, type Graph, modelOf as modelOfGraph } from "./graphs.ts";
import { knownGraphs } from "./known-graphs.ts";

const GOAL = 9;
const reaching = (...steps: readonly Arrow[]): Graph => ({ promise: "eventually", goal: [GOAL], steps });
const RING: readonly Arrow[] = [
  [0, "turn", 1],
  [1, "turn", 2],
  [2, "turn", 0],
];

type Worker = { count: number };
type Run = NonNullable<Parameters<typeof defineNode<Worker, { type: "ping" }>>[0]["timers"]>[string]["run"];

/** One node whose timer must raise its count to 2. */
function working(run: Run, upTo: readonly string[] = []) {
  const worker = defineNode<Worker, { type: "ping" }>({
    name: "worker",
    initial: () => ({ count: 0 }),
    timers: { work: { enabled: ({ count }) => count < 2, run } },
    on: { ping: (_, message, { self, send }) => send(self, message) },
  });
  const system = actorSystem({ nodes: { worker: [worker] }, network: bag({ noop: "consume" }) });
  return modelOf(
    system,
    eventually("done", ({ nodes }) => nodes.worker[0]?.count === 2, { upTo }),
  );
}

/** Two nodes that return one message to each other, and never reach the goal. */
function rally(observers = {}) {
  const player = defineNode<object, { type: "ball" }, "hit">({
    name: "player",
    initial: () => ({}),
    start(_, { self, send }) {
      if (self === "player 0") send("player 1", { type: "ball" });
    },
    on: {
      ball(_, ball, { from, send, record }) {
        record("hit");
        send(from, ball);
      },
    },
  });
  const system = actorSystem({ nodes: { player: [player, player] }, network: bag({ noop: "consume" }), observers });
  return modelOf(
    system,
    eventually("won", () => false),
  );
}

describe.each(["explicit", "diagrams"] as const)("with the engine %s", (engine) => {
  const resultOf = async <State>(model: Checkable<State>) => (await check(model, { engine })).properties[0];

  test("a cycle of several steps is a violation", async () => {
    expect(await resultOf(modelOfGraph(reaching(...RING), "weak"))).toMatchObject({
      counterexample: { loop: 0, steps: { length: 3 } },
    });
  });

  test("a run may end where only unfair steps are enabled", async () => {
    const graph = { ...reaching([0, "start", 1], [1, "finish", GOAL]), free: ["finish"] };
    expect(await resultOf(modelOfGraph(graph, "weak"))).toMatchObject({ counterexample: { loop: 1 } });
  });

  test("weak fairness lets a loop neglect a step that is disabled somewhere on it", async () => {
    const graph = reaching(...RING, [0, "finish", GOAL], [1, "finish", GOAL]);
    expect(await resultOf(modelOfGraph(graph, "weak"))).toMatchObject({ status: "violated" });
    expect(await resultOf(modelOfGraph(graph, "strong"))).toMatchObject({ status: "held" });
  });

  test("strong fairness allows a smaller loop in which the step is never enabled", async () => {
    const graph = reaching(...RING, [1, "turn", 0], [2, "finish", GOAL]);
    expect(await resultOf(modelOfGraph(graph, "strong"))).toMatchObject({ counterexample: { steps: { length: 2 } } });
  });

  test("a loop that loses a persistent goal may pass through it", async () => {
    const graph: Graph = { promise: "eventuallyAlways", goal: [1, 2], steps: RING };
    expect(await resultOf(modelOfGraph(graph, "weak"))).toMatchObject({ status: "violated" });
  });

  test("only the states after a trigger must lead to the goal", async () => {
    const steps: Arrow[] = [
      [0, "ask", 1],
      [1, "serve", GOAL],
      [0, "stray", 2],
      [2, "stray", 3],
      [3, "stray", 4],
    ];
    const from = (trigger: number) =>
      modelOfGraph({ promise: "leadsTo", from: [trigger], goal: [GOAL], steps }, "weak");
    expect(await resultOf(from(1))).toMatchObject({ status: "held" });
    expect(await resultOf(from(2))).toMatchObject({ counterexample: { loop: 3 } });
  });

  test("a pass lists every strongly fair step that it needs", async () => {
    const loops = [1, 2].flatMap((side): Arrow[] => [
      [0, "turn", side],
      [side, "turn", 0],
      [side, `leave ${side}`, GOAL],
    ]);
    const result = await resultOf(modelOfGraph(reaching(...loops), "strong"));
    expect(result).toMatchObject({ status: "held", restsOn: ["leave 1", "leave 2", "turn"] });
  });

  test("a pass lists the steps that keep a run from ending", async () => {
    const result = await resultOf(modelOfGraph(reaching([0, "start", 1], [1, "finish", GOAL]), "weak"));
    expect(result).toMatchObject({ status: "held", restsOn: ["finish", "start"] });
  });

  test("a handler may forever choose an option that changes nothing", async () => {
    const model = working((self, { choose }) => {
      self.count += choose([0, 1]);
    });
    expect(await resultOf(model)).toMatchObject({ counterexample: { loop: 0 } });
  });

  test("a run may end with a message whose delivery only sends it again", async () => {
    const model = working((self, { self: address, send }) => {
      self.count = 3;
      send(address, { type: "ping" });
    });
    expect(await resultOf(model)).toMatchObject({ counterexample: { loop: 1 } });
  });

  test("two nodes may pass a message back and forth forever", async () => {
    expect(await resultOf(rally())).toMatchObject({ status: "violated" });
  });

  test("an observer that changes only at first does not rule out a loop", async () => {
    expect(
      await resultOf(rally({ hits: { initial: 0, observe: (hits: number) => Math.min(hits + 1, 2) } })),
    ).toMatchObject({
      counterexample: { loop: 2, steps: { length: 4 } },
    });
  });

  test("a bound leaves the goal undecided, and `upTo` cannot stand in for it", async () => {
    const run: Run = (self, { reached }) => {
      if (self.count++ === 1) reached("count");
    };
    expect(await resultOf(working(run))).toMatchObject({ status: "unknown", cutOff: { bounds: ["count"], steps: 1 } });
    expect(await resultOf(working(run, ["count"]))).toMatchObject({
      status: "unknown",
      saysNothing: expect.stringContaining("every run would reach the bound count"),
    });
  });

  test("a pass with an exemption counts if some run needs its step into the goal", async () => {
    const { system } = modelOfGraph({ ...reaching([0, "finish", GOAL], [0, "crash", 1]), free: ["crash"] }, "weak");
    const done = eventually<{ at: number }>("done", ({ at }) => at === GOAL, { unless: ({ at }) => at === 1 });
    expect(await resultOf(modelOf(system, done))).toMatchObject({ status: "held" });
  });

  test.each([0, 2])("a trigger that matters need not be defined in the goal state %i", async (undefinedAt) => {
    const isAsked = (state: Components) => {
      if (state["counter 0"] === undefinedAt) throw new Error("boom");
      return true;
    };
    const served = leadsTo<Components>("served", isAsked, (state) => state["counter 0"] !== 1);
    expect(await resultOf(modelOf(counters([2]), served))).toMatchObject({ status: "held" });
  });

  test("a goal that remembers having been true is refused", async () => {
    let hasBeenTrue = false;
    const latch = eventually<Components>("latch", (state) => {
      if (state["counter 0"] !== 0) hasBeenTrue = true;
      return hasBeenTrue;
    });
    await expect(resultOf(modelOf(counters([20]), latch))).rejects.toMatchObject({ code: "SYN013" });
  });

  test("an exception in a trigger has a trace", async () => {
    const isAsked = (state: Components) => {
      if (state["counter 0"] === 2) throw new Error("boom");
      return true;
    };
    const served = leadsTo<Components>("served", isAsked, (state) => state["counter 0"] === 3);
    await expect(resultOf(modelOf(counters([3]), served))).rejects.toBeInstanceOf(ModelError);
  });
});

test.each(knownGraphs)("diagrams give the known verdicts on the graph: $name", async (graph) => {
  for (const fairness of FAIRNESS) {
    const { properties } = await check(modelOfGraph(graph, fairness), { engine: "diagrams" });
    expect(properties[0]?.status, fairness).toBe(graph.keptIf.includes(fairness) ? "held" : "violated");
  }
});

describe.each<[string, CheckOptions]>([
  ["alone", { engine: "diagrams" }],
  ["in turns", { statistics: false }],
])("while diagrams that run %s decide liveness", (_, options) => {
  test.each(["time", "memory", "interrupted"])("the limit %s leaves only that undecided", async (limit) => {
    const stop = new AbortController();
    const { prune } = FairStates.prototype;
    onTestFinished(() => void vi.restoreAllMocks());
    vi.spyOn(FairStates.prototype, "prune").mockImplementationOnce(function (this: FairStates) {
      // A clock that leaps ends every time slice, and makes every poll read the memory.
      let now = performance.now();
      vi.spyOn(performance, "now").mockImplementation(() => (now += limit === "time" ? 1e10 : 1000));
      if (limit === "memory") vi.spyOn(process.memoryUsage, "rss").mockReturnValue(2 ** 41);
      if (limit === "interrupted") stop.abort();
      return prune.call(this);
    });
    const full = eventually<Components>("full", (state) => state["counter 0"] === 9);
    const model = modelOf(counters(Array(12).fill(9)), inRange, full);
    const limits = { time: 1e6, maxMemory: 2 ** 40, signal: stop.signal };
    expect(await withTurns(["diagrams"], () => check(model, { ...options, ...limits }))).toMatchObject({
      inconclusive: { kind: "limit", limit },
      properties: [{ status: "held" }, { status: "unknown" }],
    });
  });
});
