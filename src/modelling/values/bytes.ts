/**
 * Support for *bytes* in a state: a Uint8Array or a Buffer, compared by class and content.
 *
 * Synod freezes the values in a state, but bytes cannot be frozen. So a state holds *snapshots*: private copies whose
 * content is also remembered as a string, so that a change can be detected and undone. purity/private-bytes.ts gives
 * handlers their own copies of the snapshots.
 */
import { hashText } from "../../base/hash.ts";
import { getSharedState } from "../../base/shared-state.ts";

/**
 * Declared here because the browser code of the HTML reports imports types that lead to this file, and is compiled
 * without Node's typings. That code never meets any bytes.
 */
declare const Buffer: {
  readonly prototype: object;
  isBuffer(value: unknown): boolean;
  alloc(length: number): Uint8Array;
  from(source: Uint8Array | string, encoding?: "hex"): Uint8Array & { toString(encoding: "hex" | "base64"): string };
  compare(a: Uint8Array, b: Uint8Array): number;
};

interface BytesRegistry {
  /** Until this is set, nothing looks for bytes within values, so that other models do not pay for them. */
  areInUse: boolean;
  /** The canonical string that each snapshot had when it was taken. */
  readonly snapshots: WeakMap<object, string>;
  /** The values that the running function of the model has read, each with the snapshots in it. */
  readonly watched: Map<object, readonly Uint8Array[]>;
}

const registry = getSharedState<BytesRegistry>("bytes", {
  areInUse: false,
  snapshots: new WeakMap(),
  watched: new Map(),
});

export const watchedBytes = registry.watched;

/** Returns whether this thread has met any bytes. */
export const areBytesInUse = (): boolean => registry.areInUse;

/**
 * Returns whether a value is a Uint8Array of any realm or a Buffer, and records that bytes are in use. Subclasses are
 * not values.
 */
export function isBytes(value: unknown): value is Uint8Array {
  if (!ArrayBuffer.isView(value)) return false;
  const prototype = Object.getPrototypeOf(value);
  if (prototype !== Uint8Array.prototype && prototype !== Buffer.prototype && !isOfOtherRealm(value)) return false;
  registry.areInUse = true;
  return true;
}

/**
 * Returns whether a view is a plain Uint8Array of another realm, as even `TextEncoder` returns under jsdom. Only a
 * built-in prototype has its own `BYTES_PER_ELEMENT`.
 */
const isOfOtherRealm = (view: ArrayBufferView): boolean =>
  Reflect.get(view, Symbol.toStringTag) === "Uint8Array" &&
  Object.hasOwn(Object.getPrototypeOf(view), "BYTES_PER_ELEMENT");

/** Returns a copy of the same class. It has memory of its own, whereas `Buffer.from` would cut it from a pool. */
export function copyBytes(bytes: Uint8Array): Uint8Array {
  const copy = Buffer.isBuffer(bytes) ? Buffer.alloc(bytes.length) : new Uint8Array(bytes.length);
  copy.set(bytes);
  return copy;
}

/** Encodes bytes as text. Avoids reading `bytes.buffer`, which would move a short array out of the heap permanently. */
export const encodeBytes = (bytes: Uint8Array, encoding: "hex" | "base64"): string =>
  Buffer.from(bytes).toString(encoding);

export const getBytesClass = (bytes: Uint8Array): "buffer" | "bytes" => (Buffer.isBuffer(bytes) ? "buffer" : "bytes");

export function areSameBytes(a: Uint8Array, b: Uint8Array): boolean {
  return getBytesClass(a) === getBytesClass(b) && Buffer.compare(a, b) === 0;
}

const formatCurrentContent = (bytes: Uint8Array) => `${getBytesClass(bytes)}<${encodeBytes(bytes, "hex")}>`;

/** Returns the canonical string, such as `bytes<01a3>`. */
export const toCanonicalBytesText = (bytes: Uint8Array): string =>
  registry.snapshots.get(bytes) ?? formatCurrentContent(bytes);

export const isSnapshot = (bytes: object): boolean => registry.snapshots.has(bytes);

/** Returns equal bytes that no code of the model owns. */
export function toBytesSnapshot(bytes: Uint8Array): Uint8Array {
  if (isSnapshot(bytes)) return bytes;
  const snapshot = copyBytes(bytes);
  registry.snapshots.set(snapshot, formatCurrentContent(snapshot));
  origins.set(snapshot, getBytesExtent(bytes));
  return snapshot;
}

/** The position of bytes in their ArrayBuffer. `memory` is the id of that buffer, and `size` is its length. */
export interface BytesExtent {
  readonly memory: number;
  readonly size: number;
  readonly start: number;
  readonly end: number;
}

/** Buffers are numbered, so that a snapshot does not keep one alive. */
const bufferIds = new WeakMap<object, number>();
let lastBufferId = 0;
const origins = new WeakMap<object, BytesExtent>();

/**
 * Returns where bytes lie in their buffer or, for a snapshot, where the original bytes lay. Equal snapshots may differ
 * in this.
 */
export function getBytesExtent(bytes: Uint8Array): BytesExtent {
  const origin = origins.get(bytes);
  if (origin !== undefined) return origin;
  const { buffer, byteOffset, length } = bytes;
  const memory = bufferIds.get(buffer) ?? ++lastBufferId;
  bufferIds.set(buffer, memory);
  return { memory, size: buffer.byteLength, start: byteOffset, end: byteOffset + length };
}

/** Undoes any change to a snapshot, and returns whether there was one. */
export function restoreSnapshot(snapshot: Uint8Array): boolean {
  const text = toCanonicalBytesText(snapshot);
  if (text === formatCurrentContent(snapshot)) return false;
  // Bytes whose memory was transferred are empty, and cannot be restored.
  if (snapshot.length > 0) snapshot.set(Buffer.from(text.slice(text.indexOf("<") + 1, -1), "hex"));
  return true;
}

/** Arrays up to this length are shown in full. Longer ones are cut to half this length. */
const MAX_SHOWN_BYTES = 8;

/** Formats bytes for people. Long ones end in a hash, because updates of one protocol tend to begin alike. */
export function formatBytes(bytes: Uint8Array): string {
  const isShort = bytes.length <= MAX_SHOWN_BYTES;
  const shown = Array.from(bytes.subarray(0, isShort ? MAX_SHOWN_BYTES : MAX_SHOWN_BYTES / 2), (byte) =>
    toHex(byte, 2),
  );
  const start = [`${getBytesClass(bytes)}(${bytes.length})`, ...shown].join(" ");
  return isShort ? start : `${start}… ~${toHex(hashText(encodeBytes(bytes, "hex")) >>> 0, 8)}`;
}

const toHex = (number: number, digits: number) => number.toString(16).padStart(digits, "0");
