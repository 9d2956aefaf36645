/** In-place runs of random definitions. After every step, the checked walk must have the same state and verdict. */
import assert from "node:assert/strict";
import fc from "fast-check";
import { actorSystem, canonicalText } from "synod";
import { isEvaluable, isRecovery } from "../../src/define/property.ts";
import { CheckedWalk, type Subject } from "../../src/simulate/checking/checked-walk.ts";
import { heuristicsWithout } from "../../src/simulate/heuristics.ts";
import { DeliveryPolicy } from "../../src/simulate/in-place/delivery-policy.ts";
import { Episodes } from "../../src/simulate/in-place/episodes.ts";
import { canRunInPlace, InPlaceRun } from "../../src/simulate/in-place/run.ts";
import { Steady } from "../../src/simulate/in-place/steady.ts";
import { InPlaceWaves } from "../../src/simulate/in-place/waves.ts";
import { Random } from "../../src/walk/random.ts";
import type { FaultyPlan } from "./faulty-plans.ts";
import { definitionOf } from "./faulty-systems.ts";
import { about, type Plan } from "./subjects.ts";

/** Returns the kinds of the events that were taken, and the names of the properties that were violated. */
export function compareInPlace<State>(
  subject: Subject<State>,
  seed: number,
  { runs = 21, depth = 25, onlySteady = false } = {},
) {
  const { system } = subject;
  const properties = subject.properties
    .filter(isEvaluable)
    .filter((each) => each.kind !== "sometimes" && !isRecovery(each));
  const checked = new CheckedWalk({ system, properties }, { onViolation: () => false }, "none");
  const seen = new Set<string>();

  // A late duplicate changes the past, so the walk repeats the whole run.
  function compare(): boolean {
    const { initial, steps } = run.schedule;
    checked.start(initial);
    for (const step of steps) {
      const place = checked.walk.placeOf(step);
      assert.ok(place, `the walk cannot take ${canonicalText(step)}`);
      checked.take(...place);
      seen.add(step.event.kind);
    }
    for (const [at, { value }] of checked.walk.cells.entries())
      assert.equal(canonicalText(run.valueAt("after", at)), canonicalText(value), system.components[at]?.name);
    // The states in which that copy was in flight have only been seen by the walk.
    const hasDuplicate = steps.some(({ event }) => event.kind === "duplicate");
    const open = checked.violated.filter(({ name }) => !seen.has(name));
    if (run.violated !== undefined) assert.ok(open.includes(run.violated), `${run.violated.name} holds on the walk`);
    else if (!hasDuplicate) assert.equal(open[0]?.name, undefined, "a violation was missed");
    return false;
  }

  const run: InPlaceRun<State> = new InPlaceRun(system.fresh("uncached"), properties, { depth, isOver: compare });
  const deliveries = new DeliveryPolicy(run, heuristicsWithout(""));
  const steady = {
    play() {
      for (const scheduler = new Steady(run); scheduler.step(); );
    },
  };
  const schedulers = onlySteady ? [steady] : [new Episodes(run, deliveries), new InPlaceWaves(run, deliveries), steady];
  const random = new Random(seed);
  for (let number = 0; number < runs; number++) {
    run.start(random);
    compare();
    schedulers[number % schedulers.length]?.play();
    assert.ok(run.events.length <= depth, "the run keeps to its depth");
    if (run.violated === undefined) continue;
    // Otherwise a property that fails at once would end every run.
    run.monitor.drop([run.violated]);
    seen.add(run.violated.name);
  }
  return seen;
}

export function inPlaceAlike(plan: Plan, seed: number): void {
  about(plan, (subject) => {
    const system = subject.system();
    fc.pre(canRunInPlace(system));
    compareInPlace({ system, properties: subject.properties() }, seed);
  });
}

export function faultyInPlaceAlike(plan: FaultyPlan): void {
  const system = actorSystem(definitionOf(plan));
  fc.pre(canRunInPlace(system));
  compareInPlace({ system, properties: [] }, plan.seed);
}
