/**
 * Describes how two values differ without knowing the protocol, so that guided runs can recognise unusual states
 * (corpora.ts). A *comparison fact* pairs a path, in which indices and keys are wildcards, with a relation such as
 * "less" or "only on the left". A *signature* is a set of facts. Paths and facts are stored as hashes.
 *
 * For example, comparing `{ log: [{ term: 1 }] }` with `{ log: [{ term: 2 }, { term: 2 }] }` gives two facts:
 * `log[*].term` is less, and `log` has an element only on the right.
 */
import { combineHash, mixHash } from "../../../base/hash.ts";
import { ARRAY, compareKeys, type InternedValue, LEAF, MAP, RECORD, SET } from "../../walk/interned-value.ts";

// The relations of the left value to the right one. `OTHER` is a difference without an order.
const LESS = 1;
const MORE = 2;
const OTHER = 3;
const ONLY_LEFT = 4;
const ONLY_RIGHT = 5;
/** The wildcard in a path. */
const ANY = 6;
/** Two collections that differ have the same element in one place, such as two logs with a common beginning. */
const SHARED = 7;
/** The bases of relations that carry a number: the size of a set, and the order of magnitude of a difference. */
const SIZE = 16;
const DISTANCE = 1024;

/** A set of facts. The hash does not depend on their order. */
export interface FactSignature {
  readonly hash: number;
  readonly facts: readonly number[];
}

/** Whether a comparison also records the order of magnitude of each difference, or only what the left side lacks. */
export type FactComparisonMode = "plain" | "with distances" | "only losses";

/** Words (strings without digits, such as "leader") are looked for down to this level of a state. */
const MAX_WORD_DEPTH = 2;
/** The most strings for which it is remembered whether they are words. */
const MAX_WORDS = 10_000;

/** Collects one signature after another. `compare` and the `record…` methods add facts, until `takeSignature`. */
export class FactCollector {
  /** The hash of the facts that have been recorded so far. */
  private hash = 0;
  private recorded: number[] = [];
  /** The mode of the running `compare`. */
  private comparison: FactComparisonMode = "plain";
  /** Caches `isWord`, by the hash of the string. */
  private readonly words = new Map<number, boolean>();

  private record(path: number, relation: number): void {
    if (this.comparison === "only losses" && relation !== LESS && relation !== ONLY_RIGHT) return;
    const fact = combineHash(path, relation);
    if (this.recorded.includes(fact)) return;
    this.recorded.push(fact);
    this.hash = (this.hash + mixHash(fact)) | 0;
  }

  /** Returns the signature of the facts that have been recorded since the last call. */
  takeSignature(): FactSignature {
    const signature = { hash: this.hash, facts: this.recorded };
    this.hash = 0;
    this.recorded = [];
    return signature;
  }

  /** Records how two values differ, path by path. */
  compare(a: InternedValue, b: InternedValue, path: number, comparison: FactComparisonMode = "plain"): void {
    this.comparison = comparison;
    this.compareValues(a, b, path);
    this.comparison = "plain";
  }

  /** Records the words near the top of a value, such as its role or its phase. */
  recordWords(interned: InternedValue, path: number, level: number): void {
    if (interned.kind === LEAF && typeof interned.value === "string" && this.isWord(interned))
      this.record(path, interned.hash);
    if (interned.kind !== RECORD || level === MAX_WORD_DEPTH) return;
    for (const [at, part] of interned.parts.entries())
      this.recordWords(part, this.getChildPath(interned, at, path), level + 1);
  }

  private compareValues(a: InternedValue, b: InternedValue, path: number): void {
    if (a === b) return;
    // Of two kinds of value, the earlier one counts as missing. So a leaf such as null is "less" than a collection.
    if (a.kind !== b.kind) this.record(path, a.kind < b.kind ? ONLY_RIGHT : ONLY_LEFT);
    else if (a.kind === LEAF) this.compareLeaves(a.value, b.value, path);
    else if (a.kind === SET) this.compareSets(a, b, path);
    else if (a.kind === ARRAY) this.compareArrays(a.parts, b.parts, path);
    else this.compareEntries(a, b, path);
    if (this.comparison === "with distances" && a.kind !== LEAF)
      this.recordDistance(path, countEntries(a) - countEntries(b));
  }

