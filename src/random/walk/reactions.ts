/**
 * Computes and memoises, for random runs, how one node reacts to one group of its events: its deliveries, timers,
 * actions or crashes. A *move* is an interned event, and `cells` is a state, with one value for each component.
 *
 * A step is computed in one of two ways:
 * - *In place*, which is fast: the reducer runs on a working copy of the node's state (working-copy.ts).
 * - *By the system*, in all other cases: the system's general `expand` function runs, as in a search.
 *
 * Either way, the step is memoised on the node's state, and applies to any inbox and any budget. An audit (audit.ts)
 * computes a sample of the steps again and compares the results.
 */

import { getOrCompute } from "../../base/memo.ts";
import { ALL_SYNCED } from "../../modelling/actors/disk.ts";
import { findImpureFunction } from "../../modelling/actors/impure-function.ts";
import type { Address, Event } from "../../modelling/define/event.ts";
import type { ReducerOutput } from "../../modelling/define/in-place-types.ts";
import type { Effect, InPlaceReducer } from "../../modelling/define/system.ts";
import { getAmbientCallCount } from "../../modelling/values/purity/ambient.ts";
import { createAuditMismatchError } from "../../modelling/values/purity/diagnosis.ts";
import { runWithFullAudits } from "../../modelling/values/purity/sampling.ts";
import type { Value } from "../../modelling/values/value.ts";
import { ChoosingStep, computeStep } from "./choosing-step.ts";
import type { InternedEvent } from "./interned-event.ts";
import { type InternedValue, RECORD } from "./interned-value.ts";
import type { LayerReads } from "./layer-reads.ts";
import { ReadTree, type ReadTreeSource } from "./read-tree.ts";
import {
  applyStep,
  type CellChange,
  isSameState,
  listOutcomes,
  NOTHING,
  ReceiveChange,
  SendChange,
  SpendChange,
  UpdateChange,
  type WalkCells,
  type WalkStep,
  WriteChange,
} from "./step.ts";
import { createMoveFilter, type WalkTables } from "./tables.ts";
import { type FieldEdits, WorkingCopy } from "./working-copy.ts";

/**
 * The audit does not tell larger numbers of changes apart. They come from more turns of a loop, and not from another
 * path through the reducer.
 */
const MANY_CHANGES = 12;

export class ReactionCache implements ReadTreeSource<number> {
  private readonly tables: WalkTables;
  private readonly group: number;
  private readonly inPlace: InPlaceReducer | undefined;
  /** False once a reducer has behaved differently in place, as one that compares objects by identity may. */
  private worksInPlace = true;
  /**
   * The components that the group reads: the local state, perhaps the inbox or a budget, and those that pauses,
   * partitions, connections and clocks add.
   */
  private readonly local: number;
  private readonly inboxOrBudget: number | undefined;
  private readonly layers: LayerReads;
  private readonly address: Address;
  /** The change that uses up one unit of the group's budget, if it has one. */
  private readonly spend: readonly CellChange[];
  private readonly copy: WorkingCopy;
  /** The components on which a step is memoised, and the memoised steps of each move. */
  private readonly keys: readonly number[];
  private readonly trees = new Map<InternedEvent, ReadTree<number, WalkStep | null>>();
  /** The state that is being asked about. `findCachedStep`, with which every request begins, sets it. */
  private cells: WalkCells = NOTHING;
  /** The updates to the observers, by the events that were recorded. */
  private readonly observations = new Map<InternedValue, readonly CellChange[]>();

  constructor(tables: WalkTables, group: number, layers: LayerReads) {
    const { groups, components, inPlace } = tables.system;
    const [local, other] = layers.baseComponents;
    this.tables = tables;
    this.group = group;
    this.inPlace = inPlace?.get(groups[group]!.expand);
    this.layers = layers;
    this.copy = new WorkingCopy(tables.interner);
    this.local = local!;
    this.keys = [...layers.keys, this.local];
    this.inboxOrBudget = other;
    this.address = components[local!]!.name as Address;
    this.spend =
      other !== undefined && components[other]!.isBudget ? [new SpendChange(other, tables.interner)] : NOTHING;
  }

  valueAt(component: number): unknown {
    return this.layers.getCacheKey(this.cells, component);
  }

  private get localState(): InternedValue {
    return this.cells[this.local] as InternedValue;
  }

  /** Like `getStep`, but returns undefined instead of running a reducer. */
  findCachedStep(move: InternedEvent, cells: WalkCells): WalkStep | null | undefined {
    this.cells = cells;
    return this.trees.get(move)?.find(this);
  }

  /** Returns the step of a pending move, or null if it does nothing. */
  getStep(move: InternedEvent, cells: WalkCells): WalkStep | null {
    const step = this.getOrComputeStep(move, cells);
    // Offer the step to the audit of undefined fields. Interning ignores such fields, so a memoised step may have been
    // computed for a message without them, and is offered too. The last argument only sorts steps into samples.
    this.tables.audit?.steps?.noteStep(this.local, cells[this.local]!, move.event, step?.sent.length ?? -1);
    return step;
  }

