// Tests large cases: multi-word rows, ids that outgrow their fields mid-search, footprints too wide for a direct table,
// and a visited set that grows repeatedly. The expected results come from the oracle or from arithmetic.
import { transitionSystem } from "synod";
import { expect, test } from "vitest";
import { StateSpace } from "../../../src/search/engine/state-space.ts";
import { counters } from "./counters.ts";
import { explored, fast, resultOf } from "./fast.ts";
import type { Components } from "./random-systems.ts";
import { compareWideSystems, expectComputedCounts } from "./wide-systems.ts";

test("matches the oracle on 6 random wide systems", () => compareWideSystems(6));

function names(count: number): string[] {
  return Array.from({ length: count }, (_, at) => `counter ${at}`);
}

test.each([[[9, 9, 9, 9]], [[99, 99]], [[40, 3, 40, 3]], [[5, 5, 5, 5, 5]], [[29, 29, 29]]])(
  "counters up to %j have the computed number of states",
  expectComputedCounts,
);

test("a component can outgrow its field many times", () => {
  const ends = names(40).map((_, at) => (at === 20 ? 5000 : 0));
  const search = explored(counters(ends));
  expect(resultOf(search)).toMatchObject({ distinct: 5001, generated: 5001, depth: 5001, terminal: 1 });
  expect(new StateSpace(counters(ends)).layout.width[20]).toBeLessThan(4);
  expect(search.space.layout.width[20]).toBeGreaterThan(12);
});

test("all components can outgrow their fields at once, through writes and updates", () => {
  const all = names(12);
  const inStep = (by: number, old: number) => (old + by) % 700;
  const system = transitionSystem<Components>({
    initial: { turn: 0, ...Object.fromEntries(all.map((name) => [name, 0])) },
    actions: [
      {
        name: "all at once",
        reads: ["turn", ...all.slice(0, 4)],
        next: (state) => ({
          turn: inStep(1, state.turn as number),
          ...Object.fromEntries(all.slice(0, 4).map((name, at) => [name, inStep(at, state[name] as number)])),
          ...Object.fromEntries(
            all
              .slice(4)
              .map((name, at) => [name, { blind: [at], apply: (old: unknown) => inStep(at + 1, old as number) }]),
          ),
        }),
      },
    ],
  });
  expect(fast(system)).toMatchObject({ distinct: 700, generated: 701, depth: 700, terminal: 0 });
});