  private compareLeaves(a: unknown, b: unknown, path: number): void {
    if (a === null) return this.record(path, ONLY_RIGHT);
    if (b === null) return this.record(path, ONLY_LEFT);
    if (typeof a !== "number" || typeof b !== "number") return this.record(path, OTHER);
    this.record(path, a < b ? LESS : MORE);
    if (this.comparison === "with distances") this.recordDistance(path, a - b);
  }

  private recordDistance(path: number, difference: number): void {
    this.record(path, DISTANCE + Math.clz32(Math.abs(difference)));
  }

  private compareSets(a: InternedValue, b: InternedValue, path: number): void {
    if (a.keys.length === b.keys.length) return;
    // A set that mentions the addresses of nodes usually counts towards a quorum, so its size matters.
    if (a.mentions !== 0) this.record(path, SIZE + a.keys.length);
    this.record(path, a.keys.length < b.keys.length ? ONLY_RIGHT : ONLY_LEFT);
  }

  private compareArrays(a: readonly InternedValue[], b: readonly InternedValue[], path: number): void {
    const common = Math.min(a.length, b.length);
    for (let at = 0; at < common; at++)
      if (a[at] === b[at]) this.record(path, SHARED);
      else this.compareValues(a[at]!, b[at]!, extendPath(path, ANY));
    if (a.length !== b.length) this.record(path, a.length === common ? ONLY_RIGHT : ONLY_LEFT);
  }

  /** Compares two objects or Maps by merging their sorted keys. */
  private compareEntries(a: InternedValue, b: InternedValue, path: number): void {
    let left = 0;
    let right = 0;
    while (left < a.keys.length || right < b.keys.length) {
      let order: number;
      if (left === a.keys.length) order = 1;
      else if (right === b.keys.length) order = -1;
      else order = compareKeys(a.keys[left]!, b.keys[right]!);

      if (order < 0) this.record(this.getChildPath(a, left++, path), ONLY_LEFT);
      else if (order > 0) this.record(this.getChildPath(b, right++, path), ONLY_RIGHT);
      else {
        if (a.parts[left] !== b.parts[right])
          this.compareValues(a.parts[left]!, b.parts[right]!, this.getChildPath(a, left, path));
        else if (a.kind === MAP) this.record(path, SHARED);
        left++;
        right++;
      }
    }
  }

  /** Records where a value contains the address of a node, which is given by its bit in `mentions`. */
  recordMentions(interned: InternedValue, node: number, path: number): void {
    if ((interned.mentions & node) === 0) return;
    const { kind, keys, parts } = interned;
    if (kind === LEAF || keys.some(({ mentions }) => mentions & node)) this.record(path, OTHER);
    for (let at = 0; at < parts.length; at++)
      if (parts[at]!.mentions & node) this.recordMentions(parts[at]!, node, this.getChildPath(interned, at, path));
  }

  /** Extends a path by the name of a field if that is a word, and otherwise by the wildcard. */
  private getChildPath({ kind, keys }: InternedValue, at: number, path: number): number {
    return extendPath(path, kind === RECORD && this.isWord(keys[at]!) ? keys[at]!.hash : ANY);
  }

  /** A word is a string without digits, such as a field name or a phase. An address or a command is not one. */
  private isWord({ hash, value }: InternedValue): boolean {
    let isWord = this.words.get(hash);
    if (isWord === undefined) {
      isWord = /^\D{2,}$/.test(value as string);
      if (this.words.size < MAX_WORDS) this.words.set(hash, isWord);
    }
    return isWord;
  }
}

export const extendPath = (path: number, key: number): number => (Math.imul(path, 31) + key) | 0;

const countEntries = ({ keys, parts }: InternedValue) => Math.max(keys.length, parts.length);
