/**
 * The *walk* is a cursor in a state space, on which random runs take their steps. It holds the current state as an
 * array of cells (step.ts). Its pending events are moves (interned-event.ts), which are listed by group.
 *
 * The walk lists moves without running their reducers. A reducer runs only when the step of its move is requested, and
 * the move may then turn out to have no step: the node ignores the message, the guard is false, or a bound cuts it off.
 * The actions of transition systems and the calls of services are exceptions. They are computed before the choice,
 * since an action has no separate guard and the event of a call includes its answer.
 *
 * Steps are memoised, but nothing that a walk returns depends on what is memoised. A move that is known to do nothing
 * is therefore still drawn and dropped. Local states and messages are hash-consed, but inboxes are not, because they
 * hardly ever repeat.
 *
 * One thing does depend on earlier runs. The public function `schedules` gives a predicate the walk's own frozen
 * values, so if a model builds equal objects in different orders, the order of their fields may vary. Sorting the
 * fields would avoid that, but no object would then have the order that its author wrote.
 */

import { sendHeartbeat } from "../../base/thread-status.ts";
import { IMPURITY_HINT, SynodError } from "../../errors.ts";
import { restoreBuild } from "../../modelling/define/builds.ts";
import type { Event } from "../../modelling/define/event.ts";
import { actsOn } from "../../modelling/define/event-kinds.ts";
import type { Fairness } from "../../modelling/define/liveness.ts";
import { indexReaders, listCutOffs, type System } from "../../modelling/define/system.ts";
import { getInitialValues } from "../../modelling/trace/interpret.ts";
import type { TraceStep } from "../../modelling/trace/replay.ts";
import type { WalkAudit } from "./audit.ts";
import { ChoosingStep } from "./choosing-step.ts";
import { createGroupSteps } from "./groups.ts";
import { countBefore, type InternedEvent } from "./interned-event.ts";
import { WalkProbes } from "./probes.ts";
import {
  applyStep,
  computeFingerprint,
  listOutcomes,
  NOTHING,
  toValues,
  type WalkCell,
  type WalkCells,
  type WalkStep,
} from "./step.ts";
import { type GroupSteps, WalkTables } from "./tables.ts";

/** A run, as a list from its last step backwards. */
export interface Trail extends TraceStep {
  readonly parent: Trail | undefined;
}

/** A state with the run that led to it. */
export interface WalkPosition {
  readonly cells: WalkCells;
  /** The index of the initial state, the steps, and their number. */
  readonly initial: number;
  readonly trail: Trail | undefined;
  readonly depth: number;
}

/** A run without a loop. Its events are interned, so pass it through `resolveSchedule` before showing it. */
export interface Schedule {
  readonly initial: number;
  readonly steps: readonly TraceStep[];
}

/** The arguments with which `RandomWalk.take` takes one outcome of a pending move. */
export type StepPlace = readonly [group: number, index: number, step: WalkStep];

/** Carries the value of a component over to the new tables of a walk. */
export type CellMigration = (cell: WalkCell, component: number) => WalkCell;

export function toSchedule({ initial, trail }: WalkPosition): Schedule {
  const steps: TraceStep[] = [];
  for (let each = trail; each !== undefined; each = each.parent) steps.push({ event: each.event, choice: each.choice });
  return { initial, steps: steps.reverse() };
}

/**
 * Call `start` or `resume` to place the walk in a state. Then pick a move from `listMoves`, check with `getStep` that
 * it does something, and `take` it. The public fields describe the current state and the last step.
 */
export class RandomWalk<State> implements WalkPosition {
  /** For each component, the groups that read it. */
  readonly readers: readonly (readonly number[])[];
  /** The actions that have been found enabled so far. */
  readonly exercised = new Set<string>();
  tables: WalkTables;
  /** The current and previous states. They are the same after `start` and `resume`. */
  cells: WalkCells = NOTHING;
  cellsBefore: WalkCells = NOTHING;
  initial = 0;
  trail: Trail | undefined;
  depth = 0;
  /** The last move, the deliveries of the messages that it sent, and the components that it changed. */
  last: InternedEvent | undefined;
  sent: readonly InternedEvent[] = NOTHING;
  changed: readonly number[] = NOTHING;
  private readonly allGroups: readonly number[];
  private groups: readonly GroupSteps[];
  /** Computes hypothetical steps for guided runs (probes.ts). It is created on demand, and dropped with the tables. */
  private cachedProbes: WalkProbes | undefined;
  /** Keeps `hasStoppedProbes` true after the tables have been replaced. */
  private hadStoppedProbes = false;
  /** The initial states that have been converted to cells, by index. */
  private starts: WalkCells[] = [];
  /** Each group's pending moves in the current state, once they have been listed. */
  private readonly pending: (readonly InternedEvent[] | undefined)[];
  /** By the `number` of a move, the last `run` in which it did nothing. See `hasStep`. */
  private lastIgnoredRun: number[] = [];
  /** Identifies the current run. Each `start` or `resume` increments it. */
  private run = 0;

