/**
 * Decides whether `schedules` plays its campaigns. They take most of its steps and yield only violations of the model's
 * properties, so they are wasted on a predicate that never asks for the verdict. That is decided before a run is
 * generated, from what was read of the earlier ones, so reading a run never changes it.
 */

/** How many successive runs must have had their events or states read. */
const RUNS_AS_EVIDENCE = 8;

/** The bias factor that fast-check passes for the first nine values of a test or a sample. It grows after that. */
const FIRST_BIAS = 2;

export class Demand {
  private isVerdictWanted = false;
  private wereStepsRead = false;
  private runsRead = 0;

  /** Notes that `events` or `states` was read. */
  noteSteps(): void {
    this.wereStepsRead = true;
  }

  /** Notes that `holds` or `failure` was read, or that a run has violated a property. */
  noteVerdict(): void {
    this.isVerdictWanted = true;
  }

  /** Returns whether the next run gets its campaign. Call it once before each run. */
  next(biasFactor = FIRST_BIAS): "played" | "skipped" {
    this.runsRead = this.wereStepsRead ? this.runsRead + 1 : 0;
    this.wereStepsRead = false;
    // An arbitrary may be reused, so at the start of a test the evidence may be about another predicate.
    const hasEvidence = biasFactor > FIRST_BIAS && this.runsRead >= RUNS_AS_EVIDENCE;
    return hasEvidence && !this.isVerdictWanted ? "skipped" : "played";
  }
}
