/** A limit on the work of some searches (engine/costs.ts). Unlike a time limit, it always ends them at one point. */
export class Allowance {
  left: number;

  constructor(work: number) {
    this.left = work;
  }

  static unlimited(): Allowance {
    return new Allowance(Number.POSITIVE_INFINITY);
  }

  get isSpent(): boolean {
    return this.left <= 0;
  }

  withdraw(): void {
    this.left = 0;
  }

  spend(work: number): void {
    this.left -= work;
  }
}
