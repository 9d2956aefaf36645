/** The format of the tables in this directory. An entry is an edit that breaks something, and what must catch it. */
import type { CheckOptions } from "synod";

export interface Edit {
  /** What goes wrong after the edit. */
  readonly what: string;
  readonly file: string;
  /** The correct code, which must occur exactly once in the file, and the faulty code to replace it with. */
  readonly right: string;
  readonly wrong: string;
  /** Runs on every commit, and not only in the full suite. */
  readonly cheap?: true;
}

/** An edit that must make an assertion fail. */
export interface CaughtByTest extends Edit {
  /** The test file. */
  readonly test: string;
  /** Runs only the tests whose names contain this string, which must occur in their source. */
  readonly name?: string;
  /** Set if the test runs the edited code from dist/, as processes and pages do. */
  readonly needsBuild?: true;
}

/** An edit that a check of the edited model must notice. */
export interface CaughtByProperty extends Edit {
  readonly model: ModelSource;
  /** A default configuration that holds without the edit. */
  readonly configuration: string;
  /** The property that is violated, or the witness that is no longer reached. */
  readonly property: string;
  /** Set if the runs that miss the goal go on until a bound, so that the property has no verdict. */
  readonly isCutOff?: true;
}

export interface ModelSource {
  /** The file that exports the model. It must be in the same top-level directory as the edited file. */
  readonly file: string;
  readonly exported: string;
  readonly options?: CheckOptions;
}

export type Fault = CaughtByTest | CaughtByProperty;

export const DIFFERENTIAL = "test/differential/differential.ci.test.ts";

/** Names a case in test/differential/cases/ as the test that must catch an edit. */
export const byFixedCase = (name: string) => ({ test: DIFFERENTIAL, name });
