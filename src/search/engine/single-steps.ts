/**
 * Executes individual steps on states that are arrays of value ids. The search builds all successors of a state at
 * once, but a liveness check needs each step's event (a delivery, a timeout…). This module therefore caches the steps
 * of each group one by one, with their events and the ids they write.
 *
 * `code` contains blocks and steps. Here a block (transitions.ts) is stored as a step count followed by the offset of
 * each step. A step consists of its event, a write count followed by (component, new id) pairs, and an update count
 * followed by the operation numbers. A step is identified by its offset, which is the same for every occurrence of an
 * effect.
 */
import type { CutOff, Effect } from "../../modelling/define/system.ts";
import { createEventTable, type EventTable, type EventWithFairness } from "./event-attributes.ts";
import { GroupTable } from "./group-table.ts";
import { growArray } from "./memory.ts";
import { OperationTable } from "./operations.ts";
import type { StateSpace } from "./state-space.ts";

/**
 * A visitor that receives an event (without its outcome) and the ids of the target state, which are valid only
 * during the call. The ids are undefined if a bound cuts the event off. Return true to stop iterating.
 */
export type EventVisitor = (event: EventWithFairness, after?: Int32Array) => unknown;

export class SingleSteps<State> {
  readonly events: EventTable;
  /** Whether any step so far has come from a choice. */
  hasChoices = false;
  private readonly space: StateSpace<State>;
  private code: Int32Array = new Int32Array(1 << 12);
  /** Starts at 1, because the tables use 0 to mean "unknown". */
  private end = 1;
  private readonly stepsByEffect = new WeakMap<Effect, number>();
  /** For each block, the events that a bound of the model cuts off. `known` is the interned event. */
  private readonly cutOffsByBlock = new Map<number, readonly (CutOff & { readonly known: EventWithFairness })[]>();
  private readonly operations: OperationTable;
  private readonly tables: readonly GroupTable[];
  /** Scratch space in which `changesState` leaves the target of the step. */
  private readonly after: Int32Array;

  constructor(space: StateSpace<State>) {
    this.space = space;
    this.events = createEventTable(space.system);
    this.operations = new OperationTable(space.domains);
    this.tables = space.system.groups.map(({ reads }) => new GroupTable(reads));
    this.after = new Int32Array(space.domains.length);
  }

  /** Returns the steps that a group enables in a state. */
  collectEnabled(group: number, ids: Int32Array): number[] {
    const block = this.getBlock(group, ids);
    return [...this.code.subarray(block + 1, block + 1 + this.code[block]!)];
  }

  getEvent(step: number): EventWithFairness {
    return this.events.all[this.code[step]!]!;
  }

  /** Returns the step that has the given effect. */
  private internStep(effect: Effect): number {
    return this.stepsByEffect.get(effect) ?? this.add(effect);
  }

  /** Applies a step to `ids` in place. */
  take(step: number, ids: Int32Array): void {
    const { code, operations } = this;
    let at = step + 1;
    for (let remaining = code[at++]!; remaining > 0; remaining--) {
      const component = code[at++]!;
      ids[component] = code[at++]!;
    }
    for (let remaining = code[at++]!; remaining > 0; remaining--) {
      const operation = code[at++]!;
      const component = operations.component[operation]!;
      ids[component] = operations.getResult(operation, ids[component]!);
    }
  }

  /** Returns whether a step would change a state, and leaves the ids of its target in `after`. */
  private changesState(step: number, ids: Int32Array): boolean {
    this.after.set(ids);
    this.take(step, this.after);
    return !areIdsEqual(this.after, ids);
  }

  /**
   * Visits the events of a group that count as enabled for fairness: those cut off by a bound, and those whose step
   * changes the state or is an option of a choice. Returns whether `visit` stopped the iteration.
   */
  visitEnabledEvents(group: number, ids: Int32Array, visit: EventVisitor): boolean {
    const block = this.getBlock(group, ids);
    // `plain` is the event without its outcome, and is undefined if the event has none.
    for (const { known } of this.listCutOffs(group, ids)) if (visit(known.plain ?? known) === true) return true;
    for (let at = block + 1; at <= block + this.code[block]!; at++) {
      const step = this.code[at]!;
      const event = this.getEvent(step);
      const isEnabled = this.changesState(step, ids) || event.event.chose !== undefined;
      if (isEnabled && visit(event.plain ?? event, this.after) === true) return true;
    }
    return false;
  }

  /** Returns the events of a group that are cut off by bounds in a state. */
  listCutOffs(group: number, ids: Int32Array) {
    const { reads, cutOffs } = this.space.system.groups[group]!;
    if (cutOffs === undefined) return [];
    const block = this.getBlock(group, ids);
    const attachEvent = (cut: CutOff) => ({ ...cut, known: this.events.intern(cut.event) });
    return this.cutOffsByBlock.getOrInsertComputed(block, () =>
      cutOffs(this.space.readValues(reads, ids)).map(attachEvent),
    );
  }

  private getBlock(group: number, ids: Int32Array): number {
    return this.tables[group]!.find(ids) || this.computeBlock(group, ids);
  }

  private computeBlock(group: number, ids: Int32Array): number {
    const definition = this.space.system.groups[group]!;
    const values = this.space.readValues(definition.reads, ids);
    const effects = definition.expand(values);
    const block = this.append([effects.length, ...effects.map((effect) => this.internStep(effect))]);
    // The table has room for a block's number and for its offset. Here the offset serves as both.
    this.tables[group]!.add(ids, block, block);
    return block;
  }

  /** Encodes an effect as a new step, and returns its offset. */
  private add(effect: Effect): number {
    const { event, writes, updates } = effect;
    this.hasChoices ||= event.chose !== undefined;
    const step = [this.events.intern(event).number, writes.length];
    for (const [component, value] of writes) step.push(component, this.space.domains[component]!.intern(value));
    step.push(updates.length, ...updates.map(([component, update]) => this.operations.intern(component, update)));
    this.stepsByEffect.set(effect, this.end);
    return this.append(step);
  }

  /** Appends numbers to `code` and returns their offset. */
  private append(numbers: readonly number[]): number {
    const offset = this.end;
    if (offset + numbers.length > this.code.length) this.code = growArray(this.code, 2 * (offset + numbers.length));
    for (const number of numbers) this.code[this.end++] = number;
    return offset;
  }
}

export function areIdsEqual(a: Int32Array, b: Int32Array): boolean {
  for (let component = 0; component < a.length; component++) if (a[component] !== b[component]) return false;
  return true;
}
