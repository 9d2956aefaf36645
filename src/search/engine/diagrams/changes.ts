/**
 * Translates the model's steps into changes of single levels of the decision diagrams, and caches them for relation.ts.
 * levels.ts maps states to levels, and an operation (operations.ts) maps a level's old label to its new one.
 *
 * Model code runs only when the search meets a reachable combination of the values that a group reads. The results do
 * not depend on the order of the levels, so they survive reordering.
 */
import { type Event, unwrapInterrupted } from "../../../modelling/define/event.ts";
import type { Inbox, InboxEnvelope } from "../../../modelling/define/network.ts";
import type { Effect, Update } from "../../../modelling/define/system.ts";
import type { Value } from "../../../modelling/values/value.ts";
import { TupleTable } from "../interner.ts";
import { OperationTable } from "../operations.ts";
import { composeUpdates } from "../transitions.ts";
import type { DiagramLevel, DiagramLevels } from "./levels.ts";

/** Marks an absent label, operation or message. */
export const NONE = -1;

/** What a step does at one level. It sets a label, applies an operation, or merely requires a message. */
export interface LevelChange {
  readonly level: DiagramLevel;
  /** The label that the step read, or NONE, and the label afterwards, or NONE if that depends on an unread label. */
  readonly before: number;
  readonly after: number;
  /** The operation that computes the new label if `after` is NONE. Without one, the label stays. */
  readonly operation: number;
  /** The message that must be deliverable at this level. */
  readonly message: number;
  /** For an operation on a bucket, the messages that it may add or remove. Undefined if it may remove any. */
  readonly moved: readonly InboxEnvelope[] | undefined;
}

/** A group together with the levels that it reads. A fault of the network has one source per bucket. */
export interface TransitionSource {
  readonly group: number;
  /** Set if the group's second read is a split inbox, of which a step handles one message at most. */
  readonly inbox?: number;
  readonly reads: readonly DiagramLevel[];
}

/** An effect in terms of levels. It stands for one step from every state that has the labels which its source read. */
export interface LevelTransition {
  readonly group: number;
  readonly event: Event;
  readonly changes: readonly LevelChange[];
}

/** The transitions that a source has when it reads certain labels. */
export interface SourceExpansion {
  readonly reads: readonly DiagramLevel[];
  readonly labels: readonly number[];
  readonly transitions: readonly LevelTransition[];
}

/** Returns the effects of a group, given the values that it reads. `ids` has the ids of those that are not split. */
export type GroupExpander = (group: number, values: readonly Value[], ids: Int32Array) => readonly Effect[];

export class TransitionCache {
  readonly levels: DiagramLevels;
  readonly operations: OperationTable;
  /** Whether a group that reads a budget of 0 is expanded, even if the system declares that it has no steps. */
  readonly isBeyondBudgets: boolean;
  /** The distinct sets of levels that the known steps read or change. */
  readonly footprints: (readonly DiagramLevel[])[] = [];
  /** The expansions so far that have steps. */
  readonly expansions: SourceExpansion[] = [];
  private readonly footprintNumbers = new TupleTable();
  private readonly expand: GroupExpander;
  /** The arguments that `getTransitions` has received, and its result for each. */
  private readonly calls = new TupleTable();
  private readonly results: (readonly LevelTransition[])[] = [];

  constructor(levels: DiagramLevels, expand: GroupExpander, checkLimits: () => void, extent?: "beyond budgets") {
    this.isBeyondBudgets = extent !== undefined;
    this.levels = levels;
    this.expand = expand;
    this.operations = new OperationTable(levels.all.map(({ domain }) => domain));
    // Computing an operation may have run an observer, which is model code and may be slow.
    this.operations.onComputed = checkLimits;
  }

  /**
   * Returns the transitions of a source, given the labels that it reads. If it has an inbox, these are the transitions
   * that handle `message` or, without one, those that need no message.
   */
  getTransitions(source: TransitionSource, labels: readonly number[], message = NONE): readonly LevelTransition[] {
    const call = this.calls.intern([source.group, message, ...source.reads.map(({ id }) => id), ...labels]);
    this.results[call] ??= this.computeTransitions(source, labels, message);
    return this.results[call];
  }

  /** Returns the label after a change that does not read its level, or NONE if it is impossible or not yet known. */
  findKnownResult({ level, after, operation, message }: LevelChange, label: number): number {
    const { levels, operations } = this;
    if (message !== NONE && !levels.isKnownDeliverable(level, label, message)) return NONE;
    if (operation !== NONE) return operations.findKnownResult(operation, label) ?? NONE;
    return after === NONE ? label : after;
  }

