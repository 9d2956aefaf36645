/**
 * Lists and computes the steps of an arbitrary group for random runs. groups.ts falls back on this class if it knows
 * nothing about a group's structure, as in a transition system. Steps are memoised on the values of all components that
 * the group reads.
 */

import { type Event, findCall, stripOutcome } from "../../modelling/define/event.ts";
import type { Effect, EventFilter } from "../../modelling/define/system.ts";
import type { Value } from "../../modelling/values/value.ts";
import { auditSample, computeStep } from "./choosing-step.ts";
import { countBefore, type InternedEvent } from "./interned-event.ts";
import { ReadTree, type ReadTreeSource } from "./read-tree.ts";
import { NOTHING, type WalkCells, type WalkStep } from "./step.ts";
import { createMoveFilter, type GroupSteps, type WalkTables } from "./tables.ts";

/** The pending events in one state. A step is undefined until it is computed, and null if the event has none. */
interface PendingSteps {
  readonly moves: readonly InternedEvent[];
  readonly steps: (WalkStep | null | undefined)[];
}

const NO_PENDING_STEPS: PendingSteps = { moves: NOTHING, steps: [] };

/**
 * Returns whether an event is known only once its function has run. An action of a transition system has no separate
 * guard, the event of a call includes its answer, and a crash during a call has a step for each choice of the handler
 * that leaves a different result.
 */
const isKnownByEffect = (event: Event) => event.kind === "action" || findCall(event) !== undefined;

export class GenericGroupSteps implements GroupSteps, ReadTreeSource<number> {
  private readonly tables: WalkTables;
  private readonly group: number;
  private readonly reads: readonly number[];
  private readonly cache = new ReadTree<number, PendingSteps>();
  /** The state that is being asked about. `getPendingSteps` sets it, and `valueAt` and the private methods read it. */
  private cells: WalkCells = NOTHING;

  constructor(tables: WalkTables, group: number) {
    this.tables = tables;
    this.group = group;
    this.reads = tables.system.groups[group]!.reads;
  }

  /** Gives the cache the value of a component in the current state. */
  valueAt(component: number): unknown {
    return this.cells[component];
  }

  listMoves(cells: WalkCells): readonly InternedEvent[] {
    return this.getPendingSteps(cells).moves;
  }

  getStep(cells: WalkCells, moves: readonly InternedEvent[], index: number): WalkStep | null {
    const { steps } = this.getPendingSteps(cells);
    if (steps[index] === undefined) steps[index] = this.computeStep(moves, index);
    return steps[index];
  }

  private getPendingSteps(cells: WalkCells): PendingSteps {
    this.cells = cells;
    const known = this.cache.find(this);
    if (known !== undefined) return known;
    const pending = this.createPendingSteps();
    const reads = this.reads.flatMap((component) => [component, cells[component]]);
    this.cache.add(reads, pending, this.tables);
    return pending;
  }

  /**
   * Lists the pending events without computing their steps. The group offers each event to a filter, which records and
   * declines it. Only an event that is known by its effect is accepted, so its step is computed at once.
   */
  private createPendingSteps(): PendingSteps {
    const { tables } = this;
    const offered: InternedEvent[] = [];
    const recordOffer = (event: Event) => {
      if (isKnownByEffect(event)) return true;
      offered.push(tables.moves.intern(event));
      return false;
    };
    const { expand, reads } = tables.system.groups[this.group]!;
    const effects = expand(this.readValues(), recordOffer);
    // The group of the `start` handlers reads nothing and has no steps, but its handlers must still count as enabled.
    if (effects.length > 0 || reads.length === 0)
      tables.recordEnabled(this.group, this.readValues(), isKnownByEffect, effects);
    // If the group has only offered events, the audit waits until their steps are computed.
    if (offered.length === 0 || effects.length > 0) this.audit(isKnownByEffect, effects);
    if (effects.length + offered.length === 0) return NO_PENDING_STEPS;
    const known = effects.map(({ event }) => tables.moves.intern(event));
    // A custom group may ignore the filter and return the effect of a declined event. Do not list that event twice.
    const others = offered.filter((move) => !known.includes(move));
    const steps = [...effects.map((effect) => tables.toStep(effect, this.cells)), ...others.map(() => undefined)];
    return { moves: [...known, ...others], steps };
  }

  private computeStep(moves: readonly InternedEvent[], index: number): WalkStep | null {
    const { tables, group, cells } = this;
    const move = moves[index]!;
    const matchesMove = createMoveFilter(move, tables.moves);
    const selectStep = (effects: readonly Effect[]) => {
      const moveEffects = effects.filter(({ event }) => matchesMove(stripOutcome(event)));
      return tables.selectStep(moveEffects, (effect) => tables.toStep(effect, cells), countBefore(moves, index));
    };
    const source = { tables, group, move, cells, values: this.readValues(), selectStep };
    return computeStep(source, (filter, effects) => this.audit(filter, effects));
  }

  private readValues(): Value[] {
    return this.reads.map((component) => this.cells[component]!.value);
  }

  private audit(filter: EventFilter, effects: readonly Effect[]): void {
    const { tables, group, cells } = this;
    const kind = `${group} ${effects[0]?.action} ${effects.length}`;
    auditSample({ tables, group, cells, values: this.readValues() }, kind, filter, effects);
  }
}
