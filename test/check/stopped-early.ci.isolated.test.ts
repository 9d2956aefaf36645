// Wherever a search is stopped, its report on the part that it explored must be accurate.
import { totalmem } from "node:os";
import * as fc from "fast-check";
import {
  always,
  type Checkable,
  type CheckOptions,
  type CheckResult,
  check,
  type Property,
  type System,
  sometimes,
  transitionSystem,
  violation,
} from "synod";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { getLargestGrowth, growArray } from "../../src/search/engine/memory.ts";
import { counters } from "../search/engine/counters.ts";
import type { Components } from "../search/engine/random-systems.ts";
import { ExplicitSearch, resolveLimits } from "../support/search.ts";

/** 10,000 states, 37 deep. */
const system = counters([9, 9, 9, 9]);
const total = (state: Components) => Object.values(state).reduce((sum: number, each) => sum + (each as number), 0);

const never = (sum: number) =>
  always<Components>(`the total is not ${sum}`, (state) => (total(state) === sum ? violation("it is") : undefined));

function checked(
  options: CheckOptions,
  properties: readonly Property<Components>[] = [never(99)],
): Promise<CheckResult> {
  return check({ name: "counters", parameters: {}, system, properties }, options);
}

/** Runs a check that continues past all violations. */
function exhaustively<State>(model: Omit<Checkable<State>, "name" | "parameters">, options: CheckOptions) {
  return check({ name: "model", parameters: {}, expect: { violates: "what never happens" }, ...model }, options);
}

describe("a limit", () => {
  test.each<[string, CheckOptions, string]>([
    ["on states", { maxStates: 5000 }, "states"],
    ["on depth", { maxDepth: 20 }, "depth"],
    ["on time", { time: 0 }, "time"],
    ["on memory that is already exceeded", { maxMemory: 2 ** 20 }, "memory"],
  ])("%s makes the result inconclusive and reports the partial counts", async (_, options, limit) => {
    const result = await checked(options);
    expect(result).toMatchObject({
      verdict: "inconclusive",
      inconclusive: { kind: "limit", limit },
      asExpected: false,
    });
    expect(result.properties).toMatchObject([{ status: "unknown" }]);
    expect(result.distinct).toBeGreaterThan(0);
    expect(result.distinct).toBeLessThan(10_000);
    expect(result.frontier).toBeGreaterThan(0);
  });

  test("on time is enforced promptly even if steps are slow", async () => {
    let now = 0;
    const clock = vi.spyOn(performance, "now").mockImplementation(() => now);
    onTestFinished(() => clock.mockRestore());
    const next = ({ at }: { readonly at: number }) => {
      now += 2;
      return at < 1500 ? { at: at + 1 } : undefined;
    };
    const slow = transitionSystem({ initial: { at: 0 }, actions: [{ name: "on", reads: ["at"], next }] });
    const result = await check({ name: "slow", parameters: {}, system: slow, properties: [] }, { time: 0.01 });
    expect(result).toMatchObject({ inconclusive: { kind: "limit", limit: "time" } });
    expect(result.distinct).toBeLessThan(100);
  });

  test("on time also stops the final audit, so no property is reported as held", async () => {
    let now = 0;
    let isSearched = false;
    const next = ({ at }: { readonly at: number }) => {
      if (isSearched) now += 1000;
      return at < 50 ? { at: at + 1 } : undefined;
    };
    const slow = transitionSystem({ initial: { at: 0 }, actions: [{ name: "on", reads: ["at"], next }] });
    const clock = vi.spyOn(performance, "now").mockImplementation(() => now);
    onTestFinished(() => clock.mockRestore());
    const onProgress = () => {
      isSearched = true;
    };
    const result = await check({ name: "slow", parameters: {}, system: slow, properties: [] }, { time: 5, onProgress });
    expect(result).toMatchObject({ inconclusive: { kind: "limit", limit: "time" } });
    expect(result.seconds).toBeLessThan(10);
  });

  test("on memory leaves room for the largest table to grow", async () => {
    // The table is never written to, so it does not use physical memory yet.
    const table = growArray(new Int32Array(0), 2 ** 26);
    const result = await checked({ maxMemory: process.memoryUsage.rss() + table.byteLength / 2 });
    expect(result).toMatchObject({ inconclusive: { kind: "limit", limit: "memory" } });
    expect(getLargestGrowth()).toBeGreaterThanOrEqual(table.byteLength);
  });

  test("has no effect if it is not reached", async () => {
    const result = await checked({ maxStates: 10_001, maxDepth: 37, time: 1000, maxMemory: 2 ** 32 });
    expect(result).toMatchObject({ verdict: "held", distinct: 10_000, depth: 37, frontier: 0 });
    expect(result).not.toHaveProperty("inconclusive");
  });

  test("is not reported if a violation was found first", async () => {
    const result = await checked({ maxDepth: 25 }, [never(20)]);
    expect(result).toMatchObject({ verdict: "violated", properties: [{ status: "violated" }] });
    expect(result).not.toHaveProperty("inconclusive");
  });
});

