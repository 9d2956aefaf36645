/** Names the parts of a value by their paths, such as `sessions[client 0].replies`, for error messages. */
import { isBytes } from "./bytes.ts";
import { sameValue, toPathSegment, toShortText, type Value } from "./value.ts";

export interface ValuePart {
  readonly path: string;
  readonly value: Value;
}

export const isComposite = (value: Value): value is object =>
  typeof value === "object" && value !== null && !isBytes(value);

/** Returns the direct children of a part, in the order in which `mapParts` visits them. */
export function listChildren({ path, value }: ValuePart): ValuePart[] {
  if (!isComposite(value)) return [];
  const toPart = (key: string | number, child: Value) => ({ path: `${path}[${key}]`, value: child });
  if (Array.isArray(value)) return Array.from(value, (child, at) => toPart(at, child));
  if (value instanceof Set) return [...value].map((child) => toPart(toPathSegment(child), child));
  if (value instanceof Map)
    return [...value].flatMap(([key, child]) => [toPart("(key)", key), toPart(toPathSegment(key), child)]);
  return Object.entries(value).map(([key, child]) => ({ path: path === "" ? key : `${path}.${key}`, value: child }));
}

/** Yields a part and all of its descendants, parents first. It enters each object once, so a cycle does no harm. */
export function* walkDescendants(part: ValuePart, seen = new Set<Value>()): Generator<ValuePart> {
  if (seen.has(part.value)) return;
  if (isComposite(part.value)) seen.add(part.value);
  yield part;
  for (const child of listChildren(part)) yield* walkDescendants(child, seen);
}

/** If a value's string is longer than this, `locateDifference` descends into its parts. */
const MAX_READABLE_LENGTH = 48;

/** Returns the first place in which two unequal values differ, and their strings there. */
export function locateDifference(
  one: Value,
  other: Value,
  path = "",
): { path: string; texts: readonly [string, string] } {
  const texts = [toShortText(one), toShortText(other)] as const;
  const isReadable = path !== "" && texts.every(({ length }) => length <= MAX_READABLE_LENGTH);
  if (isReadable || !isComposite(one) || !isComposite(other)) return { path, texts };
  const [firstParts, secondParts] = [one, other].map(
    (value) => new Map(listChildren({ path, value }).map((child) => [child.path, child.value])),
  ) as [Map<string, Value>, Map<string, Value>];
  const place = [...firstParts.keys(), ...secondParts.keys()].find(
    (each) => !sameValue(firstParts.get(each), secondParts.get(each)),
  );
  return place === undefined ? { path, texts } : locateDifference(firstParts.get(place), secondParts.get(place), place);
}

/** Returns the values of an object or a Map, or the members of an array or a Set. Any other value has none. */
export function listMembers(value: Value): Value[] {
  if (!isComposite(value)) return [];
  return value instanceof Map || value instanceof Set ? [...value.values()] : Object.values(value);
}

/** Returns the keys of an object or a Map, or the members of a Set. */
export const listKeys = (collection: object): Value[] =>
  collection instanceof Map || collection instanceof Set ? [...collection.keys()] : Object.keys(collection);

/** Returns the fields in which two objects differ. */
export const listDifferingFields = (one: object, other: object): string[] =>
  Object.keys({ ...one, ...other }).filter((field) => !sameValue(Reflect.get(one, field), Reflect.get(other, field)));

export const hasGetters = (object: object): boolean =>
  Object.values(Object.getOwnPropertyDescriptors(object)).some(({ get }) => get !== undefined);
