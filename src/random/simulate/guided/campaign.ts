/**
 * The top level of *guided* random runs, which work like a coverage-guided fuzzer. A *campaign* is a series of short
 * runs that save unusual states in corpora (corpora.ts). Most runs continue from a saved state for a few waves
 * (waves.ts), so a deep bug is reached in stages that are each likely.
 *
 * Two signs of damage get extra runs:
 * - An inversion (inversions.ts) gets a sweep of its node (sweeps.ts).
 * - A forgetting step (forgotten-state.ts) gets a focus (focus.ts).
 *
 * To confirm a fix, about half of the steps go to runs that follow its trace (near-trace.ts).
 *
 * What a campaign does depends only on its random numbers (docs/decisions/0023-guided-runs.md).
 */

import type { EventSequence } from "../../../modelling/trace/replay-to-violation.ts";
import type { Random } from "../../walk/random.ts";
import type { CellMigration } from "../../walk/walk.ts";
import type { CheckedWalk } from "../checking/checked-walk.ts";
import { ComparisonCache } from "./comparisons.ts";
import { Corpora } from "./corpora.ts";
import { GuidedFocus } from "./focus.ts";
import { ForgottenStates } from "./forgotten-state.ts";
import { Inversions } from "./inversions.ts";
import { playNearTrace } from "./near-trace.ts";
import { Propagation } from "./propagation.ts";
import { GuidedRun, type GuidedRunLimits } from "./run.ts";
import { sweep } from "./sweeps.ts";
import { Waves } from "./waves.ts";

/** The most waves in a run from an initial state, and in one from a corpus. */
const MAX_WAVES_FROM_INITIAL = 12;
const MAX_WAVES_FROM_CORPUS = 5;
/** The share of the runs that begin in an initial state. */
const INITIAL_STATE_SHARE = 0.05;
/**
 * One run in this many goes on to the end. A long series of ordinary states, as in counting, saves nothing in a corpus,
 * so short runs would never get past it.
 */
const FULL_RUN_ONE_IN = 512;
/** The steps that sweeps, focuses and runs near a trace may take for each step of the other runs. */
const SHARES = { sweeps: 0.2, focuses: 0.1, near: 1 };
/**
 * This many first runs ignore forgetting steps. Detecting one takes costly handler probes (walk/probes.ts), and a brief
 * campaign should not pay for them.
 */
const PROBES_AFTER = 64;
/** Each batch of probes starts a thread for its timeout, so it collects the steps of this many calls of `play`. */
const PLAYS_PER_BATCH = 24;

export interface CampaignOptions extends GuidedRunLimits {
  /** A trace that some of the runs follow. */
  readonly near?: EventSequence | undefined;
}

export class Campaign {
  private readonly run: GuidedRun;
  private readonly propagation: Propagation;
  private readonly waves: Waves;
  private readonly corpora: Corpora;
  private readonly inversions: Inversions;
  private readonly forgottenStates: ForgottenStates;
  private readonly focus: GuidedFocus;
  private readonly near: EventSequence | undefined;
  /** The steps that each activity has taken. */
  private readonly steps = { runs: 0, sweeps: 0, focuses: 0, near: 0 };
  /** The number of waves that the current run has left. `recordStep` may raise it during a wave. */
  private wavesLeft = 0;
  /** The number of calls of `play`. */
  private plays = 0;

  constructor(checked: CheckedWalk<unknown>, options: CampaignOptions) {
    const run = new GuidedRun(checked, options);
    const comparisons = new ComparisonCache();
    this.run = run;
    this.propagation = new Propagation(run);
    this.waves = new Waves(this.propagation);
    this.corpora = new Corpora(run, comparisons);
    this.inversions = new Inversions(run);
    this.forgottenStates = new ForgottenStates(run, comparisons);
    this.focus = new GuidedFocus(this.propagation, this.forgottenStates);
    this.near = options.near;
  }

  /** The number of states that have been found unusual. */
  get discoveries(): number {
    return this.corpora.discoveries;
  }

  /** Whether the last run has reached its limit on steps, although it could have gone on. */
  isCutOff(): boolean {
    return !this.run.isOpen && !this.run.walk.isTerminal();
  }

  /** Plays one run, one sweep, or a piece of a focus. */
  play(random: Random): void {
    const { run, propagation, focus, waves, near } = this;
    propagation.random = random;
    // A focus replaces this callback with its own, so it is set again each time.
    run.onStep = this.recordStep;
    if (focus.isActive) return this.runAndCharge("focuses", () => focus.play());
    if (near && this.hasStepsLeft("near"))
      return this.runAndCharge("near", () => playNearTrace(propagation, waves, near));
    const forgottenState = this.mayFocus ? this.forgottenStates.pick() : undefined;
    if (forgottenState !== undefined) return this.runAndCharge("focuses", () => focus.begin(forgottenState));
    const inverted = this.hasStepsLeft("sweeps") ? this.inversions.pick() : undefined;
    if (inverted !== undefined) return this.runAndCharge("sweeps", () => sweep(propagation, inverted));
    this.runAndCharge("runs", () => this.playRun(random));
  }

  /** Converts the saved states after the walk has discarded its caches. The current run cannot go on. */
  migrateStates(migrate: CellMigration): void {
    for (const saved of new Set([...this.corpora.saved, ...this.inversions.saved, ...this.focus.roots]))
      saved.cells = saved.cells.map(migrate);
    this.forgottenStates.migrateStates(migrate);
  }

  private get mayFocus(): boolean {
    // A rare forgetting step may exceed the share, since the campaign may end before the next one.
    return this.hasStepsLeft("focuses") || (this.forgottenStates.hasRareOneDue && this.steps.focuses < this.steps.runs);
  }

  private hasStepsLeft(activity: keyof typeof SHARES): boolean {
    return this.steps[activity] < SHARES[activity] * this.steps.runs;
  }

  /** Calls `play`, and adds the steps that it takes to the count of an activity. */
  private runAndCharge(activity: keyof typeof this.steps, play: () => void): void {
    const { checked } = this.run;
    const before = checked.steps;
    play();
    if (++this.plays % PLAYS_PER_BATCH === 0) this.forgottenStates.examine();
    this.steps[activity] += checked.steps - before;
  }

  /** Plays a few waves, from an initial state or from a corpus. */
  private playRun(random: Random): void {
    const { run, waves } = this;
    const isFullRun = run.number++ % FULL_RUN_ONE_IN === 0;
    const isFromInitial = isFullRun || random.chance(INITIAL_STATE_SHARE);
    const from = isFromInitial ? undefined : this.corpora.choose(random);
    if (from === undefined) run.start(random.below(run.walk.system.initial.length));
    else run.resume(from);
    waves.begin();
    if (isFullRun) this.wavesLeft = run.limits.length;
    else if (from === undefined) this.wavesLeft = MAX_WAVES_FROM_INITIAL;
    else this.wavesLeft = 1 + random.below(MAX_WAVES_FROM_CORPUS);
    while (this.wavesLeft-- > 0 && run.isOpen) {
      const hasPlayed = waves.play();
      if (!hasPlayed) return;
    }
  }

  /**
   * Called after each step. Looks for signs of damage, and offers the state to the corpora unless it is a recent one.
   */
  private readonly recordStep = (): void => {
    if (this.run.number >= PROBES_AFTER) this.forgottenStates.recordStep();
    if (this.corpora.recognisesState()) return;
    this.inversions.recordStep();
    // A run that has shown something new gets at least one more wave.
    if (this.corpora.offer()) this.wavesLeft = Math.max(this.wavesLeft, 1);
  };
}
