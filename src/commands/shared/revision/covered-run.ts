/**
 * Replays a failing trace with code coverage, to find the user's code that each step runs. It is called in the child
 * process (comparing-process.ts). Two kinds of property look beyond the end of the trace: `recovers` makes a fault-free
 * run from there, and `possible` searches for a goal. The code that they run is recorded as "afterwards".
 */

import { findByName } from "../../../base/lists.ts";
import { tryOrUndefined } from "../../../base/try-or-undefined.ts";
import type { ExecutedCode } from "../../../job/result/code.ts";
import { isSameEvent } from "../../../modelling/define/event.ts";
import type { AttemptedStep } from "../../../modelling/define/fault-free-tally.ts";
import type { Checkable } from "../../../modelling/define/model.ts";
import { isEvaluable, isRecovery, type Property } from "../../../modelling/define/property.ts";
import type { System } from "../../../modelling/define/system.ts";
import {
  type EnabledTransition,
  getInitialValues,
  listStepsForEvent,
  type RunPath,
  type StateVector,
} from "../../../modelling/trace/interpret.ts";
import { trackMessages } from "../../../modelling/trace/message-tracker.ts";
import { getReplaySystem } from "../../../modelling/trace/real-objects.ts";
import { evaluateAtEnd } from "../../../modelling/trace/replay.ts";
import type { Trace } from "../../../modelling/trace/trace-file.ts";
import { findStalledRun, takeFirstAndLast, toFaultFreeSystem } from "../../../report/later-steps.ts";
import type { CodeCoverage } from "./coverage.ts";

export type FailedRun = Pick<Trace, "model" | "parameters" | "property" | "verdict" | "initial" | "steps" | "loop">;

export interface CoveredRun {
  /** The code of the model's setup (several entries), then that of each step, and then any that ran afterwards. */
  readonly executed: readonly ExecutedCode[];
  /** The lines that contain code, by file. */
  readonly executable: ExecutedCode["lines"];
  /** For each step that handles a message, the number of the step that sent it. */
  readonly senders: readonly (number | undefined)[];
  /** The node that takes each step, if any. */
  readonly nodes: readonly (string | undefined)[];
}

/** Reading the counters takes milliseconds, so only this many steps at the end of a run are covered. */
const LAST_STEPS = 50;
/** How many states are explored beyond the end of a run. */
const MAX_FOLLOWING_STATES = 200;

/**
 * Replays a run and returns the code of its last steps, and of the steps whose numbers are in `wanted`. `stalled` is
 * the fault-free run that violates a `recovers` property, if any.
 */
export async function coverRun(
  coverage: CodeCoverage,
  build: () => Checkable,
  { initial, steps, verdict, property: name }: FailedRun,
  wanted: readonly number[],
): Promise<CoveredRun & { readonly stalled: readonly AttemptedStep[] | undefined }> {
  await coverage.reset();
  const model = build();
  let system = getReplaySystem({ property: name, verdict }, model.system).fresh("uncached");
  const states = [getInitialValues(system, initial)];
  const executed = [await coverage.take("setup")];
  // Step 0 is the setup, which has just been covered.
  const isCovered = (step: number) => step === 0 || step > steps.length - LAST_STEPS || wanted.includes(step);
  for (const [at, { event, choice }] of steps.entries()) {
    const step = at + 1;
    // Even an uncached system remembers the outcomes in a node's latest state, and would not run that handler again.
    const isRepeated = isCovered(step) && steps.slice(0, at).some((each) => isSameEvent(each.event, event));
    if (isRepeated) system = system.fresh("uncached");
    // Discard the counts of code that is not this step's: that of `fresh`, or of earlier steps that were not covered.
    const followsUncoveredStep = isCovered(step) && !isCovered(step - 1);
    if (isRepeated || followsUncoveredStep) await coverage.reset();
    const before = states[at] as StateVector;
    const takeStep = () => (listStepsForEvent(system, before, event)[choice] as EnabledTransition).after;
    const isThrowing = verdict === "step threw" && step === steps.length;
    states.push(isThrowing ? (tryOrUndefined(takeStep) ?? before) : takeStep());
    if (isCovered(step)) executed.push(await coverage.take(step, event));
  }
  const property = findByName(model.properties, name);
  let stalled: readonly AttemptedStep[] | undefined;
  if (property !== undefined && (isRecovery(property) || property.kind === "possible")) {
    try {
      stalled = await continueRun(coverage, system, property, { states, steps });
    } catch {
      // The verdict is known already, so it does not matter that a limit has cut this evaluation short.
    }
    executed.push(await coverage.take("afterwards"));
  } else if (property !== undefined && isEvaluable(property)) {
    tryOrUndefined(() => evaluateAtEnd(system, property, { states, steps }));
    executed.push(await coverage.take("property"));
  }
  const senders = trackMessages(system.components, { states, steps }).copies.map((copy) => copy?.sentIn);
  const nodes = steps.map(({ event }) => ("node" in event ? event.node : undefined));
  return { executed, executable: coverage.executable, senders, nodes, stalled };
}

/**
 * Evaluates a property beyond the end of a run, so that the code is covered. For a `recovers` property, returns the
 * fault-free run that violates it.
 */
async function continueRun(coverage: CodeCoverage, system: System<unknown>, property: Property<unknown>, run: RunPath) {
  const faultFree = isRecovery(property) ? toFaultFreeSystem(system) : undefined;
  if (faultFree === undefined) {
    evaluateAtEnd(system, property, run, MAX_FOLLOWING_STATES);
    return undefined;
  }
  const stalled = findStalledRun(system, faultFree, property, run);
  // Finding that run has also made runs that do recover, with other nodes down. Their code is irrelevant, so discard
  // the counts and take only the steps of the stalled run again.
  await coverage.reset();
  for (const { before, event } of takeFirstAndLast(stalled, MAX_FOLLOWING_STATES))
    listStepsForEvent(faultFree, before, event);
  return stalled;
}
