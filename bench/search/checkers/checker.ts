/**
 * The interface of a benchmarked checker, which turns a job into a command. Model compilation is not timed, because
 * Synod's models are also compiled ahead of time by the build.
 */
import type { Command } from "../../lib/process.ts";
import type { Tool } from "../../lib/tools.ts";

export type CheckerName = "synod" | "from source" | "diagrams" | "plain" | "spin" | "rumur" | "node" | "yardstick";

/** Model parameters under their Synod names. The SPIN and rumur models use the same names in upper case. */
export type Size = Readonly<Record<string, number | string>>;

export interface Job {
  readonly model: string;
  readonly size: Size;
  /** The number of distinct states. A checker may size its tables for it, and must report exactly this count. */
  readonly distinct: number;
}

export interface Counts {
  readonly distinct: number;
  /** Generated states, including duplicates and the initial state. SPIN rounds them, and diagrams do not know them. */
  readonly generated?: number;
}

export interface Checker {
  readonly name: CheckerName;
  /** A description for the report of how the checker is compiled and run. */
  readonly about: string;
  readonly needs: readonly Tool[];
  /**
   * Compiles the model in `folder`, an empty directory that is reserved for this checker until the row finishes. Throws
   * BenchFailure if compilation fails.
   */
  prepare(job: Job, folder: string): Command;
  /**
   * Parses the counts, or returns undefined for a yardstick. Throws BenchFailure if the search was incomplete or found
   * a violation.
   */
  countsIn(output: string): Counts | undefined;
}

/**
 * Converts model parameters to C preprocessor definitions. Promela is always preprocessed, and Murphi has no parameter
 * mechanism of its own.
 */
export function definitions(size: Size): string[] {
  return Object.entries(size).map(([name, value]) => `-D${name.toUpperCase()}=${value}`);
}
