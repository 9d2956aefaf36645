/** The times that one method took to find one bug, with different seeds. A miss takes infinitely long. */
import { median } from "../lib/statistics.ts";

export const MISSED = Number.POSITIVE_INFINITY;

/** Finds the median time, and skips the work that cannot change it. */
export class Attempts {
  private readonly times: number[] = [];
  private readonly planned: number;
  private readonly limit: number;

  constructor(planned: number, limit: number) {
    this.planned = planned;
    this.limit = limit;
  }

  /** `attempt` returns `MISSED` if it needs more than the given CPU seconds. */
  async add(attempt: (seconds: number) => number | Promise<number>): Promise<void> {
    const isMostlyMissed = 2 * this.times.filter((time) => time === MISSED).length >= this.planned;
    // Once an attempt is slower than a majority, its exact time does not matter.
    const majorityWithin = this.times.toSorted((a, b) => a - b)[Math.floor(this.planned / 2)] ?? MISSED;
    this.times.push(isMostlyMissed ? MISSED : await attempt(Math.min(this.limit, majorityWithin)));
  }

  get median(): number {
    return median(this.times);
  }
}
