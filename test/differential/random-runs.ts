/**
 * Random runs of random definitions. The cached walk, the plain walk and a walk whose caches are discarded all the time
 * must make the same runs, and must evaluate them as the naive explorer does.
 */
import assert from "node:assert/strict";
import { type Checkable, canonicalText, sameValue } from "synod";
import { Runner } from "../../src/simulate/runner.ts";
import type { CacheOptions } from "../../src/simulate/walks.ts";
import { enabledIn } from "../../src/trace/interpret.ts";
import { replay } from "../../src/trace/replay.ts";
import { known } from "../oracle/explorer.ts";
import { about, type Plan } from "./subjects.ts";
import { isFoundAt } from "./walked.ts";

const RUNS = 12;
const DEPTH = 25;

/** Returns everything that some runs found. Each run goes on after a violation, so that all properties are tested. */
function runsOf(model: Pick<Checkable, "system" | "properties">, seed: number, caches: CacheOptions) {
  const fingerprints: number[] = [];
  const runner = new Runner(model, {
    seed,
    depth: DEPTH,
    until: ["a property that does not exist"],
    watch: ({ fingerprint }) => void fingerprints.push(fingerprint),
    caches,
  });
  return Array.from({ length: RUNS }, (_, run) => {
    runner.startAfresh();
    const end = runner.play(run);
    const { evaluator, walk } = runner.walks.current;
    return {
      end,
      ...runner.schedule,
      fingerprints: fingerprints.splice(0),
      failures: runner.failures.map(({ property, schedule, loop }) => [property.name, schedule.steps.length, loop]),
      decided: evaluator.properties.filter(({ decidedAt }) => decidedAt >= 0).map(({ property }) => property.name),
      exercised: [...walk.exercised].sort(),
    };
  });
}

/** Returns the runs, after checking that they do not depend on the caches. */
export function sameOnAllWalks(model: Pick<Checkable, "system" | "properties">, seed: number) {
  const runs = runsOf(model, seed, { walk: "plain" });
  for (const caches of [{ walk: "cached" }, { walk: "cached", maxBytes: 0 }, { walk: "plain", maxBytes: 0 }] as const)
    assert.equal(canonicalText(runsOf(model, seed, caches)), canonicalText(runs), JSON.stringify(caches));
  return runs;
}

export function runRightly(plan: Plan, seed: number): Promise<void> {
  return about(plan, async (subject) => {
    const system = subject.system();
    const properties = subject.properties();
    for (const { end, initial, steps, failures, decided } of sameOnAllWalks({ system, properties }, seed)) {
      const { states } = replay(system, initial, steps);
      const last = states.at(-1) ?? [];
      const changing = enabledIn(system, last).filter(({ after }) => !sameValue(after, last));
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