  private computeTransitions(source: TransitionSource, labels: readonly number[], message: number): LevelTransition[] {
    const { group, reads } = source;
    const transitions = this.computeEffects(source, labels, message).map((effect) => ({
      group,
      event: effect.event,
      changes: this.toLevelChanges(effect, reads, labels, message),
    }));
    for (const { changes } of transitions) this.recordFootprint([...reads, ...changes.map(({ level }) => level)]);
    if (transitions.length > 0) this.expansions.push({ reads, labels, transitions });
    return transitions;
  }

  /** Runs the model on the values that the labels stand for. A split inbox holds only `message`, or nothing. */
  private computeEffects(
    { group, reads, inbox }: TransitionSource,
    labels: readonly number[],
    message: number,
  ): readonly Effect[] {
    const { space, splitting, messages } = this.levels;
    const values = reads.map(({ domain }, at) => domain.at(labels[at]!));
    const ids = new Int32Array(space.domains.length);
    for (const [at, { component, bucket }] of reads.entries()) if (bucket === undefined) ids[component] = labels[at]!;
    if (inbox === undefined) return this.expand(group, values, ids);
    const expandWithInbox = (inboxValue: Inbox) =>
      this.expand(group, values.toSpliced(1, 0, Object.freeze(inboxValue)), ids);
    // Keep only the effects that deliver the message, even if a crash interrupts that. The group's other effects do not
    // depend on the message, and are computed once, for the empty inbox.
    if (message !== NONE)
      return expandWithInbox([messages[message]!.envelope]).filter(
        ({ event }) => unwrapInterrupted(event).kind === "deliver",
      );
    const needsMessage = splitting!.inboxes.some(({ deliveries }) => deliveries === group);
    return needsMessage ? [] : expandWithInbox([]);
  }

  private recordFootprint(touched: readonly DiagramLevel[]): void {
    const levels = [...new Set(touched)].sort((a, b) => a.id - b.id);
    this.footprints[this.footprintNumbers.intern(levels.map(({ id }) => id))] ??= levels;
  }

  /** Splits an effect into one change per level. It omits levels whose label it reads and leaves as it is. */
  private toLevelChanges(
    effect: Effect,
    reads: readonly DiagramLevel[],
    labels: readonly number[],
    message: number,
  ): LevelChange[] {
    const { levels, operations } = this;
    const changes = new Map<DiagramLevel, LevelChange>();
    /** Returns the level's change so far, which at first changes nothing. */
    const getChange = (level: DiagramLevel): LevelChange => {
      const before = labels[reads.indexOf(level)] ?? NONE;
      return changes.get(level) ?? { level, before, after: before, operation: NONE, message: NONE, moved: undefined };
    };
    const delivered = levels.messages[message];
    if (delivered !== undefined) changes.set(delivered.level, { ...getChange(delivered.level), message });
    for (const [component, value] of effect.writes) {
      const level = reads.find((each) => each.component === component) ?? levels.getLevels(component)[0]!;
      changes.set(level, { ...getChange(level), after: level.domain.intern(value) });
    }
    const moved = new Map<DiagramLevel, InboxEnvelope[]>();
    const updates = effect.updates.flatMap(([component, update]) => this.toLevelUpdates(component, update, moved));
    for (const [id, update] of composeUpdates(updates)) {
      const level = levels.all[id]!;
      const change = getChange(level);
      const operation = operations.intern(id, update);
      // If the label is known, because the step read or wrote it, the operation is applied now. Otherwise it is kept.
      if (change.after === NONE) changes.set(level, { ...change, operation, moved: moved.get(level) });
      else changes.set(level, { ...change, after: operations.applySparse(operation, change.after) });
    }
    return [...changes.values()].filter(({ before, after }) => before === NONE || after !== before);
  }

  /**
   * Converts an update of a component to pairs of a level's id and its update. For a split inbox, there is one for each
   * bucket that may change, and the messages that the update takes or sends are added to `moved`.
   */
  private toLevelUpdates(
    component: number,
    update: Update,
    moved: Map<DiagramLevel, InboxEnvelope[]>,
  ): (readonly [number, Update])[] {
    const { levels } = this;
    if (!levels.isSplit(component)) return [[levels.getLevels(component)[0]!.id, update]];
    // Dropping the messages of some senders adds none, so it applies to each of their buckets as it is.
    if (update.drops) return levels.listBucketsFrom(component, update.drops.senders).map(({ id }) => [id, update]);
    const taken = update.takes === undefined ? [] : [update.takes];
    const messages = [...taken, ...(update.sends ?? [])];
    const buckets = new Set<DiagramLevel>();
    for (const envelope of messages) {
      const level = levels.getBucket(component, envelope);
      buckets.add(level);
      moved.getOrInsert(level, []).push(envelope);
    }
    return [...buckets].map((level): readonly [number, Update] => [
      level.id,
      { key: update.key, apply: (old) => levels.extractPart(level, update.apply(old)) },
    ]);
  }
}
