// An engine, a cache or a derived value may change how long an answer takes, but never the answer.
import {
  type Action,
  actorSystem,
  always,
  bag,
  check,
  defineNode,
  derived,
  eventually,
  possible,
  simulate,
  sometimes,
  step,
  transitionSystem,
  violation,
} from "synod";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { DiagramSearch } from "../../../src/search/engine/diagrams/search.ts";
import { resolveLimits } from "../../../src/search/engine/limits.ts";
import { modelOf } from "../../support/model-of.ts";
import { counters } from "./counters.ts";
import type { Components } from "./random-systems.ts";

function boom(): never {
  throw new Error("boom");
}

const halfOf = derived((count: unknown) => Math.ceil(Number(count) / 2));
/** The second step changes the counter, but not its half. */
const halfGrows = step<Components>("half grows", (before, after) =>
  halfOf(after, "counter 0") > halfOf(before, "counter 0") ? undefined : violation("it has not grown"),
);

type Votes = { readonly round: number; readonly slot: number; readonly votes: ReadonlySet<string> };

const voting = () =>
  transitionSystem<Votes>({
    initial: { round: 0, slot: 0, votes: new Set() },
    actions: [
      { name: "round", reads: ["round"], next: ({ round }) => (round < 30 ? { round: round + 1 } : undefined) },
      { name: "slot", reads: ["slot"], next: ({ slot }) => (slot < 30 ? { slot: slot + 1 } : undefined) },
      {
        name: "vote",
        reads: ["votes"],
        next: ({ votes }) => (votes.size === 0 ? { votes: new Set(["a", "b"]) } : undefined),
      },
    ],
  });

describe.each(["explicit", "diagrams"] as const)("with the %s engine", (engine) => {
  test("a step that changes only the source of a derived value does not stutter", async () => {
    const { properties } = await check(modelOf(counters([9]), halfGrows), { engine });
    expect(properties[0]?.counterexample?.steps).toHaveLength(2);
  });

  test("the two ends of a step do not share a derived object", async () => {
    const boxOf = derived((_: unknown) => ["box"]);
    const same = step<Components>("same", (before, after) =>
      boxOf(before, "counter 0") === boxOf(after, "counter 0") ? undefined : violation("another object"),
    );
    expect(await check(modelOf(counters([9]), same), { engine })).toMatchObject({ verdict: "violated" });
  });

  test("a property that depends on order in one state of thousands is refused", async () => {
    const aIsFirst = always<Votes>("a is first", (state) =>
      state.round === 30 && state.slot === 30 && [...state.votes][0] === "b" ? violation("b is first") : undefined,
    );
    await expect(check(modelOf(voting(), aIsFirst), { engine })).rejects.toMatchObject({ code: "SYN013" });
  });

  test("the order audit covers what a property reads only in another order", async () => {
    const late = always<Votes>("late", (state) =>
      [...state.votes][0] === "b" && state.round === 30 && state.slot === 30 ? violation("b is first") : undefined,
    );
    await expect(check(modelOf(voting(), late), { engine })).rejects.toMatchObject({ code: "SYN013" });
  });

  const witness = (throwsAt: number, holdsAt: number) =>
    sometimes<Components>("witness", (state) => {
      if (state["counter 0"] === throwsAt) throw new Error("no such entry");
      return state["counter 0"] === holdsAt && state["counter 1"] === 3;
    });

  test("a derived Set does not hide that a property depends on order", async () => {
    const copyOf = derived((votes: ReadonlySet<string>) => new Set(votes));
    const first = always<Votes>("a is first", (state) =>
      [...copyOf(state, "votes")][0] === "b" ? violation("b is first") : undefined,
    );
    await expect(check(modelOf(voting(), first), { engine })).rejects.toMatchObject({ code: "SYN013" });
  });

  test("a property that is violated may throw afterwards, while the search goes on", async () => {
    const early = always<Components>("early", (state) => {
      if (state["counter 0"] === 1) return violation("the first counter has moved");
      return state["counter 1"] === 1 && state["counter 0"] === 0 ? boom() : undefined;
    });
    const late = always<Components>("late", (state) =>
      state["counter 0"] === 80 && state["counter 1"] === 80 ? violation("both are full") : undefined,
    );
    const { properties } = await check(modelOf(counters([80, 80]), early, late), { engine, until: ["late"] });
    expect(properties.map(({ status }) => status)).toEqual(["violated", "violated"]);
  });

  test("a witness is not evaluated in the states after the one that satisfies it", async () => {
    type Jobs = { readonly paused: boolean; readonly queue: readonly number[] };
    const system = transitionSystem<Jobs>({
      initial: { paused: false, queue: [1, 2] },
      actions: [
        { name: "pause", reads: ["paused"], next: ({ paused }) => (paused ? undefined : { paused: true }) },
        {
          name: "take",
          reads: ["queue"],
          next: ({ queue }) => (queue.length > 0 ? { queue: queue.slice(1) } : undefined),
        },
      ],
    });
    const pausedEarly = sometimes<Jobs>("paused early", ({ paused, queue }) => (queue[0] ?? boom()) === 1 && paused);
    expect((await check(modelOf(system, pausedEarly), { engine })).verdict).toBe("held");
  });

  test("a witness that would throw after it is reached does not", async () => {
    const result = await check(modelOf(counters([9, 3]), witness(8, 2)), { engine });
    expect(result).toMatchObject({ verdict: "held", distinct: 40, witnesses: [{ reached: true }] });
  });

  test.each([
    ["is never reached", 2, 10],
    ["does so in the initial state", 0, 2],
    ["is reached only later", 2, 0],
  ])("a witness that throws and %s is an error with a trace", async (_, throwsAt, holdsAt) => {
    const checking = check(modelOf(counters([9, 3]), witness(throwsAt, holdsAt)), { engine });
    await expect(checking).rejects.toMatchObject({ code: "SYN016", run: { steps: { length: throwsAt } } });
  });
});

