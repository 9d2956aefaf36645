/**
 * A *focus* is a series of guided runs that try to turn one forgetting step (forgotten-state.ts) into a violation.
 * campaign.ts starts a focus, which:
 *
 * - shortens the run that led to the step (trimming.ts), whose last state becomes the first *root*;
 * - lets the loss spread: a message that the node sent earlier arrives, and if its receiver then forgets something too,
 *   that state becomes another root;
 * - continues from random roots with majority phases (phases.ts).
 */
import type { ForgottenState, ForgottenStates } from "./forgotten-state.ts";
import { playPhases } from "./phases.ts";
import type { Propagation } from "./propagation.ts";
import type { GuidedCheckpoint } from "./run.ts";
import { sweep, takeEachBranch } from "./sweeps.ts";
import { trimRun } from "./trimming.ts";

/** The number of runs with phases, and the most states from which they begin. */
const RUNS_PER_FOCUS = 96;
const MAX_ROOTS = 8;

export class GuidedFocus {
  private readonly propagation: Propagation;
  private readonly forgottenStates: ForgottenStates;
  /** The states just after a forgetting step, and how many of them have been tried for further forgetting steps. */
  roots: GuidedCheckpoint[] = [];
  private triedRoots = 0;
  private runsLeft = 0;

  constructor(propagation: Propagation, forgottenStates: ForgottenStates) {
    this.propagation = propagation;
    this.forgottenStates = forgottenStates;
  }

  get isActive(): boolean {
    return this.runsLeft > 0;
  }

  /** Shortens the run for as long as it ends with the same kind of forgetting step, and makes that the first root. */
  begin({ key, schedule }: ForgottenState): void {
    const { run } = this.propagation;
    run.onStep = undefined;
    const root = trimRun(run, schedule, () => this.forgottenStates.probeLastStep().includes(key));
    if (root === undefined) return;
    this.roots = [root];
    this.triedRoots = 0;
    this.runsLeft = RUNS_PER_FOCUS;
  }

  /** Spreads the loss from the next untried root or, if that is done, plays one run of phases. */
  play(): void {
    const { propagation, roots } = this;
    const { run } = propagation;
    if (this.triedRoots < roots.length && roots.length < MAX_ROOTS) return this.spreadFrom(roots[this.triedRoots++]!);
    this.runsLeft--;
    run.onStep = undefined;
    run.resume(propagation.random.pick(roots));
    playPhases(propagation);
  }

  /** Delivers each message of the node that has just forgotten, and then tries each next step of its receiver. */
  private spreadFrom(root: GuidedCheckpoint): void {
    const { propagation, roots, forgottenStates } = this;
    const { run } = propagation;
    run.onStep = () => {
      if (roots.length < MAX_ROOTS && forgottenStates.probeLastStep().length > 0) roots.push(run.save());
    };
    // In each iteration, the run is in the state just after one such delivery.
    for (const _ of takeEachBranch(propagation, root, ({ sender }) => sender === root.actor))
      sweep(propagation, run.save());
  }
}
