// `check` runs guided runs beside a search that is no longer small. They can add a violation, and nothing else.
import {
  always,
  type Checkable,
  type CheckOptions,
  check,
  ModelError,
  type Property,
  sometimes,
  violation,
} from "synod";
import { expect, test } from "vitest";
import { times, withTurns } from "./forced-turns.ts";
import { fitsIn, type Log, logOf, overflow } from "./overflow.ts";
import { textOf } from "./result-text.ts";

const timeout = 120_000;

/** By this number of states, the random runs have found what they will find. */
const ENOUGH = 5_000;

const modelOf = (system = logOf(), ...properties: Property<Log>[]): Checkable<Log> => ({
  name: "log",
  parameters: {},
  system,
  properties,
});

/** Checks a model, and interrupts the check as soon as its progress satisfies a condition. */
function checkedUntil(model: Checkable<Log>, isEnough: (...progress: Progress) => unknown, options: CheckOptions = {}) {
  const stop = new AbortController();
  const onProgress = (...progress: Progress) => isEnough(...progress) && stop.abort();
  const checking = () => check(model, { ...options, signal: stop.signal, onProgress });
  // With these turns, the random runs need not wait until the search has proved long.
  return withTurns([...times(20, "explicit", "random"), "explicit"], checking);
}
type Progress = Parameters<NonNullable<CheckOptions["onProgress"]>>;

test("a violation that the search reaches soon afterwards is reported as if it were alone", { timeout }, async () => {
  let wasAhead = false;
  const model = () => overflow({ room: 7 });
  const beside = await checkedUntil(model(), ({ guided }) => {
    wasAhead ||= guided?.hasFound === true;
  });
  const alone = await check(model(), { engine: "explicit" });
  expect(wasAhead).toBe(true);
  expect(beside.properties[0]?.counterexample).toEqual(alone.properties[0]?.counterexample);
  expect(beside.properties[0]).not.toHaveProperty("isShortest");
  expect([beside.distinct, beside.guided]).toEqual([alone.distinct, undefined]);
});

test("an unfinished check counts the witnesses that its random runs have reached", { timeout }, async () => {
  const witnesses = [sometimes<Log>("long", ({ log }) => log.length >= 30), sometimes<Log>("never", () => false)];
  const result = await checkedUntil(modelOf(logOf(), ...witnesses), ({ distinct }) => distinct > ENOUGH);
  expect(result.depth).toBeLessThan(30);
  expect(result).toMatchObject({ verdict: "inconclusive", witnesses: [{ reached: true }, { reached: false }] });
});

test("an interrupt does not drop a violation that guided runs have found", { timeout }, async () => {
  const result = await checkedUntil(overflow(), ({ guided }) => guided?.hasFound);
  expect(result.verdict).toBe("violated");
  expect(result.properties[0]?.counterexample?.steps).toHaveLength(25);
});

test("runs without a failure prove nothing, and the report says how many there were", { timeout }, async () => {
  const result = await checkedUntil(overflow({ room: 40 }), ({ guided }) => guided);
  expect(result.verdict).toBe("inconclusive");
  expect(result.properties[0]?.status).not.toBe("held");
  expect(result.guided?.steps).toBeGreaterThan(0);
  expect(textOf(result)).toMatch(/except by [\d,]+ random runs? \([\d,]+ steps\)/);
});

test.each([{ engine: "explicit" }, { maxDepth: 30 }, { maxStates: 5_000_000 }] as const)(
  "%j turns the guided runs off",
  { timeout },
  async (options) => {
    const result = await checkedUntil(overflow(), ({ distinct }) => distinct > ENOUGH, options);
    expect([result.verdict, result.guided]).toEqual(["inconclusive", undefined]);
  },
);

test("an exception that only guided runs reach is thrown, even after a lemma has failed", { timeout }, async () => {
  const system = logOf((log, command) => {
    if (log.length === 30) throw new Error("out of room");
    return log + command;
  });
  const lemma = always<Log>("lemma", ({ log }) => (log === "a" ? violation("a") : undefined));
  const model = modelOf(system, lemma, fitsIn(40));
  const thrown = await checkedUntil(model, ({ distinct }) => distinct > ENOUGH, { until: ["log-fits"] }).catch(
    (error) => error,
  );
  expect(thrown).toBeInstanceOf(ModelError);
  expect(thrown.message).toContain("out of room");
  expect(thrown.run.steps.length).toBeGreaterThanOrEqual(30);
});

test("a limit reports the violations found so far, even if others were asked for", { timeout }, async () => {
  const never = always<Log>("never-d", ({ log }) => (log.includes("d") ? violation("d") : undefined));
  const model = modelOf(logOf(), fitsIn(24), never);
  const result = await checkedUntil(model, ({ guided }) => guided && guided.runs > 2, { until: ["never-d"] });
  expect(result.properties.map(({ status }) => status === "violated")).toEqual([true, false]);
});