test("random runs see a step that changes only the source of a derived value", async () => {
  const { failures } = await simulate(modelOf(counters([9]), halfGrows), { runs: 1, seed: 1 });
  expect(failures[0]?.counterexample.steps).toHaveLength(2);
});

test("a derived part of the state keeps its identity in long random runs", async () => {
  type Log = { readonly log: readonly { readonly term: number }[]; readonly nonce: number };
  const system = transitionSystem<Log>({
    initial: { log: [{ term: 1 }], nonce: 1 },
    actions: [
      {
        name: "resend",
        reads: ["log", "nonce"],
        next: ({ nonce }) => ({ log: [{ term: 1 }, { term: -nonce }], nonce: (nonce * 31 + 7) % 1_000_003 }),
      },
      { name: "tick", reads: ["nonce"], next: ({ nonce }) => ({ nonce: (nonce * 17 + 1) % 1_000_003 }) },
    ],
  });
  const newestIn = derived((log: Log["log"]) => log.reduce((one, other) => (other.term > one.term ? other : one)));
  const isFirst = always<Log>("newest is first", (state) =>
    state.log.indexOf(newestIn(state, "log")) === 0 ? undefined : violation("it is not"),
  );
  expect(await simulate(modelOf(system, isFirst), { runs: 10, seed: 1 })).toMatchObject({
    failures: [],
  });
});

test("a limit does not turn a violation into an exception that comes after it", async () => {
  const system = transitionSystem<{ x: number; y: number }>({
    initial: { x: 0, y: 0 },
    actions: [
      { name: "x", reads: ["x"], next: ({ x }) => ({ x: x + 1 }) },
      { name: "y", reads: ["y"], next: ({ y }) => (y === 1 ? boom() : { y: y + 1 }) },
    ],
  });
  const small = always<{ x: number }>("small", ({ x }) => (x === 2 ? violation("x is 2") : undefined));
  expect((await check(modelOf(system, small), { engine: "explicit" })).verdict).toBe("violated");
  expect((await check(modelOf(system, small), { maxStates: 3 })).verdict).toBe("inconclusive");
});

