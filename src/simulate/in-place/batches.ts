/**
 * The in-place runs of one round. They decide nothing: a run that seems to fail is repeated on the checked walk, which
 * alone reports violations and exceptions.
 */

import { plural } from "../../base/numbers.ts";
import { warning } from "../../base/warning.ts";
import { newTally, tallying } from "../../define/continuations.ts";
import { type Evaluable, hasSeveralSets } from "../../define/property.ts";
import { reasonOf } from "../../errors.ts";
import { IN_PLACE_PRICE as PRICE } from "../../walk/prices.ts";
import { type Random, SEEDS } from "../../walk/random.ts";
import type { CheckedWalk } from "../checking/checked-walk.ts";
import { RecoveryRation } from "../checking/sampling.ts";
import type { Heuristics } from "../heuristics.ts";
import { DeliveryPolicy } from "./delivery-policy.ts";
import { Episodes } from "./episodes.ts";
import { InPlaceRun, type RunOptions } from "./run.ts";
import { Steady } from "./steady.ts";
import type { SteadyPlan } from "./steady-share.ts";
import { InPlaceWaves } from "./waves.ts";

/** So many runs consist of episodes for each one that consists of waves, which is longer and finds fewer bugs. */
const EPISODES_PER_WAVES = 4;

/** The system remembers every message that is sent from a draft. */
const MOST_DRAFTS = 100_000;

/** What the in-place runs of all rounds have done. `runs` and `steps` omit those that the walk has repeated. */
export interface InPlaceTotals {
  runs: number;
  steps: number;
  work: number;
  /** A warning for each run that seemed to fail, but did not on the walk. A round has one per subject. */
  readonly warnings: string[];
}

/** A batch pays for this share of its fault-free runs. At their full price, it could afford hardly any. */
const SHARE_OF_RECOVERIES = 0.1;

/** How a run differs from those of an ordinary batch. */
interface Variation {
  readonly depth?: number;
  readonly skipsRecovery?: boolean;
  readonly isAlwaysRepeated?: boolean;
}

/**
 * Some runs of an opening batch are short, because later steps often undo what keeps a cluster from recovering. Most
 * make no attempt to recover, which costs more than the run.
 */
const OPENING_BATCH: readonly Variation[] = [
  ...[3, 6, 12, 24].map((depth) => ({ depth })),
  {},
  ...new Array<Variation>(10).fill({ skipsRecovery: true }),
];

export interface InPlaceOptions<State> extends RunOptions {
  readonly properties: readonly Evaluable<State>[];
  readonly heuristics: Heuristics;
  /** The runs add to these. */
  readonly totals: InPlaceTotals;
}

export class Batches<State> {
  private readonly checked: CheckedWalk<State>;
  private readonly run: InPlaceRun<State>;
  private readonly totals: InPlaceTotals;
  /** Each finds bugs that the other misses. */
  private readonly schedulers: readonly { play(): void }[];
  /** An invariant may make fault-free runs of its own. */
  private readonly continuations = newTally("verdicts");
  /** The work that is left. The last run of a batch overdraws it. */
  private credit = 0;
  private readonly depth: number;
  /** They apply if the walk has one. Steady runs have their own, or the early states of the others would use it up. */
  private readonly rations = { steady: new RecoveryRation("inPlace"), others: new RecoveryRation("inPlace") };
  /** The subjects of the warnings in this round. */
  private readonly unconfirmed = new Set<string | undefined>();

  constructor(checked: CheckedWalk<State>, options: InPlaceOptions<State>) {
    const { properties, heuristics, totals } = options;
    this.checked = checked;
    this.totals = totals;
    this.depth = options.depth;
    this.run = new InPlaceRun(checked.walk.system.fresh("uncached"), properties, {
      ...options,
      exercised: checked.walk.exercised,
      meter: checked.meter,
    });
    const run = this.run as InPlaceRun<unknown>;
    const deliveries = new DeliveryPolicy(run, heuristics);
    this.schedulers = [
      ...(heuristics.episodes ? new Array<Episodes>(EPISODES_PER_WAVES).fill(new Episodes(run, deliveries)) : []),
      ...(heuristics.inPlaceWaves ? [new InPlaceWaves(run, deliveries)] : []),
    ];
  }

  /** Whether to replace these runs with new ones, because their copy of the system has grown. */
  get isFull(): boolean {
    return this.run.drafts > MOST_DRAFTS;
  }

  /** Plays runs for so many microseconds of counted work, or until the walk's `end` is set. */
  play(random: Random, work: number): void {
    this.credit += work;
    while (this.credit > 0 && this.checked.end === undefined) this.playOne(random);
  }

  /** Plays a few runs, for which later batches do not pay. */
  playOpening(random: Random): void {
    for (const variation of OPENING_BATCH) if (this.checked.end === undefined) this.playOne(random, variation);
    this.credit = 0;
  }

  /** Plays one run, and repeats it on the walk in any case. */
  playChecked(random: Random): void {
    this.playOne(random, { isAlwaysRepeated: true });
  }

