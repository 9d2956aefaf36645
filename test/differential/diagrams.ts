/** Compares a search with decision diagrams with the explicit search of the same definition. */
import assert from "node:assert/strict";
import * as fc from "fast-check";
import { always, type Checkable, type CheckResult, check, endsOnlyWhen, type Property, type System } from "synod";
import { WorkAllowance } from "../../src/base/allowance.ts";
import { DiagramRun } from "../../src/check/diagrams.ts";
import { buildCheckResult } from "../../src/search/analysis/conclusion.ts";
import type { DiagramOptions } from "../../src/search/engine/diagrams/options.ts";
import { resolveLimits } from "../../src/search/engine/limits.ts";
import { textOf } from "../oracle/texts.ts";
import { fingerprint } from "../search/engine/fingerprint.ts";
import { type LivenessPlan, withBounds } from "./liveness.ts";
import { about, type Plan } from "./subjects.ts";

/** Larger state spaces are compared up to the last depth that fits within this limit. */
const MAX_STATES = 1_000;
/** No violation stops a search that waits for this one, so both engines decide every property. */
const NEVER = "never violated";

/** Makes a small search reorder its levels, examine partial sets and collect garbage, as a large one does. */
export interface Stress {
  readonly firstCheckpoint: number;
  readonly collects: boolean;
  readonly warmUpStates: number;
}

export const stresses: fc.Arbitrary<Stress> = fc.record({
  firstCheckpoint: fc.constantFrom(50_000, 2_000, 100, 8),
  collects: fc.boolean(),
  // Without a warm-up, properties read places that their projections lack.
  warmUpStates: fc.constantFrom(24, 1, 0),
});

interface Defined<State> {
  system(): System<State>;
  properties(): readonly Property<State>[];
}

export const enginesAgree = (plan: Plan, stress: Stress): Promise<void> =>
  about(plan, (subject) => compareEngines(subject, stress));

/** Checks terminal states in definitions whose runs reach bounds. */
export function enginesAgreeOnEnds(plan: LivenessPlan, stress: Stress): Promise<void> {
  return withBounds(plan, (_, system, { looks, orders }) => {
    const ending = (odds: number) => {
      const look = looks[fingerprint(plan.seed, odds) % (looks.length - orders)];
      const isEnd = (state: never) => fingerprint(plan.seed, textOf(look?.(state))) % odds > 0;
      return endsOnlyWhen(`ends ${odds}`, isEnd as () => boolean, { upTo: plan.upTo });
    };
    return compareEngines({ system, properties: () => [1, 2, 10].map(ending) }, stress);
  });
}

export async function compareEngines<State>(defined: Defined<State>, stress: Stress): Promise<void> {
  const model = () => ({
    name: "random",
    parameters: {},
    system: defined.system(),
    properties: [...defined.properties(), always(NEVER, () => undefined)],
  });
  const until = [NEVER];
  let explicit = await check(model(), { until, maxStates: MAX_STATES });
  const isLarge = explicit.distinct >= MAX_STATES;
  const maxDepth = isLarge ? Math.max(0, explicit.depth - 2) : Number.POSITIVE_INFINITY;
  if (isLarge) explicit = await check(model(), { until, maxDepth });
  assert.deepEqual(summaryOf(await withDiagrams(model(), stress, until, maxDepth)), summaryOf(explicit));
  if (explicit.verdict !== "violated") return;
  // Without a depth limit, the search must find one of the violations even if the space is infinite.
  const first = await withDiagrams(model(), stress, undefined, Number.POSITIVE_INFINITY);
  assert.equal(first.verdict, "violated");
  const lengths = lengthsIn(explicit);
  for (const [name, length] of lengthsIn(first)) assert.equal(length, lengths.get(name) ?? length, name);
  assert.ok(Math.min(...lengthsIn(first).values()) <= Math.min(...lengthsIn(explicit, "possible").values()));
  // A complete search must have a run to every violation. In a large space, the search ends at the first ones.
  const hasty = { ...stress, workForShortest: () => 0 };
  requireFirstRuns(await withDiagrams(model(), hasty, isLarge ? undefined : until, Number.POSITIVE_INFINITY), lengths);
}

/** Checks the result of a search without layers. Building it has replayed each run and confirmed its violation. */
function requireFirstRuns({ verdict, properties }: CheckResult, shortest: ReadonlyMap<string, number>): void {
  assert.equal(verdict, "violated");
  for (const { name, kind, status, counterexample, isShortest } of properties) {
    if (status === "held") assert.ok(!shortest.has(name), name);
    if (counterexample === undefined || kind === "possible") continue;
    const { length } = counterexample.steps;
    assert.ok(length >= (shortest.get(name) ?? 0), name);
    // The layers examine the initial states and their steps before they first pause.
    assert.ok(isShortest === false || length <= 1, `${name} has no first run`);
  }
}

export async function withDiagrams<State>(
  model: Checkable<State>,
  { collects, ...settings }: Stress & Pick<DiagramOptions, "workForShortest">,
  until: readonly string[] | undefined,
  maxDepth: number,
): Promise<CheckResult> {
  const collectAt = (live: number) => (collects ? 1.2 * live : Number.POSITIVE_INFINITY);
  const context = {
    getLimits: () => resolveLimits({ maxDepth }),
    checkDeadline: () => undefined,
    allowance: new WorkAllowance(),
    pause: async () => {},
  };
  const run = new DiagramRun(model, { until, collectAt, ...settings }, context);
  await run.finish();
  return buildCheckResult(model, run.collectFindings(), 0);
}

/** Returns the length of each counterexample, except those of one kind of property. */
function lengthsIn({ properties }: CheckResult, except?: string): Map<string, number> {
  return new Map(
    properties.flatMap(({ name, kind, counterexample }) =>
      counterexample === undefined || kind === except ? [] : [[name, counterexample.steps.length]],
    ),
  );
}

/** Returns the parts of a result on which the engines must agree. */
export function summaryOf({ verdict, distinct, properties, witnesses, neverEnabled, bounds }: CheckResult) {
  const outcomes = properties.map(({ name, status, counterexample, cutOff }) => [
    name,
    { status, steps: counterexample?.steps.length, cutOff: cutOff && [cutOff.steps, cutOff.ends] },
  ]);
  const reached = witnesses.filter((each) => each.reached).map(({ name }) => name);
  return { verdict, distinct, properties: Object.fromEntries(outcomes), reached, neverEnabled, bounds };
}
