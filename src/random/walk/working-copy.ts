/**
 * A mutable copy of a node's state, on which random runs call reducers (reactions.ts). It is a proxy that copies each
 * field when the reducer first touches it, so that the other fields need neither copying nor interning.
 */

import { PRINTED } from "../../modelling/define/display.ts";
import type { MutableState } from "../../modelling/define/in-place-types.ts";
import { watchBytes } from "../../modelling/values/purity/private-bytes.ts";
import type { Value } from "../../modelling/values/value.ts";
import { type InternedValue, toMutableCopy } from "./interned-value.ts";
import type { ValueInterner } from "./value-interner.ts";

/** The fields that a reducer has changed. An undefined part stands for a deleted field. */
export interface FieldEdits {
  readonly names: readonly string[];
  readonly parts: readonly (InternedValue | undefined)[];
}

const NO_EDITS: FieldEdits = { names: [], parts: [] };

/**
 * One copy serves many steps. For each, the owner calls `reset`, runs the reducer on `self`, and then takes the results
 * from `collectEdits`.
 */
export class WorkingCopy implements MutableState {
  /** The object to pass to the reducer. */
  readonly self: object;
  /** The fields that the reducer or its guard has touched. */
  readonly touched = new Set<string>();
  /** The state that is read. */
  private original!: InternedValue;
  /** The number of calls of `sync()`, and the changes before the last of them. */
  syncs = 0;
  synced = NO_EDITS;
  /** The reducer's copy of each field that it has touched. A deleted or absent field is undefined. */
  private readonly copies = new Map<string, Value>();
  private readonly interner: ValueInterner;
  private isReadOnly = false;

  constructor(interner: ValueInterner) {
    this.interner = interner;
    const get = (_: object, name: string | symbol) => {
      const value = typeof name === "string" ? this.touch(name) : undefined;
      return value === undefined ? Reflect.get(Object.prototype, name) : value;
    };
    const set = (_: object, name: string | symbol, value?: Value) => {
      if (typeof name === "symbol" || this.isReadOnly) return false;
      this.touch(name);
      this.copies.set(name, value);
      return true;
    };
    const has = (_: object, name: string | symbol) => typeof name === "string" && this.touch(name) !== undefined;
    this.self = new Proxy(
      // The target holds no fields. It only says how to print the state.
      { [PRINTED]: () => ({ ...this.self }) },
      {
        get,
        set,
        // This trap gets no value, so it sets the field to undefined, which counts as absent.
        deleteProperty: set,
        has: (target, name) => has(target, name) || name in Object.prototype,
        ownKeys: () => this.listFieldNames(),
        getOwnPropertyDescriptor: (target, name) =>
          has(target, name)
            ? { value: get(target, name), enumerable: true, configurable: true, writable: true }
            : undefined,
        // Drafts, on which reducers run in a search, reject these as well.
        defineProperty: () => false,
        preventExtensions: () => false,
        setPrototypeOf: () => false,
      },
    );
  }

  /** Calls a guard, during which `self` is read-only and its fields are not copied. */
  guard<Result>(call: () => Result): Result {
    this.isReadOnly = true;
    try {
      return call();
    } finally {
      this.isReadOnly = false;
    }
  }

  /** Copies the fields again, so that the next handler cannot change an object that the last one has assigned. */
  detach(): void {
    this.copies.forEach((copy, name) => {
      if (typeof copy === "object")
        this.copies.set(name, toMutableCopy(this.interner.intern(copy, this.original.field(name))));
    });
  }

  /** Records that the changes so far are safely on disk. */
  sync(): void {
    this.syncs++;
    this.synced = this.collectEdits();
  }

  /** Returns an immutable copy of a message or a recorded event. */
  readonly keep = <Kept>(value: Kept): Kept => this.interner.intern(value).value as Kept;

  /** Discards all changes, and becomes a copy of another state. */
  reset(original: InternedValue): void {
    this.original = original;
    this.touched.clear();
    this.copies.clear();
    this.syncs = 0;
    this.synced = NO_EDITS;
  }

  /** Returns the changes. Throws if a field holds something that cannot be part of a state. */
  collectEdits(): FieldEdits {
    const names: string[] = [];
    const parts: (InternedValue | undefined)[] = [];
    this.copies.forEach((copy, name) => {
      const old = this.original.field(name);
      const part = copy === undefined ? undefined : this.interner.intern(copy, old);
      if (part === old) return;
      names.push(name);
      parts.push(part);
    });
    return { names, parts };
  }

  /** Returns the reducer's copy of a field, and records the read. A guard gets the frozen value instead. */
  private touch(name: string): Value {
    const known = this.copies.get(name);
    if (known !== undefined || this.copies.has(name)) return known;
    const part = this.original.field(name);
    this.touched.add(name);
    if (this.isReadOnly) return watchBytes(part?.value);
    const copy = part === undefined ? undefined : toMutableCopy(part);
    this.copies.set(name, copy);
    return copy;
  }

  private listFieldNames(): string[] {
    const all = new Set([...this.original.shape!.names, ...this.copies.keys()]);
    return [...all].filter((name) => this.touch(name) !== undefined);
  }
}