  /** Plays a steady run, and returns its length. */
  playSteady(random: Random, { depth, mostWork = Number.POSITIVE_INFINITY, recoversAt, repeated }: SteadyPlan): number {
    const { run, continuations } = this;
    const ration = this.rations.steady;
    const workBefore = run.work + continuations.work;
    const endOfWork = run.work + mostWork;
    let isStuck = false;
    const suspicion = this.suspicionAbout(() => {
      run.start(random, depth);
      const steady = new Steady(run as InPlaceRun<unknown>);
      for (let steps = 1; !isStuck && run.work < endOfWork && steady.step(); steps++) {
        ration.earn(1);
        if (steps === recoversAt && run.isOpen && random.oneIn(2)) isStuck = this.seemsStuckWithin(ration, random);
      }
    });
    if (suspicion === undefined && !run.isAbandoned) isStuck ||= this.seemsStuckWithin(ration, random);
    this.totals.work += run.work + continuations.work - workBefore;
    this.conclude(suspicion, isStuck, repeated);
    return run.events.length;
  }

  private playOne(random: Random, { depth = this.depth, skipsRecovery, isAlwaysRepeated }: Variation = {}): void {
    const { run, totals, checked, continuations } = this;
    const workBefore = run.work + continuations.work;
    const suspicion = this.suspicionAbout(() => {
      run.start(random, Math.min(depth, this.depth));
      random.pick(this.schedulers).play();
    });
    const ration = checked.ration && this.rations.others;
    ration?.earn(run.events.length);
    const ofRun = run.work + continuations.work - workBefore;
    const isComplete = suspicion === undefined && !run.isAbandoned;
    const isStuck =
      isComplete &&
      !skipsRecovery &&
      (ration ? this.seemsStuckWithin(ration, random) : this.seemsStuck(random, hasSeveralSets));
    const work = run.work + continuations.work - workBefore;
    totals.work += work;
    this.credit -= ofRun + (ration ? 0 : SHARE_OF_RECOVERIES * (work - ofRun));
    this.conclude(suspicion, isStuck, isAlwaysRepeated ? depth : 0);
  }

  /** Hands the run to the walk if it is in doubt, and otherwise only its first `repeated` steps. */
  private conclude(suspicion: string | undefined, isStuck: boolean, repeated: number): void {
    const { run, totals, checked, continuations } = this;
    if (suspicion !== undefined) this.confirm(suspicion);
    else if (run.isAbandoned) checked.end = "left";
    else if (isStuck || continuations.undecided !== undefined) this.repeat();
    else if (repeated > 0) this.repeat(repeated);
    else {
      totals.runs++;
      totals.steps += run.events.length;
    }
  }

  /** Plays a run, and describes how it seems to fail, if it does. */
  private suspicionAbout(play: () => void): string | undefined {
    const { run, continuations } = this;
    continuations.undecided = undefined;
    try {
      tallying(continuations, play);
      return run.violated && `violates ${run.violated.name}`;
    } catch (thrown) {
      return `throws (${reasonOf(thrown)})`;
    }
  }

  /** The walk seldom gets this far, so all `recovers` properties are tried. It has to repeat an undecided run too. */
  private seemsStuckWithin(ration: RecoveryRation, random: Random): boolean {
    if (!ration.hasCredit) return false;
    const { continuations } = this;
    const { steps } = continuations;
    const isStuck = this.seemsStuck(random, () => true);
    ration.charge(continuations.steps - steps);
    return isStuck || continuations.undecided !== undefined;
  }

  /**
   * Tries to recover from the end of the run with one set of nodes down. Only then do the diverged replicas that these
   * runs leave behind have to work together.
   */
  private seemsStuck(random: Random, isTried: (property: Evaluable<State>) => boolean): boolean {
    const { checked, continuations, run } = this;
    return checked.evaluator.recoveries.some(({ property }) => {
      if (!isTried(property)) return false;
      continuations.pick = hasSeveralSets(property) ? random.below(SEEDS) : undefined;
      try {
        return checked.withinLimits(() => tallying(continuations, () => run.monitor.violates(property)));
      } catch {
        // The walk meets the same exception or limit, and reports it.
        return true;
      }
    });
  }

  private confirm(suspicion: string): void {
    const { checked, run } = this;
    const { violated } = run;
    this.repeat();
    this.credit -= PRICE.repeatedStep * run.events.length;
    if (checked.end === "violated" || checked.violated.some((each) => each === violated)) return;
    // The other properties keep their runs, so that accepting this warning cannot hide their violations.
    if (violated !== undefined) run.monitor.drop([violated]);
    if (this.unconfirmed.has(violated?.name)) return;
    this.unconfirmed.add(violated?.name);
    const sentence =
      `an in-place run ${suspicion} after ${plural(run.events.length, "step")}, but not on stored states, so such runs ` +
      "cannot check this; look for a function that keeps data between calls, or depends on the identity or order of objects";
    this.totals.warnings.push(warning("unconfirmed-run", violated ? [violated.name] : [], sentence));
  }

  /** Repeats the run on the walk, without the steps that are not enabled there. A limit waits until that is done. */
  private repeat(length?: number): void {
    const { checked, run } = this;
    const { initial, steps } = run.schedule;
    let isOver = run.isAbandoned;
    checked.start(initial);
    for (const step of steps.slice(0, length)) {
      const place = checked.end === undefined ? checked.walk.placeOf(step) : undefined;
      if (place !== undefined) checked.take(...place);
      if (checked.end !== "left") continue;
      checked.end = undefined;
      isOver = true;
    }
    if (isOver) checked.end ??= "left";
    checked.sample();
    run.monitor.drop(checked.violated);
  }
}
