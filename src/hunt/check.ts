/** `check`: an exhaustive search, with guided runs beside it once it is no longer small. */

import type { CheckResult } from "../analysis/result.ts";
import { checkExhaustively } from "../check/check.ts";
import type { CheckOptions } from "../check/options.ts";
import type { Checkable } from "../define/model.ts";
import type { Part } from "../engine/reduce/reduction.ts";
import { Hunt } from "./hunt.ts";
import { withShorterTraces } from "./shorter-traces.ts";

/**
 * Model-checks a model by exploring all of its reachable states. A long search is accompanied by guided random runs,
 * which can find a violation that lies too deep for it. Throws a SynodError if the definition is invalid. If a model
 * function throws, throws a ModelError that contains the trace leading to the exception.
 */
export function check<State>(model: Checkable<State>, options: CheckOptions = {}): Promise<CheckResult> {
  const named = (part: Part<State>) => ({ name: model.name, parameters: model.parameters, ...part });
  return checkExhaustively(model, options, {
    beside(part, { until, isPart }, context) {
      // A worker can build the model, but does not know the state in which its last stage begins.
      const crew = isPart ? undefined : options.crew;
      return new Hunt(named(part), { until, isPart, crew, signal: options.signal }, context);
    },
    shortened: (part, findings, context) => withShorterTraces(named(part), findings, context, options.signal),
  });
}