  private getOrComputeStep(move: InternedEvent, cells: WalkCells): WalkStep | null {
    const { copy, trees } = this;
    const known = this.findCachedStep(move, cells);
    if (known !== undefined) return known;
    // Ambient calls are those of `Math.random` and `Date.now`. A step that makes one is sampled separately.
    const ambientCallsBefore = getAmbientCallCount();
    copy.reset(this.localState);
    let step = this.computeInPlace(move);
    if (step === undefined) step = this.computeBySystem(move, cells);
    if (this.passesAudit(move, cells, step, getAmbientCallCount() > ambientCallsBefore)) {
      const reads: unknown[] = [];
      for (const component of this.keys) reads.push(component, this.valueAt(component));
      getOrCompute(trees, move, () => new ReadTree()).add(reads, step, this.tables);
      return step;
    }
    // The audit has computed another step. The first time, the working copy may be to blame, so discard the memoised
    // steps and try again by the system alone. If the steps still differ, the reducer is impure.
    if (!this.worksInPlace)
      throw createAuditMismatchError(
        findImpureFunction(this.tables.system, this.group, [cells[this.local]!.value], move.event),
      );
    this.worksInPlace = false;
    trees.clear();
    return this.getOrComputeStep(move, cells);
  }

  /** Runs the reducer on the working copy. Returns null if it does nothing, or undefined if the system must do it. */
  private computeInPlace(move: InternedEvent): WalkStep | null | undefined {
    const { copy, tables } = this;
    if (this.inPlace === undefined || !this.worksInPlace || this.localState.kind !== RECORD) return undefined;
    tables.reactions++;
    // The interner sets this if it merges equal members of a Set or keys of a Map. `computeEdit` checks it.
    tables.interner.hasMerged = false;
    const reacted = this.inPlace.react(copy, move.event);
    if (reacted === "disabled") return null;
    if (reacted === undefined || reacted.sent.some(({ to }) => !tables.mailboxes.has(to))) return undefined;
    const edit = this.computeEdit();
    if (edit === undefined) return undefined;
    // `within` names the handlers that ran inside this step. Only the system can tell whether they count as enabled, so
    // while one is not known to be, expand the step just to record that in `exercised`.
    if (reacted.within.some((action) => !tables.exercised.has(action))) this.expand(move);
    const isNoop = edit.length + reacted.sent.length + reacted.recorded.length + reacted.resets.length === 0;
    // A sync is a step even if nothing else happens. That rare case is left to the system.
    if (isNoop && copy.syncs > 0) return undefined;
    if (!isNoop) tables.exercised.add(reacted.action);
    // Ignoring a message is a step only if that removes the message from the inbox.
    if (isNoop && !reacted.consumes) return null;
    return this.buildStep(move, edit, reacted, isNoop);
  }

  /**
   * Returns the change to the local state, if any. Returns undefined if the system must compute the step, because the
   * new state may be invalid or has unsynced writes.
   */
  private computeEdit(): readonly CellChange[] | undefined {
    const { interner } = this.tables;
    try {
      const edits = this.copy.collectEdits();
      if (interner.hasMerged || this.leavesUnsynced(edits)) return undefined;
      if (edits.names.length === 0) return NOTHING;
      return [new WriteChange(this.local, interner.replaceFields(this.localState, edits.names, edits.parts))];
    } catch {
      return undefined;
    }
  }

  /**
   * Returns whether the step leaves a write to a durable field unsynced. Only the system computes which earlier
   * contents a crash may then bring back.
   */
  private leavesUnsynced(edits: FieldEdits): boolean {
    // Returns a field's new value, undefined if it was deleted, or null if it is unchanged.
    const findPart = ({ names, parts }: FieldEdits, name: string) =>
      names.includes(name) ? parts[names.indexOf(name)] : null;
    const durable = this.inPlace!.disk?.durable ?? NOTHING;
    return durable.some((name) => findPart(edits, name) !== findPart(this.copy.synced, name));
  }

  private buildStep(
    move: InternedEvent,
    edit: readonly CellChange[],
    reacted: ReducerOutput,
    isNoop: boolean,
  ): WalkStep {
    const { tables, address } = this;
    const { disk } = this.inPlace!;
    const { syncs } = this.copy;
    const sent = this.layers.filterReachable(address, reacted.sent, this.cells);
    const arrivals = sent.map(({ to, message }) => tables.moves.internDelivery(to, address, message));
    const sends = sent.map(({ to }, at) => new SendChange(tables.mailboxes.get(to)!, arrivals[at]!));
    const observations = isNoop ? NOTHING : this.getObserverChanges(move.event, reacted);
    const changes = [...this.getConsumption(move), ...edit, ...sends, ...observations];
    if (syncs > 0 && disk !== undefined)
      changes.push(new WriteChange(disk.component, tables.interner.intern(ALL_SYNCED)));
    return tables.createStep(changes, arrivals, syncs, reacted.resets);
  }

