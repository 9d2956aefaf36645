/**
 * Turns the updates and saved documents of a CRDT into strings, and back, so that replica.ts can put them in messages.
 * As plain values they would lose the order of their keys, which Synod ignores but libraries use. `v8.serialize` would
 * not do, since it may give equal values different bytes, and silently strips the class of an instance.
 *
 * The strings are JSON. A value that JSON lacks becomes an object with the key `$`, which holds a tag and the parts of
 * the value. For example, `new Set([1, 2])` becomes `{"$":["set",1,2]}`.
 */

import { Buffer } from "node:buffer";
import { types } from "node:util";
import { SynodError } from "synod";

/** The encoded form of a value that JSON lacks. */
interface TaggedCrdtValue {
  readonly $: readonly [tag: keyof typeof DECODERS, ...parts: unknown[]];
}

const tag = (...$: TaggedCrdtValue["$"]): TaggedCrdtValue => ({ $ });

/** A value that is nested deeper than this is assumed to contain a cycle. */
const MAX_DEPTH = 200;

/**
 * Encodes a value as a string. Throws SYN012 for anything that could not be sent or stored. `what` begins the message
 * of that error, as in `save returns`.
 */
export function encode(what: string, whole: unknown): string {
  const path: (string | number)[] = [];

  function visit(value: unknown): unknown {
    if (value === undefined) return tag("undefined");
    if (value === null || typeof value === "string" || typeof value === "boolean") return value;
    if (typeof value === "number") return Number.isFinite(value) ? value : tag("number", `${value}`);
    if (typeof value === "bigint") return tag("bigint", `${value}`);
    if (typeof value !== "object") throw createCopyError(`a ${typeof value}`);
    if (path.length > MAX_DEPTH) throw createCopyError("a cycle");
    if (Array.isArray(value)) return Array.from(value, visitPart);
    if (types.isUint8Array(value)) return tag(Buffer.isBuffer(value) ? "buffer" : "bytes", value.toBase64());
    if (isPlainObject(value)) {
      const entries = Object.entries(value).map(([key, part]) => [key, visitPart(part, key)]);
      return Object.hasOwn(value, "$") ? tag("object", ...entries) : Object.fromEntries(entries);
    }
    if (types.isMap(value)) return tag("map", ...Array.from(value, visitPart));
    if (types.isSet(value)) return tag("set", ...Array.from(value, visitPart));
    if (types.isDate(value)) return tag("date", visit(value.getTime()));
    if (types.isArrayBuffer(value)) return tag("arrayBuffer", new Uint8Array(value).toBase64());
    throw createCopyError(`an instance of ${Reflect.get(value, Symbol.toStringTag) ?? value.constructor?.name}`);
  }

  function visitPart(part: unknown, key: string | number): unknown {
    path.push(key);
    const encoded = visit(part);
    path.pop();
    return encoded;
  }

  function createCopyError(part: string): SynodError {
    const place = path.length === 0 ? "" : ` in the field ${path.slice(0, 6).join(".")}`;
    return new SynodError("notAValue", `${what} ${part}${place}, which cannot be copied`, {
      hint: "Convert it to bytes or plain data, as you would for a network, a disk or a screen.",
    });
  }

  return JSON.stringify(visit(whole));
}

export const decode = (text: string): unknown => restore(JSON.parse(text));

function restore(encoded: unknown): unknown {
  if (typeof encoded !== "object" || encoded === null) return encoded;
  if (Array.isArray(encoded)) return encoded.map(restore);
  if (!("$" in encoded)) return Object.fromEntries(Object.entries(encoded).map(([key, part]) => [key, restore(part)]));
  const [name, ...parts] = (encoded as TaggedCrdtValue).$;
  return DECODERS[name](parts.map(restore));
}

type DecodedEntries = [key: string, value: unknown][];

const DECODERS = {
  undefined: () => undefined,
  number: ([text]) => Number(text),
  bigint: ([text]) => BigInt(`${text}`),
  object: (entries) => Object.fromEntries(entries as DecodedEntries),
  map: (entries) => new Map(entries as DecodedEntries),
  set: (items) => new Set(items),
  date: ([time]) => new Date(Number(time)),
  bytes: ([text]) => decodeBase64(`${text}`),
  buffer: ([text]) => Buffer.from(decodeBase64(`${text}`).buffer),
  arrayBuffer: ([text]) => decodeBase64(`${text}`).buffer,
} satisfies Record<string, (parts: unknown[]) => unknown>;

/** Returns whether an object has no class. Another realm, as in a test with a DOM, has its own `Object.prototype`. */
function isPlainObject(value: object): boolean {
  const prototype = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

/**
 * Decodes bytes into memory of their own, as if they had crossed a network. A Buffer would use a shared pool, which
 * differs from run to run.
 */
const decodeBase64 = (text: string): Uint8Array => Uint8Array.fromBase64(text);
