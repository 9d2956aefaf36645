// The first complete answer ends a check, whichever method has it, and no limit loses a violation.
import { type Checkable, type CheckOptions, check, sometimes } from "synod";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { DiagramSearch } from "../../src/search/engine/diagrams/search.ts";
import type { Components } from "../search/engine/random-systems.ts";
import { tickingClock } from "../support/clock.ts";
import { withTurns } from "./forced-turns.ts";
import { DIGITS, inRange, MODELS, modelOf, neverFull, testStoppingPoints } from "./stopping-points.ts";

const byDiagrams = (model: Checkable<Components>, options: CheckOptions) =>
  withTurns(["explicit", "diagrams"], () => check(model, options));

describe("when the diagrams answer first", () => {
  test("it does not wait for statistics of more states than fit in memory", async () => {
    const result = await byDiagrams(modelOf(Array(12).fill(9), inRange), {});
    expect(result).toMatchObject({ verdict: "held", distinct: 1e12, generated: Number.NaN });
  });

  test("they ignore the exceptions of a witness that the explicit search has reached", async () => {
    const reached = sometimes<Components>("reached", (state) => {
      if (state["counter 0"] === 0 && state["counter 1"] !== 0) throw new Error("boom");
      return state["counter 0"] !== 0;
    });
    const result = await byDiagrams(modelOf(DIGITS, inRange, reached), { statistics: false });
    expect(result).toMatchObject({ verdict: "held", generated: Number.NaN });
  });

  test("their shortest trace ends the check", async () => {
    const result = await withTurns(["diagrams"], () =>
      check(modelOf(Array(12).fill(9), neverFull), { statistics: false }),
    );
    expect(result.properties[0]?.counterexample?.steps).toHaveLength(45);
    expect(result.properties[0]).not.toHaveProperty("isShortest");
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

  test("is reported before it is announced, even if the explicit search has checked more states", async () => {
    shortenTurns();
    tickingClock(0);
    const stop = new AbortController();
    // Pretends that the diagrams found the violation among their first states.
    const { run } = DiagramSearch.prototype;
    const spy = vi.spyOn(DiagramSearch.prototype, "run");
    spy.mockImplementation(function (this: DiagramSearch<Components>, ...args) {
      run.apply(this, args);
      if (!this.knowsViolation) return;
      this.checked = 1n;
      stop.abort();
    });
    onTestFinished(() => spy.mockRestore());
    expect(await byDiagrams(modelOf(DIGITS, neverFull), { signal: stop.signal })).toMatchObject(KNOWN);
  });
});

describe.each(MODELS)("with all methods taking turns on %s", (_, property, verdict) => {
  testStoppingPoints(4, property, verdict);
});
