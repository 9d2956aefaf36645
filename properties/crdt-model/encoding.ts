/**
 * Turns updates and saved documents into strings, and back. As plain values they would lose the order of their keys,
 * which Synod ignores but libraries use. A string also costs nothing to copy. `v8.serialize` would not do, since it may
 * give equal values different bytes, and silently strips the class of an instance.
 */

import { Buffer } from "node:buffer";
import { types } from "node:util";
import { SynodError } from "synod";

/** JSON's own values stand for themselves, apart from arrays and objects. */
type Encoded = null | boolean | number | string | readonly [tag: keyof typeof DECODERS, ...parts: Encoded[]];

/** Anything deeper is taken for a cycle. */
const MOST_LEVELS = 200;

/** Throws SYN012 for anything that could not be sent or stored. `what` begins that sentence, as in `save returns`. */
export function encode(what: string, whole: unknown): string {
  function visit(value: unknown, level: number): Encoded {
    if (value === undefined) return ["undefined"];
    if (value === null || typeof value === "string" || typeof value === "boolean") return value;
    if (typeof value === "number") return Number.isFinite(value) ? value : ["number", `${value}`];
    if (typeof value === "bigint") return ["bigint", `${value}`];
    if (typeof value !== "object") throw refuse(`a ${typeof value}`);
    if (level > MOST_LEVELS) throw refuse("a cycle");
    const visitAll = (parts: Iterable<unknown>) => Array.from(parts, (part) => visit(part, level + 1));
    if (Array.isArray(value)) return ["array", ...visitAll(value)];
    if (types.isUint8Array(value)) return [Buffer.isBuffer(value) ? "buffer" : "bytes", textOfBytes(value)];
    if (isPlainObject(value)) return ["object", ...visitAll(Object.entries(value).flat())];
    if (types.isMap(value)) return ["map", ...visitAll([...value].flat())];
    if (types.isSet(value)) return ["set", ...visitAll(value)];
    if (types.isDate(value)) return ["date", ...visitAll([value.getTime()])];
    if (types.isArrayBuffer(value)) return ["arrayBuffer", textOfBytes(new Uint8Array(value))];
    throw refuse(`an instance of ${Reflect.get(value, Symbol.toStringTag) ?? value.constructor?.name}`);
  }
  const refuse = (part: string) =>
    new SynodError("notAValue", `${what} ${part}, which cannot be copied`, {
      hint: "Convert it to bytes or plain data, as you would for a network, a disk or a screen.",
    });
  return JSON.stringify(visit(whole, 0));
}

export const decode = (text: string): unknown => restore(JSON.parse(text));

function restore(encoded: Encoded): unknown {
  if (typeof encoded !== "object" || encoded === null) return encoded;
  const [tag, ...parts] = encoded;
  return DECODERS[tag](parts.map(restore));
}

const DECODERS = {
  undefined: () => undefined,
  number: ([text]) => Number(text),
  bigint: ([text]) => BigInt(`${text}`),
  array: (items) => items,
  object: (parts) => Object.fromEntries(pairUp(parts)),
  map: (parts) => new Map(pairUp(parts)),
  set: (items) => new Set(items),
  date: ([time]) => new Date(Number(time)),
  bytes: ([text]) => bytesOfText(`${text}`),
  buffer: ([text]) => Buffer.from(bytesOfText(`${text}`).buffer),
  arrayBuffer: ([text]) => bytesOfText(`${text}`).buffer,
} satisfies Record<string, (parts: unknown[]) => unknown>;

/** Another realm, as in a test with a DOM, has its own `Object.prototype`. */
function isPlainObject(value: object): boolean {
  const prototype = Object.getPrototypeOf(value);
  return prototype === null || Object.getPrototypeOf(prototype) === null;
}

const pairUp = (parts: readonly unknown[]): [unknown, unknown][] =>
  Array.from({ length: parts.length / 2 }, (_, at) => [parts[2 * at], parts[2 * at + 1]]);

const textOfBytes = ({ buffer, byteOffset, byteLength }: Uint8Array): string =>
  Buffer.from(buffer, byteOffset, byteLength).toString("base64");

/** A Buffer would share its memory with others, whose contents differ from run to run. */
const bytesOfText = (text: string): Uint8Array => new Uint8Array(Buffer.from(text, "base64"));
