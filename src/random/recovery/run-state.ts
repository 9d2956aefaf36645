/**
 * Represents the states of a fault-free run (fault-free-runner.ts) as a linked list: each state points to the previous
 * one, and to the step between them.
 */

import type { InternedEvent } from "../walk/interned-event.ts";
import { computeFingerprint, isSameState, type WalkCell, type WalkCells, type WalkStep } from "../walk/step.ts";

/** An interned event (the move) with its effect (the step), or with one outcome of that effect. */
export interface EnabledMove {
  readonly move: InternedEvent;
  readonly step: WalkStep;
}

export interface RunState {
  /** The cells of the observers are not up to date. */
  readonly cells: WalkCells;
  /** The previous state. It is undefined at the start of the run, and so is `taken`, the step from there. */
  readonly before: RunState | undefined;
  readonly taken: EnabledMove | undefined;
  readonly depth: number;
  /** The observers whose value at this run state is known, by component. */
  observed: Map<number, WalkCell> | undefined;
}

/** Returns the run states after `first`, up to and including `last`. */
export function listStatesBetween(first: RunState, last: RunState): RunState[] {
  const runStates: RunState[] = [];
  for (let each = last; each !== first; each = each.before!) runStates.push(each);
  return runStates.reverse();
}

/**
 * Computes the value of an observer, by applying its updates since the latest state in which it is known.
 * `getStartCell` supplies the value for the first state of the run.
 */
export function computeObserver(runState: RunState, component: number, getStartCell: () => WalkCell): WalkCell {
  let known = runState;
  while (known.before !== undefined && !known.observed?.has(component)) known = known.before;
  let cell = known.observed?.get(component) ?? getStartCell();
  for (const { taken } of listStatesBetween(known, runState))
    for (const change of taken!.step.changes) if (change.component === component) cell = change.applyTo(cell);
  runState.observed ??= new Map();
  runState.observed.set(component, cell);
  return cell;
}

/** A map whose keys are states. Fingerprints alone would not do, since a collision could change a verdict. */
export class StateMap<Value> {
  size = 0;
  private readonly entries = new Map<number, { readonly cells: WalkCells; readonly value: Value }[]>();

  /** Returns the value for a state, after adding it if there is none. */
  getOrCreate(cells: WalkCells, create: () => Value): Value {
    const fingerprint = computeFingerprint(cells);
    const bucket = this.entries.get(fingerprint) ?? [];
    const known = bucket.find((entry) => isSameState(entry.cells, cells));
    if (known !== undefined) return known.value;
    const value = create();
    this.entries.set(fingerprint, [...bucket, { cells, value }]);
    this.size++;
    return value;
  }
}
