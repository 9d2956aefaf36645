/**
 * One of the shrinker's passes (passes.ts). A local search among the failing runs near a known one. After delta
 * debugging, every event is needed, but often only because another one is missing or comes too late: a client resends
 * its request where a different client need not. Random edits therefore also insert, move and rename events. The search
 * moves on to a variation that still fails even if that is no shorter, since most improvements take several edits.
 */

import { SECOND } from "../../search/engine/costs.ts";
import type { InternedEvent } from "../walk/interned-event.ts";
import { Random } from "../walk/random.ts";
import { drawStepOutcome } from "../walk/step.ts";
import type { CandidateRun, CandidateRunner, ShrinkStep } from "./candidate-runner.ts";
import { isBetter, listPermutations, renameNodes } from "./lower-numbers.ts";
import type { ShrinkCoroutine } from "./shorter-run.ts";

/** The number of steps after which the search ends if it has not led to a shorter run, and in any case. */
const MAX_STEPS_WITHOUT_GAIN = 45_000;
const MAX_STEPS = 200_000;
/** A longer run is hard to read, and has many variations. Both limits are then so many times as high. */
const LONG_RUN = { length: 24, factor: 4 };
/** The limits on the work of hosted objects, whose steps are slow: since the last improvement, and in all. */
const OBJECT_WORK_LIMITS = { patience: 0.8 * SECOND, most: 2 * SECOND };
/**
 * A short run has few variations, so the steps without gain are also limited to this many times the square of its
 * length.
 */
const PATIENCE_FACTOR = 300;
/** How many steps a variation may have in excess of the best run. */
const MAX_EXTRA_STEPS = 2;
/** The probability of moving on to a variation that is longer than the current one. */
const UPHILL_CHANCE = 0.5;
/** The probability that a removal also takes the next step. */
const REMOVE_TWO_CHANCE = 0.3;
/** The probability that an insertion must begin with a delivery, and that it follows one of the messages sent. */
const DELIVERY_CHANCE = 0.6;
const FOLLOW_CHANCE = 0.65;

type ScheduleEdit = (steps: readonly ShrinkStep[], random: Random, runs: CandidateRunner) => readonly ShrinkStep[];

/** The ways to vary a run, each with its weight. An insertion alone would only add an event that is not needed. */
const RECIPES: readonly { readonly weight: number; readonly edits: readonly ScheduleEdit[] }[] = [
  { weight: 3, edits: [remove] },
  { weight: 4, edits: [remove, insert] },
  { weight: 1, edits: [remove, remove, insert] },
  { weight: 2, edits: [move] },
  { weight: 1, edits: [remove, move] },
  { weight: 1, edits: [rename] },
  { weight: 1, edits: [remove, rename] },
];
const WEIGHTS = RECIPES.map(({ weight }) => weight);

/** Returns the best variation of a failing run, which may be the run itself. */
export function* searchVariations(runs: CandidateRunner, original: CandidateRun): ShrinkCoroutine<CandidateRun> {
  const random = new Random(1);
  /** Returns a test of whether less than some steps and some work have been spent from now on. */
  const startLimit = (steps: number, work: number) => {
    const { stepsTried, objectWork } = runs;
    return () => runs.stepsTried < stepsTried + steps && runs.objectWork < objectWork + work;
  };
  const getFactor = ({ steps }: CandidateRun) => (steps.length > LONG_RUN.length ? LONG_RUN.factor : 1);
  const startPatience = (run: CandidateRun) => {
    const steps = Math.min(getFactor(run) * MAX_STEPS_WITHOUT_GAIN, PATIENCE_FACTOR * run.steps.length ** 2);
    return startLimit(steps, OBJECT_WORK_LIMITS.patience);
  };
  const hasWorkLeft = startLimit(getFactor(original) * MAX_STEPS, OBJECT_WORK_LIMITS.most);
  let hasPatience = startPatience(original);
  let best = original;
  // The failing run that the next edits start from. It may be slightly longer than the best.
  let current = original.steps;
  while (best.steps.length > 1 && hasPatience() && hasWorkLeft()) {
    if (yield) break;
    const { edits } = RECIPES[random.pickWeightedIndex(WEIGHTS)]!;
    const found = runs.runGuarded(() => runs.run(edits.reduce((steps, edit) => edit(steps, random, runs), current)));
    if (found === undefined || found.steps.length > best.steps.length + MAX_EXTRA_STEPS) continue;
    if (found.steps.length <= current.length || random.chance(UPHILL_CHANCE)) current = found.steps;
    if (found.steps.length < best.steps.length) hasPatience = startPatience(found);
    if (isBetter(found.steps, best.steps)) best = found;
  }
  return best;
}

function remove(steps: readonly ShrinkStep[], random: Random): readonly ShrinkStep[] {
  if (steps.length === 0) return steps;
  return steps.toSpliced(random.below(steps.length), random.chance(REMOVE_TWO_CHANCE) ? 2 : 1);
}

function move(steps: readonly ShrinkStep[], random: Random): readonly ShrinkStep[] {
  if (steps.length === 0) return steps;
  const from = random.below(steps.length);
  return steps.toSpliced(from, 1).toSpliced(random.below(steps.length), 0, steps[from]!);
}

/** Permutes the nodes in all steps, or in those before or after some point. */
function rename(steps: readonly ShrinkStep[], random: Random, runs: CandidateRunner): readonly ShrinkStep[] {
  const permutations = listPermutations(runs, steps);
  if (steps.length === 0 || permutations.length === 0) return steps;
  const renamed = renameNodes(runs, steps, random.pick(permutations));
  if (random.oneIn(2)) return renamed;
  const point = random.below(steps.length);
  const [before, after] = random.oneIn(2) ? [steps, renamed] : [renamed, steps];
  return [...before.slice(0, point), ...after.slice(point)];
}

/** Inserts an enabled step, often with a chain of its consequences, such as a request and its reply. */
function insert(steps: readonly ShrinkStep[], random: Random, runs: CandidateRunner): readonly ShrinkStep[] {
  const { walk } = runs;
  const point = random.below(steps.length + 1);
  // This brings the walk to the state at that point, from which `takeAny` continues.
  runs.run(steps.slice(0, point));
  const chain: ShrinkStep[] = [];
  const mustDeliver = random.chance(DELIVERY_CHANCE) && walk.tables.mailboxes.size > 0;
  let step = takeAny(runs, random, ({ event }) => !mustDeliver || event.kind === "deliver");
  while (step !== undefined) {
    chain.push(step);
    if (walk.sent.length === 0 || !random.chance(FOLLOW_CHANCE)) break;
    const delivery = random.pick(walk.sent);
    step = takeAny(runs, random, (pending) => pending === delivery);
  }
  return steps.toSpliced(point, 0, ...chain);
}

/** Takes a random step among the wanted moves in the walk's current state, if one of them has a step. */
function takeAny(
  { walk }: CandidateRunner,
  random: Random,
  isWanted: (move: InternedEvent) => boolean,
): ShrinkStep | undefined {
  const places: [group: number, index: number][] = [];
  walk.someMove((pending, group, index) => {
    if (isWanted(pending)) places.push([group, index]);
  });
  while (places.length > 0) {
    const [group, index] = random.remove(places);
    const step = walk.getStep(group, index);
    if (step === null) continue;
    walk.take(group, index, drawStepOutcome(step, random));
    const { event, choice } = walk.trail!;
    return { event, choice };
  }
  return undefined;
}
