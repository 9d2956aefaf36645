/** Compares a search with decision diagrams with the explicit search of the same random definition. */
import assert from "node:assert/strict";
import { always, type CheckResult, check } from "synod";
import { about, type Plan } from "./subjects.ts";

/** Larger state spaces are compared up to the last depth that fits within this limit. */
const MAX_STATES = 500;
/** No violation stops the search, so that both engines decide every property. */
const NEVER = "never violated";

export function enginesAgree(plan: Plan): Promise<void> {
  return about(plan, async (subject) => {
    const model = () => ({
      name: "random",
      parameters: {},
      system: subject.system(),
      properties: [...subject.properties(), always(NEVER, () => undefined)],
    });
    const until = [NEVER];
    const probe = await check(model(), { until, maxStates: MAX_STATES });
    const options = probe.frontier === 0 ? { until } : { until, maxDepth: Math.max(0, probe.depth - 1) };
    const explicit = await check(model(), options);
    const diagrams = await check(model(), { ...options, engine: "diagrams" });
    assert.deepEqual(summaryOf(diagrams), summaryOf(explicit));
  });
}

function summaryOf({ verdict, distinct, properties, witnesses, neverEnabled, bounds }: CheckResult) {
  const outcomes = properties.map(({ name, status, counterexample }) => [name, [status, counterexample?.steps.length]]);
  const reached = witnesses.filter((each) => each.reached).map(({ name }) => name);
  return { verdict, distinct, properties: Object.fromEntries(outcomes), reached, neverEnabled, bounds };
}
