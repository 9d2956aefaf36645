/** Resource limits for trace validation. A single instance covers reading, searching and replaying a log. */
import { performance } from "node:perf_hooks";
import { createLimitCheck, isStopRequested, requireKind, resolveLimits, SynodError, suggestName } from "../internal.ts";

/** The progress of trace validation, as passed to `onProgress`. */
export interface FollowProgress {
  readonly phase: "reading" | "searching";
  /** The number of lines read so far, or consumed by the best run so far. */
  readonly lines: number;
  /** The total number of lines, once it is known. */
  readonly of?: number;
  readonly seconds: number;
}

/** Limits and callbacks for trace validation. */
export interface FollowOptions {
  /** The time limit in seconds. */
  readonly time?: number;
  /** The maximum number of states to visit. Defaults to the number of lines plus 3 million. */
  readonly maxStates?: number;
  /** The memory limit for the whole process, in bytes. Defaults to three quarters of the available memory. */
  readonly maxMemory?: number;
  /** The time limit in seconds for replaying the last steps for the report. It does not affect the verdict. */
  readonly replayTime?: number;
  /** Called about ten times a second. */
  onProgress?(progress: FollowProgress): void;
}

export const REASONS = {
  states: "the state limit was reached",
  time: "the time limit was reached",
  memory: "the memory limit was reached",
  signal: "it was interrupted",
};
export type Limit = keyof typeof REASONS;

const OPTIONS = ["time", "maxStates", "maxMemory", "replayTime", "onProgress"];
const PROGRESS_SECONDS = 0.1;
/** How many seconds a replay may still take after a limit has been reached. */
const GRACE = 0.1;
/** The fraction of the remaining time that a replay may use. The rest is kept because the page repeats its work. */
const SHARE = 1 / 4;

export class Limits {
  readonly maxStates: number | undefined;
  private readonly options: FollowOptions;
  private readonly startedAt = performance.now();
  private readonly overrun: () => "time" | "memory" | undefined;
  private reached: Limit | undefined;
  private progressDue = 0;

  /** Throws SYN003 for an unknown option and SYN004 for an invalid value. */
  constructor(options: FollowOptions) {
    requireOptions(options);
    const { time, maxMemory } = options;
    this.options = options;
    this.maxStates = options.maxStates;
    const given = { ...(time !== undefined && { time }), ...(maxMemory !== undefined && { maxMemory }) };
    this.overrun = createLimitCheck(this.startedAt, resolveLimits(given));
  }

  get seconds(): number {
    return (performance.now() - this.startedAt) / 1000;
  }

  /** Starts a timer for a replay. The returned function reports whether its time is up. */
  replayTimer(): () => boolean {
    const left = (this.options.time ?? Number.POSITIVE_INFINITY) - this.seconds;
    const share = this.exceeded() === undefined ? Math.max(GRACE, SHARE * left) : GRACE;
    const until = this.seconds + Math.min(share, this.options.replayTime ?? share);
    return () => this.seconds > until;
  }

  /** Returns the limit (time, memory or signal) that was reached, if any. Once set, the result never changes. */
  exceeded(): Limit | undefined {
    this.reached ??= isStopRequested() ? "signal" : this.overrun();
    return this.reached;
  }

  progress(phase: FollowProgress["phase"], lines: number, of?: number): void {
    if (this.options.onProgress === undefined) return;
    const { seconds } = this;
    if (seconds < this.progressDue) return;
    this.progressDue = seconds + PROGRESS_SECONDS;
    this.options.onProgress({ phase, lines, seconds, ...(of !== undefined && { of }) });
  }
}

function requireOptions(options: FollowOptions): void {
  requireKind("follow: options", options, "an object");
  for (const [name, value] of Object.entries(options)) {
    if (!OPTIONS.includes(name))
      throw new SynodError("unknownOption", `follow has no option ${name}`, { hint: suggestName(name, OPTIONS) });
    if (value === undefined) continue;
    if (name === "onProgress") requireKind("follow: onProgress", value, "a function");
    else if (typeof value !== "number" || !(value >= 0))
      throw new SynodError("badParameter", `follow: ${name} must be a number of at least 0, not ${String(value)}`);
  }
}
