/**
 * Random runs of random definitions. Each must be a run of the naive explorer, and its properties must be decided
 * alike, whether the memoised results are kept or discarded all the time.
 */
import assert from "node:assert/strict";
import { type Checkable, canonicalText, sameValue } from "synod";
import { listEnabledSteps } from "../../src/modelling/trace/interpret.ts";
import { replay } from "../../src/modelling/trace/replay.ts";
import type { Value } from "../../src/modelling/values/value.ts";
import { RandomRunner, type RunnerOptions } from "../../src/random/simulate/runner.ts";
import { toValues } from "../../src/random/walk/step.ts";
import { type Trail, toSchedule } from "../../src/random/walk/walk.ts";
import { known } from "../oracle/explorer.ts";
import { about, type Plan } from "./subjects.ts";
import { isFoundAt } from "./walked.ts";

type Subject = Pick<Checkable, "system" | "properties">;

const RUNS = 20;
const DEPTH = 25;
/** No run ends at a violation, so that all properties are tested. */
const ENDLESS = { depth: DEPTH, until: ["a property that does not exist"] };

/** Returns everything that some runs of the portfolio found. */
function runsOf(model: Subject, seed: number, options: RunnerOptions) {
  const fingerprints: number[] = [];
  const watch = ({ fingerprint }: { fingerprint: number }) => void fingerprints.push(fingerprint);
  const runner = new RandomRunner(model, { ...ENDLESS, ...options, seed, watch });
  return Array.from({ length: RUNS }, (_, run) => {
    runner.reset();
    const end = runner.play(run);
    const { evaluator, walk } = runner.checked;
    return {
      end,
      strategy: runner.chooserOnWalk,
      ...runner.schedule,
      fingerprints: fingerprints.splice(0),
      failures: runner.failures.map(({ property, schedule, loop }) => [property.name, schedule.steps.length, loop]),
      decided: evaluator.properties.filter(({ isDecided }) => isDecided).map(({ property }) => property.name),
      exercised: [...walk.exercised].sort(),
    };
  });
}

/** Returns the runs, after checking that they do not depend on what is memoised. */
export function sameInAllModes(model: Subject, seed: number) {
  const runs = runsOf(model, seed, {});
  const text = canonicalText(runs);
  assert.equal(canonicalText(runsOf(model, seed, { maxBytes: Number.NEGATIVE_INFINITY, audit: "none" })), text);
  return runs;
}

export function runRightly(plan: Plan, seed: number): Promise<void> {
  return about(plan, async (subject) => {
    const system = subject.system();
    const properties = subject.properties();
    for (const { end, strategy, initial, steps, failures, decided } of sameInAllModes({ system, properties }, seed)) {
      if (strategy === "guided") continue;
      const { states } = replay(system, initial, steps);
      const last = states.at(-1) ?? [];
      const changing = listEnabledSteps(system, last).filter(({ after }) => !sameValue(after, last));
      if (end === "finished") assert.deepEqual(changing, [], "a finished run cannot go on");
      else assert.deepEqual([end, steps.length], ["cut", DEPTH]);
      const places = states.map((values) => known(subject.machine, subject.stateOf(values)));
      for (const [number, { name, kind }] of properties.entries()) {
        const claim = subject.claims[number];
        if (claim === undefined || kind === "possible") continue;
        const first = places.findIndex((_, at) => isFoundAt(claim, places, at));
        assert.equal(decided.includes(name), first >= 0, `${name} is decided`);
        if (kind !== "sometimes") assert.equal(failures.find(([each]) => each === name)?.[1] ?? -1, first, name);
      }
    }
  });
}

/** Guided runs branch from saved states. Every step of every branch is compared with the naive explorer. */
export function guidedRightly(plan: Plan, seed: number): Promise<void> {
  return about(plan, async (subject) => {
    const { machine, claims } = subject;
    const system = subject.system();
    const properties = subject.properties();
    const placeOf = (values: readonly Value[]) => known(machine, subject.stateOf(values));
    const texts = new Map<Trail, string>();
    /** The length of the first run on which each claim fires. */
    const firsts = new Map<string, number>();
    const runner = new RandomRunner(
      { system, properties },
      {
        ...ENDLESS,
        seed,
        strategy: "guided",
        watch({ cells, cellsBefore, trail, depth, initial }) {
          const [before, after] = [placeOf(toValues(cellsBefore)), placeOf(toValues(cells))];
          const text = machine.textOf(after.state);
          if (trail !== undefined) {
            const source = trail.parent
              ? texts.get(trail.parent)
              : machine.textOf(machine.initial[initial] as typeof after.state);
            assert.equal(machine.textOf(before.state), source, "a branch continues from the end of its trail");
            const targets = machine.steps(before.state).map(({ to }) => machine.textOf(to));
            assert.ok(targets.includes(text), "the step is one of the naive explorer");
            texts.set(trail, text);
          }
          const places = trail === undefined ? [after] : [before, after];
          for (const claim of claims)
            if (claim.kind !== "possible" && !firsts.has(claim.name) && isFoundAt(claim, places, places.length - 1))
              firsts.set(claim.name, depth);
        },
      },
    );
    const { walk, evaluator } = runner.checked;
    for (let run = 0; run < 2; run++) {
      runner.play(run);
      const { initial, steps } = toSchedule(walk);
      assert.ok(sameValue(replay(system, initial, steps).states.at(-1), toValues(walk.cells)), "the trail replays");
    }
    for (const { property, isDecided } of evaluator.properties) {
      const { name, kind } = property;
      if (claims.every((claim) => claim.name !== name)) continue;
      assert.equal(isDecided, firsts.has(name), `${name} is decided`);
      const failure = runner.failures.find((each) => each.property === property);
      if (kind !== "sometimes") assert.equal(failure?.schedule.steps.length, firsts.get(name), name);
    }
  });
}
