/**
 * A *snapshot* is an immutable record of what a mutable object held at one moment. It remembers the identity of
 * every object within, so one pass without allocation shows whether a reducer has changed or replaced any of them. An
 * object that a reducer has put in a new place is copied, so that, as in a stored state, no two places share one.
 */
import { freeze } from "../../values/purity/freeze.ts";
import { MAX_PARTS, sameValue, type Value } from "../../values/value.ts";
import { ARRAY, MAP, RECORD, SET } from "../../walk/interned-value.ts";
import { NOTHING } from "../../walk/step.ts";
import { areSame } from "../../walk/value-interner.ts";

type Kind = typeof ARRAY | typeof RECORD | typeof MAP | typeof SET;
type Fields = Record<string, Value>;

/** A primitive value stands for itself. */
type Part = Snapshot | string | number | bigint | boolean | null | undefined;

/** Only the checked walk knows how to describe such a value. */
const NOT_A_VALUE = new Error("the value cannot be part of a state");

export class Snapshot {
  readonly kind: Kind;
  /** The mutable object, which may have changed since. */
  readonly live: object;
  /** The names of the fields or the keys of the Map, and the part for each. Arrays and Sets have only parts. */
  readonly keys: readonly Value[];
  readonly parts: readonly Part[];
  /** The number of parts at all levels. */
  readonly size: number;
  private built: object | undefined = undefined;

  constructor(kind: Kind, live: object, keys: readonly Value[], parts: readonly Part[]) {
    this.kind = kind;
    this.live = live;
    this.keys = keys;
    this.parts = parts;
    let size = parts.length;
    for (const part of parts) if (isSnapshot(part)) size += part.size;
    if (size > MAX_PARTS) throw NOT_A_VALUE;
    this.size = size;
  }

  /** The value at that moment. It is built on demand, and shares its unchanged parts with earlier ones. */
  get value(): object {
    this.built ??= assembled(this.kind, this.keys, this.parts.map(valueOfPart));
    return this.built;
  }

  /** Returns a field of an object. */
  part(name: Value): Part {
    const at = this.keys.indexOf(name);
    return at < 0 ? undefined : this.parts[at];
  }
}

const isSnapshot = (part: Part): part is Snapshot => typeof part === "object" && part !== null;
const liveOf = (part: Part): Value => (isSnapshot(part) ? part.live : part);
export const valueOfPart = (part: Part): Value => (isSnapshot(part) ? part.value : part);

function assembled(kind: Kind, keys: readonly Value[], items: Value[]): object {
  if (kind === ARRAY) return items;
  if (kind === SET) return new Set(items);
  if (kind === MAP) {
    const entries = new Map();
    for (let at = 0; at < keys.length; at++) entries.set(keys[at], items[at]);
    return entries;
  }
  const fields: Fields = {};
  for (let at = 0; at < keys.length; at++) fields[keys[at] as string] = items[at];
  return fields;
}

/** Returns the snapshot of a mutable copy of an object. Throws if it cannot be part of a state. */
export function snapshotOfCopy(value: object): Snapshot {
  const kind = kindOf(value);
  if (kind === RECORD) return snapshotOfFields({ ...value }, NOTHING);
  if (kind === ARRAY) return snapshotOfItems([...(value as Value[])], NOTHING);
  if (kind === MAP) return snapshotOfEntries(value as Map<Value, Value>, new Map(), NOTHING);
  return snapshotOfMembers(value as Set<Value>, NOTHING);
}

/**
 * Returns the present snapshot of a snapshot's object, which is the same one if nothing was touched. Throws likewise.
 * `reached` names the only fields whose objects may have been changed.
 */
export function refreshed(snapshot: Snapshot, reached?: ReadonlySet<unknown>): Snapshot {
  const { kind, live, parts } = snapshot;
  // A reducer may freeze an object, as a nested `produce` does, and then its parts cannot be replaced with copies.
  if (!Object.isExtensible(live)) return snapshotOfCopy(live);
  if (kind === RECORD) return withRefreshedFields(snapshot, reached);
  if (isIntact(snapshot)) return snapshot;
  if (kind === ARRAY) return snapshotOfItems(live as Value[], parts);
  if (kind === MAP) return snapshotOfEntries(live as Map<Value, Value>, live as Map<Value, Value>, parts);
  return snapshotOfMembers(live as Set<Value>, parts);
}

/** Most objects keep the names of their fields, and then one pass both finds and records the changes. */
function withRefreshedFields(snapshot: Snapshot, reached: ReadonlySet<unknown> | undefined): Snapshot {
  const { keys, parts } = snapshot;
  const live = snapshot.live as Fields;
  let changed: Part[] | undefined;
  let at = 0;
  for (const name in live) {
    const value = live[name];
    if (at === keys.length || name !== keys[at] || value === undefined) return snapshotOfFields(live, changed ?? parts);
    const isKept = value === parts[at] || (reached?.has(name) === false && value === liveOf(parts[at]));
    const part = isKept ? parts[at] : partFor(value, parts, at);
    if (part !== parts[at]) {
      changed ??= parts.slice();
      changed[at] = part;
      if (liveOf(part) !== value) live[name] = liveOf(part);
    }
    at++;
  }
  if (at < keys.length) return snapshotOfFields(live, changed ?? parts);
  return changed === undefined ? snapshot : new Snapshot(RECORD, live, keys, changed);
}

