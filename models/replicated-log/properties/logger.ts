/** The view of a learner that keeps a log of what it has executed. */

/** A learner with its log of executed requests. */
export interface Logger {
  readonly name: string;
  /** The executed requests, in order. */
  readonly log: readonly { readonly slot: number; readonly request: string }[];
}
