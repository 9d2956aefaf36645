/** Models of many counters, whose states are too many for the explicit search. */
import { always, check, violation } from "synod";
import "synod/vitest";
import { expect } from "vitest";
import { modelOf } from "../../support/model-of.ts";
import { counters } from "./counters.ts";
import type { Components } from "./random-systems.ts";

export const below = (name: string, limit: number) =>
  always<Components>(`${name} is small`, (state) => (Number(state[name]) < limit ? undefined : violation("too large")));

/** With 60 counters, the sixth level has 5 million states and is far wider than the fifth. */
export const wide = (count: number, end: number) => counters(Array.from({ length: count }, () => end));

/** Expects the default engine to report what the explicit search does, for a violation after so many steps. */
export async function expectExplicitFigures(steps: number, leastStates: number): Promise<void> {
  const names = Array.from({ length: steps }, (_, at) => `counter ${11 + at}`);
  // No other counter may be set. Otherwise a random run would find the violation, and end the search early.
  const isAlone = (state: Components) => Object.values(state).filter((value) => value === 1).length === steps;
  const late = always<Components>("late", (state) =>
    names.every((name) => state[name] === 1) && isAlone(state) ? violation("all are set") : undefined,
  );
  const figuresOf = async (engine?: "explicit") => {
    const { distinct, generated, depth, properties } = await check(modelOf(wide(60, 1), late), { engine });
    expect(distinct).toBeGreaterThan(leastStates);
    return { distinct, generated, depth, steps: properties[0]?.counterexample?.steps };
  };
  expect(await figuresOf()).toEqual(await figuresOf("explicit"));
}
