// The passes overlap, so on most models one makes up for another. These tests isolate them.
import {
  always,
  type Checkable,
  endsOnlyWhen,
  eventually,
  type Property,
  shrink,
  transitionSystem,
  violation,
} from "synod";
import { expect, test } from "vitest";
import { WorkAllowance } from "../../../src/base/allowance.ts";
import { CandidateRunner } from "../../../src/random/shrink/candidate-runner.ts";
import { generateCandidates } from "../../../src/random/shrink/candidates.ts";
import { sortCausally } from "../../../src/random/shrink/causal-order.ts";
import { shrinkRun } from "../../../src/random/shrink/shrink.ts";
import type { TraceStep } from "../../support/steps.ts";
import { blinking, runOf } from "./blinking.ts";

interface State {
  readonly word: string;
}

/** Each action appends its letter to a word, if the result is allowed. */
function spelling(letters: string, isAllowed: (word: string) => boolean, ...properties: Property<State>[]) {
  const actions = [...letters].map((name) => ({
    name,
    reads: ["word"] as const,
    next: ({ word }: State) => (isAllowed(word + name) ? { word: word + name } : undefined),
  }));
  const system = transitionSystem<State>({ initial: { word: "" }, actions });
  return { name: "spelling", parameters: {}, system, properties } satisfies Checkable<State>;
}

const anyWord = () => true;
const avoiding = (name: string, ...words: string[]) =>
  always<State>(name, ({ word }) => (words.includes(word) ? violation(`it spells ${word}`) : undefined));

const stepsOf = (word: string): TraceStep[] =>
  [...word].map((action) => ({ event: { kind: "action", action, args: {} }, choice: 0 }));
const failureOf = (property: string, word: string) => ({ property, initial: 0, steps: stepsOf(word) });
const wordOf = (run: { readonly steps: readonly TraceStep[] } | undefined) =>
  run?.steps.map(({ event }) => (event.kind === "action" ? event.action : "")).join("");

/** The only complete runs are `abc` and `de`, so removing events cannot turn one into the other. */
const twoRoutes = (...properties: Property<State>[]) =>
  spelling("abcde", (word) => "abc".startsWith(word) || "de".startsWith(word), ...properties);

test("the search finds a violation that is just one step shorter", async () => {
  const shrunk = await shrink(twoRoutes(avoiding("safe", "abc", "de")), failureOf("safe", "abc"));
  expect([wordOf(shrunk), shrunk?.isShortest]).toEqual(["de", true]);
});

test("the search finds a deadlock that is just one step shorter", async () => {
  const shrunk = await shrink(twoRoutes(endsOnlyWhen<State>("goes-on", () => false)), failureOf("goes-on", "abc"));
  expect([wordOf(shrunk), shrunk?.isShortest]).toEqual(["de", true]);
});

test("a violation of a liveness property is not marked as shortest", async () => {
  const shrunk = await shrink(twoRoutes(eventually<State>("arrives", () => false)), failureOf("arrives", "abc"));
  expect(shrunk?.isShortest).toBe(false);
});

test("a shorter run that violates only another property is rejected", async () => {
  const model = twoRoutes(avoiding("other", "a", "d"), avoiding("safe", "abc"));
  expect(await shrink(model, failureOf("safe", "abc")).then(wordOf, String)).toBe("abc");
});

test("random variations replace two events with another one", async () => {
  const model = spelling("abcx", anyWord, avoiding("safe", "abc", "ax"));
  const effort = { maxStates: 1, allowance: new WorkAllowance(25_000) };
  expect(wordOf(await shrinkRun(model, failureOf("safe", "abc"), effort))).toBe("ax");
});

// The letters also occur in the shortest run, so that removing all events of a kind does not help.
test.each([
  ["a single event", "abcadefg"],
  ["two events that are far apart", "aebcdefbg"],
])("delta debugging removes %s", async (_, long) => {
  const model = spelling("abcdefg", anyWord, avoiding("safe", long, "abcdefg"));
  expect(wordOf(await shrinkRun(model, failureOf("safe", long), { isQuick: true, maxStates: 1 }))).toBe("abcdefg");
});

test("the causal order keeps an order that the violation needs", () => {
  const safe = avoiding("safe", "ba");
  const runs = new CandidateRunner(spelling("ab", anyWord).system, [safe], 0);
  const { steps = [] } = runs.run(runs.internSteps(stepsOf("ba"))) ?? {};
  expect(wordOf({ steps: sortCausally(runs, steps) })).toBe("ba");
});

test("the first candidate for a test's own predicate has no detours", () => {
  const { steps } = runOf(3, ["blink", "blink", "count"]);
  const [first] = generateCandidates(blinking(10), { initial: 0, steps, violated: undefined });
  expect(wordOf(first)).toBe("countcountcount");
});