test("a space with exactly maxStates states is explored completely", async () => {
  expect(await checked({ maxStates: 10_000 })).toMatchObject({ verdict: "held", distinct: 10_000 });
});

test("never counts or checks more than maxStates states", async () => {
  const last = sometimes<Components>("the last state", (state) => total(state) === 36);
  const result = await checked({ maxStates: 9999 }, [last]);
  expect(result).toMatchObject({ verdict: "inconclusive", distinct: 9999, witnesses: [{ reached: false }] });
});

test("reports monotonic progress during the search", async () => {
  const reported: number[] = [];
  const model = { name: "large", parameters: {}, system: counters([29, 29, 29]), properties: [] };
  await check(model, { onProgress: ({ distinct }) => void reported.push(distinct) });
  expect(reported).toEqual(reported.toSorted((a, b) => a - b));
  expect(reported.at(-1)).toBe(27_000);
});

test("maxDepth 0 checks only the initial states", async () => {
  const result = await checked({ maxDepth: 0 }, [never(1)]);
  expect(result).toMatchObject({
    verdict: "inconclusive",
    inconclusive: { kind: "limit", limit: "depth" },
    distinct: 1,
  });
});

/**
 * Asserts that counterexamples found before memory ran out are still reported, without relying on states that could not
 * be stored.
 */
function runningOut(system: System<Components>, properties: readonly Property<Components>[], most: number) {
  const cut = fc.property(fc.integer({ min: 400, max: most }), async (maxMemory) => {
    const result = await exhaustively({ system, properties }, { maxMemory });
    for (const { name, status, counterexample } of result.properties) {
      expect(["violated", "unknown"]).toContain(status);
      if (counterexample !== undefined) expect(name).toBe(never(counterexample.steps.length).name);
    }
    if (result.verdict === "inconclusive") expect(result.inconclusive).toEqual({ kind: "limit", limit: "memory" });
  });
  return fc.assert(cut, { numRuns: 2, seed: 11 });
}

test("handles running out of memory at any point", async () => {
  const growing = counters([300, 300, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2, 2]);
  await runningOut(growing, [2, 9, 20, 9999].map(never), 150_000);
});

test("handles running out of memory while rows are widened", async () => {
  const names = Array.from({ length: 40 }, (_, at) => `counter ${at}`);
  const inStep = transitionSystem<Components>({
    initial: { sum: 0, ...Object.fromEntries(names.map((name) => [name, ""])) },
    actions: [
      {
        name: "all",
        reads: ["sum"],
        next: (state) => {
          const sum = (state.sum as number) + 1;
          return { sum, ...Object.fromEntries(names.map((name) => [name, String(sum)])) };
        },
      },
    ],
  });
  const sums = [7, 8, 15, 16, 31, 32, 63, 64];
  const properties = sums.map((sum) =>
    always<Components>(never(sum).name, (state) => (state.sum === sum ? violation("it is") : undefined)),
  );
  await runningOut(inStep, properties, 20_000);
});

test("checks memory use early when states are large", async () => {
  const megabyte = 2 ** 20;
  // Far more than the limit allows, since the process may release memory of earlier tests meanwhile.
  const most = 1500;
  const growing = transitionSystem<{ readonly text: string }>({
    initial: { text: "x".repeat(megabyte) },
    actions: [
      {
        name: "grow",
        reads: ["text"],
        next: ({ text }) => (text.length < megabyte + most ? { text: `${text}x` } : undefined),
      },
    ],
  });
  const maxMemory = process.memoryUsage.rss() + 64 * megabyte;
  const model = { name: "large", parameters: {}, system: growing, properties: [] };
  expect(await check(model, { maxMemory })).toMatchObject({ inconclusive: { kind: "limit", limit: "memory" } });
});

test.each([
  ["less than the machine has", 2 ** 30, 2 ** 30],
  ["no limit", 0, totalmem()],
  ["more than any machine has", 2 ** 64, totalmem()],
])(
  "the default memory limit is three quarters of what is available when a container reports %s",
  (_, allowed, memory) => {
    const container = vi.spyOn(process, "constrainedMemory").mockReturnValue(allowed);
    expect(resolveLimits().maxMemory).toBe(0.75 * memory);
    container.mockRestore();
  },
);

test("reports the memory limit if the initial states do not fit", async () => {
  expect(await checked({ maxMemory: 4 })).toMatchObject({ inconclusive: { kind: "limit", limit: "memory" } });
});

test("stores no more initial states than fit in memory", () => {
  // There is room for 125 states. With more than 127, a search without this check would probe for a free slot forever,
  // and no test timeout could stop it.
  const initial = Array.from({ length: 127 }, (_, at) => ({ at }));
  const many = transitionSystem<{ readonly at: number }>({ initial, actions: [] });
  const search = new ExplicitSearch(many, [], { limits: resolveLimits({ maxMemory: 1000 }) });
  search.run(1000);
  expect(search.stoppedBy).toBe("memory");
  expect(search.visited.size).toBeLessThanOrEqual(search.visited.parents.length);
});
