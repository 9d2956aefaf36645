/**
 * Detects changes to the memory that a module sets up when it is imported. Each replay has its own copy of it, so a flow
 * would never see what another flow writes there, although it would in Node.js.
 */
import { types } from "node:util";
import type { Variable } from "./instrument.ts";

/** The maximum number of values examined in one variable. */
const MAX_VALUES = 100_000;

/** The number of changes to each weak collection, since its contents cannot be listed. */
const changes = new WeakMap<object, number>();
const countChange = (collection: object) => changes.set(collection, (changes.get(collection) ?? 0) + 1);

/** The weak collections for loaded code. */
export const weakCollections = {
  WeakMap: class extends WeakMap<object, unknown> {
    override set(key: object, value: unknown): this {
      countChange(this);
      return super.set(key, value);
    }

    override delete(key: object): boolean {
      countChange(this);
      return super.delete(key);
    }
  },
  WeakSet: class extends WeakSet<object> {
    override add(value: object): this {
      countChange(this);
      return super.add(value);
    }

    override delete(value: object): boolean {
      countChange(this);
      return super.delete(value);
    }
  },
};

export class Variables {
  private readonly variables: Variable[] = [];
  private readonly privateFields = new Map<object, (() => unknown[])[]>();
  private before: unknown[][] = [];

  add(variables: readonly Variable[]): void {
    this.variables.push(...variables);
  }

  addPrivateFields(owner: object, read: () => unknown[]): void {
    this.privateFields.set(owner, [...(this.privateFields.get(owner) ?? []), read]);
  }

  /** Remembers the contents of the variables. An object counts for the first one that reaches it, so `first` picks. */
  remember(first: (name: string) => boolean): void {
    // Names that the bundler has made up would mean nothing to the user.
    const rankOf = ([name]: Variable) => (first(name) ? 0 : /^(?:import|require)_/.test(name) ? 2 : 1);
    this.variables.sort((one, other) => rankOf(one) - rankOf(other));
    this.before = this.contents();
  }

  /** Returns the variables that have changed since `remember`. */
  changed(): Variable[] {
    const now = this.contents();
    return this.variables.filter((_, at) => this.before[at]?.some((each, place) => !Object.is(each, now[at]?.[place])));
  }

  /** Returns all that can be reached from each variable, in an order that stays the same while nothing is changed. */
  private contents(): unknown[][] {
    const seen = new Set<unknown>();
    return this.variables.map(([, , read]) => {
      const values = [readSafely(read)];
      // This is a worklist: the loop appends to the array as it iterates.
      for (const value of values) {
        // A proxy is a client, or a module that is not bundled.
        if (Object(value) !== value || types.isProxy(value) || seen.has(value)) continue;
        if (values.length > MAX_VALUES) break;
        seen.add(value);
        const hidden = this.privateFields.get(value as object)?.flatMap((each) => readSafely(each)) ?? [];
        for (const part of [...partsOf(value as object), ...hidden]) values.push(part);
      }
      return values;
    });
  }
}

function readSafely(read: () => unknown): unknown {
  try {
    return read();
  } catch {
    // Its function returned before the declaration.
    return undefined;
  }
}

/** Returns the parts of an object, after something that tells how many there are. */
function partsOf(value: object): unknown[] {
  if (types.isMap(value)) return [value.size, ...value.keys(), ...value.values()];
  if (types.isSet(value)) return [value.size, ...value];
  if (types.isWeakMap(value) || types.isWeakSet(value)) return [changes.get(value)];
  if (types.isDate(value)) return [value.getTime()];
  if (ArrayBuffer.isView(value)) return [Buffer.from(value.buffer, value.byteOffset, value.byteLength).toString("hex")];
  // A schema (standardschema.dev) behaves as a constant, but builds parts of itself when it is first used.
  if ("~standard" in value) return [];
  const names = Object.keys(value);
  // Getters are not called, since they may have effects.
  return [names.join(), ...names.map((name) => Object.getOwnPropertyDescriptor(value, name)?.value)];
}
