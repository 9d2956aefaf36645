/** Decides how many steady runs a round gets once it has found room for them, and how long they may be. */
import type { Random } from "../../walk/random.ts";

/** A step on the walk, and one of another in-place run, earn so many steps of steady runs. */
const EARNING = { walk: 4, inPlace: 2 };

/**
 * Unless a depth is given, the limit doubles whenever it cuts a run off. Starting with the highest one would let the
 * first run of an endless system take all the time.
 */
const DEPTH = { first: 2000, most: 32_000 };
/** A run that is cut off costs this many times as much, because the system may simply have no bounds. */
const PRICE_IF_CUT = 4;
/** A run that stands alone cannot learn its limit. That is doubled once in so many times, again and again. */
const DOUBLED = 4;
/**
 * All states of such a run are stored, which takes quadratic memory if they grow. Counted work reflects their sizes, so
 * the run ends after this many microseconds of it, unless a depth is given.
 */
const MOST_WORK_ALONE = 400_000;

/** One run in so many is repeated on the walk, which adds witnesses and liveness. It stores every state. */
const REPEATED = { oneIn: 16, first: 4, steps: 2000 };

export interface SteadyPlan {
  readonly depth: number;
  readonly mostWork?: number;
  /** The step after which to try a fault-free run, besides the last one. */
  readonly recoversAt?: number;
  /** So many of the first steps are repeated on the walk in any case. */
  readonly repeated: number;
}

/** The steps of all runs so far. */
type Steps = Readonly<typeof EARNING>;

const earnedBy = ({ walk, inPlace }: Steps) => EARNING.walk * walk + EARNING.inPlace * inPlace;

/** A state may grow with every step, so the steps of a very long run cost more. */
const priceOf = (length: number) => length * Math.max(1, length / DEPTH.first) ** 1.5;

export class SteadyShare {
  private readonly mostDepth: number;
  private depth: number;
  private spent: number;
  private runs = 0;
  private lastLength = 0;

  constructor(before: Steps, depth: number | undefined) {
    this.spent = earnedBy(before);
    this.depth = depth ?? DEPTH.first;
    this.mostDepth = depth ?? DEPTH.most;
  }

  /** Plans the next run, if it has been earned. */
  next(steps: Steps, random: Random): SteadyPlan | undefined {
    if (this.spent >= earnedBy(steps)) return undefined;
    return {
      depth: this.depth,
      recoversAt: Math.ceil((this.lastLength * (1 + random.fraction())) / 2),
      repeated: ++this.runs % REPEATED.oneIn === REPEATED.first ? REPEATED.steps : 0,
    };
  }

  /** Accounts for a run, given the steps before and after it. Its own steps earn nothing. */
  noteRun(length: number, before: Steps, after: Steps): void {
    const isCut = length >= this.depth;
    const price = priceOf(length) * (isCut ? PRICE_IF_CUT : 1);
    this.spent += 1 + price + earnedBy(after) - earnedBy(before);
    this.lastLength = length;
    if (isCut) this.depth = Math.min(2 * this.depth, this.mostDepth);
  }
}

/** Plans a run that stands alone, and whose states the caller needs. */
export function planAlone(random: Random, given: number | undefined): SteadyPlan {
  let depth = given ?? DEPTH.first;
  while (given === undefined && depth < DEPTH.most && random.oneIn(DOUBLED)) depth *= 2;
  return { depth, repeated: depth, ...(given === undefined && { mostWork: MOST_WORK_ALONE }) };
}
