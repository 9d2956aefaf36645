/**
 * Lets mutation testing make a part of a configuration's random runs (declared-runs.ts). `synod check` makes its runs
 * in chunks (simulate/chunks.ts), each of which depends on no earlier run. So a mutant can be given the first runs of
 * any chunk alone, and a failure there is also a failure of the full check.
 */

import { SEED } from "../../check/random-runs.ts";
import { instantiateDraw, pickParameterFields } from "../../modelling/define/instances.ts";
import { type Checkable, prepareForCheck } from "../../modelling/define/model.ts";
import type { ParameterValues } from "../../modelling/define/parameters.ts";
import { attachTrace, ThrownAfter } from "../../modelling/trace/exception.ts";
import { ChunkSequence } from "../../random/simulate/chunks.ts";
import { drawFurtherInstance } from "../../random/simulate/draws/further-draws.ts";
import { DrawSequence } from "../../random/simulate/draws/sequence.ts";
import { RandomRunner, type RunnerFailure } from "../../random/simulate/runner.ts";
import { replaySchedule } from "../../random/walk/resolve-schedule.ts";
import { reproduceViolation } from "../../search/analysis/counterexample.ts";
import type { Counterexample } from "../../verdict/result.ts";

export interface DeclaredRunChunk {
  /** The 0-based number of its first run. */
  readonly first: number;
  readonly runs: number;
  /** The parameter values of its runs, if the model draws them. */
  readonly drawn: ParameterValues | undefined;
}

/** Divides a number of runs into the chunks that `synod check` uses. */
export function* listChunks({ draws }: Checkable, runs: number): Generator<DeclaredRunChunk> {
  const sequence = draws && new DrawSequence(draws, SEED);
  const chunks = new ChunkSequence(draws, runs);
  for (let nth = 0; nth < chunks.count; nth++) {
    const { first, length } = chunks.at(nth);
    yield { first, runs: length, drawn: sequence?.getCombination(first) };
  }
}

export interface ChunkResult {
  /** The number of finished runs, and their counted work (engine/costs.ts). */
  readonly runs: number;
  readonly work: number;
  readonly counterexample: Counterexample | undefined;
}

/** Makes the runs of a chunk, but begins none after `maxWork`. Throws a ModelError if the model throws. */
export function playChunk(
  model: Checkable,
  chunk: DeclaredRunChunk,
  isOver: () => boolean,
  maxWork = Number.POSITIVE_INFINITY,
): ChunkResult {
  const instance = prepareForCheck(instantiateDraw(model, chunk.drawn), []);
  const getInstance = (drawn: ParameterValues | undefined) => (drawn ? instantiateDraw(model, drawn) : instance);
  const isOfDraw = chunk.drawn !== undefined;
  try {
    const runner = new RandomRunner(instance, {
      seed: SEED,
      depth: model.depth,
      audit: "none",
      isOfDraw,
      drawInstance: (random) => drawFurtherInstance(model, random),
      isOver,
    });
    let runs = 0;
    while (runs < chunk.runs && runner.work < maxWork && runner.failures.length === 0) {
      // "left" means that `isOver` has stopped the run before its end.
      if (runner.play(chunk.first + runs) === "left") break;
      runs++;
    }
    const [failure] = runner.failures;
    return { runs, work: runner.work, counterexample: failure && confirmFailure(getInstance(failure.drawn), failure) };
  } catch (thrown) {
    throw attachTrace(getInstance(thrown instanceof ThrownAfter ? thrown.after.drawn : undefined), thrown);
  }
}

/** Replays a failure with the purity checks that its run has skipped. */
function confirmFailure(instance: Checkable, { property, schedule, loop }: RunnerFailure<unknown>): Counterexample {
  const system = instance.system.fresh();
  const course = replaySchedule(system, schedule);
  const events = { initial: schedule.initial, steps: course.steps, loop };
  return { ...reproduceViolation(system, property, events, course), ...pickParameterFields(instance) };
}
