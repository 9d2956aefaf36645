/** The history of a flow, and its encoding as a string. */

import { types } from "node:util";
import { toExactText } from "../../internal.ts";
import type { Settlement } from "../outcome.ts";

/**
 * The outcome of one awaited operation. Ids number the operations in the order in which they start, so `2.1` is the
 * second operation started inside the third. `isCut` is set if the connection of a call broke.
 */
export type Entry = readonly [id: string, outcome: Settlement & { readonly isCut?: true }];

/** The entries in the order in which they happened. */
export type History = readonly Entry[];

/** The id of the entry that holds a flow's serial number, from which its generated ids are derived. */
export const SERIAL = "serial";

export const isInside = (id: string, outer: string): boolean => id.startsWith(`${outer}.`);

/**
 * Encodes plain data, with the order of its entries, as a string. That is much cheaper to copy, compare and audit than
 * a tree of objects. The first element of an encoded array is a type tag.
 */
export function encoded(value: unknown): string {
  return JSON.stringify(tagged(value));
}

function tagged(value: unknown): unknown {
  if (value === undefined) return [];
  if (typeof value === "bigint") return ["bigint", String(value)];
  if (typeof value === "number" && !Number.isFinite(value)) return ["number", String(value)];
  if (typeof value !== "object" || value === null) return value;
  if (Array.isArray(value)) return [0, ...Array.from(value, tagged)];
  if (types.isUint8Array(value)) return [Buffer.isBuffer(value) ? "buffer" : "bytes", ...value];
  if (value instanceof Set) return ["set", ...[...value].map(tagged)];
  if (value instanceof Map) return ["map", ...[...value].map(tagged)];
  const fields = Object.entries(value).filter(([, field]) => field !== undefined);
  return Object.fromEntries(fields.map(([name, field]) => [name, tagged(field)]));
}

export function decoded(text: string): unknown {
  return untagged(JSON.parse(text));
}

function untagged(value: unknown): unknown {
  if (typeof value !== "object" || value === null) return value;
  if (!Array.isArray(value))
    return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, untagged(field)]));
  const [kind, ...items] = value.map(untagged);
  if (kind === "bigint") return BigInt(items[0] as string);
  if (kind === "number") return Number(items[0]);
  if (kind === "bytes") return Uint8Array.from(items as number[]);
  if (kind === "buffer") return Buffer.from(items as number[]);
  if (kind === "set") return new Set(items);
  if (kind === "map") return new Map(items as [unknown, unknown][]);
  return kind === undefined ? undefined : items;
}

/** Returns a string that identifies a value, or undefined if it is not plain data. */
export function plainText(value: unknown): string | undefined {
  try {
    return toExactText(value);
  } catch {
    return undefined;
  }
}