  constructor(system: System<State>, audit?: WalkAudit) {
    const { groups } = system;
    this.readers = indexReaders(system);
    this.allGroups = [...groups.keys()];
    this.pending = groups.map(() => undefined);
    this.tables = new WalkTables(system, this.exercised, audit);
    this.groups = createGroupSteps(this.tables);
  }

  get system(): System<State> {
    return this.tables.system as System<State>;
  }

  /** An estimate of the memory that the walk's tables hold. */
  get bytes(): number {
    const { bytes, interner, moves } = this.tables;
    return bytes + interner.bytes + moves.bytes + (this.cachedProbes?.tables.bytes ?? 0);
  }

  /** The number of times that reducers have run. */
  get reactions(): number {
    return this.tables.reactions + (this.cachedProbes?.tables.reactions ?? 0);
  }

  get probes(): WalkProbes {
    this.cachedProbes ??= new WalkProbes(this.tables);
    return this.cachedProbes;
  }

  /** Whether a probe has been left out, because a handler did not return. */
  get hasStoppedProbes(): boolean {
    return this.hadStoppedProbes || this.cachedProbes?.hasGivenUp === true;
  }

  /** Frees all memoised results by replacing the tables. Returns the function that converts saved cells to them. */
  resetTables(): CellMigration {
    const tables = new WalkTables(this.system.fresh("uncached"), this.exercised, this.tables.audit);
    tables.reactions = this.reactions;
    tables.updates = this.tables.updates;
    for (const bound of this.system.stoppingTime?.() ?? []) tables.system.stoppingTime?.().add(bound);
    this.tables = tables;
    this.groups = createGroupSteps(tables);
    this.hadStoppedProbes = this.hasStoppedProbes;
    this.cachedProbes = undefined;
    this.starts = [];
    this.resume({ cells: NOTHING, initial: 0, trail: undefined, depth: 0 });
    this.lastIgnoredRun = [];
    const migrated = new Map<WalkCell, WalkCell>();
    return (cell, component) => migrated.getOrInsertComputed(cell, () => tables.toCell(component, cell.value));
  }

  getInitialCells(initial: number): WalkCells {
    this.starts[initial] ??= getInitialValues(this.system, initial).map((value, at) => this.tables.toCell(at, value));
    return this.starts[initial];
  }

  /** Moves to an initial state. */
  start(initial: number): void {
    this.resume({ cells: this.getInitialCells(initial), initial, trail: undefined, depth: 0 });
  }

  /** Moves to a state that was reached before. */
  resume({ cells, initial, trail, depth }: WalkPosition): void {
    // Another model's `build` may have overwritten module variables that this model's handlers read.
    restoreBuild(this.system);
    this.cells = cells;
    this.cellsBefore = cells;
    this.initial = initial;
    this.trail = trail;
    this.depth = depth;
    this.last = undefined;
    this.sent = NOTHING;
    this.changed = NOTHING;
    this.pending.fill(undefined);
    this.run++;
  }

  /** Takes a step of a pending move, by default a fixed one of its outcomes. */
  take(group: number, index: number, step = this.getStep(group, index)!): void {
    const { cells: before, pending } = this;
    const move = this.listMoves(group)[index]!;
    const choice = step.traced?.choice ?? this.getChoiceIndex(group, index);
    const after = applyStep(step, before);
    const changed: number[] = [];
    for (let component = 0; component < after.length; component++) {
      if (after[component] === before[component]) continue;
      changed.push(component);
      // The groups that read this component must list their moves again.
      for (const reader of this.readers[component]!) pending[reader] = undefined;
    }
    this.cellsBefore = before;
    this.cells = after;
    this.trail = { parent: this.trail, event: step.traced?.event ?? move.event, choice };
    this.depth++;
    this.last = move;
    this.sent = step.sent;
    this.changed = changed;
  }

