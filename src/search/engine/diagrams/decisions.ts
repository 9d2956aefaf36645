/**
 * The findings of a search with decision diagrams (search.ts): which properties are decided so far. The search first
 * uses saturation (saturation.ts), and then breadth-first layers (layers.ts) to find shortest runs.
 */
import type { Property } from "../../../modelling/define/property.ts";
import type { EncodedRun } from "./layers.ts";
import type { LoopStep } from "./liveness/loop.ts";

/** A run that violates a property. For a liveness property, a loop follows it. */
export interface ViolatingRun {
  readonly run: EncodedRun;
  readonly loop?: readonly LoopStep[] | undefined;
}

/** A violation, or a witness that was reached. A witness has a depth once the layers have reached it. */
export interface PropertyDecision extends Partial<ViolatingRun> {
  readonly depth?: number;
  /** Set to false if the run does not come from the layers, and so may not be a shortest one. */
  readonly isShortest?: false;
}

/** What saturation has found. It is set aside during a search in layers, and counts again if that search is cut off. */
export interface SaturationFallback<State> {
  readonly decided: ReadonlyMap<Property<State>, PropertyDecision>;
  /** The number of states checked and, in a system with time, their number if clock values are ignored. */
  readonly checked: bigint;
  readonly untimed: bigint | undefined;
  /** Whether `decided` includes the violations that stop the search. */
  readonly isViolated: boolean;
  /** The number of operations at which the search in layers is cut off. */
  readonly end: number;
}

/** Returns whether deciding a property means that it is violated, as it does for all but a witness. */
export const isViolation = <State>({ kind }: Property<State>): boolean => kind !== "sometimes";

/** Returns the run of each violation, or an empty map if any violation has no run yet. */
export function collectViolatingRuns<State>(
  decided: ReadonlyMap<Property<State>, PropertyDecision>,
): Map<Property<State>, ViolatingRun> {
  const runs = new Map<Property<State>, ViolatingRun>();
  for (const [property, { run, loop }] of decided) {
    if (!isViolation(property)) continue;
    if (run === undefined) return new Map();
    runs.set(property, { run, loop });
  }
  return runs;
}

/** An exception in model code, with the states of a run that leads to it. */
export class ModelErrorWithRun extends Error {
  readonly run: EncodedRun;

  constructor(cause: unknown, run: EncodedRun) {
    super("model code threw", { cause });
    this.run = run;
  }
}
