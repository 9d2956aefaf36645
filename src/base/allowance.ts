/**
 * An *allowance* is the work (search/engine/costs.ts) that some searches, or the shrinker, have left. Unlike a time
 * limit, it ends them at the same point on every machine.
 */
export class WorkAllowance {
  private work: number;
  private readonly parent: WorkAllowance | undefined;

  constructor(work = Number.POSITIVE_INFINITY, parent?: WorkAllowance) {
    this.work = work;
    this.parent = parent;
  }

  get remaining(): number {
    return Math.max(0, this.work);
  }

  get isSpent(): boolean {
    return this.work <= 0;
  }

  /** Takes away the remaining work, which ends whatever uses this allowance. */
  withdraw(): void {
    this.work = 0;
  }

  spend(work: number): void {
    this.work -= work;
    this.parent?.spend(work);
  }

  /** Returns an allowance for a fraction of the remaining work. What it spends is deducted from this allowance too. */
  createShare(fraction: number): WorkAllowance {
    return new WorkAllowance(fraction * this.remaining, this);
  }
}
