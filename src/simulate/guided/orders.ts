/**
 * Compares the numbers within one participant's state: its counters, the sizes of its collections, and the numbers in
 * the last entries of its logs. Standings cannot show that a commit index has run ahead of the same node's log, or
 * that a step has taken more from a log than it has added to a snapshot.
 */
import { combined } from "../../base/hash.ts";
import { ARRAY, type Atom, LEAF, MAP, RECORD } from "../walk/atom.ts";
import { below } from "./facts.ts";

/** Numbers are looked for down to this level of a state, and only so many of them count. */
const DEEPEST = 3;
const MOST_NUMBERS = 32;

/** The steps of a path that are not field names. */
const SIZE = 1;
const LAST = 2;
const LAST_KEY = 3;

export interface Listeners {
  /** Receives a hash of the order of two numbers, of which the step may have changed one. */
  onOrder(order: number): void;
  /** For a number that has fallen and one that has risen, receives a hash of which has moved further. */
  onBalance(balance: number): void;
}

export class Orders {
  /** The path of each number, its value, and its value before the step. That is NaN if there was none. */
  private readonly paths = new Int32Array(MOST_NUMBERS);
  private readonly values = new Float64Array(MOST_NUMBERS);
  private readonly valuesBefore = new Float64Array(MOST_NUMBERS);
  private count = 0;
  private readonly listeners: Listeners;

  constructor(listeners: Listeners) {
    this.listeners = listeners;
  }

  /** Reports on each pair of numbers of which a step has changed at least one. */
  after(now: Atom, before: Atom, path: number): void {
    const { paths, values, valuesBefore, listeners } = this;
    this.count = 0;
    this.collect(now, before, path, 0);
    for (let one = 1; one < this.count; one++)
      for (let other = 0; other < one; other++) {
        const changeOfOne = values[one]! - valuesBefore[one]!;
        const changeOfOther = values[other]! - valuesBefore[other]!;
        if (changeOfOne === 0 && changeOfOther === 0) continue;
        const pair = combined(paths[one]!, paths[other]!);
        listeners.onOrder(pair + Math.sign(values[one]! - values[other]!));
        if (changeOfOne * changeOfOther < 0)
          listeners.onBalance(combined(pair, Math.sign(changeOfOne)) + Math.sign(changeOfOne + changeOfOther));
      }
  }

  private collect(now: Atom, before: Atom | undefined, path: number, level: number): void {
    const { kind, keys, parts } = now;
    if (kind === LEAF) {
      if (typeof now.value === "number") this.add(path, now.value, before?.kind === LEAF ? before.value : undefined);
    } else if (kind === RECORD) {
      for (let at = 0; at < parts.length && level < DEEPEST; at++)
        this.collect(parts[at]!, before?.field(keys[at]!.value as string), below(path, keys[at]!.hash), level + 1);
    } else if (kind === ARRAY) {
      this.add(below(path, SIZE), parts.length, before?.parts.length);
      if (parts.length > 0) this.collect(parts.at(-1)!, before?.parts.at(-1), below(path, LAST), level + 1);
    } else if (kind === MAP && typeof keys.at(-1)?.value === "number") {
      // Numeric keys are in ascending order, as the slots of a log are.
      this.collect(keys.at(-1)!, before?.keys.at(-1), below(path, LAST_KEY), level + 1);
      this.collect(parts.at(-1)!, before?.parts.at(-1), below(path, LAST), level + 1);
    }
  }

  private add(path: number, value: number, before: unknown): void {
    if (this.count === MOST_NUMBERS) return;
    this.paths[this.count] = path;
    this.values[this.count] = value;
    this.valuesBefore[this.count++] = typeof before === "number" ? before : Number.NaN;
  }
}
