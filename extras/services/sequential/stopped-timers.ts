/**
 * Warns about the timers of sequential code (such as a node written with `async` and `await`) that the timeout budget
 * stops. That budget limits how many timers fire in a run. It is meant for timeouts, but it also stops a sleep, and the
 * code after that sleep then goes unchecked.
 */
import { basename } from "node:path";
import { createWarning, type FaultBudget, findUserSite, type NodeSteps } from "../../internal.ts";
import type { Pending } from "./pending.ts";

/** Warns of each pending timer that may be a sleep. Call it for a state in which the budget lets no timer fire. */
export function warnOfStoppedTimers(
  { node, shared }: NodeSteps,
  pending: readonly Pending[],
  { limit, allows }: FaultBudget,
): void {
  const { role, identity } = node;
  for (const step of pending) {
    if ("to" in step || step.kind !== "timeout" || !step.mayBeSleep) continue;
    const site = findUserSite(step.stack?.());
    const timer = site === undefined ? "a timer" : `the timer at ${basename(site.file)}:${site.line}`;
    const reason = allows(identity.address)
      ? describeStoppedTimer(limit)
      : "never fires, because the timeout budget omits its node";
    const sentence = `${role}: ${step.flow}: ${timer} ${reason}`;
    shared.findings.warnings.add(createWarning("stopped-timer", [role, step.flow, timer], sentence));
  }
}

const describeStoppedTimer = (limit: number): string =>
  limit === 0
    ? "never fires, because the timeout budget is 0"
    : `does not fire once the timeout budget of ${limit} is spent`;