  /** Returns the change that uses up the message or the budget. */
  private getConsumption(move: InternedEvent): readonly CellChange[] {
    return isDelivery(move.event) ? [new ReceiveChange(this.inboxOrBudget!, move)] : this.spend;
  }

  /** Returns the updates to the observers. They are memoised on the recorded events, unless messages matter too. */
  private getObserverChanges(event: Event, { recorded, sent }: ReducerOutput): readonly CellChange[] {
    const { tables } = this;
    const { areMessagesObserved, observations } = this.inPlace!;
    if (recorded.length === 0 && !areMessagesObserved) return NOTHING;
    const received = event.kind === "deliver" ? event : undefined;
    const computeChanges = () =>
      observations({ received, recorded, sent }).map(
        ([component, update]) => new UpdateChange(component, update, tables),
      );
    return areMessagesObserved
      ? computeChanges()
      : getOrCompute(this.observations, tables.interner.intern(recorded), computeChanges);
  }

  /**
   * Builds the values that `expand` reads. A step depends neither on the rest of the inbox nor on how much of the
   * budget is left, so the inbox has only the move's message, and the budget is 1.
   */
  private buildInputValues(move: InternedEvent): Value[] {
    const { value } = this.localState;
    const baseValues: Value[] = [value];
    if (this.inboxOrBudget !== undefined) baseValues.push(isDelivery(move.event) ? [move.envelope] : 1);
    return [...baseValues, ...this.layers.layerComponents.map((component) => this.cells[component]!.value)];
  }

  private computeBySystem(move: InternedEvent, cells: WalkCells): WalkStep | null {
    const { tables, group } = this;
    const selectStep = (effects: readonly Effect[]) => this.toStep(move, effects);
    return computeStep({ tables, group, move, cells, values: this.buildInputValues(move), selectStep });
  }

  private expand(move: InternedEvent): readonly Effect[] {
    return this.tables.expand(this.group, this.buildInputValues(move), createMoveFilter(move, this.tables.moves));
  }

  /**
   * Converts the system's effects to a step. They were computed for the stand-in inbox or budget of `buildInputValues`,
   * so their write to that component is replaced by a change that applies to the real one.
   */
  private toStep(move: InternedEvent, effects: readonly Effect[]): WalkStep | null {
    const { tables } = this;
    const consumption = this.getConsumption(move);
    return tables.selectStep(effects, (effect) => {
      if (effect.action !== null) return tables.toStep(effect, consumption, this.inboxOrBudget);
      // An effect without an action has left the node as it was. A handler that chooses to ignore a message may also
      // leave that in the network.
      const staysInFlight = isDelivery(effect.event) && effect.updates.length === 0;
      // The node is unchanged, but its clocks and connections may record that the message is gone.
      const writes = effect.writes.filter(([component]) => component !== this.local);
      return tables.toStep({ ...effect, writes }, staysInFlight ? NOTHING : consumption, this.inboxOrBudget);
    });
  }

  /**
   * Returns false if the step is sampled and the audit computes a different one. Steps that differ in their numbers of
   * touched fields and of changes come from different paths through the reducer, and each path is sampled.
   */
  private passesAudit(move: InternedEvent, cells: WalkCells, step: WalkStep | null, hasAmbientCall: boolean): boolean {
    const { audit, moves } = this.tables;
    // A step that chooses audits its outcomes as it computes them.
    if (audit === undefined || step instanceof ChoosingStep) return true;
    const changeCount = step === null ? null : Math.min(step.changes.length, MANY_CHANGES);
    const kind = `${move.eventType} ${this.copy.touched.size} ${changeCount} ${hasAmbientCall}`;
    // After one difference, every step is audited. Otherwise an impure reducer would pass at the second attempt.
    if (this.worksInPlace && !audit.shouldSample(kind)) return true;
    const audited = this.toStep(
      move,
      audit.expand(this.group, this.buildInputValues(move), createMoveFilter(move, moves)),
    );
    if (step === null || audited === null) return step === audited;
    const outcomes = listOutcomes(step);
    const auditedOutcomes = listOutcomes(audited);
    const isSame = (outcome: WalkStep, at: number) =>
      isSameState(applyStep(outcome, cells), applyStep(auditedOutcomes[at]!, cells));
    // Comparing applies the steps, which runs the observers. Those are audited at the same time.
    return outcomes.length === auditedOutcomes.length && runWithFullAudits(() => outcomes.every(isSame));
  }
}

const isDelivery = ({ kind }: Event) => kind === "deliver";
