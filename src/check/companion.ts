/** What an exhaustive search needs to know about the guided runs beside it (hunt/). */
import type { Findings } from "../analysis/findings.ts";
import type { Progressing } from "../analysis/result.ts";

/** Divides the work between one search and the guided runs. */
export interface Pace {
  /**
   * Called at points that depend only on the search. `work` estimates its microseconds so far, and `growth` is the
   * factor by which its levels grow, if it has any. Returns whether the search must pause for `takeTurn`.
   */
  isDue(work: number, growth?: number): boolean;
  /** Lets the guided runs catch up. `onTurn` must be called between their time slices, and returns whether to stop. */
  takeTurn(onTurn: () => Promise<boolean>): Promise<void>;
  /** Whether the guided runs have found a violation, and the search has had its chance to find one too. */
  readonly isOver: boolean;
}

/** An explicit search, whose counts are slightly uncertain with a second thread, or one with decision diagrams. */
export type Paced = { readonly threads: number } | "diagrams";

export interface Companion {
  readonly progress: NonNullable<Progressing["guided"]>;
  /** Returns the pace for a search that starts now. */
  paceFor(search: Paced): Pace;
  /** Stops the guided runs for good, because the search is known to reach an answer without them. */
  rest(): void;
  /** Adds what the guided runs have found. */
  completed(findings: Findings): Promise<Findings>;
  dismiss(): Promise<void>;
}
