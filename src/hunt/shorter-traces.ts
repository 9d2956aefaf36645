/** Shrinks the traces of a check that are not known to be shortest, whether guided runs or diagrams found them. */

import type { Findings } from "../analysis/findings.ts";
import type { PropertyResult } from "../analysis/result.ts";
import { isAskedToEnd } from "../base/running.ts";
import type { CheckContext } from "../check/context.ts";
import type { Checkable } from "../define/model.ts";
import { counterexampleIn, shrinkWith } from "../shrink/shrink.ts";
import { revised } from "./revised.ts";

/** The search has covered more than the shrinker's own would. Its other passes are bounded by steps. */
const SHRINKING = { maxStates: 1000, maxSteps: 1_000_000 };
/** Shrinking gets this many seconds even if the check has reached its time limit or was interrupted. */
const GRACE = 1;

export async function withShorterTraces<State>(
  model: Checkable<State>,
  findings: Findings,
  context: CheckContext,
  signal: AbortSignal | undefined,
): Promise<Findings> {
  async function shrunk(result: PropertyResult): Promise<PropertyResult> {
    if (result.counterexample === undefined || result.isShortest !== false) return result;
    const isInterrupted = isAskedToEnd() || signal?.aborted;
    const time = isInterrupted ? GRACE : Math.max(GRACE, context.limits().time);
    const limits = { ...SHRINKING, time, ...(signal && !isInterrupted && { signal }) };
    // The violation is established, so an error must not replace it.
    const ignore = () => undefined;
    const shorter = await shrinkWith(model, result.counterexample, limits, ignore).catch(ignore);
    if (shorter === undefined) return result;
    const { isShortest } = shorter;
    return revised(result, { counterexample: counterexampleIn(shorter), ...(!isShortest && { isShortest }) });
  }

  const properties: PropertyResult[] = [];
  for (const property of findings.properties) properties.push(await shrunk(property));
  return { ...findings, properties };
}
