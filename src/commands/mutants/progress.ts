/**
 * Reports the progress of `synod mutants` on stderr while it checks source mutants: an estimate of the remaining time,
 * and each finding as it is made.
 */
import { basename } from "node:path";
import { formatCount, formatSeconds, pluralise } from "../../base/numbers.ts";
import { toPrintable } from "../../base/printable.ts";
import { truncateToWidth } from "../../report/parts/layout.ts";
import { getMutationName } from "../../tools/mutants/report/findings.ts";
import { describeMutation, type MutantResult, type Mutation, needsAttention } from "../../tools/mutants/result.ts";
import type { StatusLine } from "../shared/cli/status-line.ts";

/** A run that is expected to take fewer seconds prints only its report. */
const LONG_RUN_SECONDS = 10;
/** Before any measurement, a mutant is assumed to take this share of the time of a whole check. */
const SHARE_OF_CHECK = 0.4;
/** That assumption counts as much as this many measured mutants. */
const PRIOR_WEIGHT = 10;

interface MutationProgressOptions {
  readonly total: number;
  readonly secondsOfCheck: number;
  readonly width: number;
  /** Returns the seconds since the source mutants began. */
  readonly getElapsed: () => number;
}

export class MutationReporter {
  private readonly status: Pick<StatusLine, "show" | "printLine">;
  private readonly options: MutationProgressOptions;
  private readonly startedAt: number;
  private done = 0;
  /** Set once the run is expected to be long. Until then, findings are collected but not printed. */
  private isAnnounced = false;
  /** A line for each finding, and how many of them have been printed. */
  private readonly lines = new Set<string>();
  private printed = 0;

  constructor(status: Pick<StatusLine, "show" | "printLine">, options: MutationProgressOptions) {
    this.status = status;
    this.options = options;
    this.startedAt = options.getElapsed();
  }

  add(result: MutantResult): void {
    this.done++;
    if (!needsAttention(result)) return;
    // A `proven` mutant passes the check, but fails in a larger configuration.
    const label = result.status === "proven" || result.status === "undecided" ? result.status : "survives";
    this.recordFinding(label, result);
  }

  /** Records a mutant that has passed the model's usual check, and has yet to be tried in larger configurations. */
  addSurvivor(mutation: Mutation): void {
    if (mutation.dismissed === undefined) this.recordFinding("survives", mutation);
  }

  private recordFinding(label: string, mutation: Mutation): void {
    this.lines.add(toPrintable(`${label}  ${getMutationName(mutation)}  ${describeMutation(mutation).join(" → ")}`));
  }

  /** Prints the new findings and updates the status line. `file` contains the mutant that is being checked. */
  show(file: string): void {
    const { status, done } = this;
    const { total, secondsOfCheck, width, getElapsed } = this.options;
    const now = getElapsed();
    const assumedSeconds = PRIOR_WEIGHT * SHARE_OF_CHECK * secondsOfCheck;
    const secondsPerMutant = (now - this.startedAt + assumedSeconds) / (done + PRIOR_WEIGHT);
    const remainingSeconds = secondsPerMutant * (total - done);
    const duration =
      remainingSeconds < 90 ? `${Math.ceil(remainingSeconds)} s` : `${formatCount(remainingSeconds / 60)} min`;
    const estimate = `about ${duration} left`;
    if (!this.isAnnounced && now + remainingSeconds > LONG_RUN_SECONDS) {
      status.printLine(`checking ${pluralise(total, "source mutant")}, ${estimate}`);
      this.isAnnounced = true;
    }
    if (this.isAnnounced) {
      for (const line of [...this.lines].slice(this.printed)) status.printLine(truncateToWidth(line, width));
      this.printed = this.lines.size;
    }
    status.show(
      basename(file),
      `${formatCount(done)} of ${formatCount(total)} mutants  ${formatSeconds(now)}  ${estimate}`,
      now,
    );
  }
}
