/** Models of counters, and tests that stop a check of them while all methods take turns. */
import { always, type Checkable, type CheckOptions, check, type Property, violation } from "synod";
import { expect, test, vi } from "vitest";
import { counters } from "../search/engine/counters.ts";
import type { Components } from "../search/engine/random-systems.ts";
import { tickingClock } from "../support/clock.ts";
import { times, withTurns } from "./forced-turns.ts";

export const modelOf = (ends: readonly number[], ...properties: Property<Components>[]): Checkable<Components> => ({
  name: "counters",
  parameters: {},
  system: counters(ends),
  properties,
});

/** The explicit search needs several turns for these 100,000 states. */
export const DIGITS = [9, 9, 9, 9, 9];

export const allAtNine = (state: Components) => DIGITS.every((_, at) => state[`counter ${at}`] === 9);

export const inRange = always<Components>("in range", (state) =>
  state["counter 0"] === 10 ? violation("10") : undefined,
);

export const neverFull = always<Components>("never full", (state) =>
  allAtNine(state) ? violation("full") : undefined,
);

export const MODELS = [
  ["a sound model", inRange, "held"],
  ["a deep violation", neverFull, "violated"],
] as const;

/** Defines tests that stop a check at evenly spaced points, while all methods take turns. */
export function testStoppingPoints(points: number, property: Property<Components>, verdict: string): void {
  const MAX_MEMORY = 2 ** 40;
  const checked = (options: CheckOptions) =>
    withTurns([...times(3, "explicit", "diagrams", "random"), "diagrams"], () =>
      check(modelOf(DIGITS, property), options),
    );

  test.each(["time", "memory", "interrupted"])("a limit on %s never changes the answer", async (limit) => {
    const readings = tickingClock(0.1);
    expect((await checked({})).verdict).toBe(verdict);
    const ticks = readings();
    const verdicts = new Set<string>();
    for (let point = 0; point < points; point++) {
      vi.restoreAllMocks();
      const stop = new AbortController();
      const at = (ticks * point) / points;
      const now = tickingClock(0.1, (tick) => limit === "interrupted" && tick > at && stop.abort());
      vi.spyOn(process.memoryUsage, "rss").mockImplementation(() => (limit === "memory" && now() > at ? 2 ** 41 : 0));
      const onViolation = vi.fn();
      const time = limit === "time" ? at / 10_000 : Number.POSITIVE_INFINITY;
      const result = await checked({ time, maxMemory: MAX_MEMORY, signal: stop.signal, onViolation });
      verdicts.add(result.verdict);
      if (onViolation.mock.calls.length > 0) expect(result.verdict).toBe("violated");
      if (result.verdict === "held") expect(result.distinct).toBe(100_000);
      if (result.verdict === "inconclusive") expect(result.inconclusive).toEqual({ kind: "limit", limit });
      else expect(result.verdict).toBe(verdict);
    }
    vi.restoreAllMocks();
    expect(verdicts).toContain("inconclusive");
  });
}
