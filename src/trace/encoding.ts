/**
 * Values as JSON and back. Values that JSON lacks become an object with one key that names the type, as in ITF: a
 * bigint, Map, Set, `undefined` in a list, or a number such as -0. Traces of version 1 have the first three.
 */
import { isObject } from "../define/value.ts";
import { reasonOf } from "../errors.ts";

/** A replacer for `JSON.stringify` that encodes only a bigint, Map or Set. */
export function withTypes(_key: string, value: unknown): unknown {
  if (typeof value === "bigint") return { "#bigint": String(value) };
  if (value instanceof Map) return { "#map": [...value] };
  return value instanceof Set ? { "#set": [...value] } : value;
}

/** A replacer for `JSON.stringify`. It tags values that JSON lacks, and leaves out undefined fields. */
export function replacer(this: unknown, key: string, value: unknown): unknown {
  if (value === undefined) return Array.isArray(this) ? { "#undefined": true } : undefined;
  if (typeof value === "number" && (!Number.isFinite(value) || Object.is(value, -0)))
    return { "#number": Object.is(value, -0) ? "-0" : String(value) };
  // A record of the model may have such a key.
  if (isObject(value) && Object.keys(value).some((key) => key.startsWith("#")))
    return { "#record": Object.entries(value).filter(([, item]) => item !== undefined) };
  return withTypes(key, value);
}

/** Decodes the result of `JSON.parse`. Throws for a bad bigint, Map or record. */
export function decoded(json: unknown): unknown {
  if (Array.isArray(json)) return json.map(decoded);
  if (!isObject(json)) return json;
  if (typeof json["#bigint"] === "string") return BigInt(json["#bigint"]);
  if (typeof json["#number"] === "string") return Number(json["#number"]);
  if (json["#undefined"] === true) return undefined;
  if (Array.isArray(json["#map"])) return new Map(decoded(json["#map"]) as [unknown, unknown][]);
  if (Array.isArray(json["#set"])) return new Set(decoded(json["#set"]) as unknown[]);
  if (Array.isArray(json["#record"])) return Object.fromEntries(decoded(json["#record"]) as [string, unknown][]);
  return Object.fromEntries(Object.entries(json).map(([key, value]) => [key, decoded(value)]));
}

export const toJson = (value: unknown): string => JSON.stringify(value, isJson(value) ? undefined : replacer);

/** Returns whether a value needs no replacer, which takes much longer than this. */
function isJson(value: unknown): boolean {
  if (typeof value === "string" || typeof value === "boolean" || value === null) return true;
  if (typeof value === "number") return Number.isFinite(value) && !Object.is(value, -0);
  if (Array.isArray(value)) return value.every(isJson);
  if (typeof value !== "object" || value instanceof Map || value instanceof Set) return false;
  for (const key in value) {
    const item = (value as Record<string, unknown>)[key];
    if (key.startsWith("#") || (item !== undefined && !isJson(item))) return false;
  }
  return true;
}

export function fromJson(text: string): unknown {
  const json: unknown = JSON.parse(text);
  // Most texts have only values of JSON.
  return text.includes('"#') ? decoded(json) : json;
}

/** Parses a text. Throws the error on the reason if it is not JSON. */
export function parsed(text: string, errorOn: (reason: string) => Error): unknown {
  try {
    return JSON.parse(text);
  } catch (failure) {
    throw errorOn(reasonOf(failure));
  }
}

/** The digest in hexadecimal digits. */
export function sha256(text: string): string {
  // Most checks need no digest, and do not load this module.
  return process.getBuiltinModule("node:crypto").createHash("sha256").update(text).digest("hex");
}

export const digestOf = (text: string): string => sha256(text).slice(0, 8);
