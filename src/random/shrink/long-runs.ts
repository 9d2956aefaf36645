/**
 * The shrinker's pass for long runs of nodes that exchange messages. It takes out whole requests and leader changes, by
 * alternating between two techniques: *pruning*, which removes events with their consequences (consequences.ts), and
 * bridges (bridges.ts).
 */

import { Random } from "../walk/random.ts";
import { type BridgeLengthRange, isSpontaneous, tryBridge } from "./bridges.ts";
import type { CandidateRun, CandidateRunner } from "./candidate-runner.ts";
import { removeCausalChains } from "./consequences.ts";
import type { ShrinkCoroutine } from "./shorter-run.ts";

/** A run of up to this many steps is left to the passes that edit single steps. */
const MAX_SHORT_LENGTH = 40;
/** A run of up to this many steps always gets full pruning, which takes quadratic time. */
const MAX_FULL_PASS_LENGTH = 80;
/**
 * A round ends once `patience` bridges in a row have not shortened the run. The first one looks for much shorter
 * histories. The second begins without redundant steps, so a bridge may have to be longer than its gap.
 */
const ROUNDS: readonly { readonly patience: number; readonly lengthRange: BridgeLengthRange }[] = [
  { patience: 40, lengthRange: [0.2, 1.3] },
  { patience: 150, lengthRange: [0.8, 1.8] },
];
/** A bridge that leads to the failure, but not to a shorter run, costs as much as this many others. */
const PRUNING_COST = 10;

/** Returns the shortest failing run that it finds. */
export function* shortenHistory(runs: CandidateRunner, original: CandidateRun): ShrinkCoroutine<CandidateRun> {
  if (original.steps.length <= MAX_SHORT_LENGTH || original.steps.every(isSpontaneous)) return original;
  function* prune(run: CandidateRun): ShrinkCoroutine<CandidateRun> {
    const rough = yield* removeCausalChains(runs, run, "brief");
    return rough.steps.length > MAX_FULL_PASS_LENGTH ? rough : yield* removeCausalChains(runs, rough, "full");
  }
  const random = new Random(1);
  let best = yield* prune(original);
  for (const { patience, lengthRange } of ROUNDS) {
    for (let misses = 0; misses < patience && best.steps.length > MAX_SHORT_LENGTH; misses++) {
      // Pauses. The caller resumes with true if the pass must finish.
      if (yield) return best;
      const found = tryBridge(runs, random, best.steps, lengthRange);
      if (found === undefined) continue;
      const other = yield* prune(found);
      misses = other.steps.length < best.steps.length ? 0 : misses + PRUNING_COST;
      if (other.steps.length <= best.steps.length) best = other;
    }
    if (best.steps.length > MAX_FULL_PASS_LENGTH) best = yield* removeCausalChains(runs, best, "full");
  }
  return best;
}
