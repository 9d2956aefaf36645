/**
 * The run of `recovers`: messages arrive at once, and timers fire when they are due. Durations and choices are drawn
 * from a seed that depends only on the first state, so the outcome is a function of that state.
 */
import { count } from "../../base/numbers.ts";
import { heartbeat } from "../../base/running.ts";
import { Random, SEEDS } from "../random.ts";
import { Mailbox } from "../walk/mailbox.ts";
import { drawnFrom, fingerprintOf } from "../walk/step.ts";
import { BURST, Bursts } from "./bursts.ts";
import { Clocks } from "./clocks.ts";
import { type Continuation, cutOffBy } from "./continuation.ts";
import type { Enabled, Moment } from "./moment.ts";

/** The default deadline, in periods (clocks.ts). */
export const WITHIN = 20;
/** After this many periods, messages are delivered in a random order. */
const ORDERLY = 3;

/** The limits on the steps and timeouts of a run, and on the messages to one node. */
const MOST_STEPS = 100_000;
const MOST_MESSAGES = 3_000;

export class SynchronousRun<State> {
  readonly first: Moment;
  moment: Moment;
  /** Why the run could not go on until its deadline, if that is so. */
  cutOff: string | undefined;
  /** Whether that is one of Synod's limits, and not a bound of the model. */
  isAtLimit = false;
  /** Whether only timers are enabled. */
  isQuiescent = false;
  /** Undefined until the timers have started. */
  clocks: Clocks | undefined;
  /** For each period so far, the moment before its first timeout. */
  readonly periodStarts: Moment[] = [];
  private readonly continuation: Continuation<State>;
  private readonly random: Random;
  private readonly bursts: Bursts;

  constructor(continuation: Continuation<State>, first: Moment, actions: "fair" | "all" = "fair") {
    this.continuation = continuation;
    this.first = first;
    this.moment = first;
    this.random = new Random(fingerprintOf(first.cells) % SEEDS);
    this.bursts = new Bursts(continuation.survivors, this.random, actions === "all" ? () => true : undefined);
  }

  /** Takes one burst of deliveries and actions. */
  settle(most = BURST): void {
    this.isQuiescent = false;
    for (let taken = 0; taken < most && this.cutOff === undefined && !this.isQuiescent; taken++) {
      const next = this.bursts.next(this.moment.cells, taken);
      if (next === undefined) this.isQuiescent = true;
      else this.take(next);
    }
  }

  /** Starts the timers, and returns whether the goal is true after some burst before the deadline. */
  reaches(isGoal: (moment: Moment) => boolean, within: number): boolean {
    const { cluster, survivors } = this.continuation;
    const clocks = new Clocks(cluster, survivors, this.random, this.moment);
    this.clocks = clocks;
    for (let timeouts = 0; !isGoal(this.moment); timeouts++) {
      if (this.cutOff !== undefined || clocks.periods >= within) return false;
      this.cutOff = this.exceededLimit(timeouts);
      this.isAtLimit = this.cutOff !== undefined;
      if (this.isAtLimit) return false;
      heartbeat();
      const due = clocks.advance(this.moment.cells);
      while (this.periodStarts.length < clocks.periods) this.periodStarts.push(this.moment);
      this.bursts.isShuffled = clocks.periods > ORDERLY;
      if (due?.step) this.take({ move: due.move, step: drawnFrom(due.step, this.random) });
      this.settle();
    }
    return true;
  }

  private exceededLimit(timeouts: number): string | undefined {
    const { depth, cells } = this.moment;
    if (Math.max(timeouts, depth - this.first.depth) > MOST_STEPS)
      return `a fault-free run takes over ${count(MOST_STEPS)} steps before its deadline; bring the timeouts closer together`;
    if (cells.some((cell) => cell instanceof Mailbox && cell.arrivals.length > MOST_MESSAGES))
      return `a fault-free run piles up over ${count(MOST_MESSAGES)} messages to one node before it reaches its goal`;
    return undefined;
  }

  private take(enabled: Enabled): void {
    const { bound } = enabled.step;
    if (bound !== undefined) {
      this.cutOff = cutOffBy(bound);
      return;
    }
    this.moment = this.continuation.after(this.moment, enabled);
    this.clocks?.update(this.moment);
  }
}
