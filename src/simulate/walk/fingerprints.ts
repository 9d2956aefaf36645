/**
 * Fingerprints of values. Unlike an id, a fingerprint does not depend on what a thread has seen before, so it can be
 * compared between threads and can guide a strategy. Equal fingerprints are never taken as proof of equal values.
 */
import { combined, hashOfText } from "../../base/hash.ts";
import { freeze } from "../../define/purity/freeze.ts";
import type { Value } from "../../define/value.ts";

/** Arbitrary numbers that keep values of different types apart. */
const ARRAY = 1;
const RECORD = 2;
const MAP = 3;
const SET = 4;
const INTEGER = 5;
const OTHER = 6;

/** Deeper values are assumed to be cyclic. */
const MAX_NESTING = 1000;

/** The number of objects whose hashes are remembered. They would otherwise have become garbage while still young. */
const REMEMBERED = 2048;

export class Fingerprints {
  /** Consecutive states share most of their objects. This is not a WeakMap, which slows down garbage collection. */
  private readonly known = new Map<object, number>();
  /** Set when a value turns out not to be plain data in stored form. */
  private isIrregular = false;

  /**
   * Returns the fingerprint of a component's value, a 32-bit integer, and freezes the parts of the value. Returns
   * undefined if the value is not plain data, or if `asStored` might change it.
   */
  of(component: number, value: Value): number | undefined {
    if (this.known.size > REMEMBERED) this.known.clear();
    this.isIrregular = false;
    const hash = typeof value === "object" && value !== null ? this.hashOfParts(value, 0) : this.hashOf(value, 0);
    return this.isIrregular ? undefined : combined(component + 1, hash);
  }

  private hashOf(value: Value, depth: number): number {
    if (typeof value === "string") return hashOfText(value);
    if (typeof value === "object" && value !== null) return this.known.get(value) ?? this.hashOfNew(value, depth + 1);
    if (typeof value === "number" && (value | 0) === value) return combined(INTEGER, value | 0);
    if (typeof value === "function" || typeof value === "symbol") return this.irregular();
    if (typeof value === "number" && !Number.isFinite(value)) return this.irregular();
    return combined(OTHER, hashOfText(String(value)));
  }

  private hashOfNew(object: object, depth: number): number {
    if (this.isIrregular || depth > MAX_NESTING) return this.irregular();
    const hash = this.hashOfParts(object, depth);
    if (!this.isIrregular) this.known.set(freeze(object), hash);
    return hash;
  }

  private hashOfParts(object: object, depth: number): number {
    return Array.isArray(object) ? this.hashOfItems(object, depth) : this.hashOfEntries(object, depth);
  }

  private hashOfItems(items: readonly Value[], depth: number): number {
    let hash = ARRAY;
    for (let at = 0; at < items.length; at++) {
      const item = items[at];
      hash = item === undefined && !(at in items) ? this.irregular() : combined(hash, this.hashOf(item, depth));
    }
    return hash;
  }

  /** The hashes of the entries are added, because their order is not part of a value. */
  private hashOfEntries(object: object, depth: number): number {
    const prototype = Object.getPrototypeOf(object);
    if (prototype === Map.prototype || prototype === Set.prototype)
      return this.hashOfCollection(object as Map<Value, Value> | Set<Value>, depth);
    if (prototype !== Object.prototype && prototype !== null) return this.irregular();
    let sum = 0;
    for (const name in object) {
      const item = (object as Record<string, Value>)[name];
      sum = item === undefined ? this.irregular() : (sum + combined(hashOfText(name), this.hashOf(item, depth))) | 0;
    }
    return combined(RECORD, sum);
  }

  private hashOfCollection(collection: Map<Value, Value> | Set<Value>, depth: number): number {
    const isMap = collection instanceof Map;
    let sum = 0;
    /** A collection can hold two objects that are equal, whereas a state holds them once. */
    let objects: Set<number> | undefined;
    collection.forEach((item, key) => {
      const hash = this.hashOf(key, depth);
      if (typeof key === "object") {
        objects ??= new Set();
        if (objects.has(hash)) this.irregular();
        objects.add(hash);
      }
      sum = (sum + combined(hash, isMap ? this.hashOf(item, depth) : SET)) | 0;
    });
    return combined(isMap ? MAP : SET, sum);
  }

  private irregular(): number {
    this.isIrregular = true;
    return 0;
  }
}
