/**
 * Reads the state values that are embedded in the page of a run. They are stored in one array, the pool, and a value's
 * ID is its index there. A collection holds the IDs of its items. Equal values share an ID, so comparing two IDs shows
 * whether a step has changed a value.
 */

import { sortByDescending } from "../../base/lists.ts";
import { splitPath } from "./condition.ts";
import type { PooledValue } from "./run-page-data.ts";

/** The structure of a value. */
export type DecodedValue =
  | { readonly kind: "atom"; readonly text: string }
  /** Items are named by their array index or key. Set members have no name. */
  | { readonly kind: "list" | "set" | "map" | "record"; readonly items: readonly DecodedItem[] };

export interface DecodedItem {
  /** Identifies the item across steps. */
  readonly key: string;
  /** For a Map entry, the ID of its key. */
  readonly keyValue?: number;
  readonly value: number;
}

interface FollowedPath {
  readonly value: number;
  readonly names: readonly string[];
  readonly rest: readonly string[];
}

export class PageValuePool {
  private readonly pool: Pick<PooledValue[], "at">;
  private readonly cache = new Map<number, DecodedValue>();

  constructor(pool: Pick<PooledValue[], "at">) {
    this.pool = pool;
  }

  decode(id: number): DecodedValue {
    const decoded = this.cache.get(id) ?? this.decodePooled(this.pool.at(id) ?? null);
    this.cache.set(id, decoded);
    return decoded;
  }

  /** Returns the value of a field, or undefined if the value is not an object or lacks the field. */
  getField(id: number | undefined, name: string): number | undefined {
    if (id === undefined) return undefined;
    const decoded = this.decode(id);
    return decoded.kind === "record" ? decoded.items.find(({ key }) => key === name)?.value : undefined;
  }

  /** Returns the value at a field path, or undefined if there is none. */
  getAtPath(id: number | undefined, path: readonly string[]): number | undefined {
    return path.reduce((inner, name) => this.getField(inner, name), id);
  }

  /** Returns the fields of an object, the elements of an array or the values of a Map, by their displayed names. */
  nameItems(id: number): ReadonlyMap<string, number> {
    const decoded = this.decode(id);
    const items = decoded.kind === "atom" || decoded.kind === "set" ? [] : decoded.items;
    return new Map(
      items.map(({ key, keyValue, value }) => [keyValue === undefined ? key : this.format(keyValue), value]),
    );
  }

  /** Follows a path as far as it exists. Returns the value there, the names that lead to it, and the path's rest. */
  followPath(id: number, path: readonly string[]): FollowedPath {
    const matches = [...this.nameItems(id)]
      .map(([name, value]) => ({ name, value, words: splitPath(name) }))
      .filter(({ words }) => words.length > 0 && words.every((word, at) => word === path[at]));
    const [longest] = sortByDescending(matches, ({ words }) => words.length);
    if (longest === undefined) return { value: id, names: [], rest: path };
    const inner = this.followPath(longest.value, path.slice(longest.words.length));
    return { ...inner, names: [longest.name, ...inner.names] };
  }

  /** Formats the value at a path, which may end in the `length` or `size` of a collection, if there is such a value. */
  formatAtPath(id: number | undefined, path: readonly string[]): string | undefined {
    if (id === undefined) return undefined;
    const { value, rest } = this.followPath(id, path);
    if (rest.length === 0) return this.format(value);
    const decoded = this.decode(value);
    const hasSize = decoded.kind !== "atom" && decoded.kind !== "record" && /^(?:length|size)$/.test(rest.join());
    return hasSize ? String(decoded.items.length) : undefined;
  }

  /** Formats a value as reports do: `(epoch 1, value a)`. */
  format(id: number): string {
    const decoded = this.decode(id);
    if (decoded.kind === "atom") return decoded.text;
    const parts = decoded.items.map(({ key, keyValue, value }) => {
      if (keyValue !== undefined) return `${this.format(keyValue)}: ${this.format(value)}`;
      return decoded.kind === "record" ? `${key} ${this.format(value)}` : this.format(value);
    });
    const [open, close] = BRACKETS[decoded.kind];
    return open + parts.join(", ") + close;
  }

  private decodePooled(value: PooledValue): DecodedValue {
    if (value === null) return { kind: "atom", text: "–" };
    if (typeof value !== "object") return { kind: "atom", text: value === "" ? '""' : String(value) };
    if ("text" in value) return { kind: "atom", text: value.text };
    if ("list" in value)
      return { kind: "list", items: value.list.map((item, at) => ({ key: String(at), value: item })) };
    if ("set" in value) return { kind: "set", items: value.set.map((item) => ({ key: `#${item}`, value: item })) };
    if ("map" in value) return { kind: "map", items: toMapItems(value.map) };
    return { kind: "record", items: Object.entries(value.record).map(([key, field]) => ({ key, value: field })) };
  }
}

export const BRACKETS = { list: ["[", "]"], set: ["{", "}"], map: ["{", "}"], record: ["(", ")"] } as const;

function toMapItems(map: readonly number[]): DecodedItem[] {
  // The array has the IDs of keys and values in alternation.
  return Array.from({ length: map.length / 2 }, (_, at) => {
    const [key = 0, value = 0] = map.slice(2 * at);
    return { key: `#${key}`, keyValue: key, value };
  });
}
