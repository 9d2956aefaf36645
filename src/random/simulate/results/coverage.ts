/**
 * Aggregates the coverage of random runs: distinct states, the discovery rate, local states, and step types per phase.
 * Each thread records its own rounds (coverage-recorder.ts). Coverage never affects the verdict.
 */
import { FingerprintSet } from "./fingerprint-set.ts";

/** How often a type of step (`sort`) was taken in a phase, which is a node's role with its `phase` field, if any. */
export interface PhaseStepCount {
  readonly sort: string;
  readonly phase: string;
  readonly times: number;
}

/** The coverage of one round, in a form that can be sent to another thread. */
export interface RoundCoverage {
  /** The fingerprints of the states of each run. */
  readonly runs: readonly Float64Array[];
  /** Fingerprints of local states. Those that this thread has reported in earlier rounds may be left out. */
  readonly localStates: readonly number[];
  readonly exercised: readonly PhaseStepCount[];
}

/** The number of runs between points on the discovery curve. It is doubled until the curve has few enough points. */
const STRIDE = 64;
const MAX_POINTS = 256;

/** A point on the discovery curve: the number of distinct states seen after a number of runs. */
export interface CurvePoint {
  readonly runs: number;
  readonly states: number;
}

/** How much of the state space the random runs covered. */
export interface CoverageResult {
  /** The number of distinct states across all runs. */
  readonly states: number;
  /** Whether counting stopped at its limit, so that `states` is a lower bound. */
  readonly statesAreMore: boolean;
  /** The number of distinct local states of all nodes or, in a plain system, of component values, up to 2^20. */
  readonly localStates: number;
  readonly newPerThousandRuns: number;
  /** The discovery curve. */
  readonly curve: readonly CurvePoint[];
  readonly exercised: readonly PhaseStepCount[];
  /** Pairs of step type and phase that never occurred, although the role takes that step in another phase. */
  readonly missing: readonly Omit<PhaseStepCount, "times">[];
}

/** Counting stops at these numbers of distinct states and local states. */
const MAX_STATES = 1 << 22;
const MAX_LOCAL_STATES = 1 << 20;

/** Aggregates the coverage of rounds, which must be added in order. */
export class CoverageTally {
  private readonly seen = new FingerprintSet(MAX_STATES);
  private readonly localStates = new FingerprintSet(MAX_LOCAL_STATES);
  private readonly points: CurvePoint[] = [{ runs: 0, states: 0 }];
  private runs = 0;
  /** Keyed by step type and phase. */
  private readonly exercised = new Map<string, PhaseStepCount>();

  add({ runs, localStates, exercised }: RoundCoverage): void {
    for (const state of localStates) this.localStates.add(state);
    for (const { sort, phase, times } of exercised) {
      const key = `${sort}\n${phase}`;
      this.exercised.set(key, { sort, phase, times: (this.exercised.get(key)?.times ?? 0) + times });
    }
    for (const states of runs) {
      for (const state of states) this.seen.add(state);
      this.runs++;
      if (this.runs % STRIDE === 0) this.points.push({ runs: this.runs, states: this.states });
    }
  }

  get states(): number {
    return this.seen.size;
  }

  get result(): CoverageResult {
    const { states, runs } = this;
    let stride = STRIDE;
    while (runs / stride >= MAX_POINTS) stride *= 2;
    const points = this.points.filter((point) => point.runs % stride === 0);
    const curve = points.at(-1)?.runs === runs ? points : [...points, { runs, states }];
    const exercised = [...this.exercised].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, each]) => each);
    return {
      states,
      statesAreMore: states >= MAX_STATES,
      localStates: this.localStates.size,
      newPerThousandRuns: computeDiscoveryRate(curve),
      curve,
      exercised,
      missing: listMissingSteps(exercised),
    };
  }
}

/** Returns the new states per 1,000 runs, over the last quarter of the runs. */
function computeDiscoveryRate(curve: readonly CurvePoint[]): number {
  const end = curve.at(-1)!;
  const start = curve.findLast(({ runs }) => runs <= 0.75 * end.runs)!;
  return end.runs === 0 ? 0 : Math.round((1000 * (end.states - start.states)) / (end.runs - start.runs));
}

function listMissingSteps(exercised: readonly PhaseStepCount[]): Omit<PhaseStepCount, "times">[] {
  // The name of a phase begins with the node's role.
  const getRole = (phase: string) => phase.split(" ")[0] ?? "";
  const phases = [...new Set(exercised.map(({ phase }) => phase))];
  const stepTypes = [...new Set(exercised.map(({ sort }) => sort))];
  return stepTypes.flatMap((sort) => {
    const present = exercised.filter((each) => each.sort === sort).map(({ phase }) => phase);
    const roles = new Set(present.map(getRole));
    return phases
      .filter((phase) => roles.has(getRole(phase)) && !present.includes(phase))
      .map((phase) => ({ sort, phase }));
  });
}
