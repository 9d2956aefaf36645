/**
 * Finds the *culprits* of a difference that the audit has seen (plain-audit.ts): the traits that each change the result
 * of a call when they alone are restored. Every try copies the whole state, and a fixture has a trait for each of its
 * rows, so a large state cannot afford to try them all. Two things save tries:
 *
 * - A constant at a location that the function does not read cannot matter.
 * - If many traits remain, they are tried in groups. For any two of them, some group has the first without the second,
 *   so one trait cannot hide another by cancelling its effect. Only several together can.
 */

import { tryOrUndefined } from "../../../base/try-or-undefined.ts";
import { isBytes } from "../bytes.ts";
import type { Value } from "../value.ts";
import { MUTATORS } from "./freeze.ts";
import { UNCHANGED } from "./orders.ts";
import { PlainCopy } from "./plain-copy.ts";
import type { StatePath, Trait } from "./traits.ts";

/** Up to this many traits are each tried alone. Groups would take nearly as many tries. */
const MAX_TRIED_ALONE = 32;

/** The runs of a call that the search needs. */
export interface CulpritTests<Result> {
  /** Returns whether the result differs if only these traits are restored. */
  differsWith(traits: readonly Trait[]): boolean;
  run(copy: PlainCopy): Result;
  isOriginal(result: Result): boolean;
}

/**
 * Yields lists of traits to try alone. A function gets one warning for each kind of trait, so the caller may leave a
 * list at its first warning. The next trait is found only if the caller asks for it.
 */
export function* listSuspects<Result>(
  state: object,
  root: StatePath,
  traits: readonly Trait[],
  tests: CulpritTests<Result>,
): Generator<Iterable<Trait>> {
  if (traits.length <= MAX_TRIED_ALONE) return yield* traits.map((trait) => [trait]);
  const { read, written } = observeAccesses(state, root, tests) ?? {};
  const others: Trait[] = [];
  for (const trait of traits) {
    // Writing to a constant throws, which would hide every other trait of a group.
    if (trait.kind === "constant" && written?.has(trait.place)) yield [trait];
    else if (trait.kind !== "constant" || read?.has(trait.place) !== false) others.push(trait);
  }
  for (const ofKind of Map.groupBy(others, ({ kind }) => kind).values()) yield narrowDown(ofKind, tests.differsWith);
}

function* narrowDown(traits: readonly Trait[], differsWith: (traits: readonly Trait[]) => boolean): Generator<Trait> {
  let rest = traits;
  while (rest.length > MAX_TRIED_ALONE) {
    let group = listSeparatingGroups(rest).find(differsWith);
    if (group === undefined) return;
    while (group.length > 1) {
      const half: Trait[] = group.slice(0, group.length >> 1);
      group = differsWith(half) ? half : group.slice(half.length);
    }
    // If it takes several traits to make this difference, groups say nothing about single ones.
    if (!differsWith(group)) break;
    const [culprit] = group;
    yield* group;
    rest = rest.filter((trait) => trait !== culprit);
  }
  yield* rest;
}

/** Yields two groups for each bit of an index: the traits that have it set, and the others. */
function* listSeparatingGroups(traits: readonly Trait[]): Generator<Trait[]> {
  for (let bit = 1; bit < traits.length; bit *= 2)
    for (const wanted of [0, bit]) yield traits.filter((_, at) => (at & bit) === wanted);
}

/**
 * Runs a call on proxies, and returns the locations that it reads, and those in or below which it writes. Returns
 * undefined if the proxies change its result.
 */
function observeAccesses<Result>(state: object, root: StatePath, { run, isOriginal }: CulpritTests<Result>) {
  const read = new Set<StatePath | undefined>();
  const written = new Set<StatePath>();
  const watch = (object: object, place: StatePath): object => {
    const noteRead = (key: Value) => read.add(place.children.get(key));
    const noteField = (key: string | symbol) =>
      noteRead(Array.isArray(object) && typeof key === "string" ? Number(key) : key);
    const noteWrite = () => {
      for (let at: StatePath | undefined = place; at !== undefined; at = at.parent) written.add(at);
      return true;
    };
    if (isBytes(object)) return object;
    if (object instanceof Map || object instanceof Set)
      return watchMethods(object, (name, key) => {
        if (MUTATORS.includes(name)) noteWrite();
        if (KEYED_METHODS.includes(name) && typeof key !== "object") noteRead(key);
        else for (const child of place.children.values()) read.add(child);
      });
    return new Proxy(object, {
      get: (target, key) => noteField(key) && Reflect.get(target, key),
      getOwnPropertyDescriptor: (target, key) => noteField(key) && Reflect.getOwnPropertyDescriptor(target, key),
      defineProperty: (target, key, field) => noteWrite() && Reflect.defineProperty(target, key, field),
      deleteProperty: (target, key) => noteWrite() && Reflect.deleteProperty(target, key),
    });
  };
  return tryOrUndefined(() => {
    const result = run(new PlainCopy(state, UNCHANGED, root, () => false, watch));
    // The comparison reads everything.
    const accesses = { read: new Set(read), written };
    return isOriginal(result) ? accesses : undefined;
  });
}

/** The methods of a Map or Set that touch only the entry of their first argument. */
const KEYED_METHODS = ["get", "getOrInsert", "getOrInsertComputed", "set", "add", "has", "delete"];

/** Returns a proxy of a Map or Set that reports each call of a method, with its first argument. */
function watchMethods(collection: object, onCall: (name: string, key: Value) => void): object {
  // The target is a blank, since a proxy may not replace the methods that `watchIteration` has put on the collection.
  return new Proxy(Object.create(Object.getPrototypeOf(collection)), {
    get(_, name) {
      const member = Reflect.get(collection, name);
      if (typeof member !== "function" || name === "constructor") return member;
      return (...args: unknown[]) => {
        onCall(String(name), args[0]);
        return Reflect.apply(member, collection, args);
      };
    },
  });
}
