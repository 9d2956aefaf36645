// A model or level that is too large for `recovers` is searched for the other properties, and does not pass.
import {
  actorSystem,
  always,
  bag,
  type CheckOptions,
  type CheckResult,
  check,
  defineNode,
  recovers,
  violation,
} from "synod";
import { expect, onTestFinished, test, vi } from "vitest";
import { DiagramRun } from "../../src/check/diagrams.ts";
import { ExplicitRun } from "../../src/check/explicit.ts";
import { textOf } from "./result-text.ts";

type Counter = { count: number };
type State = { readonly nodes: { readonly node: readonly Counter[] } };

const TOP = 9;

/**
 * Each node counts to nine with messages to itself, so level 0 has ten times as many states with each node.
 * With `mayStall`, the goal is lost once all nodes have overshot.
 */
function counters(size: number, { forbidden = -1, mayStall = false } = {}) {
  const node = defineNode<Counter, { type: "next" }>({
    name: "node",
    initial: () => ({ count: 0 }),
    start: (_, { send, self }) => send(self, { type: "next" }),
    ...(mayStall && {
      actions: {
        overshoot: { enabled: ({ count }: Counter) => count === TOP, run: (state: Counter) => void state.count++ },
      },
    }),
    on: {
      next(state, _, { send, self }) {
        if (++state.count < TOP) send(self, { type: "next" });
      },
    },
  });
  const properties = [
    recovers<State>(
      "progress",
      ({ nodes }) => nodes.node.every(({ count }) => count >= TOP) && nodes.node.some(({ count }) => count === TOP),
    ),
    always<State>("allowed", ({ nodes }) => (nodes.node[0]?.count === forbidden ? violation("forbidden") : undefined)),
  ];
  const system = actorSystem({
    nodes: { node: Array<typeof node>(size).fill(node) },
    network: bag({ noop: "consume" }),
  });
  return { name: "counters", parameters: {}, system, properties };
}

const statusesIn = ({ properties }: CheckResult) => properties.map(({ status }) => status);

/** Returns options that interrupt a check as soon as the other properties are decided. */
function afterOthers(): CheckOptions {
  const stop = new AbortController();
  const spies = [vi.spyOn(ExplicitRun.prototype, "collectFindings"), vi.spyOn(DiagramRun.prototype, "collectFindings")];
  onTestFinished(() => void vi.restoreAllMocks());
  const isDecided = () =>
    spies.some(({ mock }) => mock.results.some(({ type, value }) => type === "return" && !value.stoppedBy));
  return { signal: stop.signal, onProgress: () => isDecided() && stop.abort() };
}

/** Returns options that interrupt a check which has not ended by itself after a few seconds of work. */
function impatient(): CheckOptions {
  const stop = new AbortController();
  return { signal: stop.signal, onProgress: ({ distinct }) => distinct > 100_000 && stop.abort() };
}

test("a search of far too many states ends by itself, with `recovers` sampled and the rest held", async () => {
  const result = await check(counters(10), impatient());
  expect(result).toMatchObject({ verdict: "inconclusive", distinct: 1e10 });
  expect(result.inconclusive).toMatchObject({ kind: "unjudged", properties: ["progress"] });
  expect(result.properties).toMatchObject([{ status: "unknown", isSampled: true }, { status: "held" }]);
  expect(textOf(result).replaceAll(/\s+/g, " ")).toMatch(/progress: only sampled, .* `simulateOnly: true` in its/);
});

test("the sample finds a stall that is too deep for the search", async () => {
  expect(statusesIn(await check(counters(10, { mayStall: true })))[0]).toBe("violated");
});

test("a deep violation of another property ends the check, and is announced once", async () => {
  const model = counters(10);
  const early = always<State>("early", ({ nodes }) =>
    nodes.node.every(({ count }) => count > 2) ? violation("late") : undefined,
  );
  const onViolation = vi.fn();
  const result = await check({ ...model, properties: [...model.properties, early] }, { onViolation });
  expect(statusesIn(result)).toMatchObject({ 0: "unknown", 2: "violated" });
  expect(onViolation).toHaveBeenCalledOnce();
});

test.each(["explicit", "diagrams"] as const)("a limit leaves the other properties held: %s", async (engine) => {
  const result = await check(counters(6), { engine, ...afterOthers() });
  expect(result).toMatchObject({ inconclusive: { kind: "limit" }, distinct: 1e6 });
  expect(statusesIn(result)).toEqual(["unknown", "held"]);
  expect(textOf(result)).toContain("progress was only sampled");
});

test("an interruption of the search for all properties is reported, and the others stay decided", async () => {
  // With less time, the search would be given up as soon as the others are decided, and so before the interruption.
  const result = await check(counters(10), { ...afterOthers(), time: 1e9 });
  expect(result.inconclusive).toEqual({ kind: "limit", limit: "interrupted" });
  expect(result.properties.map(({ status }) => status)).toEqual(["unknown", "held"]);
});
