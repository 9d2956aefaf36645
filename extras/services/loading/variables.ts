/**
 * Detects changes to the memory that a module sets up when it is imported. Each replay has its own copy of that memory,
 * so a flow would never see another flow's writes to it, although it would in Node.js.
 */
import { types } from "node:util";

/** A variable that exists before any flow does. */
export type Variable = readonly [name: string, place: string, read: () => unknown];

/** The maximum number of values examined in one variable. */
const MAX_VALUES = 100_000;

/** The keys that each weak collection has been given, since it cannot list them. They live as long as it does. */
const keysOf = new WeakMap<object, Set<object>>();
const noteKey = (collection: object, key: object) =>
  keysOf.set(collection, (keysOf.get(collection) ?? new Set()).add(key));

/** The weak collections for loaded code. */
export const weakCollections = {
  WeakMap: class extends WeakMap<object, unknown> {
    override set(key: object, value: unknown): this {
      noteKey(this, key);
      return super.set(key, value);
    }
  },
  WeakSet: class extends WeakSet<object> {
    override add(value: object): this {
      noteKey(this, value);
      return super.add(value);
    }
  },
};

/** The names that the bundler or the probes make up, which mean little to the user. */
const GENERATED = /^(?:import_|require_|this$|(?:exports|module)\d*$)|_(?:default|exports)$/;

export class Variables {
  private readonly variables: Variable[] = [];
  private readonly privateFields = new Map<object, (() => unknown[])[]>();
  private readonly isPreferred: (name: string) => boolean;
  private before: unknown[][] = [];
  /** The objects in the snapshot. Other keys of a weak collection belong to a flow, so no other flow can use them. */
  private shared: ReadonlySet<unknown> | undefined;
  private changedEarlier: Variable[] = [];

  /** An object is attributed to the first variable that reaches it. `isPreferred` selects those that come first. */
  constructor(isPreferred: (name: string) => boolean) {
    this.isPreferred = isPreferred;
  }

  add(variables: readonly Variable[]): void {
    this.variables.push(...variables);
  }

  addPrivateFields(owner: object, read: () => unknown[]): void {
    this.privateFields.set(owner, [...(this.privateFields.get(owner) ?? []), read]);
  }

  /** Runs an import, and then takes a snapshot. A flow may import further modules, which is not a change. */
  importing<T>(run: () => T): T {
    this.changedEarlier = this.changed();
    try {
      return run();
    } finally {
      const rankOf = ([name]: Variable) => (this.isPreferred(name) ? 0 : GENERATED.test(name) ? 2 : 1);
      this.variables.sort((one, other) => rankOf(one) - rankOf(other));
      const seen = new Set<unknown>();
      this.shared = undefined;
      this.before = this.contents(seen);
      this.shared = seen;
    }
  }

  /** Returns the variables that code has changed other than during an import. */
  changed(): Variable[] {
    const now = this.contents(new Set());
    const differs = (at: number) => this.before[at]?.some((each, place) => !Object.is(each, now[at]?.[place]));
    return [...this.changedEarlier, ...this.variables.filter((_, at) => differs(at))];
  }

  /** Returns the values reachable from each variable, in an order that is stable as long as nothing changes. */
  private contents(seen: Set<unknown>): unknown[][] {
    return this.variables.map(([, , read]) => {
      const values = [readSafely(read)];
      // This is a worklist: the loop appends to the array as it iterates.
      for (const value of values) {
        // A proxy is a client, or a module that is not bundled.
        if (Object(value) !== value || types.isProxy(value) || seen.has(value)) continue;
        if (values.length > MAX_VALUES) break;
        seen.add(value);
        const hidden = this.privateFields.get(value as object)?.flatMap((each) => readSafely(each)) ?? [];
        for (const part of [...partsOf(value as object, this.shared), ...hidden]) values.push(part);
      }
      return values;
    });
  }
}

function readSafely(read: () => unknown): unknown {
  try {
    return read();
  } catch {
    // The enclosing function returned before the variable was initialized.
    return undefined;
  }
}

/** Returns the parts of an object, preceded by a value that changes when their number does. */
function partsOf(value: object, shared: ReadonlySet<unknown> | undefined): unknown[] {
  if (types.isMap(value)) return [value.size, ...value.keys(), ...value.values()];
  if (types.isSet(value)) return [value.size, ...value];
  if (types.isWeakMap(value) || types.isWeakSet(value)) {
    const keys = [...(keysOf.get(value) ?? [])].filter((key) => value.has(key) && shared?.has(key) !== false);
    return [keys.length, ...keys, ...keys.map((key) => "get" in value && value.get(key))];
  }
  if (types.isDate(value)) return [value.getTime()];
  if (types.isRegExp(value)) return [value.lastIndex];
  if (value instanceof URL || value instanceof URLSearchParams) return [String(value)];
  // The global `Headers` is slow to load.
  if (Object.prototype.toString.call(value) === "[object Headers]") return [[...(value as Headers)].join()];
  if (ArrayBuffer.isView(value)) return [Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString("hex")];
  // A schema (standardschema.dev) behaves as a constant, but builds parts of itself when it is first used.
  if ("~standard" in value) return [];
  const names = Object.keys(value);
  // Getters are not called, since they may have effects.
  return [names.join(), ...names.map((name) => Object.getOwnPropertyDescriptor(value, name)?.value)];
}
