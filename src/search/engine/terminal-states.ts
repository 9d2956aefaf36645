/**
 * Checks, for the explicit search, that every terminal state (one without successors) satisfies a property's goal. That
 * includes the check for deadlocks. States are checked in discovery order, so the first violation is the shallowest.
 *
 * If a bound of the model cuts off a step, the run might continue beyond the model, so the verdict is left open. A
 * state is passed as its number and its packed row, which starts at `rows[base]`.
 */

import { exclude } from "../../base/lists.ts";
import type { Ending } from "../../modelling/define/liveness.ts";
import { sometimes } from "../../modelling/define/property.ts";
import { TerminalStateDetector } from "../../modelling/trace/terminal-states.ts";
import { PropertyEvaluator } from "./evaluation/evaluator.ts";
import type { StateSpace } from "./state-space.ts";

export class TerminalStateCheck<State> {
  readonly property: Ending<State>;
  readonly evaluator: PropertyEvaluator<State>;
  /** The first terminal state that violates the property, or -1 if none has been found. */
  decidedAt = -1;
  /** The first terminal state that misses the goal and is cut off by bounds that the property's `upTo` omits. */
  firstOpen: { readonly state: number; readonly bounds: readonly string[] } | undefined;
  /** The number of terminal states like `firstOpen`. */
  openEnds = 0;
  /** Whether any state is terminal. */
  hasTerminalStates = false;
  private readonly space: StateSpace<State>;
  private readonly detector: TerminalStateDetector;

  constructor(space: StateSpace<State>, property: Ending<State>) {
    this.space = space;
    this.property = property;
    this.detector = new TerminalStateDetector(space.system);
    this.evaluator = new PropertyEvaluator(space, [sometimes(property.name, property.goal)]);
  }

  /**
   * Checks a state that may or may not be terminal, and returns whether it is the first violation. That is a state
   * whose steps are all *idle steps*, which change only clocks or disks.
   */
  evaluateIfTerminal(state: number, rows: Int32Array, base: number): boolean {
    const { space } = this;
    if (this.decidedAt >= 0) return false;
    // Following the idle steps is costly. Where the goal holds, it could only tell us that a terminal state exists.
    if (this.hasTerminalStates && this.satisfiesGoal(rows, base)) return false;
    const isTerminal = this.detector.isTerminal(space.toValues(space.layout.unpack(rows, base)));
    return isTerminal && this.evaluateTerminal(state, rows, base);
  }

  /** Checks a terminal state, and returns whether it is the first violation. */
  evaluateTerminal(state: number, rows: Int32Array, base: number): boolean {
    const { space } = this;
    this.hasTerminalStates = true;
    if (this.decidedAt >= 0 || this.satisfiesGoal(rows, base)) return false;
    const reached = space.listReachedBounds(space.layout.unpack(rows, base));
    if (reached.length === 0) {
      this.decidedAt = state;
      return true;
    }
    // The property accepts runs that end at one of the bounds in its `upTo`. Any other bound leaves it open.
    const bounds = exclude(reached, this.property.upTo);
    if (bounds.length > 0) {
      this.firstOpen ??= { state, bounds };
      this.openEnds++;
    }
    return false;
  }

  /** The goal is evaluated as a `sometimes` property, for which `fails` means that the state satisfies it. */
  private satisfiesGoal(rows: Int32Array, base: number): boolean {
    return this.evaluator.fails(this.evaluator.properties[0]!, rows, base);
  }
}
