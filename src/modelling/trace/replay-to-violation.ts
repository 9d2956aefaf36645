/**
 * Replays the events of a saved failure in the current model, checking every state and step along the way. A trace
 * stores its initial state and its choices as indices, which can shift when the model changes. A failure therefore
 * counts as fixed only after its events have been tried from every initial state and with every choice.
 */

import { pluralise } from "../../base/numbers.ts";
import { createUndecidedError } from "../../errors.ts";
import type { Evidence } from "../define/evidence.ts";
import { createFaultFreeTally, requireNoCutOff, runWithTally } from "../define/fault-free-tally.ts";
import { isEvaluable, type Property } from "../define/property.ts";
import { type System, toStateKey } from "../define/system.ts";
import { runWithFullAudits } from "../values/purity/sampling.ts";
import { canonicalText } from "../values/value.ts";
import { citeEarlierSteps } from "./earlier-steps.ts";
import { sha256 } from "./encoding.ts";
import { getInitialValues, listStepsForEvent, type StateVector } from "./interpret.ts";
import { evaluateAtEnd, type Replay, replay, type TraceStep } from "./replay.ts";
import { addStepHistories } from "./step-history.ts";

export interface EventSequence {
  /** The index of the initial state. */
  readonly initial: number;
  readonly steps: readonly TraceStep[];
  /** For an infinite run, the index from which the steps repeat. */
  readonly loop?: number | undefined;
}

export interface ViolationReplay {
  readonly initial: number;
  /** The run, truncated at the violation if there is one. */
  readonly run: Replay;
  readonly evidence: Evidence | undefined;
}

/** The maximum number of states to explore beyond those of a single run. Usually there are none. */
const MAX_EXTRA_STATES = 20_000;

/**
 * Replays events up to the first violation. Throws SYN022 if there is no violation and one of the events is not
 * enabled. Throws SYN025 if the matching runs, or the states reachable from them, exceed a limit.
 */
export function replayToViolation<State>(
  system: System<State>,
  property: Property<State>,
  events: EventSequence,
  maxStates?: number,
): ViolationReplay {
  const replayWithHistory = (initial: number, steps: readonly TraceStep[]) =>
    addStepHistories(system, property, replay(system, initial, steps, events.loop));
  // The tally notices if a limit cuts off the fault-free run of a `recovers` property. Finding no violation then proves
  // nothing, so `requireNoCutOff` throws.
  const tally = createFaultFreeTally("evidence");
  for (const mode of ["as given", "any"] as const)
    for (const { initial, steps, states } of listMatchingRuns(system, events, mode)) {
      // Only a property of states or steps can be violated by a prefix. The others need the whole run.
      if (steps.length < events.steps.length && !isEvaluable(property)) continue;
      const path = { states, steps, loop: events.loop };
      const evidence = runWithTally(tally, () => evaluateAtEnd(system, property, path, maxStates));
      if (evidence === undefined) continue;
      const run = replayWithHistory(initial, steps);
      return { initial, run, evidence: citeEarlierSteps(evidence, run.steps) };
    }
  requireNoCutOff(property.name, tally);
  const { initial, steps } = events;
  return { initial, run: replayWithHistory(initial, steps), evidence: undefined };
}

/** Longer steps get a digest in the key of their run, which could otherwise exceed the longest string. */
const MAX_STEP_KEY_LENGTH = 2000;

/** Returns a key that is equal for runs with the same initial state and the same events. */
export function serialiseEvents({ initial, steps, loop }: EventSequence): string {
  const keys = steps.map(({ event, choice }) => {
    const text = canonicalText([event, choice]);
    return text.length > MAX_STEP_KEY_LENGTH ? sha256(text) : text;
  });
  return `[${initial},${canonicalText(loop)},[${keys.join(",")}]]`;
}

/** A run and its states, starting with the initial one. There is one more state than there are steps. */
export interface MatchingRun extends Omit<EventSequence, "loop"> {
  readonly states: readonly StateVector[];
}

interface GrowingRun extends MatchingRun {
  readonly steps: TraceStep[];
  readonly states: StateVector[];
}

/**
 * Yields the runs for every prefix of the events, using either the trace's own initial state and choices or all
 * possible ones. A run is valid only until the next one is yielded, since copying every run would take quadratic time.
 */
function* listMatchingRuns(
  system: System<unknown>,
  events: EventSequence,
  kind: "as given" | "any",
): Generator<MatchingRun> {
  const starts = [...system.initial.keys()].filter((initial) => kind === "any" || initial === events.initial);
  let runs = starts.map((initial): GrowingRun => ({ initial, steps: [], states: [getInitialValues(system, initial)] }));
  let extraStates = 0;
  yield* runs;
  for (const { event, choice, at } of events.steps) {
    const next = new Map<string, GrowingRun>();
    for (const before of runs) {
      // Audit the handlers now, because the replay that follows would find their results cached and skip the audits.
      const all = [...runWithFullAudits(() => listStepsForEvent(system, before.states.at(-1) ?? [], event)).entries()];
      const outcomes = all.filter(([number]) => kind === "any" || number === choice);
      for (const [number, { event: enabled, after }] of outcomes) {
        // With a single outcome, extend the run in place. Otherwise each outcome needs its own copy.
        const run =
          outcomes.length === 1 ? before : { ...before, steps: [...before.steps], states: [...before.states] };
        run.steps.push({
          // A timeout takes the model's own event, whose `turn` may differ from the saved one (interpret.ts).
          event: enabled.kind === "timeout" ? enabled : event,
          choice: number,
          ...(at !== undefined && { at }),
        });
        run.states.push(after);
        yield run;
        // Finite runs that reach the same state are merged. Infinite ones each get a key of their own, because a
        // liveness violation depends on the whole path.
        next.set(events.loop === undefined ? toStateKey(system, after) : String(next.size), run);
      }
    }
    runs = [...next.values()];
    extraStates += Math.max(0, runs.length - 1);
    if (extraStates > MAX_EXTRA_STATES)
      throw createUndecidedError(
        `its events match too many runs (over ${pluralise(MAX_EXTRA_STATES, "state")})`,
        "`synod check` explores all runs.",
      );
  }
}
