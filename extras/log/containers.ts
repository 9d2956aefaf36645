/** Takes the containers of plain data apart and builds them again: arrays, objects, Maps and Sets. */

import { Buffer } from "node:buffer";
import { freeze } from "synod/host";
import { MUTATORS } from "../internal.ts";
import { mapPlaces, objectOf } from "./views.ts";

/** The contents of a container, without looking inside its items. */
export interface Contents {
  readonly shape: "array" | "object" | "map" | "set";
  /** The field names of an object. */
  readonly names?: readonly string[];
  /** In a Map, keys alternate with values. An array may have holes. */
  readonly items: readonly unknown[];
  /** The number of bytes that `toJson` writes around the items. */
  readonly overhead: number;
  /** Whether the container must be rebuilt, because it would look different after a restart or cannot be frozen. */
  readonly needsCopy: boolean;
}

/** Returns the contents of a container. For any other object it returns a description, such as "a getter". */
export function contentsOf(value: object): Contents | string {
  const prototype: unknown = Object.getPrototypeOf(value);
  if (Object.getOwnPropertySymbols(value).length > 0 && BUILT_IN.has(prototype)) return "an object with a symbol key";
  if (Array.isArray(value)) {
    if (prototype === Array.prototype) return contentsOfArray(value);
  } else if (prototype === Object.prototype || prototype === null) return contentsOfObject(value, prototype === null);
  if (prototype === Map.prototype || prototype === Set.prototype) return contentsOfCollection(value as Collection);
  // The name of the class is left out, because minified builds of one program would then send different replies.
  return value instanceof Date ? "a Date" : "an instance of a class";
}

type Collection = ReadonlyMap<unknown, unknown> | ReadonlySet<unknown>;

const BUILT_IN = new Set<unknown>([null, Object.prototype, Array.prototype, Map.prototype, Set.prototype]);

/** This is faster than `Object.getOwnPropertyDescriptor`. */
const { __lookupGetter__: getterOf } = Object.prototype as {
  __lookupGetter__(this: object, key: PropertyKey): unknown;
};

/** Returns the number of bytes in the brackets and commas of a list. */
const punctuationOf = (length: number) => 2 + Math.max(length - 1, 0);

function contentsOfArray(items: readonly unknown[]): Contents | string {
  let present = 0;
  // Stop at the first hole, because a sparse array can be billions of items long.
  for (; present in items; present++) if (getterOf.call(items, present) !== undefined) return "an array with a getter";
  const hasHoles = present < items.length;
  if (hasHoles || Object.values(items).length > present)
    for (const name of Object.keys(items)) {
      if (!/^(0|[1-9]\d*)$/.test(name) || Number(name) >= items.length) return "an array with a named field";
      if (getterOf.call(items, Number(name)) !== undefined) return "an array with a getter";
    }
  return { shape: "array", items, overhead: punctuationOf(items.length), needsCopy: hasHoles };
}

function contentsOfObject(value: object, lacksPrototype: boolean): Contents | string {
  const all = Object.keys(value);
  if (Object.getOwnPropertyNames(value).length > all.length) return "an object with a non-enumerable field";
  const names: string[] = [];
  const items: unknown[] = [];
  let overhead = 0;
  let isEscaped = false;
  for (const name of all) {
    if (getterOf.call(value, name) !== undefined) return "an object with a getter or setter";
    const item = (value as Record<string, unknown>)[name];
    if (item === undefined) {
      if (Object.getOwnPropertyDescriptor(value, name)?.set) return "an object with a getter or setter";
      continue;
    }
    names.push(name);
    items.push(item);
    overhead += bytesOf(name) + ":".length;
    isEscaped ||= name.startsWith("#");
  }
  overhead += punctuationOf(names.length) + (isEscaped ? '{"#record":}'.length + "[]".length * names.length : 0);
  return { shape: "object", names, items, overhead, needsCopy: lacksPrototype || names.length < all.length };
}

function contentsOfCollection(value: Collection): Contents | string {
  const own = Object.getOwnPropertyNames(value);
  if (!own.every((name) => MUTATORS.includes(name))) return "a Map or Set with a field";
  // `Object.freeze` leaves the contents mutable, and prevents `freeze` from protecting them.
  const needsCopy = own.length === MUTATORS.length ? !Object.isFrozen(value) : !Object.isExtensible(value);
  const overhead = '{"#set":}'.length + punctuationOf(value.size);
  if (!(value instanceof Map)) return { shape: "set", items: [...value], overhead, needsCopy };
  const items: unknown[] = [];
  for (const [key, item] of value) items.push(key, item);
  return { shape: "map", items, overhead: overhead + "[,]".length * value.size, needsCopy };
}

/** Returns a new container like the given one, with other items. */
export function rebuilt({ shape, names = [] }: Contents, items: readonly unknown[]): object {
  if (shape === "array") return items;
  if (shape === "object") return objectOf(names, items);
  if (shape === "set") {
    const set = new Set<unknown>();
    for (const item of items) set.add(newTo(set, item));
    return set;
  }
  const map = new Map<unknown, unknown>();
  for (let at = 0; at < items.length; at += 2) map.set(newTo(map, items[at]), items[at + 1]);
  return map;
}

/** Two keys that differ for a command may be one object in memory, such as a constant that was stored twice. */
const newTo = (collection: Collection, key: unknown) =>
  collection.has(key) ? freeze(mapPlaces(key as object, (part) => part)) : key;

/** Matches a character that takes more than one byte in JSON. */
const WIDE = /[^ !#-[\]-~]/;

/** Returns the size of a string as JSON in UTF-8. */
export function bytesOf(text: string): number {
  return isNarrow(text) ? text.length + 2 : Buffer.byteLength(JSON.stringify(text));
}

function isNarrow(text: string): boolean {
  if (text.length > 24) return !WIDE.test(text);
  // For short strings, such as most field names, a loop is faster than the regular expression.
  for (let at = 0; at < text.length; at++) {
    const code = text.charCodeAt(at);
    if (code < 0x20 || code > 0x7e || code === 0x22 || code === 0x5c) return false;
  }
  return true;
}
