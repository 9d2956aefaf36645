/**
 * Records the coverage of one thread's random runs, which coverage.ts adds up: the states, and the types of steps in
 * each phase of a node (search/engine/step-coverage.ts). States are identified by fingerprint, which all threads agree
 * on.
 */
import { roleOf } from "../../../modelling/define/event.ts";
import { findZoneComponent, indexLocalComponents, type System } from "../../../modelling/define/system.ts";
import { findPhase, formatPhase } from "../../../search/engine/event-attributes.ts";
import { computeFingerprint, type WalkCells } from "../../walk/step.ts";
import type { RandomWalk } from "../../walk/walk.ts";
import type { RoundCoverage } from "./coverage.ts";

/** The number of steps of each type. */
type StepTypeCounts = Map<string, { count: number }>;

export class CoverageRecorder {
  /** The components that hold local states, by name. */
  private readonly locals: ReadonlyMap<string, number>;
  /** The component that holds the clocks, or -1. States are counted without it, as in a search. */
  private readonly zone: number;
  /** Step counts by the name of the phase, and the same counts by node and phase. */
  private readonly countsByPhase = new Map<string, StepTypeCounts>();
  private readonly countsByNode = new Map<string, Map<string | undefined, StepTypeCounts>>();
  /** The states of the current run, and those of the completed runs. */
  private readonly currentRunStates: number[] = [];
  private readonly runs: Float64Array[] = [];

  constructor(system: System<unknown>) {
    this.locals = indexLocalComponents(system);
    this.zone = findZoneComponent(system);
  }

  /** Records the current state and the step that led to it. */
  recordState(walk: RandomWalk<unknown>): void {
    const { last, cells } = walk;
    this.currentRunStates.push(computeFingerprint(this.zone < 0 ? cells : cells.toSpliced(this.zone, 1)));
    // There is no last step in a state in which the walk has just started or resumed.
    if (last === undefined) return;
    const { event } = last;
    // The action of a transition system belongs to no node, and is counted under a phase without a name.
    const counts = event.kind === "action" ? this.getPhaseCounts("") : this.getNodeCounts(event.node, walk.cellsBefore);
    const counter = counts.get(last.eventType) ?? counts.getOrInsertComputed(last.eventType, () => ({ count: 0 }));
    counter.count++;
  }

  /** Returns the step counts of the phase that a node is in. The network has no phases. */
  private getNodeCounts(node: string, cells: WalkCells): StepTypeCounts {
    const component = this.locals.get(node);
    if (component === undefined) return this.getPhaseCounts(roleOf(node));
    const phase = findPhase(cells[component]!.value);
    const known = this.countsByNode.get(node)?.get(phase);
    if (known !== undefined) return known;
    const counts = this.getPhaseCounts(formatPhase(roleOf(node), phase));
    this.countsByNode.getOrInsertComputed(node, () => new Map()).set(phase, counts);
    return counts;
  }

  private getPhaseCounts(phase: string): StepTypeCounts {
    return this.countsByPhase.getOrInsertComputed(phase, () => new Map());
  }

  /** Finishes the current run. Abandoned runs are discarded. */
  endRun(isAbandoned: boolean): void {
    const states = this.currentRunStates.splice(0);
    if (!isAbandoned) this.runs.push(new Float64Array(states));
  }

  /** Returns the coverage since the last call. */
  take(): RoundCoverage {
    const exercised = [...this.countsByPhase].flatMap(([phase, stepTypes]) =>
      [...stepTypes].map(([sort, { count }]) => ({ sort, phase, times: count })),
    );
    for (const stepTypes of this.countsByPhase.values()) stepTypes.clear();
    return { runs: this.runs.splice(0), exercised };
  }
}
