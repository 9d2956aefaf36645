/** The data with which a report explains a counterexample: which properties broke, at which step, and in which code. */

import type { CodeChange, ExecutedCode, FunctionPlace, SourcePlace } from "./code.ts";

/** An explanation of why a run fails. */
export interface FailureExplanation {
  /** The first property to be violated, a later one that stays violated, and finally the reported violation. */
  readonly breaks: readonly ExplainedViolation[];
  readonly cause?: FailureCause | undefined;
  /** The advice of the model on this violation. */
  readonly hint?: string;
  /** Where the property is defined. For a library's property other than a guarantee, where the model adds it. */
  readonly place?: SourcePlace;
  /** The member on which `alwaysEach` or `stepEach` has failed: the address of a node, or else an index. */
  readonly member?: string | number;
  /** The user's functions that the decisive steps ran. Both the steps and the functions are in order of relevance. */
  readonly ran?: readonly Pick<ExecutedCode, "when" | "functions">[];
  /** The changes since the git revision for which there is evidence, the likeliest first. */
  readonly changes?: readonly CodeChange[];
  /** The other changed functions that the run has used, the latest first. */
  readonly changedFunctions?: readonly FunctionPlace[];
  /** For an exception, a sentence on what becomes of its run in the git revision, where it has no exception. */
  readonly inRevision?: string | undefined;
  /** The abbreviated hash of the revision, if a replay compares with it only when `--against` names it. */
  readonly against?: string;
  /** The command that confirms a fix. Building it needs the model, so `synod merge` takes it from a shard. */
  readonly recheck?: string | undefined;
  /** Why the code or the comparison with git is missing, in a few words. */
  readonly omissions?: readonly string[];
}

export interface ExplainedViolation {
  /**
   * The step at which the violation occurs, with 0 for the initial state. Absent if the run as a whole violates the
   * property.
   */
  readonly step?: number;
  readonly property: string;
  readonly message: string;
}

/** The step whose behaviour a bug changes: a planted bug, or an edit since a git revision. */
export interface FailureCause {
  readonly step: number;
  readonly event: string;
  /** Set if the bug changes no step of the run. The event is then one that could follow this step. */
  readonly isNext?: boolean;
  /** The state changes and messages that differ, with and without the bug. */
  readonly happened: readonly string[];
  readonly expected: readonly string[];
  /** Whether correcting this step alone is enough for the rest of the run to violate no property. */
  readonly isSufficient?: boolean;
  /** The git revision that `expected` comes from, such as `HEAD (1a2b3c4)`. Absent for a planted bug. */
  readonly revision?: string;
  /** The revision in one word, such as `HEAD` or `1a2b3c4`. */
  readonly shortRevision?: string;
  /** Another failure that the revision is known to have, such as `agreement in paxos/crash`. */
  readonly failsInRevision?: string | undefined;
}
