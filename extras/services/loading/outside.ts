/**
 * Detects changes to the memory that loaded code can reach, but that is not created anew for a replay: replacements,
 * built-in objects and the real global object. The model may change it too, so it is compared around each replay.
 */
import { types } from "node:util";
import { isForwarded } from "./exports.ts";
import { type Cell, hasChanged, MAX_OBJECTS, opaqueKindOf, propertiesOf, Snapshot } from "./snapshot.ts";

export type Root = readonly [name: string, value: unknown];

/** Returns an object and its `prototype`. A proxy is a view that reports changes itself. */
function withPrototype(value: unknown): object[] {
  const isInspectable = (each: unknown) => Object(each) === each && !types.isProxy(each);
  if (!isInspectable(value) || value === globalThis) return [];
  return [value, Object.getOwnPropertyDescriptor(value, "prototype")?.value].filter(isInspectable);
}

/** The built-in objects. Only those that the code names are examined, and not the functions in them. */
const BUILT_IN: ReadonlySet<object> = new Set(
  Object.values(Object.getOwnPropertyDescriptors(globalThis)).flatMap(({ value, enumerable }) =>
    enumerable ? [] : withPrototype(value),
  ),
);

/** The state of the memory at the start of a replay. */
export interface Before {
  readonly cells: readonly Cell<Root>[];
  /** Describes the memory in which a change would not be noticed. */
  readonly unchecked: readonly string[];
  has(object: object): boolean;
}

export class Outside {
  private readonly roots: readonly Root[];
  private readonly builtIns = new Map<object, Root>();
  /** A change is not undone, so a later replay that makes it again would show no difference. */
  private readonly changed = new WeakMap<object, string>();
  private readonly changedBy = new Map<string, Set<string>>();

  constructor(replacements: readonly Root[], { builtIns, added }: Record<"builtIns" | "added", readonly Root[]>) {
    const named = replacements.map(([name, value]): Root => [`the replacement of ${name}`, value]);
    this.roots = [...named, ...added, ["globalThis", globalThis]];
    for (const root of builtIns) for (const object of withPrototype(root[1])) this.builtIns.set(object, root);
  }

  record(): Before {
    const isBuiltIn = (object: object) => BUILT_IN.has(object) || this.builtIns.has(object);
    // A log of calls grows with every replay, and has already been reported.
    const isLog = (object: object) => this.changed.has(object) && Array.isArray(object);
    const snapshot = new Snapshot<Root>((object) => isBuiltIn(object) || isLog(object));
    const { cells, owners, oversized } = snapshot.record([], this.roots, ([, value]) => value);
    const ofBuiltIns = [...this.builtIns].map(([object, owner]) => {
      const read = () => propertiesOf(object, Reflect.ownKeys(object));
      return { owner, object, read, before: read() };
    });
    const unchecked = [...oversized].map(([name]) => `${name} beyond its first ${MAX_OBJECTS} objects`);
    for (const [object, [name, root]] of owners) {
      // A module that `load` reads is a proxy, and is checked by that call.
      const isForeign = root !== globalThis && (typeof object === "function" || types.isProxy(object));
      const kind = isForeign && !isForwarded(object) ? "the closures" : opaqueKindOf(object);
      if (kind !== undefined) unchecked.push(`${kind} in ${name}`);
    }
    const has = (object: object) => owners.has(object) || isBuiltIn(object) || isLog(object);
    return { cells: [...cells.internals, ...ofBuiltIns], unchecked, has };
  }

  /**
   * Returns the names of what `flow` has changed in any replay so far, and of what the application's own code has
   * changed by assigning to the `written` objects.
   */
  compare({ cells }: Before, flow: string, written: ReadonlySet<unknown>) {
    const changed = this.changedBy.getOrInsertComputed(flow, () => new Set());
    for (const { owner, object } of cells.filter(hasChanged)) {
      if (object) this.changed.set(object, owner[0]);
      changed.add(owner[0]);
    }
    return { changed, assigned: [...written].flatMap((object) => this.changed.get(object as object) ?? []) };
  }
}
