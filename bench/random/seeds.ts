/** The time to find a bug, over several seeds. A miss takes infinitely long. */
import { digits } from "../units.ts";

export interface Sampling {
  readonly seeds: number;
  /** The CPU seconds after which an attempt is a miss. */
  readonly seconds: number;
  /** A pattern for the names of the rows to measure. */
  readonly row: RegExp;
}

export const median = (values: readonly number[]) => values.toSorted((a, b) => a - b)[values.length >> 1] ?? Number.NaN;

export const geometricMean = (values: readonly number[]) =>
  Math.exp(values.reduce((sum, each) => sum + Math.log(each), 0) / values.length);

/** Misses are slow, so a measurement stops once they are the majority. */
export const isMostlyMissed = (times: readonly number[], seeds: number) =>
  2 * times.filter((time) => !Number.isFinite(time)).length >= seeds;

/** Returns the median over the seeds from 1 on. */
export async function medianOverSeeds(seeds: number, measure: (seed: number) => number | Promise<number>) {
  const times: number[] = [];
  while (times.length < seeds && !isMostlyMissed(times, seeds)) times.push(await measure(times.length + 1));
  console.error(`  ${times.map(timeOrMiss).join(", ")}`);
  return median(times);
}

export const timeOrMiss = (seconds: number) => (Number.isFinite(seconds) ? `${digits(seconds)} s` : "missed");
