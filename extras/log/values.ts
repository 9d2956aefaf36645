/**
 * Checks that a value can be stored and read back, and measures it. The outcome depends only on the value, never on
 * sharing or on what is cached, so a server that has just loaded its state from JSON agrees with all the others.
 */
import { SynodError } from "synod";
import { freeze, toJson } from "synod/host";
import { bytesOf, type Contents, contentsOf, rebuilt } from "./containers.ts";
import type { Views } from "./views.ts";

/** The maximum nesting of an argument, a reply or the state. Serializing a value recurses once per level. */
export const DEEPEST = 100;

export interface Size {
  /** The size as JSON. A shared part counts once per reference. */
  readonly bytes: number;
  /** The number of nested containers, which is 0 for a primitive. */
  readonly depth: number;
}

/** A value in the form in which it would be read back: without undefined fields, array holes and null prototypes. */
export interface Measured extends Size {
  readonly value: unknown;
  /** The number of items, if the value is a container. */
  readonly width?: number | undefined;
  /** The items that are or contain long strings, by name or position. Strings cannot be the keys of a WeakMap. */
  readonly long?: ReadonlyMap<string | number, Measured> | undefined;
}

export interface Rules {
  /** Names the value in error messages. */
  readonly what: string;
  readonly limit: Size;
  /** Whether to freeze the value in place, which lets later walks skip its parts. */
  readonly freezes?: boolean;
  /** An earlier version of the value. Long strings that are still in the same place are not scanned again. */
  readonly earlier?: Measured;
  /** The views that the value may contain. Each is replaced by the stored object that it shows. */
  readonly views?: Views | undefined;
}

/**
 * The parts that a walk has checked and frozen. `Object.isFrozen` would say nothing about their contents. An entry must
 * not refer to its key, or V8 would keep every outdated state until the next full garbage collection.
 */
const frozen = new WeakMap<object, Omit<Measured, "value">>();
/** Smaller parts are walked again instead of cached, because a WeakMap with millions of keys is very slow. */
const SMALLEST_CACHED = 64;
const LONG_STRING = 4096;

/** Measures a value. Throws SYN012 if it is not plain data or is nested too deeply, and SYN015 if it is too large. */
export const measured = (value: unknown, rules: Rules): Measured => new Walk(rules).over(value);

/** Returns whether a container is known to be frozen and to have only primitives. */
export const isFlat = (container: object): boolean => frozen.get(container)?.depth === 1;

/** A container whose items are being visited. */
interface Frame {
  readonly original: object;
  readonly contents: Contents;
  readonly earlier: Measured | undefined;
  /** The position of the current item. */
  at: number;
  bytes: number;
  depth: number;
  /** The items visited so far, if the container has to be rebuilt. */
  copy: unknown[] | undefined;
  long: Map<string | number, Measured> | undefined;
}

const keyIn = ({ contents, at }: Frame) => contents.names?.[at] ?? at;

/** A depth-first walk. It has its own stack, because a state written by an earlier release may have any depth. */
class Walk {
  private readonly rules: Rules;
  private readonly stack: Frame[] = [];
  /** Parts that were copied or left unfrozen. There may be exponentially many paths to one of them. */
  private seen: Map<object, Measured> | undefined;

  constructor(rules: Rules) {
    this.rules = rules;
  }

  over(value: unknown): Measured {
    let last = this.enter(value, this.rules.earlier);
    for (let frame = this.stack.at(-1); frame !== undefined; frame = this.stack.at(-1)) {
      if (last !== undefined) this.add(frame, last);
      const { contents, at, earlier } = frame;
      if (at < contents.items.length) last = this.enter(contents.items[at], earlier?.long?.get(keyIn(frame)));
      else last = this.leave(frame);
    }
    // The stack is empty, so the last part was the value itself.
    const whole = last as Measured;
    this.requireRoom(whole.bytes);
    return whole;
  }

