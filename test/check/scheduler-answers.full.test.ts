// Whichever method answers first, the result of a check is complete and is announced once.
import {
  always,
  type Checkable,
  type CheckOptions,
  type Counterexample,
  check,
  eventually,
  possible,
  sometimes,
  violation,
} from "synod";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { DiagramSearch } from "../../src/search/engine/diagrams/search.ts";
import type { Components } from "../search/engine/random-systems.ts";
import { tickingClock } from "../support/clock.ts";
import { times, withTurns } from "./forced-turns.ts";
import { overflow } from "./overflow.ts";
import { allAtNine, DIGITS, inRange, modelOf, neverFull } from "./stopping-points.ts";

const byDiagrams = (model: Checkable<Components>, options: CheckOptions) =>
  withTurns(["explicit", "diagrams"], () => check(model, options));

/** Returns options that interrupt a check as soon as it announces a violation. */
function untilAnnounced(): CheckOptions {
  const stop = new AbortController();
  return { signal: stop.signal, onViolation: () => stop.abort() };
}

describe("when the diagrams answer first", () => {
  test("they end a check that needs no statistics, which keeps the known distances of witnesses", async () => {
    const near = sometimes<Components>("near", (state) => state["counter 1"] === 2);
    const result = await byDiagrams(modelOf(DIGITS, inRange, near, sometimes("far", allAtNine)), { statistics: false });
    expect(result).toMatchObject({ verdict: "held", distinct: 100_000, generated: Number.NaN });
    expect(result.witnesses.map(({ reached, steps }) => [reached, steps])).toEqual([
      [true, 2],
      [true, undefined],
    ]);
  });

  test("by default, the check waits for the statistics", async () => {
    const result = await byDiagrams(modelOf(DIGITS, inRange), {});
    expect(result).toMatchObject({ verdict: "held", generated: 450_001, depth: 46, terminal: 1 });
    expect(result.delays.diagrams).toBeGreaterThan(0);
  });

  test("they decide liveness", async () => {
    const beyond = eventually<Components>("beyond", (state) => state["counter 0"] === 10);
    const result = await byDiagrams(modelOf(DIGITS, eventually("full", allAtNine), beyond), { statistics: false });
    expect(result).toMatchObject({ generated: Number.NaN, properties: [{ status: "held" }, { status: "violated" }] });
  });

  test("a violation of liveness waits for the statistics too", async () => {
    const result = await byDiagrams(
      modelOf(
        DIGITS,
        eventually("never", () => false),
      ),
      {},
    );
    expect(result).toMatchObject({ verdict: "violated", generated: 450_001 });
  });
});

describe("a violation that the diagrams know", () => {
  const KNOWN = { verdict: "violated", properties: [{ status: "violated", isShortest: false }] };

  /** Makes every pause of the diagrams end their turn. */
  function shortenTurns(): void {
    let work = 0;
    const spy = vi.spyOn(DiagramSearch.prototype, "work", "get").mockImplementation(() => (work += 1e5));
    onTestFinished(() => spy.mockRestore());
  }

  test("is reported if the check is interrupted", async () => {
    shortenTurns();
    // On a fast machine, the grace period after the interrupt would suffice for a shortest trace.
    tickingClock(0.1);
    expect(await byDiagrams(modelOf(DIGITS, neverFull), untilAnnounced())).toMatchObject(KNOWN);
  });

  test("is reported if they are dropped for lack of memory, and the explicit search runs out of it too", async () => {
    shortenTurns();
    const rss = vi.spyOn(process.memoryUsage, "rss").mockReturnValue(0);
    onTestFinished(() => rss.mockRestore());
    const onViolation = () => void rss.mockReturnValue(2 ** 41);
    tickingClock(0.1);
    expect(await byDiagrams(modelOf(DIGITS, neverFull), { maxMemory: 2 ** 40, onViolation })).toMatchObject(KNOWN);
  });

  test("does not keep them from deciding the other `possible` properties", async () => {
    shortenTurns();
    const goals = [0, 1].map((at) => possible<Components>(`${at} is low`, (state) => state[`counter ${at}`] === 0));
    const { properties } = await withTurns(["diagrams"], () => check(modelOf(DIGITS, ...goals), { statistics: false }));
    expect(properties.map(({ counterexample }) => counterexample?.steps.length)).toEqual([1, 1]);
  });

  test("is announced with `engine: diagrams` too", async () => {
    tickingClock(10);
    const announced: number[] = [];
    const onViolation = ({ steps }: Counterexample) => void announced.push(steps.length);
    const result = await check(modelOf(DIGITS, neverFull), { engine: "diagrams", onViolation });
    expect(announced).toEqual([45]);
    expect(result.properties[0]).not.toHaveProperty("isShortest");
  });
});

describe("a violation that random runs find", () => {
  const afterSomeLevels = <State>(model: Checkable<State>, options: CheckOptions = {}) =>
    withTurns([...times(3, "explicit"), "random"], () => check(model, options));

  test("is announced once, and ends the check at once if the search cannot reach its length", async () => {
    const announced: Counterexample[] = [];
    let states = 0;
    const result = await afterSomeLevels(overflow(), {
      onViolation: (counterexample) => void announced.push(counterexample),
      onProgress({ distinct }) {
        if (announced.length === 0) states = distinct;
      },
    });
    expect(announced.map(({ steps }) => steps.length)).toEqual([25]);
    expect(result.properties[0]).toMatchObject({ isShortest: false, counterexample: announced[0] });
    expect(result.distinct).toBe(states);
  });

  test("is announced without its needless events", async () => {
    const high = always<Components>("high", (state) => (state["counter 0"] === 60 ? violation("60") : undefined));
    let announced: Counterexample | undefined;
    const onViolation = (counterexample: Counterexample) => {
      announced = counterexample;
    };
    await afterSomeLevels(modelOf(Array(4).fill(99), high), { onViolation });
    expect(announced?.steps).toHaveLength(60);
  });

  test("ends the check at once if it is one of liveness", async () => {
    const beyond = eventually<Components>("beyond", (state) => state["counter 0"] === 10);
    const result = await withTurns(["random"], () => check(modelOf(DIGITS, beyond)));
    expect(result).toMatchObject({ verdict: "violated", distinct: 1 });
  });
});
