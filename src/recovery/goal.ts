/** Evaluates the goal of `recovers` along a fault-free run. */

import { memoised } from "../base/memo.ts";
import { currentTally } from "../define/continuations.ts";
import type { Address } from "../define/event.ts";
import type { Recovery } from "../define/property.ts";
import { SynodError } from "../errors.ts";
import { requireFinished } from "../values/purity/call.ts";
import { whatIs } from "../values/value.ts";
import type { Continuation } from "./continuation.ts";
import { reliesOnDownNode } from "./reliance.ts";
import { type RunState, runStatesBetween } from "./run-state.ts";
import { SynchronousRun } from "./synchronous-run.ts";

export interface Goal {
  /** Whether the goal is true, and does not owe that to the initial state of a node that is down. */
  isMet(runState: RunState): boolean;
  /** Whether the goal is true as it is written. */
  seemsMet(runState: RunState): boolean;
}

export function goalIn<State>(
  continuation: Continuation<State>,
  name: string,
  { goal }: Recovery<State>,
  down: readonly Address[],
  lasting: number,
): Goal {
  const isTrue = (runState: RunState) => asBoolean(name, goal(continuation.stateAt(runState), down));
  const known = new WeakMap<RunState, boolean>();
  function lastsFrom(first: RunState): boolean {
    const run = new SynchronousRun(continuation, first);
    const isLost = run.reaches((runState) => !isTrue(runState), lasting);
    currentTally().steps += run.runState.depth - first.depth;
    return !isLost && run.cutOff === undefined && runStatesBetween(first, run.runState).every(isTrue);
  }
  // The goal is evaluated last in the run state itself, because `isMet` asks what it has read there.
  const seemsMet = (runState: RunState) =>
    (lasting === 0 || (isTrue(runState) && memoised(known, runState, lastsFrom))) && isTrue(runState);
  function isMet(runState: RunState): boolean {
    if (!seemsMet(runState)) return false;
    if (down.length === 0) return true;
    const { hasReadDownNode } = continuation;
    return !reliesOnDownNode(goal, continuation.stateAt(runState), down, hasReadDownNode);
  }
  return { isMet, seemsMet };
}

/** A message, a violation or an empty array would count as true. A missing field is merely false. */
export function asBoolean(name: string, answer: unknown): boolean {
  if (!answer || answer === true) return answer === true;
  requireFinished(`the goal of ${name}`, answer);
  throw new SynodError("badReturn", `the goal of ${name} returns ${whatIs(answer)}, not true or false`, {
    hint: "To explain why the goal is not reached, use the option `missing`.",
  });
}
