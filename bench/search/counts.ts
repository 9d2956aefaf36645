/** Verifies state counts. Timings are comparable only if every checker explores the whole state space in every run. */

import { BenchFailure } from "../lib/failure.ts";
import type { Checker, Counts, Job } from "./checkers/checker.ts";

/** Parses the counts from a checker's output. Throws BenchFailure if the state count is not the expected one. */
export function verifiedCounts(checker: Checker, job: Job, printed: string): Counts | undefined {
  const counts = checker.countsIn(printed);
  if (counts === undefined || counts.distinct === job.distinct) return counts;
  const size = Object.entries(job.size).map(([name, value]) => `${name}=${value}`);
  throw new BenchFailure(
    `${checker.name} found ${counts.distinct} states in ${job.model} ${size.join(" ")}, expected ${job.distinct}`,
  );
}
