/** Summary statistics. The median is the reported figure; the minimum and maximum show how noisy the machine was. */

import type { Cost } from "../lib/process.ts";
import { median } from "../lib/statistics.ts";
import type { CheckerName, Counts } from "./checkers/checker.ts";
import type { Measurement } from "./measure.ts";

export interface Spread {
  readonly min: number;
  readonly median: number;
  readonly max: number;
}

export interface Figures {
  readonly checker: CheckerName;
  readonly runs: number;
  readonly cpu: Spread;
  readonly wall: Spread;
  /** Peak resident memory of the process, in bytes. */
  readonly rss: Spread;
  readonly emptyRss: number;
  readonly preparation: number;
  /** Undefined for a yardstick, which does not search. */
  readonly search: Search | undefined;
}

export interface Search {
  readonly distinct: number;
  readonly generated?: number;
  /** Per second of CPU time. Undefined if the run was too short to time. */
  readonly rates: Rates | undefined;
  /** Peak memory of the process divided by the number of states. */
  readonly bytesPerState: number;
  /** The same, after subtracting the memory used for the smallest instance of the model. */
  readonly netBytesPerState: number;
}

export interface Rates {
  readonly statesPerSecond: number;
  readonly transitionsPerSecond?: number;
}

export function figuresOf({ checker, counts, costs, emptyRss, preparation }: Measurement): Figures {
  const spreadOf = (of: keyof Cost) => spread(costs.map((cost) => cost[of]));
  const cpu = spreadOf("cpu");
  const rss = spreadOf("rss");
  return {
    checker,
    runs: costs.length,
    cpu,
    wall: spreadOf("wall"),
    rss,
    emptyRss,
    preparation,
    search: counts && {
      ...counts,
      rates: isMeasurable(cpu) ? ratesOf(counts, cpu.median) : undefined,
      bytesPerState: rss.median / counts.distinct,
      netBytesPerState: Math.max(0, rss.median - emptyRss) / counts.distinct,
    },
  };
}

function ratesOf({ distinct, generated }: Counts, seconds: number): Rates {
  const statesPerSecond = distinct / seconds;
  return generated === undefined ? { statesPerSecond } : { statesPerSecond, transitionsPerSecond: generated / seconds };
}

export function spread(values: readonly number[]): Spread {
  return { min: Math.min(...values), median: median(values), max: Math.max(...values) };
}

/** GNU time has a resolution of 10 ms, so very short runs cannot be compared. */
export function isMeasurable({ median }: Spread): boolean {
  return median >= 0.05;
}
