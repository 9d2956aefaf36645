/**
 * The in-place runs of one round. They decide nothing: a run that seems to fail is repeated on the checked walk, which
 * alone reports violations and exceptions.
 */
import { warning } from "../../base/warning.ts";
import { newTally, tallying } from "../../define/continuations.ts";
import type { Evaluable } from "../../define/property.ts";
import { reasonOf } from "../../errors.ts";
import type { CheckedWalk } from "../checked-walk.ts";
import type { Heuristics } from "../heuristics.ts";
import type { Random } from "../random.ts";
import { Deliveries } from "./deliveries.ts";
import { Episodes } from "./episodes.ts";
import { InPlaceRun, type RunLimits } from "./run.ts";
import { InPlaceWaves } from "./waves.ts";

/** So many runs consist of episodes for each one that consists of waves, which is longer and finds fewer bugs. */
const EPISODES_PER_WAVES = 4;

/** What the in-place runs of all rounds have done. `runs` and `steps` omit those that the walk has repeated. */
export interface InPlaceTotals {
  runs: number;
  steps: number;
  work: number;
  /** A warning for each run that seemed to fail, but did not on the walk. There is at most one in a round. */
  readonly warnings: string[];
}

export interface InPlaceOptions<State> extends RunLimits {
  readonly properties: readonly Evaluable<State>[];
  readonly heuristics: Heuristics;
  /** The runs add to these. */
  readonly totals: InPlaceTotals;
}

export class InPlaceRuns<State> {
  private readonly checked: CheckedWalk<State>;
  private readonly run: InPlaceRun<State>;
  private readonly totals: InPlaceTotals;
  /** Each finds bugs that the other misses. */
  private readonly schedulers: readonly { play(): void }[];
  /** An invariant may make fault-free runs of its own. */
  private readonly continuations = newTally("verdicts");
  /** The work that is left. The last run of a batch overdraws it. */
  private credit = 0;
  /** False once the walk has contradicted a run. The rest of the round would only repeat the warning. */
  private isTrusted = true;

  constructor(checked: CheckedWalk<State>, options: InPlaceOptions<State>) {
    const { properties, heuristics, totals } = options;
    this.checked = checked;
    this.totals = totals;
    this.run = new InPlaceRun(checked.walk.system.fresh("uncached"), properties, options);
    const run = this.run as InPlaceRun<unknown>;
    const deliveries = new Deliveries(run, heuristics);
    this.schedulers = [
      ...(heuristics.episodes ? new Array<Episodes>(EPISODES_PER_WAVES).fill(new Episodes(run, deliveries)) : []),
      ...(heuristics.inPlaceWaves ? [new InPlaceWaves(run, deliveries)] : []),
    ];
  }

  /** Plays runs for so many microseconds of counted work, or until the walk's `end` is set. */
  play(random: Random, work: number): void {
    this.credit += work;
    while (this.credit > 0 && this.isTrusted && this.checked.end === undefined) this.playOne(random, "if it fails");
  }

  /** Plays one run, and repeats it on the walk in any case. */
  playChecked(random: Random): void {
    this.playOne(random, "always");
  }

  private playOne(random: Random, repeats: "always" | "if it fails"): void {
    const { run, totals, checked, continuations } = this;
    const workBefore = run.work + continuations.work;
    const suspicion = this.suspicionAboutNext(random);
    const work = run.work + continuations.work - workBefore;
    totals.work += work;
    this.credit -= work;
    if (suspicion !== undefined) this.confirm(suspicion);
    else if (run.isAbandoned) checked.end = "left";
    else if (repeats === "always" || continuations.undecided !== undefined) this.repeat();
    else {
      totals.runs++;
      totals.steps += run.events.length;
    }
  }

  /** Plays a run, and describes how it seems to fail, if it does. */
  private suspicionAboutNext(random: Random): string | undefined {
    const { run, continuations } = this;
    continuations.undecided = undefined;
    try {
      tallying(continuations, () => {
        run.start(random);
        random.pick(this.schedulers).play();
      });
      return run.violated && `violates ${run.violated.name}`;
    } catch (thrown) {
      return `throws (${reasonOf(thrown)})`;
    }
  }

  private confirm(suspicion: string): void {
    const { checked, run } = this;
    this.repeat();
    const isConfirmed = checked.end !== undefined || checked.violated.some((each) => each === run.violated);
    if (isConfirmed || !this.isTrusted) return;
    this.isTrusted = false;
    const sentence =
      `a run ${suspicion} on plain objects, but not when it is replayed; ` +
      "look for a function that keeps data between calls, or depends on the identity or order of objects";
    this.totals.warnings.push(warning("unconfirmed-run", run.violated ? [run.violated.name] : [], sentence));
  }

  /** Takes the steps of the run on the walk, as far as they are enabled there. */
  private repeat(): void {
    const { checked, run } = this;
    const { initial, steps } = run.schedule;
    checked.start(initial);
    for (const step of steps) {
      const place = checked.end === undefined ? checked.walk.placeOf(step) : undefined;
      if (place !== undefined) checked.take(...place);
    }
    checked.sample();
    run.monitor.drop(checked.violated);
  }
}
