/** Budgets of CPU time. Wall time would make the results depend on what else the machine is doing. */
import { existsSync, readFileSync } from "node:fs";
import { performance } from "node:perf_hooks";

const SCHEDULER_FILE = "/proc/thread-self/schedstat";

/** Returns a clock for the CPU time of this thread in seconds. It falls back to wall time if the platform has none. */
function threadClock(): () => number {
  // Node has this function from version 22.19.
  const { threadCpuUsage } = process as { threadCpuUsage?: () => NodeJS.CpuUsage };
  if (threadCpuUsage !== undefined)
    return () => {
      const { user, system } = threadCpuUsage();
      return (user + system) / 1e6;
    };
  const scheduled = () => Number.parseInt(readFileSync(SCHEDULER_FILE, "utf8"), 10) / 1e9;
  return existsSync(SCHEDULER_FILE) && scheduled() > 0 ? scheduled : () => performance.now() / 1000;
}

export const cpuSeconds = threadClock();

const GRACE_SECONDS = 2;

export class Budget {
  /** Options for `check` and `simulate` that stop them once the budget is spent or the command is interrupted. */
  readonly limits: { readonly signal: AbortSignal; readonly onProgress: () => void };
  private deadline: number;
  private readonly interruption: AbortSignal;

  constructor(seconds: number, interruption: AbortSignal) {
    this.deadline = cpuSeconds() + seconds;
    this.interruption = interruption;
    const stop = new AbortController();
    const onProgress = () => {
      if (this.isSpent()) stop.abort();
    };
    this.limits = { signal: stop.signal, onProgress };
  }

  isSpent(): boolean {
    return this.interruption.aborted || cpuSeconds() > this.deadline;
  }

  /** Returns a budget that ends with this one, or after `seconds` if that is sooner. */
  limitedTo(seconds: number): Budget {
    return new Budget(Math.min(seconds, this.deadline - cpuSeconds()), this.interruption);
  }

  /** Returns whether the budget was spent so long ago that the work is evidently ignoring `limits`. */
  isOverdue(): boolean {
    return cpuSeconds() > this.deadline + GRACE_SECONDS;
  }

  /** Runs work that is shared between mutants, without charging it to this budget. */
  async excluding<T>(work: () => Promise<T>): Promise<T> {
    const before = cpuSeconds();
    try {
      return await work();
    } finally {
      this.deadline += cpuSeconds() - before;
    }
  }
}
