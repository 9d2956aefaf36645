/**
 * The steps of a system, arranged for one order of the levels. No transition relation is stored as a diagram. A step is
 * looked up at the lowest level that it reads, and consists of two *chains* of changes: one from that level upwards, and
 * one downwards. Chains with equal ends share them, and so do the cached results of applying them.
 */
import { Tuples } from "../interner.ts";
import { type Change, type Changes, NONE, type Source } from "./changes.ts";
import type { Level } from "./levels.ts";

export interface Step {
  readonly up: number;
  readonly down: number;
  /** The position of the highest level that the step reads or changes. */
  readonly highest: number;
  readonly changes: readonly Change[];
}

/** A source that has read the levels above `position`, and reads that one next. */
export interface Reading {
  readonly id: number;
  readonly position: number;
  /** Returns the steps if this was the last level to read, and otherwise the next reading. */
  after(label: number): Reading | readonly Step[];
}

/** The deliveries to a node with a split inbox. A reducer runs once per message, whatever else is in the inbox. */
export interface Deliveries {
  readonly inbox: number;
  /** The position of the inbox's lowest bucket. */
  readonly lowest: number;
  stepsOf(local: number, message: number): readonly Step[];
  /** Returns the reading for a message in a bucket above the node. */
  readingOf(message: number): Reading;
}

/** The steps whose first read is at one level. */
interface Starts {
  readonly readings: Reading[];
  /** Set if the level is a node with buckets below it, or a bucket above its node. */
  fromBelow: Deliveries | undefined;
  fromHere: Deliveries | undefined;
}

/** The chain without changes. */
export const NO_CHAIN = 0;
const NO_STEPS: readonly Step[] = [];

export class Relation {
  readonly changes: Changes;
  readonly starts: readonly Starts[];
  /** The position of the lowest level at which any step starts. */
  lastStart = -1;
  /** For each position, the highest position that a known step changes, if it starts there or below. */
  readonly reach: number[];
  /** For each position, whether it is the highest position of a known step. */
  readonly isTop: boolean[];
  /** For each chain, its first change, the position of that change, and the remaining chain. */
  readonly first: Change[] = [];
  readonly position: number[] = [NONE];
  readonly rest: number[] = [NO_CHAIN];
  private readonly chains = new Tuples();
  private readings = 0;
  private readonly stopsAtSpentBudgets: boolean;

  /** If `stopsAtSpentBudgets` is set, a group that reads a budget of 0 is not expanded. */
  constructor(changes: Changes, stopsAtSpentBudgets: boolean) {
    const { ordered, space, splitting } = changes.levels;
    this.changes = changes;
    this.stopsAtSpentBudgets = stopsAtSpentBudgets;
    this.starts = ordered.map(() => ({ readings: [], fromBelow: undefined, fromHere: undefined }));
    this.reach = [...ordered.keys(), ordered.length];
    this.isTop = ordered.map(() => false);
    this.chains.numberOf([]);
    for (const [group, { reads }] of space.system.groups.entries())
      if (splitting?.inboxes.some(({ deliveries }) => deliveries === group)) this.addDeliveries(group, reads);
      else this.addGroup(group, reads);
  }

  /** Returns the label that the first change of a chain turns a label into. */
  resultOf(chain: number, label: number): number {
    const { operation, after } = this.first[chain]!;
    if (operation !== NONE) return this.changes.operations.resultOf(operation, label);
    return after === NONE ? label : after;
  }

  private startsAt(position: number): Starts {
    this.lastStart = Math.max(this.lastStart, position);
    return this.starts[position]!;
  }

  private addGroup(group: number, components: readonly number[]): void {
    const { levels } = this.changes;
    const inbox = components.find((component) => levels.isSplit(component));
    for (const bucket of inbox === undefined ? [undefined] : levels.of(inbox)) {
      const reads = components.map((component) => (component === inbox ? bucket! : levels.of(component)[0]!));
      // A group that reads nothing still has to start somewhere.
      const unread = reads.length === 0 ? [levels.ordered[0]!] : [...new Set(reads)];
      unread.sort((a, b) => a.position - b.position);
      this.startsAt(unread[0]!.position).readings.push(this.readingOf({ group, reads }, unread, []));
    }
  }

  /** `labels` has the labels of the first levels in `order`. */
  private readingOf(source: Source, order: readonly Level[], labels: readonly number[]): Reading {
    const level = order[labels.length]!;
    const { isBudget = false } = this.changes.levels.space.system.components[level.component]!;
    return this.newReading(level.position, (label) => {
      if (isBudget && this.stopsAtSpentBudgets && level.domain.values[label] === 0) return NO_STEPS;
      const read = [...labels, label];
      if (read.length < order.length) return this.readingOf(source, order, read);
      const inOrderOfReads = source.reads.map((each) => read[order.indexOf(each)]!);
      return this.stepsOf(this.changes.of(source, inOrderOfReads), order[0]!.position, level.position);
    });
  }

  private newReading(position: number, compute: Reading["after"]): Reading {
    return { id: ++this.readings, position, after: cached(compute) };
  }

  private addDeliveries(group: number, [local, inbox]: readonly number[]): void {
    const { levels } = this.changes;
    const node = levels.of(local!)[0]!;
    const buckets = levels.of(inbox!).map(({ position }) => position);
    const inState = cached((label) =>
      cached((message) => {
        const start = Math.min(node.position, levels.messages[message]!.level.position);
        return this.stepsOf(this.changes.of({ group, reads: [node] }, [label], message), start, node.position);
      }),
    );
    const deliveries: Deliveries = {
      inbox: inbox!,
      lowest: Math.max(...buckets),
      stepsOf: (label, message) => inState(label)(message),
      readingOf: cached((message) => this.newReading(node.position, (label) => inState(label)(message))),
    };
    if (deliveries.lowest > node.position) this.startsAt(node.position).fromBelow = deliveries;
    for (const position of buckets) if (position < node.position) this.startsAt(position).fromHere = deliveries;
  }

  /** `start` and `last` are the positions of the first and last levels that the steps read. */
  private stepsOf(all: readonly (readonly Change[])[], start: number, last: number): readonly Step[] {
    if (all.length === 0) return NO_STEPS;
    const steps = new Map<string, Step>();
    const link = (rest: number, change: Change) => this.chainOf(change, rest);
    for (const unsorted of all) {
      const changes = unsorted.toSorted((a, b) => a.level.position - b.level.position);
      const up = changes.filter(({ level }) => level.position <= last).reduce(link, NO_CHAIN);
      const down = changes.filter(({ level }) => level.position > last).reduceRight(link, NO_CHAIN);
      const highest = Math.min(start, changes[0]?.level.position ?? start);
      this.isTop[highest] = true;
      for (let at = highest; at <= start; at++) this.reach[at] = Math.min(this.reach[at]!, highest);
      steps.set(`${up} ${down}`, { up, down, highest, changes });
    }
    return [...steps.values()];
  }

  private chainOf(change: Change, rest: number): number {
    const { level, after, operation, message } = change;
    const chain = this.chains.numberOf([level.position, after, operation, message, rest]);
    if (chain === this.rest.length) {
      this.first[chain] = change;
      this.position.push(level.position);
      this.rest.push(rest);
    }
    return chain;
  }
}

function cached<Result>(compute: (key: number) => Result): (key: number) => Result {
  const known = new Map<number, Result>();
  return (key) => {
    let result = known.get(key);
    if (result === undefined) {
      result = compute(key);
      known.set(key, result);
    }
    return result;
  };
}
