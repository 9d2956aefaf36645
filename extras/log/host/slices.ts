/** Serializes large values a slice at a time, so that the process can handle other events in between. */
import { toJson } from "../../internal.ts";

/** The approximate length of a slice in characters. */
const SLICE = 1 << 17;
/** The approximate length of a number or of the punctuation around a part. */
const OVERHEAD = 16;

/** Returns whether a value's JSON is roughly longer than `limit` characters. It stops counting at the limit. */
export function isLongerThan(limit: number, value: unknown): boolean {
  let left = limit;
  const fits = (part: unknown): boolean => {
    left -= typeof part === "string" ? part.length + OVERHEAD : OVERHEAD;
    if (left < 0) return false;
    if (typeof part !== "object" || part === null) return true;
    if (Symbol.iterator in part) {
      for (const item of part as Iterable<unknown>) if (!fits(item)) return false;
      return true;
    }
    return Object.keys(part).every((key) => fits(key) && fits((part as Record<string, unknown>)[key]));
  };
  return !fits(value);
}

const isLarge = (value: unknown): value is object =>
  typeof value === "object" && value !== null && isLongerThan(SLICE, value);

/** Yields slices that add up to `toJson(value)`. The value must not change until the last one has been taken. */
export function* slicesOf(value: object): Generator<string> {
  let text = "";

  function* container(part: object): Generator<string> {
    if (Array.isArray(part)) return yield* items("[", part, "]");
    if (part instanceof Map) return yield* items('{"#map":[', part, "]}");
    if (part instanceof Set) return yield* items('{"#set":[', part, "]}");
    const fields = Object.entries(part).filter(([, item]) => item !== undefined);
    if (Object.keys(part).some((key) => key.startsWith("#"))) return yield* items('{"#record":[', fields, "]}");
    text += "{";
    for (const [at, [key, item]] of fields.entries()) {
      text += `${at > 0 ? "," : ""}${JSON.stringify(key)}:`;
      if (isLarge(item)) yield* container(item);
      else text += toJson(item);
      if (text.length >= SLICE) yield take();
    }
    text += "}";
  }

  function* items(start: string, all: Iterable<unknown>, end: string): Generator<string> {
    let separator = "";
    text += start;
    for (const item of all) {
      text += separator;
      separator = ",";
      if (isLarge(item)) yield* container(item);
      // Only inside an array does `undefined` have an encoding.
      else text += item === undefined ? toJson([item]).slice(1, -1) : toJson(item);
      if (text.length >= SLICE) yield take();
    }
    text += end;
  }

  function take(): string {
    const slice = text;
    text = "";
    return slice;
  }

  yield* container(value);
  yield take();
}
