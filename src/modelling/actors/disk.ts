/**
 * Models the disk of a node with `unsynced`, whose writes can be lost in a crash until the node calls `sync()`. A disk
 * consists of cells. With `unsynced: "prefix"` there is one cell, which holds all durable fields. With `"subset"` there
 * is one for each field, array element, Map entry and Set member.
 *
 * The latest content of the cells is the node's state. A separate part of the system's state (`UnsyncedCells`) holds
 * the earlier contents that each cell has had since the last sync. A crash may bring back any one of them, for each
 * cell independently. For example, if `term` goes from 1 to 2 to 3 without a sync, the earlier contents are 1 and 2,
 * and a crash leaves 1, 2 or 3.
 *
 * With `"subset"`, a lost deletion puts an entry of a Map or a Set back where it was, and all moves of entries are lost
 * or kept together. For that, a further cell lists the keys in both orders, once one is deleted or moved.
 */

import { sortBy } from "../../base/lists.ts";
import type { Update } from "../define/system.ts";
import { isIdentical, sortFields, toExactText, type UnorderedFields } from "../values/entry-order.ts";
import { canonicalText, dedupeByValue, sameValue, type Value, type ValueRecord } from "../values/value.ts";
import type { AnyNodeDefinition } from "./actors.ts";
import { createOutcomeLimitError, MAX_OUTCOMES } from "./choice-options.ts";

type CollectionKind = "array" | "map" | "set";

/** The whole disk, a field, or an item of a field. The cell of a field that is a collection holds an empty one. */
type DiskLocation =
  | readonly []
  | readonly [field: string]
  | readonly [field: string, of: "order"]
  | readonly [field: string, of: CollectionKind, key: Value];

/** A location and its content, which is empty if nothing is stored there. */
type DiskCell = readonly [location: DiskLocation, content: readonly [] | readonly [Value]];

/** The earlier contents of cells, in canonical order. */
export type UnsyncedCells = readonly DiskCell[];

export const ALL_SYNCED: UnsyncedCells = Object.freeze([]);

type DiskDefinition = Pick<AnyNodeDefinition, "durable" | "unsynced">;

/** Returns the cells that store something in a state, keyed by their location. */
function toDiskCells({ durable = [], unsynced }: DiskDefinition, local: Value): Map<string, DiskCell> {
  const fields = durable.map((name) => [name, (local as ValueRecord)[name]] as const);
  const stored = fields.filter(([, value]) => value !== undefined);
  const cells: DiskCell[] =
    unsynced === "prefix"
      ? [[[], [Object.fromEntries(stored)]]]
      : stored.flatMap(([name, value]) => toFieldCells(name, value));
  return new Map(cells.map((cell) => [canonicalText(cell[0]), cell]));
}

function toFieldCells(name: string, value: Value): DiskCell[] {
  const toItemCells = (of: CollectionKind, empty: Value, entries: Iterable<readonly [Value, Value]>): DiskCell[] => [
    [[name], [empty]],
    ...[...entries].map(([key, item]): DiskCell => [[name, of, key], [item]]),
  ];
  if (Array.isArray(value)) return toItemCells("array", [], value.entries());
  if (value instanceof Map) return toItemCells("map", new Map(), value);
  return value instanceof Set ? toItemCells("set", new Set(), value.entries()) : [[[name], [value]]];
}

type Entry = readonly [key: Value, item: Value];

/** Puts the entries of a field that have survived a crash in order. */
type EntryArranger = (field: string | undefined, entries: Entry[]) => Entry[];

/**
 * The inverse of `toDiskCells`. An array ends at its last surviving element, and lost elements before that are null.
 */
