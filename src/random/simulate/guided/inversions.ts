/**
 * Notices when two numbers of one node are in the opposite of their usual order, which is called an *inversion*. The
 * numbers are the node's counters, the lengths of its arrays, and the numbers in the last entries of its logs. In
 * MongoDB's bug, for example, the commit point runs ahead of the same node's log.
 *
 * The usual order is learned by counting. Guided runs (campaign.ts) continue from the states with the rarest
 * inversions.
 */
import { combineHash } from "../../../base/hash.ts";
import { ARRAY, type InternedValue, LEAF, MAP, RECORD } from "../../walk/interned-value.ts";
import { extendPath } from "./facts.ts";
import { findChangedLocal } from "./participants.ts";
import type { GuidedCheckpoint, GuidedRun } from "./run.ts";

/** Numbers are looked for down to this level of a state, and only this many of them count. */
const MAX_DEPTH = 3;
const MAX_NUMBERS = 32;

/** A number is identified by a hash of its path in the state. These are the segments that are not field names. */
const SIZE = 1;
const LAST = 2;
const LAST_KEY = 3;

/** An order is an inversion if it has been seen at most this often, relative to its opposite. */
const MAX_FREQUENCY = 0.1;
/** Only the latest inversions wait to be picked. */
const MAX_WAITING = 16;
/** The base-2 logarithm of the number of pairs that are counted separately. A collision merely misleads the search. */
const PAIR_BITS = 13;

export class Inversions {
  private readonly run: GuidedRun;
  /** For each pair of numbers, how often the first has been lower, and how often higher. */
  private readonly counts = new Uint32Array(2 << PAIR_BITS);
  private readonly waiting: { readonly saved: GuidedCheckpoint; readonly frequency: number }[] = [];
  /**
   * Scratch space for one step, which `collectNumbers` fills and `countOrders` reads. The first `count` entries hold
   * each number's path, its value, and its value before the step (NaN if there was none).
   */
  private readonly paths = new Int32Array(MAX_NUMBERS);
  private readonly values = new Float64Array(MAX_NUMBERS);
  private readonly valuesBefore = new Float64Array(MAX_NUMBERS);
  private count = 0;

  constructor(run: GuidedRun) {
    this.run = run;
  }

  /** Keeps the run's state if its last step has caused an inversion. */
  recordStep(): void {
    const { run, waiting } = this;
    const { cells, cellsBefore, last, tables } = run.walk;
    // The component with the state of the node that the step has changed.
    const local = findChangedLocal(run.walk, run.participants);
    if (local === undefined) return;
    this.count = 0;
    // Paths begin with the node's role, so the nodes of one role share their counts.
    const rootPath = tables.moves.roles[last!.actor]!;
    this.collectNumbers(cells[local] as InternedValue, cellsBefore[local] as InternedValue, rootPath, 0);
    const frequency = this.countOrders();
    if (frequency > MAX_FREQUENCY) return;
    if (waiting.length === MAX_WAITING) waiting.shift();
    waiting.push({ saved: run.save(), frequency });
  }

  /** Removes and returns the state with the rarest inversion. */
  pick(): GuidedCheckpoint | undefined {
    const { waiting } = this;
    if (waiting.length === 0) return undefined;
    const frequencies = waiting.map(({ frequency }) => frequency);
    return waiting.splice(frequencies.indexOf(Math.min(...frequencies)), 1)[0]?.saved;
  }

  get saved(): GuidedCheckpoint[] {
    return this.waiting.map(({ saved }) => saved);
  }

  /** Counts the pairs in which the step has changed a number. Returns the frequency of the rarest order that is new. */
  private countOrders(): number {
    const { paths, values, valuesBefore, counts } = this;
    let rarest = Number.POSITIVE_INFINITY;
    for (let one = 1; one < this.count; one++)
      for (let other = 0; other < one; other++) {
        if (values[one] === valuesBefore[one] && values[other] === valuesBefore[other]) continue;
        if (values[one] === values[other]) continue;
        const sign = Math.sign(values[one]! - values[other]!);
        const pair = combineHash(paths[one]!, paths[other]!) >>> (32 - PAIR_BITS);
        // Each pair has two adjacent counters, one for each order.
        const order = 2 * pair + Number(sign > 0);
        const opposite = order ^ 1;
        counts[order]!++;
        const isNewOrder = sign !== Math.sign(valuesBefore[one]! - valuesBefore[other]!);
        if (isNewOrder) rarest = Math.min(rarest, counts[order]! / counts[opposite]!);
      }
    return rarest;
  }

  /** Fills `paths`, `values` and `valuesBefore` from a value after and before the step. */
  private collectNumbers(now: InternedValue, before: InternedValue | undefined, path: number, level: number): void {
    const { kind, keys, parts } = now;
    if (kind === LEAF) {
      if (typeof now.value === "number") this.add(path, now.value, before?.kind === LEAF ? before.value : undefined);
    } else if (kind === RECORD) {
      for (let at = 0; at < parts.length && level < MAX_DEPTH; at++)
        this.collectNumbers(
          parts[at]!,
          before?.field(keys[at]!.value as string),
          extendPath(path, keys[at]!.hash),
          level + 1,
        );
    } else if (kind === ARRAY) {
      this.add(extendPath(path, SIZE), parts.length, before?.parts.length);
      if (parts.length > 0) this.collectNumbers(parts.at(-1)!, before?.parts.at(-1), extendPath(path, LAST), level + 1);
    } else if (kind === MAP && typeof keys.at(-1)?.value === "number") {
      // Numeric keys are in ascending order, as the slots of a log are.
      this.collectNumbers(keys.at(-1)!, before?.keys.at(-1), extendPath(path, LAST_KEY), level + 1);
      this.collectNumbers(parts.at(-1)!, before?.parts.at(-1), extendPath(path, LAST), level + 1);
    }
  }

  private add(path: number, value: number, before: unknown): void {
    if (this.count === MAX_NUMBERS) return;
    this.paths[this.count] = path;
    this.values[this.count] = value;
    this.valuesBefore[this.count++] = typeof before === "number" ? before : Number.NaN;
  }
}
