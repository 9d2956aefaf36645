/**
 * The states and steps of random runs (walk.ts). A state is an array of *cells*, each the value of one component: an
 * interned value or a mailbox. A step is a list of changes to cells, such as "set this cell" or "add this message".
 * Since a step does not contain the next state, one memoised step can be applied to many states.
 */
import { combineHash } from "../../base/hash.ts";
import type { Effect, Update } from "../../modelling/define/system.ts";
import type { TraceStep } from "../../modelling/trace/replay.ts";
import type { Value } from "../../modelling/values/value.ts";
import type { InternedEvent } from "./interned-event.ts";
import type { InternedValue } from "./interned-value.ts";
import { WalkMailbox } from "./mailbox.ts";
import type { Random } from "./random.ts";
import type { CacheUsage } from "./read-tree.ts";
import { areSame, type ValueInterner } from "./value-interner.ts";

/** The value of one component. */
export type WalkCell = InternedValue | WalkMailbox;

/** A state, indexed by component. It is never modified, so saving it costs nothing. */
export type WalkCells = readonly WalkCell[];

/** A change to one component. */
export interface CellChange {
  readonly component: number;
  /** Returns the same cell if nothing changes. */
  applyTo(cell: WalkCell): WalkCell;
}

export interface WalkStep {
  readonly changes: readonly CellChange[];
  /** The deliveries of the messages that the step puts into mailboxes. */
  readonly sent: readonly InternedEvent[];
  /**
   * All outcomes of the pending event, if it can turn out in several ways that a trace records: the choices of a
   * handler, or how a crash strikes a disk. The step itself is one of them. Reading this may run the handler for each.
   */
  readonly outcomes?: readonly WalkStep[];
  /** If the step is one of such `outcomes`, how a trace records it. */
  readonly traced?: TraceStep | undefined;
  /** The number of times that the step waits in `sync()`. */
  readonly syncs?: number | undefined;
  /** The timers that the step resets, and the bound that it reaches. Both are copied from the system's `Effect`. */
  readonly resets?: Effect["resets"];
  readonly bound?: string;
  /** Returns a random outcome, without computing all of them. */
  draw?(random: Random): WalkStep;
}

export const listOutcomes = (step: WalkStep): readonly WalkStep[] => step.outcomes ?? [step];

/** Returns a random outcome of a step. A step without outcomes uses no random number. */
export function drawStepOutcome(step: WalkStep, random: Random): WalkStep {
  if (step.draw !== undefined) return step.draw(random);
  return step.outcomes === undefined ? step : random.pick(step.outcomes);
}

export const NOTHING: readonly never[] = [];

/** Returns the state after a step. A cell whose value stays the same keeps its identity. */
export function applyStep({ changes }: WalkStep, before: WalkCells): WalkCells {
  const after = before.slice();
  for (const change of changes) after[change.component] = change.applyTo(after[change.component]!);
  // Changes can cancel out, as when a node sends itself the message that it has just received. Mailboxes are not
  // interned, so restore the old cell in that case.
  for (const { component } of changes)
    if (isSameCell(after[component]!, before[component]!)) after[component] = before[component]!;
  return after;
}

function isSameCell(cell: WalkCell, other: WalkCell): boolean {
  return cell === other || (cell instanceof WalkMailbox && areSame(cell.arrivals, (other as WalkMailbox).arrivals));
}

export const isSameState = (cells: WalkCells, others: WalkCells): boolean =>
  cells.every((cell, component) => isSameCell(cell, others[component]!));

export const toValues = (cells: WalkCells): Value[] => cells.map(({ value }) => value);

/** Returns an integer of 52 bits that depends only on the values of the cells. */
export function computeFingerprint(cells: WalkCells): number {
  let low = 0;
  let high = 0;
  for (const { hash } of cells) {
    low = combineHash(low, hash);
    high = (Math.imul(high, 0x01000193) + hash) | 0;
  }
  return (combineHash(high, 0) >>> 12) * 2 ** 32 + (low >>> 0);
}

// The changes below are classes and not closures, which take twice the memory. A large model has millions of them.

abstract class BaseChange<Operand> implements CellChange {
  readonly component: number;
  protected readonly operand: Operand;

  constructor(component: number, operand: Operand) {
    this.component = component;
    this.operand = operand;
  }

  abstract applyTo(cell: WalkCell): WalkCell;
}

/** Replaces a cell. */
export class WriteChange extends BaseChange<WalkCell> {
  applyTo(): WalkCell {
    return this.operand;
  }
}

/** Uses up one unit of a budget. */
export class SpendChange extends BaseChange<ValueInterner> {
  applyTo({ value }: WalkCell): WalkCell {
    return this.operand.intern((value as number) - 1);
  }
}

/** Adds a message to a mailbox. */
export class SendChange extends BaseChange<InternedEvent> {
  applyTo(mailbox: WalkCell): WalkCell {
    return (mailbox as WalkMailbox).add(this.operand);
  }
}

/** Removes a delivered message from a mailbox. */
export class ReceiveChange extends BaseChange<InternedEvent> {
  applyTo(mailbox: WalkCell): WalkCell {
    return (mailbox as WalkMailbox).consume(this.operand);
  }
}

/** Loses the messages of some senders. */
export class DropChange extends BaseChange<NonNullable<Update["drops"]>> {
  applyTo(mailbox: WalkCell): WalkCell {
    return (mailbox as WalkMailbox).dropFrom(this.operand.senders, this.operand.count);
  }
}

/** Converts the values of components to interned values, and accounts for the memory that is spent on results. */
export interface CellStorage extends CacheUsage {
  /** The number of times that an update has been computed. */
  updates: number;
  internComponent(component: number, value: Value, old?: InternedValue): InternedValue;
}

/** The rough size of an entry of a Map, in bytes. */
export const MAP_ENTRY_BYTES = 50;

/** Applies a function of the model, such as an observer, once to each value. */
export class UpdateChange implements CellChange {
  readonly component: number;
  readonly update: Update;
  private readonly storage: CellStorage;
  private readonly results = new Map<WalkCell, WalkCell>();

  constructor(component: number, update: Update, storage: CellStorage) {
    this.component = component;
    this.update = update;
    this.storage = storage;
  }

  applyTo(cell: WalkCell): WalkCell {
    const known = this.results.get(cell);
    if (known !== undefined) return known;
    const result = this.storage.internComponent(this.component, this.update.apply(cell.value), cell as InternedValue);
    this.results.set(cell, result);
    this.storage.bytes += MAP_ENTRY_BYTES;
    this.storage.updates++;
    return result;
  }
}
