/**
 * A search that advances only between the turns of another one, by the *work* (a reproducible estimate of time) that it
 * is granted. recoveries.ts uses it. It is a coroutine built from promises: `advance` resumes the search and waits, and
 * `wait`, which the search calls after each turn, hands control back once the granted work is used up.
 */

import { WorkAllowance } from "../base/allowance.ts";
import type { SearchFindings } from "../search/analysis/findings.ts";
import { SECOND } from "../search/engine/costs.ts";
import type { CheckContext, TurnReport } from "./context.ts";

/** Setting a search up takes time that is not counted as work, so the search starts with this much debt. */
const STARTUP_WORK = SECOND / 4;

/** Runs a search on granted work. That search must use no workers, so that it can be abandoned at any turn. */
export class SideSearch {
  /** Set once the search has ended. */
  findings: SearchFindings | undefined;
  work = 0;
  private granted = -STARTUP_WORK;
  private readonly allowance = new WorkAllowance();
  /** Starts or continues the search. It is undefined while the search is running, and after its end. */
  private resume: (() => void) | undefined;
  /** Ends the pending call of `advance`. */
  private caller: { resolve(): void; reject(thrown: unknown): void } | undefined;

  constructor(search: (context: CheckContext) => Promise<SearchFindings>, context: CheckContext) {
    this.resume = async () => {
      try {
        this.findings = await search({ ...context, allowance: this.allowance, afterTurn: (turn) => this.wait(turn) });
        this.caller?.resolve();
      } catch (thrown) {
        this.caller?.reject(thrown);
      }
    };
  }

  get isRunning(): boolean {
    return this.work > 0 && this.findings === undefined;
  }

  /** Searches until the work is used up or, if it finds a failure, to the end. Throws what the search throws. */
  async grant(work: number): Promise<void> {
    this.granted += work;
    if (this.work < this.granted) await this.advance();
  }

  /** Ends the search as the time limit does. */
  async stop(): Promise<void> {
    this.allowance.withdraw();
    if (this.isRunning) await this.advance();
  }

  /** Resumes the search, and waits until it hands control back or ends. */
  private async advance(): Promise<void> {
    const { resume } = this;
    if (resume === undefined) return;
    this.resume = undefined;
    await new Promise<void>((resolve, reject) => {
      this.caller = { resolve, reject };
      resume();
    });
  }

  /** Runs after each turn of the search. If its work is used up, suspends it until the next `advance`. */
  private async wait({ work, hasFailure }: TurnReport): Promise<void> {
    this.work += work;
    if (this.work < this.granted || hasFailure || this.allowance.isSpent) return;
    await new Promise<void>((resolve) => {
      this.resume = resolve;
      this.caller?.resolve();
    });
  }
}
