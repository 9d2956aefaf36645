/** Records the coverage of one thread's runs. States are identified by fingerprint, which all threads agree on. */
import { roleOf } from "../define/event.ts";
import { memoised } from "../define/memo.ts";
import { localComponents, type System } from "../define/system.ts";
import { phaseOf } from "../engine/traits.ts";
import type { RoundCoverage } from "./coverage.ts";
import type { Walk } from "./walk/walk.ts";

/** Local states are forgotten after this many. The tally ignores those that are reported again. */
const REMEMBERED = 1 << 16;

export class CoverageRecorder<State> {
  /** The component of each local state, by name, and the role of each component that holds a local state. */
  private readonly locals: ReadonlyMap<string, number>;
  private readonly roles: readonly (string | undefined)[];
  /** Step counts, keyed by phase and then by step type. */
  private readonly times = new Map<string, Map<string, { count: number }>>();
  /** Maps the fingerprint of each reported local state to the step counts of its phase. */
  private readonly reported = new Map<number, Map<string, { count: number }>>();
  /** The states of the current run, and those of the completed runs. */
  private readonly present: number[] = [];
  private readonly runs: Float64Array[] = [];
  private readonly localStates: number[] = [];

  constructor(system: System<State>) {
    const { components } = system;
    this.locals = localComponents(system);
    this.roles = components.map(({ name }) => (this.locals.has(name) ? roleOf(name) : undefined));
  }

  /** Records the current state and the step that led to it. */
  note(walk: Walk<State>): void {
    const { last, hashes, values } = walk;
    this.present.push(walk.fingerprint);
    if (last === undefined && this.reported.size > REMEMBERED) this.reported.clear();
    for (const component of last === undefined ? [...hashes.keys()] : walk.changed) {
      const role = this.roles[component];
      if (role === undefined || this.reported.has(hashes[component]!)) continue;
      this.reported.set(hashes[component]!, this.timesIn(phaseOf(role, values[component])));
      this.localStates.push(hashes[component]!);
    }
    if (last !== undefined) memoised(this.timesBefore(walk), last.sort, newCounter).count++;
  }

  /** Returns the step counts of the phase in which the last step was taken. */
  private timesBefore({ last, hashesBefore }: Walk<State>) {
    const { event } = last!;
    if (event.kind === "action") return this.timesIn("");
    const component = this.locals.get(event.node);
    return component === undefined ? this.timesIn(event.node) : this.reported.get(hashesBefore[component]!)!;
  }

  private timesIn(phase: string) {
    return memoised(this.times, phase, () => new Map());
  }

  /** Finishes the current run. Abandoned runs are discarded. */
  endRun(isLeft: boolean): void {
    const states = new Float64Array(this.present.splice(0)).sort();
    let distinct = 0;
    for (const state of states) if (distinct === 0 || state !== states[distinct - 1]) states[distinct++] = state;
    if (!isLeft) this.runs.push(distinct === states.length ? states : states.slice(0, distinct));
  }

  /** Returns the coverage since the last call. */
  take(): RoundCoverage {
    const exercised = [...this.times].flatMap(([phase, sorts]) =>
      [...sorts].map(([sort, { count }]) => ({ sort, phase, times: count })),
    );
    for (const sorts of this.times.values()) sorts.clear();
    return { runs: this.runs.splice(0), localStates: this.localStates.splice(0), exercised };
  }
}

const newCounter = () => ({ count: 0 });
