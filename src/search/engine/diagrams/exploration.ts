/**
 * Finds the reachable states for the search with decision diagrams (search.ts), by driving saturation.ts. Saturation is
 * interrupted at *checkpoints*, each after several times as much work as the last. There the states found so far are
 * examined, so that a broken or infinite model fails early, and the levels are reordered if that makes the diagrams
 * much smaller (sifting.ts).
 *
 * After a reordering, saturation restarts from the initial states. Three alternatives were rejected: continuing from
 * the set found so far, restarting for a small predicted gain, and sifting on states assembled from the local states of
 * random runs.
 *
 * A set is the number of its root node. It survives garbage collection only in a handle that is given to `runHolding`.
 */

import type { Coroutine } from "../coroutine.ts";
import { NodeHandle } from "./gc-roots.ts";
import { BreadthFirstLayers } from "./layers.ts";
import { Saturation } from "./saturation.ts";
import { findBetterOrder } from "./sifting.ts";
import type { StateSets } from "./state-sets.ts";
import { EMPTY } from "./store.ts";

/** The work before the first checkpoint, and its growth from each checkpoint to the next. */
export const FIRST_CHECKPOINT = 50_000;
const CHECKPOINT_GROWTH = 4;
/** The search starts again with another order if that promises to lower the cost by this factor. */
const MIN_REORDER_GAIN = 1.3;
/** After this much work, a restart discards seconds, and the subset is too small to predict a modest gain. */
const LATE_WORK = 10_000_000;
const MIN_LATE_REORDER_GAIN = 2;
/** Saturation may stay in one infinite component, so a checkpoint spends this share on a breadth-first search. */
const SHARE_OF_LAYERS = 1 / 32;
/** The size of the subset that is sifted, in nodes and edges: a share of the checkpoint's work, within these bounds. */
const SHARE_OF_SUBSET = 1 / 6;
const MIN_SUBSET_SIZE = 20_000;
const MAX_SUBSET_SIZE = 400_000;
/** The size of the sample whose steps are examined, as a share of the sifted subset. */
const SHARE_OF_SAMPLE = 1 / 8;
/** The states are counted for the progress line whenever the work has grown by this factor. */
const COUNT_GROWTH = 1.25;
/** The number of turns of the saturation between pauses. */
const TURNS_PER_PAUSE = 64;

/**
 * Examines some reachable states, and returns whether to stop. `sample` is a subset with a small diagram, for work that
 * would take too long on all of them.
 */
export type StateExaminer = (states: NodeHandle, sample: NodeHandle) => Coroutine<boolean>;

/** Returns the reachable states, or EMPTY if `examine` stopped the search. */
export function* explore(sets: StateSets, firstCheckpoint: number, examine: StateExaminer): Coroutine<number> {
  const { store } = sets;
  // Shallow bugs are the most common ones, and need not wait for a checkpoint.
  const first = new NodeHandle(yield* findStatesNearStart(sets, SHARE_OF_LAYERS * firstCheckpoint));
  const stopsEarly = yield* sets.runHolding([first], examine(first, first));
  if (stopsEarly) return EMPTY;
  const startSaturation = () => new Saturation(store, sets.relation, sets.buildInitialSet());
  let saturation = startSaturation();
  for (let work = firstCheckpoint; ; work *= CHECKPOINT_GROWTH) {
    yield* sets.runHolding([saturation], saturate(sets, saturation, work));
    if (saturation.result !== EMPTY) return saturation.result;
    const nearby = yield* sets.runHolding([saturation], findStatesNearStart(sets, SHARE_OF_LAYERS * work));
    const found = saturation.collectFound();
    const size = Math.min(Math.max(SHARE_OF_SUBSET * work, MIN_SUBSET_SIZE), MAX_SUBSET_SIZE);
    // `subset` is for sifting. The examiner gets all `states`, and the still smaller `sample` for its costly work.
    const subset = new NodeHandle(sets.sampleSubset(found, size));
    const states = new NodeHandle(store.union(found, nearby));
    const sample = new NodeHandle(store.union(sets.sampleSubset(subset.node, SHARE_OF_SAMPLE * size), nearby));
    const mustStop = yield* sets.runHolding([saturation, subset, states, sample], examine(states, sample));
    if (mustStop) return EMPTY;
    if (subset.node === EMPTY) continue;
    const { positions, gain } = yield* findBetterOrder(store, subset.node, sets.relation.changes.footprints);
    const minGain = work < LATE_WORK ? MIN_REORDER_GAIN : MIN_LATE_REORDER_GAIN;
    if (gain < minGain) continue;
    sets.reorder(positions);
    saturation = startSaturation();
  }
}

/** Continues a saturation until it is complete or has done an amount of work. */
function* saturate(sets: StateSets, saturation: Saturation, work: number): Coroutine {
  const end = sets.work + work;
  const shouldContinue = () => saturation.result === EMPTY && sets.work < end;
  let countAt = sets.work + work / CHECKPOINT_GROWTH;
  while (shouldContinue()) {
    for (let remaining = TURNS_PER_PAUSE; remaining > 0 && shouldContinue(); remaining--) saturation.advance();
    sets.collectIfDue();
    if (sets.work >= countAt) {
      // Counting updates `sets.maxCounted`, which the scheduler and the progress line read.
      sets.count(saturation.collectFound());
      countAt = COUNT_GROWTH * sets.work;
    }
    yield;
  }
}

/** Returns the states that a breadth-first search finds with the given amount of work. */
function* findStatesNearStart(sets: StateSets, work: number): Coroutine<number> {
  const end = sets.work + work;
  const layers = new BreadthFirstLayers(sets);
  let hasGrown = true;
  while (hasGrown && sets.work < end) hasGrown = yield* sets.runHolding([layers], layers.grow());
  return layers.visited;
}
