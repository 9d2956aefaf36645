/**
 * Records the coverage of one thread's random runs, which coverage.ts adds up: the states, the local states of nodes,
 * and the types of steps in each *phase*. A node's phase is its role together with the `phase` field of its state, if
 * it has one. States are identified by fingerprint, which all threads agree on.
 */
import { combineHash } from "../../../base/hash.ts";
import { getOrCompute } from "../../../base/memo.ts";
import { roleOf } from "../../../modelling/define/event.ts";
import { findZoneComponent, indexLocalComponents, type System } from "../../../modelling/define/system.ts";
import { formatPhase } from "../../../search/engine/event-attributes.ts";
import { type InternedValue, LEAF } from "../../walk/interned-value.ts";
import { computeFingerprint, type WalkCells } from "../../walk/step.ts";
import type { RandomWalk } from "../../walk/walk.ts";
import type { RoundCoverage } from "./coverage.ts";

/** Local states are forgotten after this many. The tally ignores those that are reported again. */
const MAX_REPORTED_STATES = 1 << 16;

/** The number of steps of each type. */
type StepTypeCounts = Map<string, { count: number }>;

export class CoverageRecorder<State> {
  /** The components that hold local states, by name, and whether each component is one of them. */
  private readonly locals: ReadonlyMap<string, number>;
  private readonly isLocal: readonly boolean[];
  /** The component that holds the clocks, or -1. States are counted without it, as in a search. */
  private readonly zone: number;
  /** Step counts by the name of the phase, and the same counts by node and phase. */
  private readonly countsByPhase = new Map<string, StepTypeCounts>();
  private readonly countsByNode = new Map<string, Map<string | undefined, StepTypeCounts>>();
  /** The fingerprints of the local states that have been reported. */
  private readonly reported = new Set<number>();
  /** The states of the current run, and those of the completed runs. */
  private readonly currentRunStates: number[] = [];
  private readonly runs: Float64Array[] = [];
  /** The fingerprints of the new local states since the last `take`. */
  private readonly localStates: number[] = [];

  constructor(system: System<State>) {
    const { components } = system;
    this.locals = indexLocalComponents(system);
    this.isLocal = components.map(({ name }) => this.locals.has(name));
    this.zone = findZoneComponent(system);
  }

  /** Records the current state and the step that led to it. */
  recordState(walk: RandomWalk<State>): void {
    const { last, cells } = walk;
    this.currentRunStates.push(computeFingerprint(this.zone < 0 ? cells : cells.toSpliced(this.zone, 1)));
    // There is no last step in a state in which the walk has just started or resumed. All components are then new.
    if (last === undefined && this.reported.size > MAX_REPORTED_STATES) this.reported.clear();
    const newComponents = last === undefined ? [...cells.keys()] : walk.changed;
    for (const component of newComponents) {
      if (!this.isLocal[component]) continue;
      const fingerprint = combineHash(component + 1, cells[component]!.hash);
      if (this.reported.has(fingerprint)) continue;
      this.reported.add(fingerprint);
      this.localStates.push(fingerprint);
    }
    if (last === undefined) return;
    const { event } = last;
    // The action of a transition system belongs to no node, and is counted under a phase without a name.
    const counts = event.kind === "action" ? this.getPhaseCounts("") : this.getNodeCounts(event.node, walk.cellsBefore);
    const counter = counts.get(last.eventType) ?? getOrCompute(counts, last.eventType, () => ({ count: 0 }));
    counter.count++;
  }

  /** Returns the step counts of the phase that a node is in. The network has no phases. */
  private getNodeCounts(node: string, cells: WalkCells): StepTypeCounts {
    const component = this.locals.get(node);
    if (component === undefined) return this.getPhaseCounts(roleOf(node));
    const phase = findPhase(cells[component] as InternedValue);
    const known = this.countsByNode.get(node)?.get(phase);
    if (known !== undefined) return known;
    const counts = this.getPhaseCounts(formatPhase(roleOf(node), phase));
    getOrCompute(this.countsByNode, node, () => new Map()).set(phase, counts);
    return counts;
  }

  private getPhaseCounts(phase: string): StepTypeCounts {
    return getOrCompute(this.countsByPhase, phase, () => new Map());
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
    return { runs: this.runs.splice(0), localStates: this.localStates.splice(0), exercised };
  }
}

/** Returns the `phase` field of a local state, or else that of one of its parts, without building the plain value. */
function findPhase(local: InternedValue): string | undefined {
  const own = readPhaseField(local);
  if (own !== undefined) return own;
  // Visit an object's fields in the order in which they were written, and the parts of anything else in their own
  // order.
  for (const place of local.shape?.places ?? local.parts.keys()) {
    const phase = readPhaseField(local.parts[place]!);
    if (phase !== undefined) return phase;
  }
  return undefined;
}

function readPhaseField(interned: InternedValue): string | undefined {
  const phase = interned.field("phase");
  return phase?.kind === LEAF && typeof phase.value === "string" ? phase.value : undefined;
}