  /** Takes a step that was taken in the same state before. Throws SYN023 if it is no longer enabled. */
  repeat(step: TraceStep): void {
    // Tells the supervising thread that this one is not stuck.
    sendHeartbeat();
    const place = this.findStep(step);
    if (place === undefined)
      throw new SynodError(
        "notReproduced",
        "a step of a random run is not enabled when the run is repeated",
        IMPURITY_HINT,
      );
    this.take(...place);
  }

  /** Repeats a run, and returns its states, starting with the initial one. */
  listStates({ initial, steps }: Schedule): WalkCells[] {
    this.start(initial);
    const states = [this.cells];
    for (const step of steps) {
      this.repeat(step);
      states.push(this.cells);
    }
    return states;
  }

  /** Returns the number of earlier pending moves with the same event, which identifies a step in a trace. */
  getChoiceIndex(group: number, index: number): number {
    const moves = this.listMoves(group);
    let choice = countBefore(moves, index);
    // Only a system of nodes has mailboxes. Each of its events belongs to one group, so no other group need be counted.
    if (this.tables.mailboxes.size > 0) return choice;
    for (let earlier = 0; earlier < group; earlier++) {
      const others = this.listMoves(earlier);
      choice += countBefore(others, others.length, moves[index]);
    }
    return choice;
  }

  get hasStarted(): boolean {
    return this.cells.length > 0;
  }

  /** Whether the last step changed the state. False before the first step. */
  get hasChanged(): boolean {
    return this.changed.length > 0;
  }

  /** The fingerprint of the current state. */
  get fingerprint(): number {
    return computeFingerprint(this.cells);
  }

  toMove(event: Event): InternedEvent {
    return this.tables.moves.intern(event);
  }

  /** Returns the pending moves of a group in definition order. A move is addressed by its group and its index. */
  listMoves(group: number): readonly InternedEvent[] {
    this.pending[group] ??= this.groups[group]!.listMoves(this.cells);
    return this.pending[group];
  }

  /** Returns the step of a pending move, or null if it does nothing in the current state. */
  getStep(group: number, index: number): WalkStep | null {
    const moves = this.listMoves(group);
    const step = this.groups[group]!.getStep(this.cells, moves, index);
    if (step !== null) return step;
    const { number } = moves[index]!;
    while (this.lastIgnoredRun.length <= number) this.lastIgnoredRun.push(0);
    this.lastIgnoredRun[number] = this.run;
    return null;
  }

  /** Returns the group, the index and the outcome of a step of a trace, if it is enabled. */
  findStep({ event, choice }: TraceStep): StepPlace | undefined {
    const wanted = this.toMove(event);
    // Several steps may have the same event. `choice` is the number of them that precede the wanted one.
    let matchesToSkip = choice;
    for (const group of this.listGroupsForEvent(event)) {
      const moves = this.listMoves(group);
      for (let index = 0; index < moves.length; index++) {
        const move = moves[index]!;
        // A trace's event may include an outcome, such as the options that were chosen. A pending move is `plain`.
        if (move !== wanted && move !== wanted.plain) continue;
        const step = this.getStep(group, index);
        if (step === null) continue;
        const outcomes = step instanceof ChoosingStep ? step.listMatchingOutcomes(wanted) : listOutcomes(step);
        for (const outcome of outcomes) {
          if ((outcome.traced ?? move).event !== wanted.event) continue;
          if (matchesToSkip === 0) return [group, index, outcome];
          matchesToSkip--;
        }
      }
    }
    return undefined;
  }

  /** Returns the groups in which an event may be pending. Listing all groups would dominate a step's time. */
  private listGroupsForEvent(event: Event): readonly number[] {
    const inbox = event.kind === "action" ? undefined : this.tables.mailboxes.get(event.node);
    const hasSequentialCode = this.system.requests !== undefined;
    if (inbox === undefined || hasSequentialCode) return this.allGroups;
    const { deliveries } = this.tables.wiring!.inboxes.find(({ component }) => component === inbox)!;
    if (event.kind === "deliver") return [deliveries];
    // The first component that a group of deliveries reads is the state of its node.
    const localState = this.system.groups[deliveries]!.reads[0]!;
    if (actsOn(event, "node")) return this.readers[localState]!;
    // The remaining events, such as partitions, come from groups that need not read the node's state or its inbox.
    return actsOn(event, "message") ? this.readers[inbox]! : this.allGroups;
  }