describe("decision diagrams", () => {
  function wide(levels: number) {
    const names = Array.from({ length: levels }, (_, at) => `c${at}`);
    const last = `c${levels - 1}`;
    return transitionSystem<Record<string, number>>({
      initial: Object.fromEntries(names.map((name) => [name, 0])),
      actions: [{ name: "set", reads: ["c0", last], next: () => ({ c0: 1, [last]: 1 }) }],
    });
  }

  // The smaller model overflows the stack, and the larger one is refused beforehand.
  test.each([9_500, 12_000])("refuse a model with %d levels, which the stack cannot hold", async (levels) => {
    const message = expect.stringContaining(`${levels.toLocaleString("en")} levels`);
    await expect(check(modelOf(wide(levels)), { engine: "diagrams" })).rejects.toMatchObject({
      code: "SYN015",
      message,
    });
  });

  test("report a shallow violation in a model with too many levels", async () => {
    const zero = always<Record<string, number>>("zero", ({ c0 }) => (c0 === 0 ? undefined : violation("it is set")));
    expect((await check(modelOf(wide(10_001), zero), { engine: "diagrams" })).verdict).toBe("violated");
  });

  test("keep a violation that the layers have found at the time limit", async () => {
    // A step that spans all levels makes tracing the run costly enough for the limits to be checked.
    const back: Action<Components> = {
      name: "back",
      reads: ["counter 0", "counter 5"],
      next: ({ "counter 0": first, "counter 5": last }) =>
        first === 0 || last === 0 ? undefined : { "counter 0": Number(first) - 1, "counter 5": Number(last) - 1 },
    };
    // The clock then stands still, so that the grace period does not end on a slow machine.
    const late = performance.now() + 1e6;
    const deep = always<Components>("deep", (state) => {
      if (Object.keys(state).some((name) => state[name] !== 15)) return undefined;
      performance.now = () => late;
      return violation("all are 15");
    });
    onTestFinished(() => void Reflect.deleteProperty(performance, "now"));
    const result = await check(modelOf(counters([20, 20, 20, 20, 20, 20], [back]), deep), {
      engine: "diagrams",
      maxDepth: 99,
      time: 500,
    });
    expect(result.properties[0]?.counterexample?.steps).toHaveLength(90);
  });

  test("do not take a pass from the explicit search of the first states, which skips liveness", async () => {
    const evaluated = new Set<unknown>();
    const once = always<Components>("once", ({ "counter 0": count }) => {
      if (count === 3 && evaluated.has(count)) boom();
      evaluated.add(count);
      return undefined;
    });
    const never = eventually<Components>("never", () => false);
    const checking = check(modelOf(counters([3]), once, never), { engine: "diagrams" });
    await expect(checking).rejects.toMatchObject({ code: "SYN016" });
  });

  test("check the time limit before each evaluation of a property", async () => {
    let now = performance.now();
    const clock = vi.spyOn(performance, "now").mockImplementation(() => now);
    onTestFinished(() => clock.mockRestore());
    const slow = always<Components>("slow", (state) => {
      now += 1000;
      return Number(state["counter 0"]) + Number(state["counter 1"]) < 0 ? violation("negative") : undefined;
    });
    const result = await check(modelOf(counters([100, 100]), slow), { engine: "diagrams", time: 3 });
    expect(result.inconclusive).toEqual({ kind: "limit", limit: "time" });
    expect(result.properties[0]?.evaluations).toBeLessThan(6);
  });

  test("find a shallow bug in a model whose values grow exponentially", async () => {
    const peer = defineNode<{ log: number[] }, { type: "sync"; log: number[] }>({
      name: "peer",
      initial: (index) => ({ log: [index] }),
      start(self, { index, send }) {
        if (index === 0) send("peer 1", { type: "sync", log: [...self.log] });
      },
      on: {
        sync(self, { log }, { from, send }) {
          if (log.length > 200_000) sawHugeLog = true;
          if (sawHugeLog) return;
          self.log = [...self.log, ...log];
          send(from, { type: "sync", log: [...self.log] });
        },
      },
    });
    let sawHugeLog = false;
    const system = actorSystem({ nodes: { peer: [peer, peer] }, network: bag({ noop: "consume" }) });
    const short = always<ReturnType<typeof system.state>>("short", ({ nodes }) =>
      nodes.peer.some(({ log }) => log.length > 2) ? violation("too long") : undefined,
    );
    const { properties } = await check(modelOf(system, short), { engine: "diagrams" });
    expect(properties[0]?.counterexample?.steps).toHaveLength(2);
    expect(sawHugeLog).toBe(false);
  });

  test("keep the violation of a goal when they are stopped before they have a shortest run", () => {
    const goal = possible<Components>("goal", (state) => Number(state["counter 0"]) < 90);
    const search = new DiagramSearch(counters([99]), [goal], { limits: resolveLimits(), workForShortest: () => 0 });
    search.run(Number.POSITIVE_INFINITY);
    expect(search.decided.get(goal)).toMatchObject({ isShortest: false });
  });
});