function toDurableFields(cells: readonly DiskCell[], arrange: EntryArranger): ValueRecord {
  const stored = cells.flatMap(([location, content]) => content.map((value) => ({ location, value })));
  // With `unsynced: "prefix"`, one cell holds all fields.
  const whole = stored.find(({ location }) => location.length === 0);
  if (whole !== undefined) return whole.value as ValueRecord;
  const rebuildField = (name: string | undefined, base: Value): Value => {
    const listEntries = (of: CollectionKind) =>
      stored
        .filter(({ location }) => location[0] === name && location[1] === of)
        .map(({ location, value }) => [location[2], value] as const);
    if (base instanceof Map) return new Map(arrange(name, listEntries("map")));
    if (base instanceof Set) return new Set(arrange(name, listEntries("set")).map(([, member]) => member));
    if (!Array.isArray(base)) return base;
    const elements = new Map(listEntries("array") as [number, Value][]);
    const length = 1 + Math.max(-1, ...elements.keys());
    return Array.from({ length }, (_, at) => (elements.has(at) ? elements.get(at) : null));
  };
  const fields = stored.filter(({ location }) => location.length === 1);
  return Object.fromEntries(fields.map(({ location: [name], value }) => [name, rebuildField(name, value)]));
}

function listKeys(local: Value, name: string): Value[] {
  const field = (local as ValueRecord)[name];
  return field instanceof Map || field instanceof Set ? [...field.keys()] : [];
}

const isOrderCell = ([location]: DiskCell) => location[1] === "order";

/** The content of an order cell: the keys since the last sync, with the deleted ones, without and with their moves. */
type KeyOrders = { readonly earliest: readonly Value[]; readonly moved: readonly Value[] };

const findKeyOrders = (cells: readonly DiskCell[], name: string | undefined) =>
  cells.find((cell) => isOrderCell(cell) && cell[0][0] === name)?.[1][0] as KeyOrders | undefined;

const indexKeys = (keys: readonly Value[]) => new Map(keys.map((key, at) => [canonicalText(key), at]));

/** Adds what a later list of the keys shows. From the first that is new or out of order, they have gone to the end. */
function extendKeyOrders(known: KeyOrders | undefined, keys: readonly Value[]): KeyOrders {
  const { earliest = [], moved = [] } = known ?? {};
  const before = indexKeys(moved);
  const positions = keys.map((key) => before.get(canonicalText(key)) ?? -1);
  const firstMoved = positions.findIndex((position, at) => position <= (positions[at - 1] ?? -1));
  const appended = firstMoved < 0 ? [] : keys.slice(firstMoved);
  const atEnd = indexKeys(appended);
  return {
    earliest: dedupeByValue([...earliest, ...keys]),
    moved: [...moved.filter((key) => !atEnd.has(canonicalText(key))), ...appended],
  };
}

/** Orders entries as they were before the unsynced writes, or as those writes have moved them. */
function createArranger(unsynced: UnsyncedCells, local: Value, order: keyof KeyOrders): EntryArranger {
  return (name = "", entries) => {
    const positions = indexKeys(extendKeyOrders(findKeyOrders(unsynced, name), listKeys(local, name))[order]);
    return sortBy(entries, ([key]) => positions.get(canonicalText(key)) ?? positions.size);
  };
}

/** Returns a cell for the order of each Map and Set in which a step has deleted or moved an entry. */
function listReplacedOrders({ durable = [], unsynced }: DiskDefinition, before: Value, after: Value): DiskCell[] {
  return (unsynced === "prefix" ? [] : durable).flatMap((name): DiskCell[] => {
    const old = listKeys(before, name);
    const known = new Set(old.map((key) => canonicalText(key)));
    const kept = listKeys(after, name).filter((key) => known.has(canonicalText(key)));
    return sameValue(old, kept) ? [] : [[[name, "order"], [old]]];
  });
}

/**
 * Returns the update for the writes that lead from one state to another, or undefined if there is nothing to update.
 * With `isSynced`, the first of the two states is safely on disk.
 */