  /**
   * Calls `visit` with the pending moves in definition order until it returns true, and returns whether it did. If
   * `like` is given, it may skip the moves of other kinds and of other nodes.
   */
  someMove(visit: (move: InternedEvent, group: number, index: number) => unknown, like?: Event): boolean {
    for (const group of like === undefined ? this.allGroups : this.listGroupsForEvent(like)) {
      const moves = this.listMoves(group);
      for (let index = 0; index < moves.length; index++) if (visit(moves[index]!, group, index) === true) return true;
    }
    return false;
  }

  /** Returns whether no step is enabled. */
  isTerminal(): boolean {
    return !this.hasStep(acceptAll, acceptAll);
  }

  /** Returns whether one of the wanted moves has a step that changes the state. */
  canChange(isWanted: (move: InternedEvent) => boolean = acceptAll): boolean {
    return this.hasStep(isWanted, (step) => changesState(step, this.cells));
  }

  /**
   * Returns whether a wanted move has a step that passes the test. Moves that did nothing earlier in the run are tried
   * last, because most of them are obsolete messages.
   */
  private hasStep(isWanted: (move: InternedEvent) => boolean, passes: (step: WalkStep) => boolean): boolean {
    const hasStepAmong = (moves: "ignored" | "others") =>
      this.someMove((move, group, index) => {
        const wasIgnored = this.lastIgnoredRun[move.number] === this.run;
        if (wasIgnored !== (moves === "ignored") || !isWanted(move)) return false;
        const step = this.getStep(group, index);
        return step !== null && passes(step);
      });
    return hasStepAmong("others") || hasStepAmong("ignored");
  }

  /**
   * Returns the fair moves whose steps change a state, and those that a bound cuts off there. With "cheap", it leaves
   * out the moves that are known to choose, whose handlers would have to run for all options.
   */
  collectFairMoves(cells: WalkCells, among: "all" | "cheap"): ReadonlyMap<InternedEvent, Fairness> {
    const { choosingMoves } = this.tables;
    const isWanted = (move: InternedEvent) =>
      !choosingMoves.has(move) || (among === "all" && move.fairness !== undefined);
    const filter = choosingMoves.size === 0 ? undefined : (event: Event) => isWanted(this.toMove(event));
    const changing = this.groups.flatMap((group) =>
      group.listMoves(cells).filter((move, index, moves) => {
        if (!move.fairness || !isWanted(move)) return false;
        const step = group.getStep(cells, moves, index);
        return step !== null && changesState(step, cells) && !mayChooseNothing(step, cells);
      }),
    );
    const cutOff = listCutOffs(this.system, toValues(cells), filter).map(({ event }) => this.toMove(event));
    const fair = [...cutOff, ...changing].filter(({ fairness }) => fairness);
    return new Map(fair.map(({ plain, fairness }) => [plain, fairness]));
  }
}

const acceptAll = () => true;
const outcomeChangesState = (outcome: WalkStep, cells: WalkCells) =>
  applyStep(outcome, cells).some((cell, at) => cell !== cells[at]);
/** Returns whether a step, or any of its other outcomes, changes the state. */
const changesState = (step: WalkStep, cells: WalkCells) =>
  outcomeChangesState(step, cells) || (step.outcomes ?? NOTHING).some((outcome) => outcomeChangesState(outcome, cells));

/**
 * Returns whether a handler may choose an option that changes nothing. Taking that option satisfies fairness, so
 * fairness cannot force such a move to change the state.
 */
const mayChooseNothing = ({ outcomes = NOTHING }: WalkStep, cells: WalkCells) =>
  outcomes.some((each) => each.traced?.event.chose !== undefined && !changesState(each, cells));

/** Returns the position of a walk, which its later steps leave as it is. */
export const copyPosition = ({ cells, initial, trail, depth }: WalkPosition): WalkPosition => ({
  cells,
  initial,
  trail,
  depth,
});
