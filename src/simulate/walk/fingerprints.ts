/**
 * Fingerprints of values. Unlike an id, a fingerprint does not depend on what a thread has seen before, so it can be
 * compared between threads and can guide a strategy. Equal fingerprints are never taken as proof of equal values.
 */
import type { Value } from "../../define/value.ts";

/** Arbitrary numbers that keep values of different types apart. */
const ARRAY = 1;
const RECORD = 2;
const MAP = 3;
const SET = 4;
const INTEGER = 5;
const OTHER = 6;

/** Deeper values are assumed to be cyclic. */
const MAX_NESTING = 64;

/** The fingerprints of frozen objects. Consecutive states share most of them. */
const known = new WeakMap<object, number>();

/** Set when a value turns out not to be plain data in stored form. */
let isIrregular = false;

/**
 * Returns the fingerprint of a component's value, a 32-bit integer. Returns undefined if the value is not plain data,
 * or if `asKept` would change it.
 */
export function fingerprintOf(component: number, value: Value): number | undefined {
  isIrregular = false;
  const hash = hashOf(value, 0);
  return isIrregular ? undefined : combined(component + 1, hash);
}

function hashOf(value: Value, depth: number): number {
  if (typeof value === "string") return hashOfText(value);
  if (typeof value === "object" && value !== null) return known.get(value) ?? hashOfNew(value, depth + 1);
  if (typeof value === "number" && (value | 0) === value) return combined(INTEGER, value | 0);
  if (typeof value === "function" || typeof value === "symbol") return irregular();
  if (typeof value === "number" && !Number.isFinite(value)) return irregular();
  return combined(OTHER, hashOfText(String(value)));
}

function hashOfNew(object: object, depth: number): number {
  if (isIrregular || depth > MAX_NESTING) return irregular();
  const hash = Array.isArray(object) ? hashOfArray(object, depth) : hashOfEntries(object, depth);
  if (!isIrregular && Object.isFrozen(object)) known.set(object, hash);
  return hash;
}

function hashOfArray(items: readonly Value[], depth: number): number {
  let hash = ARRAY;
  for (let at = 0; at < items.length; at++) {
    const item = items[at];
    hash = item === undefined && !(at in items) ? irregular() : combined(hash, hashOf(item, depth));
  }
  return hash;
}

/** The hashes of the entries are added, because their order is not part of a value. */
function hashOfEntries(object: object, depth: number): number {
  const prototype = Object.getPrototypeOf(object);
  let sum = 0;
  if (prototype === Map.prototype) {
    for (const [key, item] of object as Map<Value, Value>)
      sum = (sum + combined(hashOf(key, depth), hashOf(item, depth))) | 0;
    return combined(MAP, sum);
  }
  if (prototype === Set.prototype) {
    for (const item of object as Set<Value>) sum = (sum + hashOf(item, depth)) | 0;
    return combined(SET, sum);
  }
  if (prototype !== Object.prototype && prototype !== null) return irregular();
  for (const name in object) {
    const item = (object as Record<string, Value>)[name];
    sum = item === undefined ? irregular() : (sum + combined(hashOfText(name), hashOf(item, depth))) | 0;
  }
  return combined(RECORD, sum);
}

function irregular(): number {
  isIrregular = true;
  return 0;
}

/** FNV-1a (Fowler, Noll and Vo), followed by a mixing step. */
export function hashOfText(text: string): number {
  let hash = 0x811c9dc5 | 0;
  for (let at = 0; at < text.length; at++) hash = Math.imul(hash ^ text.charCodeAt(at), 0x01000193);
  return combined(hash, text.length);
}

/** Mixes a number into a hash. The order of the arguments matters, and two zeros give zero. */
export function combined(hash: number, number: number): number {
  const sum = (Math.imul(hash, 0x9e3779b1) + number) | 0;
  const half = Math.imul(sum ^ (sum >>> 16), 0x85ebca6b);
  const mixed = Math.imul(half ^ (half >>> 13), 0xc2b2ae35);
  return mixed ^ (mixed >>> 16);
}

/** Joins two hashes into one integer of 52 bits. */
export function joined(low: number, high: number): number {
  return (high >>> 12) * 2 ** 32 + (low >>> 0);
}
