/** The errors that can prevent comparing a failure with an earlier git revision (see comparison.ts). */

/** A reason why there is no comparison. Its message follows "cannot compare with REV:". */
export class CannotCompareError extends Error {
  /** What the user can do about it. */
  readonly hint: string | undefined;

  constructor(problem: string, hint?: string) {
    super(problem);
    this.hint = hint;
  }
}

/** The child process has ended before it could reply. Unlike a `CannotCompareError`, this may not happen next time. */
export class UnfinishedComparisonError extends Error {}

/**
 * The message for a trace that fails in the revision too. Only this reason shows that later changes are not to blame.
 */
export const OLDER_FAILURE = "the same trace fails there too";

/** The message for a trace that the revision can run too, and that only today's version of the property rejects. */
export const CHANGED_PROPERTY = "the same trace passes there, where the property, or code that it uses, was different";

export const getComparisonHint = (failure: unknown) =>
  failure instanceof CannotCompareError ? failure.hint : undefined;
