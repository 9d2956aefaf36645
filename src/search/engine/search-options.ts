/** The options of the explicit, breadth-first search (search.ts). */
import type { ResolvedLimits } from "./limits.ts";
import type { Reduction } from "./reduce/reduction.ts";

/** `batch` exists for tests, and affects only the running time, never the result. */
export interface SearchOptions<State = unknown> {
  readonly limits: ResolvedLimits;
  /** The state-space reduction to use. */
  readonly reduction?: Reduction<State> | undefined;
  /** Keep searching until all of these properties are violated. By default, the first violation stops the search. */
  readonly until?: readonly string[] | undefined;
  /** Whether this is one stage of a staged search (check/stages.ts), which covers only part of the state space. */
  readonly isPart?: boolean;
  /** Whether another search follows, whose final audit is the one that counts. */
  readonly isPreliminary?: boolean;
  /** Whether the caller needs the whole state graph of a timed system, so that no state is skipped (untimed.ts). */
  readonly keepsAllZones?: boolean;
  /** The number of successors that are inserted into the visited set at a time. */
  readonly batch?: number;
}