export function createWriteUpdate(
  disk: DiskDefinition,
  before: Value,
  after: Value,
  isSynced: boolean,
): Update | undefined {
  const old = toDiskCells(disk, before);
  const now = toDiskCells(disk, after);
  // The old and the new content of each cell that differs between the two states.
  const replaced: DiskCell[] = [];
  const latest: DiskCell[] = [];
  for (const [key, [location]] of new Map([...old, ...now])) {
    const oldContent = old.get(key)?.[1] ?? [];
    const newContent = now.get(key)?.[1] ?? [];
    if (isIdentical(oldContent, newContent)) continue;
    replaced.push([location, oldContent]);
    latest.push([location, newContent]);
  }
  const orders = listReplacedOrders(disk, before, after);
  if (!isSynced && replaced.length + orders.length === 0) return undefined;
  const apply = (unsynced: Value): UnsyncedCells => {
    const known = isSynced ? [] : (unsynced as UnsyncedCells);
    const extended = orders.map(
      ([location, [keys]]): DiskCell => [
        location,
        [extendKeyOrders(findKeyOrders(known, location[0]), keys as Value[])],
      ],
    );
    const kept = known.filter((cell) => !isOrderCell(cell) || !orders.some(([[name]]) => name === cell[0][0]));
    const earlier = [...kept, ...extended, ...replaced];
    const byText = new Map(earlier.map((cell) => [toExactText(cell), cell]));
    // A cell that is back at an earlier content need not list it: a crash may leave the latest content anyway.
    for (const cell of latest) byText.delete(toExactText(cell));
    return [...byText.keys()].sort().map((text) => byText.get(text) as DiskCell);
  };
  return { key: ["writes", isSynced, new Set(replaced), new Set(latest), orders], apply };
}

/** Returns the update that replaces the unsynced writes. */
export function createUnsyncedUpdate(unsynced: UnsyncedCells): Update {
  return { key: ["becomes", unsynced], apply: () => unsynced };
}

/** One possible content of a node's state and disk after a crash. */
export interface CrashRemains {
  readonly local: Value;
  /**
   * The writes that a later crash may still lose. If this crash has lost nothing, it may have hit only the process and
   * not its machine, so the unsynced writes stay unsynced. Otherwise none are left.
   */
  readonly unsynced: UnsyncedCells;
  /** The durable fields that have lost writes. */
  readonly lost: readonly string[];
}

/**
 * Returns every combination of latest and earlier cell contents that a crash may leave. `what` names the crash in
 * errors.
 */
export function listCrashRemains(
  what: string,
  disk: DiskDefinition,
  local: Value,
  unsynced: UnsyncedCells,
  unordered: UnorderedFields,
): CrashRemains[] {
  const { durable = [] } = disk;
  const byLocation = Map.groupBy(
    unsynced.filter((cell) => !isOrderCell(cell)),
    ([location]) => canonicalText(location),
  );
  // Begin with the latest contents. Each unsynced cell multiplies the mixtures by the contents that it may have.
  let mixtures = [toDiskCells(disk, local)];
  for (const [location, earlier] of byLocation) {
    mixtures = mixtures.flatMap((cells) => [cells, ...earlier.map((cell) => new Map(cells).set(location, cell))]);
    if (mixtures.length > MAX_OUTCOMES) throw createOutcomeLimitError(what, "Sync more often, or write fewer items.");
  }
  const all = new Map<string, CrashRemains>();
  const orders = unsynced.some(isOrderCell) ? (["moved", "earliest"] as const) : (["moved"] as const);
  const arrangers = orders.map((order) => createArranger(unsynced, local, order));
  const contents = arrangers.flatMap((arrange) =>
    mixtures.map((cells) => toDurableFields([...cells.values()], arrange)),
  );
  for (const content of contents) {
    const fields = sortFields(content, unordered);
    const lost = durable.filter((name) => !isIdentical(fields[name], (local as ValueRecord)[name]));
    const survivor = { ...(local as ValueRecord), ...Object.fromEntries(lost.map((name) => [name, fields[name]])) };
    const remains = lost.length === 0 ? { local, unsynced, lost } : { local: survivor, unsynced: ALL_SYNCED, lost };
    // Several mixtures may give the same fields. Keep the first.
    all.getOrInsert(toExactText(durable.map((name) => fields[name])), remains);
  }
  return [...all.values()];
}
