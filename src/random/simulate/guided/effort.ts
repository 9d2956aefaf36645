/**
 * Decides how many steps the runner gives the campaign (campaign.ts) each time that the plan calls for a guided run.
 * The budget is a multiple of the mean length of the paced runs, so a small model stays cheap. The multiple grows for
 * as long as the campaign discovers unusual states, and otherwise shrinks. It starts afresh in each round.
 */

/** The mean length that is assumed if there are no paced runs, and the lower limit on the mean length. */
const DEFAULT_LENGTH = 100;
const MIN_LENGTH = 16;

/** The most that a guided run takes, as a multiple of that length. Some bugs need a long campaign. */
const MAX_MULTIPLE = 8;
const MAX_LONG_ROUND_MULTIPLE = 64;
/** One round in this many is long. The first few rounds are not, so that the default number of runs stays quick. */
const LONG_ROUND_INTERVAL = 4;
/** The factor after a run without a discovery. It is close to 1, because the states already saved still need runs. */
const DECAY = 0.95;

/** The fixed multiple for "level" growth, where each run costs the same however many come before it. */
const CONSTANT_MULTIPLE = 3;

export class GuidedEffort {
  private readonly isConstant: boolean;
  private readonly maxMultiple: number;
  private multiple = 1;
  private readonly paced = { runs: 0, steps: 0 };

  constructor(round: number, growth: "growing" | "level" = "growing") {
    this.isConstant = growth === "level";
    this.maxMultiple = round > 0 && round % LONG_ROUND_INTERVAL === 0 ? MAX_LONG_ROUND_MULTIPLE : MAX_MULTIPLE;
  }

  /** The number of steps for the next guided run. */
  get steps(): number {
    return Math.ceil((this.isConstant ? CONSTANT_MULTIPLE : this.multiple) * this.length);
  }

  /** The mean length of the paced runs. */
  get length(): number {
    const { runs, steps } = this.paced;
    return runs === 0 ? DEFAULT_LENGTH : Math.max(MIN_LENGTH, steps / runs);
  }

  recordPacedRun(steps: number): void {
    this.paced.runs++;
    this.paced.steps += steps;
  }

  /** Raises the multiple by an eighth of its maximum after a run with discoveries, and otherwise lets it decay. */
  recordGuidedRun(discoveries: number): void {
    const multiple = discoveries > 0 ? this.multiple + this.maxMultiple / 8 : DECAY * this.multiple;
    this.multiple = Math.max(1, Math.min(multiple, this.maxMultiple));
  }
}
