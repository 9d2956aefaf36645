/** What all searches within one check share. */

import type { Findings } from "../analysis/findings.ts";
import type { DiagramSearch } from "../engine/diagrams/search.ts";
import type { Limits } from "../engine/limits.ts";
import type { Search } from "../engine/search.ts";
import type { Companion } from "./companion.ts";

/** How long to work before yielding to the event loop, in milliseconds. */
export const SLICE = 50;

export interface CheckContext {
  /** Returns the number of seconds since the check started. */
  seconds(): number;
  /** Returns the limits for the next search. The time limit applies to the check as a whole. */
  limits(): Limits;
  /** The guided runs beside the current search, if there are any. */
  companion?: Companion | undefined;
  /** Receives the findings of a search that another one replaces. They count if a limit stops that one. */
  setAside?(findings: Findings): void;
  /** Reports a search's progress and yields to the event loop. Returns whether the check has been aborted. */
  onTurn<State>(search: Search<State> | DiagramSearch<State>): Promise<boolean>;
}
