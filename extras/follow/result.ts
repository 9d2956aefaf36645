/** The result types of trace validation. */
import type { Address, Checkable, Evidence, Replay } from "../internal.ts";
import type { Difference } from "./matching.ts";

/** A line of a file. */
export interface Source {
  readonly file: string;
  /** The line number, starting at 1 and counting empty and skipped lines. */
  readonly line: number;
  readonly text: string;
}

/** The position of a line in a log. */
export interface LinePosition {
  /** The index among the parsed lines of the log, or the event number in a journal. */
  readonly line: number;
  /** The index of the log, if several logs are merged. */
  readonly log?: number;
  /** Present if the line was read from a file. */
  readonly source?: Source;
}

/** The first log line that does not match any step of the model. */
export interface Unexplained extends LinePosition {
  /** The node that wrote the journal. */
  readonly node?: Address;
  /** The event, as the line describes it. */
  readonly event?: object;
  /** The fields that differ. Empty if no such step is enabled at this point. */
  readonly differences: readonly Difference[];
  /** The reason for the mismatch, if it is not a difference between fields. */
  readonly reason?: string;
  /** The steps enabled at this point. Empty if the time or memory limit was reached. */
  readonly possible: readonly string[];
  /** The next lines of the other merged logs. */
  readonly others?: readonly LinePosition[];
}

/** The first violation of an invariant or a step property in a run that explains the whole log. */
export interface Violation extends Evidence {
  readonly property: string;
  /** The line of the violating step or, if that is unlogged, the preceding line. Absent before the first line. */
  readonly at?: LinePosition;
  /** Whether the violating step is missing from the log. */
  readonly isUnlogged: boolean;
}

/** The result of validating a log against a model. */
export interface Followed {
  readonly model: Checkable;
  /**
   * - "explained": some run matches the log, and no matching run is known to violate a property.
   * - "violated": there are matching runs, and every one of them violates a property.
   * - "not explained": no run matches the log.
   * - "gave up": the result is inconclusive.
   */
  readonly verdict: "explained" | "violated" | "not explained" | "gave up";
  /** How many of the non-skipped lines the best run explains. */
  readonly explained: number;
  /** The number of lines that are not skipped. */
  readonly about: number;
  /** The number of lines skipped by `parse` or `tells`, plus incomplete last lines. Absent for journals. */
  readonly skipped?: number;
  /** The `about` and `skipped` counts for each log. This field and the next three are absent for journals. */
  readonly files?: readonly { readonly file: string; readonly lines: number; readonly skipped: number }[];
  /** The number of lines that the run explains as the delivery of a message that the handler ignores. */
  readonly ignored?: number;
  /** The number of unlogged steps that the run assumes. */
  readonly unlogged?: number;
  /** The names of the invariants and step properties evaluated along the run. */
  readonly properties?: readonly string[];
  /** For an explained log, whether the properties (if any) hold in all matching runs or in at least one. */
  readonly checkedRuns?: "all" | "one";
  /** The matching run, up to the violation if there is one. Only the last 300 steps are included. */
  readonly run: Replay;
  /** The first line that was not matched, if the verdict is "not explained" or "gave up". */
  readonly unexplained?: Unexplained;
  /** Present if the verdict is "violated", or if it is "gave up" because another run is, or may be, safe. */
  readonly violation?: Violation;
  /** Why the search gave up. */
  readonly reason?: string;
  /** Likely mistakes and other notes, one sentence each. Absent for journals. */
  readonly warnings?: readonly string[];
}
