/**
 * Coverage of random runs: states, the rate of new ones, local states, and sorts of steps by phase. Each thread records
 * its rounds, and one adds them up. Ids differ from thread to thread, so states are identified by fingerprints. No
 * verdict depends on these.
 */

import { memoised } from "../define/memo.ts";
import { nodesByComponent } from "../define/system.ts";
import { canonicalText } from "../define/value.ts";
import { phasesIn } from "../engine/covered.ts";
import { sha256 } from "../trace/encoding.ts";
import type { Walk } from "./walk.ts";

/** The coverage of a round, as data that can be sent to another thread. */
export interface RoundCoverage {
  /** By run, the fingerprints of its states. */
  readonly runs: readonly Float64Array[];
  /** Fingerprints of local states that no earlier round of the thread had. */
  readonly localStates: readonly number[];
  readonly exercised: readonly Exercise[];
}

/** The number of times that a sort of step was taken in a phase. */
export interface Exercise {
  readonly sort: string;
  readonly phase: string;
  readonly times: number;
}

/** Returns a recorder for the runs of a walk. */
export function coverageOf<State>(walk: Walk<State>) {
  const { system, domains } = walk.space;
  const nodes = nodesByComponent(system);
  // A plain system has no nodes: each of its components is a local state.
  const isPlain = nodes.every((node) => node === undefined);
  const isLocal = (component: number) => isPlain || nodes[component] === system.components[component]?.name;
  /** Components with a local state, and how many ids of each have been reported. */
  const reported = new Map([...nodes.keys()].filter(isLocal).map((component) => [component, 0]));
  /** By component and id. */
  const fingerprints: readonly number[][] = domains.map(() => []);
  const phaseOf = phasesIn(system, domains);
  /** By phase and sort of step. */
  const times = new Map<string, Map<string, number>>();
  /** The states of the present run. */
  const present = new Set<number>();
  const runs: Float64Array[] = [];

  function fingerprintOf(component: number, id: number): number {
    const known = fingerprints[component]!;
    const value = domains[component]?.values[id];
    known[id] ??= Number.parseInt(sha256(`${component} ${canonicalText(value)}`).slice(0, 13), 16);
    return known[id];
  }

  return {
    /** Records the present state, and the step that led to it. */
    note(): void {
      const { ids, idsBefore, last } = walk;
      // The sum is rounded, but equal in every thread, since the order of components is.
      let state = 0;
      for (let component = 0; component < ids.length; component++) state += fingerprintOf(component, ids[component]!);
      present.add(state);
      if (last === undefined) return;
      const { event, sort } = last;
      const sorts = memoised(times, event.kind === "action" ? "" : phaseOf(event.node, idsBefore), () => new Map());
      sorts.set(sort, (sorts.get(sort) ?? 0) + 1);
    },

    /** Ends a run. One that was left early is dropped. */
    endRun(isLeft: boolean): void {
      if (!isLeft) runs.push(Float64Array.from(present));
      present.clear();
    },

    /** Returns the coverage since the last call. */
    take(): RoundCoverage {
      const exercised = [...times].flatMap(([phase, sorts]) =>
        [...sorts].map(([sort, times]) => ({ sort, phase, times })),
      );
      const localStates = [...reported].flatMap(([component, first]) => {
        const size = domains[component]?.size ?? 0;
        reported.set(component, size);
        return Array.from({ length: size - first }, (_, at) => fingerprintOf(component, first + at));
      });
      times.clear();
      return { runs: runs.splice(0), localStates, exercised };
    },
  };
}

/** Runs between two points of the discovery curve, doubled until there are few enough points. */
const STRIDE = 64;
const MOST_POINTS = 256;

export interface CurvePoint {
  readonly runs: number;
  readonly states: number;
}

export interface CoverageResult {
  /** Different states of all runs. */
  readonly states: number;
  /** Whether there are more states than can be counted. */
  readonly statesAreMore: boolean;
  /** Different local states of all nodes, or values of the components of a plain system. */
  readonly localStates: number;
  /** Good-Turing estimate, from 0 to 1: the share of the states of the next run that no run has seen. */
  readonly newShare: number;
  /** Chao estimate: a lower bound of the states that such runs can reach, from those seen in one run and in two. */
  readonly estimatedStates: number;
  readonly newPerThousandRuns: number;
  /** The discovery curve. */
  readonly curve: readonly CurvePoint[];
  readonly exercised: readonly Exercise[];
  /** Sorts of steps that a role takes in some phase, and not in this one. */
  readonly missing: readonly Omit<Exercise, "times">[];
}

/** States that are counted; counting ends with the run that reaches this number. */
const MOST_STATES = 1 << 22;

/** Adds up the coverage of rounds, in their order. */
export class CoverageTally {
  /** By state, the number of runs that saw it. */
  private readonly seen = new Map<number, number>();
  private readonly localStates = new Set<number>();
  private readonly points: CurvePoint[] = [{ runs: 0, states: 0 }];
  private runs = 0;
  /** By sort and phase. */
  private readonly exercised = new Map<string, Exercise>();

  add({ runs, localStates, exercised }: RoundCoverage): void {
    for (const state of localStates) this.localStates.add(state);
    for (const { sort, phase, times } of exercised) {
      const key = `${sort}\n${phase}`;
      this.exercised.set(key, { sort, phase, times: (this.exercised.get(key)?.times ?? 0) + times });
    }
    for (const states of runs) {
      if (this.states < MOST_STATES) for (const state of states) this.seen.set(state, (this.seen.get(state) ?? 0) + 1);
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
    while (runs / stride >= MOST_POINTS) stride *= 2;
    const points = this.points.filter((point) => point.runs % stride === 0);
    const seenBy = (count: number) => [...this.seen.values()].filter((each) => each === count).length;
    const [once, twice] = [seenBy(1), seenBy(2)];
    const sightings = [...this.seen.values()].reduce((sum, each) => sum + each, 0);
    const curve = points.at(-1)?.runs === runs ? points : [...points, { runs, states }];
    const exercised = [...this.exercised].sort(([a], [b]) => (a < b ? -1 : 1)).map(([, each]) => each);
    return {
      states,
      statesAreMore: states >= MOST_STATES,
      localStates: this.localStates.size,
      newShare: sightings === 0 ? 1 : once / sightings,
      estimatedStates: Math.round(states + (once * (once - 1)) / (2 * (twice + 1))),
      newPerThousandRuns: newPerThousand(curve),
      curve,
      exercised,
      missing: missingIn(exercised),
    };
  }
}

/** Returns the new states per 1,000 runs, over the last quarter of the runs. */
function newPerThousand(curve: readonly CurvePoint[]): number {
  const end = curve.at(-1)!;
  const start = curve.findLast(({ runs }) => runs <= 0.75 * end.runs)!;
  return end.runs === 0 ? 0 : Math.round((1000 * (end.states - start.states)) / (end.runs - start.runs));
}

function missingIn(exercised: readonly Exercise[]): Omit<Exercise, "times">[] {
  const roleIn = (phase: string) => phase.split(" ")[0] ?? "";
  const phases = [...new Set(exercised.map(({ phase }) => phase))];
  const sorts = [...new Set(exercised.map(({ sort }) => sort))];
  return sorts.flatMap((sort) => {
    const present = exercised.filter((each) => each.sort === sort).map(({ phase }) => phase);
    const roles = new Set(present.map(roleIn));
    return phases
      .filter((phase) => roles.has(roleIn(phase)) && !present.includes(phase))
      .map((phase) => ({ sort, phase }));
  });
}