  /** Returns the measure of a primitive or a known part. For any other container it pushes a frame instead. */
  private enter(part: unknown, earlier: Measured | undefined): Measured | undefined {
    if (typeof part !== "object" || part === null)
      return earlier !== undefined && earlier.value === part
        ? earlier
        : { value: part, bytes: this.sizeOf(part), depth: 0 };
    const { what, limit, views } = this.rules;
    const value = views?.byProxy.get(part)?.stored ?? part;
    const size = frozen.get(value);
    const known = size
      ? { value, bytes: size.bytes, depth: size.depth, width: size.width, long: size.long }
      : this.seen?.get(value);
    const levelsLeft = limit.depth - this.stack.length;
    // A known part that does not fit is walked again, so that it fails in the same way as on a server without a cache.
    if (known !== undefined && known.depth <= levelsLeft && known.bytes <= limit.bytes) return known;
    if (levelsLeft === 0)
      throw new SynodError("notAValue", `${what} contains a cycle or is nested more than ${DEEPEST} levels deep`);
    const contents = contentsOf(value);
    if (typeof contents === "string") throw this.notPlain(contents);
    const { overhead: bytes, needsCopy } = contents;
    this.requireRoom(bytes);
    const copy = needsCopy ? [] : undefined;
    this.stack.push({ original: value, contents, earlier, at: 0, bytes, depth: 1, copy, long: undefined });
    return undefined;
  }

  private add(frame: Frame, item: Measured): void {
    const { contents, at } = frame;
    frame.bytes += item.bytes;
    this.requireRoom(frame.bytes);
    frame.depth = Math.max(frame.depth, item.depth + 1);
    if (item.depth > 0 && item.value !== contents.items[at]) frame.copy ??= contents.items.slice(0, at);
    frame.copy?.push(item.value);
    if (item.long !== undefined || (item.depth === 0 && item.bytes > LONG_STRING)) {
      frame.long ??= new Map();
      frame.long.set(keyIn(frame), item);
    }
    frame.at++;
  }

  private leave({ original, contents, bytes, depth, copy, long }: Frame): Measured {
    this.stack.pop();
    const { freezes = false } = this.rules;
    const value = copy === undefined ? original : rebuilt(contents, copy);
    const width = contents.items.length;
    const result = { value: freezes ? freeze(value) : value, bytes, depth, width, long };
    // A whole state is cached however small it is, because the next command starts from it.
    if (bytes < SMALLEST_CACHED && !(freezes && this.stack.length === 0)) return result;
    if (freezes) frozen.set(value, { bytes, depth, width, long });
    if (!freezes || value !== original) {
      this.seen ??= new Map();
      this.seen.set(original, result);
    }
    return result;
  }

  private sizeOf(primitive: unknown): number {
    if (typeof primitive === "function" || typeof primitive === "symbol") throw this.notPlain(`a ${typeof primitive}`);
    if (typeof primitive === "string") {
      // Escaping a huge string could exceed the maximum length of a string.
      this.requireRoom(primitive.length);
      return bytesOf(primitive);
    }
    if (primitive === undefined) return '{"#undefined":true}'.length;
    const isTagged = typeof primitive === "bigint" || (typeof primitive === "number" && !isJsonNumber(primitive));
    return (isTagged ? toJson(primitive) : String(primitive)).length;
  }

  private requireRoom(bytes: number): void {
    const { what, limit } = this.rules;
    if (bytes > limit.bytes) throw new SynodError("tooLarge", `${what} has more than ${limit.bytes} bytes as JSON`);
  }

  private notPlain(found: string): SynodError {
    const steps = this.stack.slice(0, 8).map((frame) => {
      const { shape } = frame.contents;
      if (shape === "object") return `.${String(keyIn(frame)).slice(0, 30)}`;
      return shape === "array" ? `[${frame.at}]` : ".(item)";
    });
    const place = steps.length === 0 ? "" : ` at ${steps.join("")}${this.stack.length > steps.length ? "…" : ""}`;
    return new SynodError("notAValue", `${this.rules.what} contains ${found}${place}, which is not plain data`);
  }
}

const isJsonNumber = (number: number) => Number.isFinite(number) && !Object.is(number, -0);
