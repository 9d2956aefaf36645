/**
 * Picks the states of a random run in which `recovers` is evaluated. A fault-free run delivers the messages anyway, so
 * nearly every fatal step is a fault, a timeout or an action, and the next such step often undoes the damage.
 */
import { combined } from "../../base/hash.ts";
import type { InternedEvent } from "../../walk/interned-event.ts";

/** Among deliveries, one state in this many is picked. */
const INTERVAL = 16;
/** Fault-free runs may take this many steps for each step of the random run. Theirs are far cheaper. */
const ALLOWANCE = 12;

/** Where runs are long, so are fault-free runs, and few of their steps are memoised. They get only this many. */
const RATION = { walk: 0.5, inPlace: 0.15 };

/** Limits the fault-free runs of a round with long runs. One of them may overdraw it, and later runs pay the debt. */
export class RecoveryRation {
  private credit = 0;
  private readonly rate: number;

  constructor(runs: keyof typeof RATION) {
    this.rate = RATION[runs];
  }

  get hasCredit(): boolean {
    return this.credit >= 0;
  }

  earn(steps: number): void {
    this.credit += this.rate * steps;
  }

  charge(faultFreeSteps: number): void {
    this.credit -= faultFreeSteps;
  }
}

/** It counts only steps, so that the sample does not depend on what a thread has memoised. */
export class RecoverySampler {
  private credit = 0;
  private skipped: number;
  private lastPick: number;

  /** Runs with different `offset`s pick different states, including the initial one. */
  constructor(offset: number) {
    this.skipped = offset % INTERVAL;
    this.lastPick = offset;
  }

  /** Picks one set of down nodes. Many states with one set each show more than a few with all. */
  nextPick(): number {
    this.lastPick = combined(this.lastPick, 1) >>> 0;
    return this.lastPick;
  }

  /** Returns whether to evaluate the state after a move. */
  picks(move: InternedEvent | undefined): boolean {
    this.credit += ALLOWANCE;
    this.skipped++;
    return this.credit > 0 && (move?.isSpontaneous === true || this.skipped >= INTERVAL);
  }

  /** Accounts for a fault-free run. */
  charge(steps: number): void {
    this.credit -= steps;
    this.skipped = 0;
  }
}
