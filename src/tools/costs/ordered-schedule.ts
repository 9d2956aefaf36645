/**
 * The order of steps in the fault-free run of a cost table. Messages are delivered one at a time. When none can be,
 * nodes take their actions, and when no action is enabled, the timer that has fired least often fires. Among equals the
 * first step wins, so a handler that chooses takes its first option, and the run is unique.
 */
import type { CostStep, DelayCounter } from "./delays.ts";

/** Identifies the timer of a timeout, whatever its handler chooses and however often it has been restarted. */
const getTimerKey = ({ event }: CostStep) => (event.kind === "timeout" ? `${event.node} ${event.timer}` : "");

/** Chooses the steps of one run. */
export class OrderedSchedule<State> {
  /** The number of timers that have fired. */
  timeouts = 0;
  private readonly run: DelayCounter<State>;
  private readonly maxTimeouts: number;
  private readonly fired = new Map<string, number>();

  constructor(run: DelayCounter<State>, maxTimeouts: number) {
    this.run = run;
    this.maxTimeouts = maxTimeouts;
  }

  /** Returns the step to take next, or undefined if the run is over. */
  next(): CostStep | undefined {
    for (const step of this.run.listDeliveriesByArrival()) return step;
    return this.run.listSteps("act")[0] ?? this.nextTimeout();
  }

  /** Returns the timeout to take in a quiescent state, if any is left, and counts it as fired. */
  private nextTimeout(): CostStep | undefined {
    if (this.timeouts >= this.maxTimeouts) return undefined;
    const countFirings = (step: CostStep) => this.fired.get(getTimerKey(step)) ?? 0;
    const [next] = this.run.listSteps("timeout").sort((a, b) => countFirings(a) - countFirings(b));
    if (next === undefined) return undefined;
    this.fired.set(getTimerKey(next), countFirings(next) + 1);
    this.timeouts++;
    return next;
  }
}
