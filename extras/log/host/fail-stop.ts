/** A node stops for good at its first failure, because its disk or its definition can no longer be trusted. */

export class FailStop {
  hasFailed = false;
  private readonly onFailure: (thrown: unknown) => void;

  /** `onFailure` is called at most once. */
  constructor(onFailure: (thrown: unknown) => void) {
    this.onFailure = onFailure;
  }

  fail(thrown: unknown): void {
    if (this.hasFailed) return;
    this.hasFailed = true;
    this.onFailure(thrown);
  }

  /** Performs a disk operation unless the node has failed, and stops the node if it throws. Returns whether it ran. */
  attempt(operation: () => void): boolean {
    try {
      if (!this.hasFailed) operation();
    } catch (failure) {
      this.fail(failure);
    }
    return !this.hasFailed;
  }
}
