/**
 * Generates long failing runs for the shrinking benchmark, in a far larger state space than the one that normally
 * exposes the seeded bug. Some are random walks that hit the bug. Most bugs are rarely hit that way, so the remaining
 * runs embed a random failing run from the small space, event by event, in a random run of the large one.
 */

import type { Checkable } from "../../src/index.ts";
import type { EvaluableProperty } from "../../src/modelling/define/property.ts";
import type { TraceStep } from "../../src/modelling/trace/replay.ts";
import { CandidateRunner, type ShrinkStep } from "../../src/random/shrink/candidate-runner.ts";
import type { Failure } from "../../src/random/shrink/shrink.ts";
import { RandomRunner } from "../../src/random/simulate/runner.ts";
import { resolveSchedule } from "../../src/random/walk/resolve-schedule.ts";
import { randomNumbers } from "../../test/random/shrink/random-numbers.ts";
import { RandomWalks } from "../../test/random/shrink/random-walk.ts";

/**
 * The minimum run length in steps. Violating steps are postponed until then, so that even shallow bugs produce long
 * runs.
 */
const SHORTEST = 60;
const LONGEST = 300;

/** The number of random walks to try. They supply at most half of the runs, so that the sample has both kinds. */
const WALKS = 5;

/** The maximum number of runs per seed when looking for a failure in the small space. */
const RUNS = 30_000;

/** A seeded bug can make an observer throw. Such a run is of no use here, and is skipped. */
export const ignore = (): void => undefined;

export function longRuns(
  small: Checkable,
  large: Checkable,
  property: EvaluableProperty<unknown>,
  count: number,
): Failure[] {
  const walked = walkedRuns(large, property).slice(0, Math.floor(count / 2));
  const hidden: Failure[] = [];
  const sources = shortRuns(small, property.name, count);
  const runner = new CandidateRunner(large.system, [property], 0, { onException: ignore });
  for (let seed = 1; seed <= 2 * count && walked.length + hidden.length < count; seed++) {
    const source = sources[seed % sources.length];
    const steps = source && hiddenIn(runner, source, seed);
    if (steps !== undefined) hidden.push({ property: property.name, initial: 0, steps });
  }
  return [...walked, ...hidden];
}

function walkedRuns(large: Checkable, property: EvaluableProperty<unknown>): Failure[] {
  const walks = new RandomWalks(large, property);
  const limits = { walks: 1, depth: LONGEST, putOff: SHORTEST };
  return Array.from({ length: WALKS }, (_, at) => walks.untilFailure(at + 1, limits).failure).filter(
    (failure) => failure !== undefined,
  );
}

/** Returns the first failing run for each seed, cycling through all strategies. */
function shortRuns({ system, properties }: Checkable, name: string, seeds: number): (readonly TraceStep[])[] {
  const selected = properties.filter((each) => each.name === name);
  const runner = new RandomRunner({ system: system.fresh(), properties: selected }, { depth: LONGEST });
  const found: (readonly TraceStep[])[] = [];
  for (let seed = 1; seed <= seeds; seed++) {
    runner.reset(seed);
    for (let run = 0; run < RUNS; run++) {
      if (runner.play(run) !== "violated") continue;
      found.push(resolveSchedule(system.fresh(), runner.schedule).steps);
      break;
    }
    // Failures are rare for this bug. Stop early and reuse the few that were found, with different surrounding steps.
    if (found.length < seed / 2) break;
  }
  return found;
}

/**
 * Embeds `source` in a random run of the large space. A random step is inserted only if the rest of `source` can still
 * follow it and fail. Returns undefined if the result is too short.
 */
function hiddenIn(runs: CandidateRunner, source: readonly TraceStep[], seed: number): readonly TraceStep[] | undefined {
  const random = randomNumbers(seed);
  const length = SHORTEST + Math.floor(random() * (LONGEST - SHORTEST));
  const taken: ShrinkStep[] = [];
  let rest = runs.run(runs.internSteps(source))?.steps ?? [];
  while (rest.length > 0) {
    const left = length - taken.length;
    const isTurn = left <= rest.length || (rest.length > 1 && random() < rest.length / left);
    const other = isTurn ? undefined : otherStep(runs, taken, rest, random);
    taken.push(other?.step ?? (rest[0] as ShrinkStep));
    rest = other?.rest ?? rest.slice(1);
  }
  return taken.length < SHORTEST ? undefined : taken;
}

/**
 * Picks uniformly among the enabled steps that violate nothing and still let the remaining steps fail. Inserting the
 * step may change the remaining steps slightly.
 */
function otherStep(
  runs: CandidateRunner,
  taken: readonly ShrinkStep[],
  rest: readonly ShrinkStep[],
  random: () => number,
) {
  const enabled = [...runs.listEnabledAfter(taken).now];
  while (enabled.length > 0) {
    const [step] = enabled.splice(Math.floor(random() * enabled.length), 1) as [ShrinkStep];
    const after = runs.tryCandidate([...taken, step, ...rest])?.steps.slice(taken.length + 1);
    if (after !== undefined && after.length > 0) return { step, rest: after };
  }
  return undefined;
}
