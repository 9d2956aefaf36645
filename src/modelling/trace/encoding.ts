/**
 * Encodes values as JSON and decodes them again, for trace files. As in ITF (the trace format of Apalache and Quint), a
 * value that JSON cannot represent becomes an object with a single key naming its type, such as `{ "#set": [1, 2] }`.
 * This applies to bigints, Maps, Sets, `undefined` in an array, numbers such as Infinity, and bytes. Version 1 traces
 * support only the first three, and bytes need version 5.
 */

import { isInfinite } from "../../base/numbers.ts";
import { summariseError } from "../../errors.ts";
import { copyBytes, encodeBytes, getBytesClass, isBytes } from "../values/bytes.ts";
import { isObject } from "../values/value.ts";

/** A replacer for `JSON.stringify` that encodes only bigints, infinite numbers, Maps, Sets and bytes. */
export function replaceWithTags(this: unknown, key: string, value: unknown): unknown {
  return tagBytes(this, key, value) ?? tagValue(value);
}

/**
 * Returns the tagged form of bytes, or undefined for any other value. A replacer gets the result of a Buffer's
 * `toJSON`, so the original is read from its holder.
 */
function tagBytes(holder: unknown, key: string, value: unknown): object | undefined {
  if (typeof value !== "object") return undefined;
  const original = (holder as Readonly<Record<string, unknown>> | undefined)?.[key];
  return isBytes(original) ? { [`#${getBytesClass(original)}`]: encodeBytes(original, "base64") } : undefined;
}

function tagValue(value: unknown): unknown {
  if (typeof value === "bigint") return { "#bigint": String(value) };
  if (isInfinite(value)) return { "#number": String(value) };
  if (value instanceof Map) return { "#map": [...value] };
  return value instanceof Set ? { "#set": [...value] } : value;
}

/** A replacer for `JSON.stringify` that tags every value JSON cannot represent, and omits undefined fields. */
export function replaceForJson(this: unknown, key: string, value: unknown): unknown {
  if (value === undefined) return Array.isArray(this) ? { "#undefined": true } : undefined;
  if (typeof value === "number" && (Number.isNaN(value) || Object.is(value, -0)))
    return { "#number": Object.is(value, -0) ? "-0" : String(value) };
  const bytes = tagBytes(this, key, value);
  if (bytes !== undefined) return bytes;
  // Escape objects from the model whose keys could be mistaken for tags.
  if (isObject(value) && Object.keys(value).some((key) => key.startsWith("#")))
    return { "#record": Object.entries(value).filter(([, item]) => item !== undefined) };
  return tagValue(value);
}

/** Decodes the result of `JSON.parse` in place. Throws if a bigint, Map, escaped object or bytes are malformed. */
export const decodeJson = (json: unknown): unknown => reviveJson(json, (part) => decodeTag(part, decodeBytes));

/** Like `decodeJson`, for a format from before bytes, in which their tags are ordinary fields. */
export const decodeJsonWithoutBytes = (json: unknown): unknown => reviveJson(json, (part) => decodeTag(part));

type TaggedJson = Readonly<Record<string, unknown>>;

function decodeBytes(json: TaggedJson): Uint8Array | undefined {
  const text = json["#bytes"] ?? json["#buffer"];
  if (typeof text !== "string") return undefined;
  const buffer = Buffer.from(text, "base64");
  // Node skips whatever is not base64.
  if (buffer.toString("base64") !== text) throw new Error("bytes are not in padded base64");
  return "#bytes" in json ? new Uint8Array(buffer) : copyBytes(buffer);
}

/** Decodes an array or object whose parts have been decoded. */
function decodeTag(json: object, readBytes?: typeof decodeBytes): unknown {
  if (!isObject(json)) return json;
  if (typeof json["#bigint"] === "string") return BigInt(json["#bigint"]);
  if (typeof json["#number"] === "string") return Number(json["#number"]);
  if (json["#undefined"] === true) return undefined;
  if (Array.isArray(json["#map"])) return new Map(json["#map"]);
  if (Array.isArray(json["#set"])) return new Set(json["#set"]);
  if (Array.isArray(json["#record"])) return Object.fromEntries(json["#record"]);
  return readBytes?.(json) ?? json;
}

/**
 * Replaces the arrays and objects of parsed JSON in place, innermost first. Unlike a reviver of `JSON.parse`, it does
 * not recurse, so what can be read does not depend on the stack of the thread.
 */
export function reviveJson(json: unknown, revive: (part: object, key: string) => unknown): unknown {
  const hasParts = (value: unknown): value is Record<string, unknown> => typeof value === "object" && value !== null;
  const root = { json };
  const holders: Record<string, unknown>[] = [root];
  for (const holder of holders) for (const part of Object.values(holder)) if (hasParts(part)) holders.push(part);
  for (const holder of holders.reverse())
    for (const key of Object.keys(holder)) if (hasParts(holder[key])) holder[key] = revive(holder[key], key);
  return root.json;
}

export const toJson = (value: unknown): string => JSON.stringify(value, isJson(value) ? undefined : replaceForJson);

/** Returns whether a value can be serialised without the replacer, which is much slower than this check. */
function isJson(value: unknown): boolean {
  if (typeof value === "string" || typeof value === "boolean" || value === null) return true;
  if (typeof value === "number") return Number.isFinite(value) && !Object.is(value, -0);
  if (Array.isArray(value)) return value.every(isJson);
  if (typeof value !== "object" || value instanceof Map || value instanceof Set || isBytes(value)) return false;
  for (const key in value) {
    const item = (value as Record<string, unknown>)[key];
    if (key.startsWith("#") || (item !== undefined && !isJson(item))) return false;
  }
  return true;
}

/** Parses JSON. If the text is invalid, throws the error that `createError` creates from the reason. */
export function parseJson(text: string, createError: (reason: string) => Error): unknown {
  try {
    return JSON.parse(text);
  } catch (failure) {
    throw createError(summariseError(failure));
  }
}

/** Returns the SHA-256 digest in hexadecimal. */
export function sha256(text: string): string {
  // Import lazily, since most checks never compute a digest.
  return process.getBuiltinModule("node:crypto").hash("sha256", text);
}

export const computeShortDigest = (text: string): string => sha256(text).slice(0, 8);
