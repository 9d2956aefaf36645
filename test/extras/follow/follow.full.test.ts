// Trace validation agrees with a naive search on random logs.
import * as fc from "fast-check";
import { type Checkable, canonicalText, type Event, follow, sameValue } from "synod";
import { expect, test } from "vitest";
import { twoPhaseCommit } from "../../../models/two-phase-commit/index.ts";
import { listEnabledSteps } from "../../support/steps.ts";
import { type Line, literal } from "./lines.ts";

/** The steps of each state. The random logs visit the same few states thousands of times. */
const stepsByState = new Map<string, ReturnType<typeof listEnabledSteps>>();

/** Returns the length of the longest prefix of the log that matches some run. It must always get the same model. */
function explainedBy({ system }: Checkable, lines: readonly Line[], isUnlogged: (event: Event) => boolean): number {
  const names = system.components.map(({ name }) => name);
  let states = new Map(system.initial.map((values) => [canonicalText(values), values]));
  const next = (fits: (event: Event, after: readonly unknown[]) => boolean) =>
    [...states].flatMap(([text, values]) => {
      const enabled = stepsByState.get(text) ?? listEnabledSteps(system, values);
      stepsByState.set(text, enabled);
      return enabled.flatMap(({ event, after }) => (fits(event, after) ? [after] : []));
    });
  for (const [at, line] of lines.entries()) {
    for (let size = -1; size < states.size;) {
      size = states.size;
      for (const each of next(isUnlogged)) states.set(canonicalText(each), each);
    }
    const event = Object.entries(line.event ?? {});
    const after = Object.entries(line.after ?? {});
    const found = next(
      (other, values) =>
        event.every(([name, value]) => sameValue((other as unknown as Record<string, unknown>)[name], value)) &&
        after.every(([name, value]) => sameValue(values[names.indexOf(name)], value)),
    );
    states = new Map(found.map((values) => [canonicalText(values), values]));
    if (states.size === 0) return at;
  }
  return lines.length;
}

const steps = fc.array(
  fc.record({ choice: fc.nat(50), tells: fc.subarray(["action", "args", "state"]), isLogged: fc.boolean() }),
  { minLength: 1, maxLength: 9 },
);
const damage = fc.option(fc.record({ line: fc.nat(8), what: fc.constantFrom("dropped", "twice", "swapped") }));

test("accepts exactly the same prefix of a log as a naive search", async () => {
  const model = twoPhaseCommit({ rms: 3 });
  const { components, initial } = model.system;
  const isUnlogged = (event: Event) => "action" in event && event.action === "TMRcvPrepared";
  const seen = { explained: 0, violated: 0, "not explained": 0, "gave up": 0 };
  const property = fc.property(steps, damage, fc.boolean(), (choices, harm, hasGaps) => {
    let values = initial[0] as readonly unknown[];
    const lines = choices.flatMap(({ choice, tells, isLogged }): Line[] => {
      const enabled = listEnabledSteps(model.system, values);
      const { event, after } = enabled[choice % enabled.length] as (typeof enabled)[number];
      const changed = components.findIndex((_, at) => !sameValue(values[at], after[at]));
      values = after;
      if (hasGaps && !isLogged && isUnlogged(event)) return [];
      const { action, args } = event as Extract<Event, { kind: "action" }>;
      return [
        {
          event: {
            kind: "action",
            ...(tells.includes("action") && { action }),
            ...(tells.includes("args") && Object.keys(args).length > 0 && { args }),
          },
          ...(tells.includes("state") &&
            changed >= 0 && { after: { [components[changed]?.name ?? ""]: after[changed] } }),
        },
      ];
    });
    const at = (harm?.line ?? 0) % Math.max(1, lines.length);
    if (harm?.what === "dropped") lines.splice(at, 1);
    if (harm?.what === "twice") lines.splice(at, 0, ...lines.slice(at, at + 1));
    if (harm?.what === "swapped") lines.splice(at, 2, ...lines.slice(at, at + 2).reverse());
    fc.pre(lines.length > 0);
    const mayBeMissing = hasGaps ? isUnlogged : () => false;
    const expected = explainedBy(model, lines, mayBeMissing);
    const { verdict, explained, about, run, unexplained } = follow(literal(model, mayBeMissing), lines);
    expect({ verdict, explained, about }).toEqual({
      verdict: expected === lines.length ? "explained" : "not explained",
      explained: expected,
      about: lines.length,
    });
    expect(unexplained?.line).toBe(expected === lines.length ? undefined : expected);
    if (!hasGaps) expect(run.steps).toHaveLength(expected);
    seen[verdict]++;
  });
  await fc.assert(property, { seed: 11, numRuns: 500 });
  expect(seen.explained).toBeGreaterThan(20);
  expect(seen["not explained"]).toBeGreaterThan(20);
});