/** Returns whether the object of a snapshot is still as it was. */
export function isIntact({ kind, live, keys, parts }: Snapshot): boolean {
  const { length } = parts;
  let at = 0;
  if (kind === RECORD) {
    for (const name in live)
      if (at === length || name !== keys[at] || !holds(parts[at++], (live as Fields)[name])) return false;
    return at === length;
  }
  if (kind === ARRAY) {
    const items = live as Value[];
    if (items.length !== length) return false;
    for (; at < length; at++) if (!holds(parts[at], items[at])) return false;
    return true;
  }
  if (kind === MAP) {
    const entries = live as Map<Value, Value>;
    if (entries.size !== length) return false;
    for (; at < length; at++) {
      const item = entries.get(keys[at]);
      if (!holds(parts[at], item) || (item === undefined && !entries.has(keys[at]))) return false;
    }
    return true;
  }
  if ((live as Set<Value>).size !== length) return false;
  for (const member of live as Set<Value>) if (!holds(parts[at++], member)) return false;
  return true;
}

const holds = (part: Part, value: Value): boolean =>
  isSnapshot(part) ? part.live === value && isIntact(part) : part === value;

/** Returns the part for the value at a position. It is a copy, unless the same object has been there before. */
function partFor(value: Value, earlier: readonly Part[], at: number): Part {
  if (typeof value !== "object" || value === null) return validated(value);
  const old = at < earlier.length ? earlier[at] : undefined;
  return isSnapshot(old) && old.live === value ? refreshed(old) : snapshotOfCopy(value);
}

function snapshotOfFields(live: Fields, earlier: readonly Part[]): Snapshot {
  const keys: string[] = [];
  const parts: Part[] = [];
  for (const name in live) {
    const value = live[name];
    // As in JSON, an undefined field counts as absent.
    if (value === undefined) {
      delete live[name];
      continue;
    }
    const part = partFor(value, earlier, parts.length);
    if (liveOf(part) !== value) live[name] = liveOf(part);
    keys.push(name);
    parts.push(part);
  }
  return new Snapshot(RECORD, live, keys, parts);
}

function snapshotOfItems(live: Value[], earlier: readonly Part[]): Snapshot {
  const parts: Part[] = [];
  for (let at = 0; at < live.length; at++) {
    parts.push(partFor(live[at], earlier, at));
    live[at] = liveOf(parts[at]);
  }
  return new Snapshot(ARRAY, live, NOTHING, parts);
}

function snapshotOfEntries(source: Map<Value, Value>, live: Map<Value, Value>, earlier: readonly Part[]): Snapshot {
  const keys: Value[] = [];
  const parts: Part[] = [];
  source.forEach((value, key) => {
    const part = partFor(value, earlier, parts.length);
    if (live !== source || liveOf(part) !== value) live.set(key, liveOf(part));
    keys.push(key);
    parts.push(part);
  });
  return new Snapshot(MAP, live, keys, parts);
}

function snapshotOfMembers(source: Set<Value>, earlier: readonly Part[]): Snapshot {
  const live = new Set();
  const parts: Part[] = [];
  for (const member of source) {
    const part = partFor(member, earlier, parts.length);
    live.add(liveOf(part));
    parts.push(part);
  }
  return new Snapshot(SET, live, NOTHING, parts);
}

/** Returns whether two parts have equal values. */
export function isSamePart(one: Part, other: Part): boolean {
  if (one === other) return true;
  if (!isSnapshot(one) || !isSnapshot(other) || one.kind !== other.kind || one.size !== other.size) return false;
  if (one.kind === SET || !areSame(one.keys, other.keys)) return sameValue(one.value, other.value);
  return one.parts.length === other.parts.length && one.parts.every((part, at) => isSamePart(part, other.parts[at]));
}

/** Returns a deeply frozen copy of a message or a recorded event. Throws if it cannot be part of a state. */
export function frozenCopyOf<Kept>(value: Kept): Kept {
  if (typeof value !== "object" || value === null) return validated(value) as Kept;
  const kind = kindOf(value);
  if (kind === ARRAY) return Object.freeze((value as Value[]).map(frozenCopyOf)) as Kept;
  if (kind !== RECORD) return freeze(snapshotOfCopy(value).live, true) as Kept;
  const fields: Fields = {};
  for (const name in value) if (value[name] !== undefined) fields[name] = frozenCopyOf(value[name]);
  return Object.freeze(fields) as Kept;
}

function kindOf(value: object): Kind {
  if (Array.isArray(value)) return ARRAY;
  // This is much quicker than asking for the prototype, but a field may have the same name.
  if (value.constructor === Object) return RECORD;
  const prototype = Object.getPrototypeOf(value);
  if (prototype === Map.prototype) return MAP;
  if (prototype === Set.prototype) return SET;
  if (prototype === Object.prototype || prototype === null) return RECORD;
  throw NOT_A_VALUE;
}

function validated(primitive: Value): Part {
  if (typeof primitive === "function" || typeof primitive === "symbol") throw NOT_A_VALUE;
  if (typeof primitive === "number" && !Number.isFinite(primitive)) throw NOT_A_VALUE;
  // A state does not distinguish -0 from 0.
  return primitive === 0 ? 0 : (primitive as Part);
}
