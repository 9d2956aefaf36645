/** Evaluates the goal of `recovers` along a fault-free run. */
import type { Address } from "../define/event.ts";
import type { Recovery } from "../define/property.ts";
import { SynodError } from "../errors.ts";
import { requireFinished } from "../values/purity/call.ts";
import { whatIs } from "../values/value.ts";
import type { Continuation } from "./continuation.ts";
import { reliesOnDownNode } from "./reliance.ts";
import type { Moment } from "./run-state.ts";

export interface Goal {
  /** Whether the goal is true, and does not owe that to the initial state of a node that is down. */
  isMet(moment: Moment): boolean;
  /** Whether the goal is true as it is written. */
  seemsMet(moment: Moment): boolean;
}

export function goalIn<State>(
  continuation: Continuation<State>,
  name: string,
  { goal }: Recovery<State>,
  down: readonly Address[],
): Goal {
  const seemsMet = (moment: Moment) => asBoolean(name, goal(continuation.stateAt(moment), down));
  function isMet(moment: Moment): boolean {
    if (!seemsMet(moment)) return false;
    if (down.length === 0) return true;
    const { hasReadDownNode } = continuation;
    return !reliesOnDownNode(goal, continuation.stateAt(moment), down, hasReadDownNode);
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
