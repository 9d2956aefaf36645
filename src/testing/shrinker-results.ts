/**
 * Shrinks a violation as `synod shrink` does, for the fast-check arbitrary `schedules` (fast-check.ts). The results are
 * the same on every machine, so that a path can be replayed.
 */

import { tryOrUndefined } from "../base/try-or-undefined.ts";
import type { Checkable } from "../modelling/define/model.ts";
import { finaliseProperties } from "../modelling/define/property-list.ts";
import { ignoreException } from "../random/shrink/candidate-runner.ts";
import { shrinkInTurns } from "../random/shrink/parameter-shrinker.ts";
import { createCountedLimits } from "../random/shrink/shrink.ts";
import type { Turns } from "../random/shrink/turns.ts";
import type { Counterexample } from "../verdict/result.ts";

/**
 * A quick draft, if there is one, and the final run. fast-check can check its time limit between them. They are kept,
 * because it requests a run's candidates again whenever another value of the same tuple has shrunk.
 */
export class ShrinkerResults {
  private readonly results: Counterexample[] = [];
  private readonly turns: Turns<Counterexample | undefined>;

  constructor(model: Checkable, failure: Counterexample) {
    const onDraft = (draft: Counterexample) => this.results.push(draft);
    const options = { ...createCountedLimits(), subjectOf: finaliseProperties, onDraft };
    this.turns = shrinkInTurns(model, failure, options, ignoreException);
  }

  /** Returns a result, or undefined after the last one. Each is computed when it is first asked for. */
  get(index: number, onPause: () => void): Counterexample | undefined {
    while (this.results.length <= index) {
      // An error here would hide the failure that is being shrunk.
      const next = tryOrUndefined(() => this.turns.next());
      if (next?.value !== undefined) this.results.push(next.value);
      if (next === undefined || next.done) break;
      onPause();
    }
    return this.results[index];
  }
}
