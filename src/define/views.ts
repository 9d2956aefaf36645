/**
 * Views that properties share: most of the cost of a small property is otherwise the construction of its view. Records
 * in them are read field by field, so that a property depends on the fields that it reads.
 */

import { types } from "node:util";
import { SynodError } from "../errors.ts";
import { memoised } from "./memo.ts";
import { freeze } from "./purity/freeze.ts";
import { PRINTED, printedAsRead } from "./shown.ts";
import type { Projection, Read } from "./system.ts";
import { pathFrom, shapeOf, type Value } from "./value.ts";

let isConstructing = false;

/**
 * Returns a function for `over` that constructs a view once for all properties. The view must consist of getters: a
 * value that is read during the construction would never change, and throws SYN006. Two views are kept, since a
 * property of steps reads two states in turn.
 */
export function sharedBy<State extends object, View>(view: (state: State) => View): (state: State) => View {
  let last: { readonly state: State; readonly view: View } | undefined;
  let former: typeof last;
  return (state) => {
    if (last?.state === state) return last.view;
    const found = former?.state === state ? former : { state, view: constructed(view, state) };
    former = last;
    last = found;
    return found.view;
  };
}

function constructed<State, View>(view: (state: State) => View, state: State): View {
  // A view may construct another one.
  const wasConstructing = isConstructing;
  isConstructing = true;
  try {
    return frozen(view(state));
  } finally {
    isConstructing = wasConstructing;
  }
}

/** Throws SYN006 during the construction of a view. Must be called for every read of a property. */
export function requireNoViewInTheMaking(): void {
  if (!isConstructing) return;
  throw new SynodError("badDefinition", "the view in `sharedBy` reads the state eagerly", {
    hint: "Define all fields of the view as getters, in members of lists too.",
  });
}

/** By name, the projections from a record to its fields. */
const fields = new Map<string, Projection>();

function projectionTo(field: string): Projection {
  const of = (value: Value) => (value as Record<string, Value>)[field];
  return { name: `local state.${field}`, field, of };
}

/** Returns a proxy for a component that is a record. It reads single fields, and the whole record only to list them. */
export function trackedRecord(read: Read, component: number): object {
  const all = () => read(component) as object;
  const isField = (name: string | symbol) => typeof name === "string" && !(name in Object.prototype);
  return new Proxy(
    { [PRINTED]: all },
    {
      get: (_, name) =>
        isField(name) ? read(component, memoised(fields, name as string, projectionTo)) : Reflect.get(all(), name),
      has: (_, name) => Reflect.has(all(), name),
      ownKeys: () => Reflect.ownKeys(all()),
      getOwnPropertyDescriptor: (_, name) =>
        Object.hasOwn(all(), name)
          ? { value: Reflect.get(all(), name), enumerable: true, configurable: true, writable: false }
          : undefined,
      set: () => false,
      deleteProperty: () => false,
    },
  );
}

export function isRecord(value: Value): value is Readonly<Record<string, Value>> {
  return typeof value === "object" && value !== null && shapeOf(value, pathFrom("value")) === "object";
}

/**
 * Freezes a view, so that a property cannot change it for others. Results of getters are not frozen: to read them here
 * would make the property depend on them.
 */
export function frozen<View>(view: View): View {
  // Proxies of records refuse changes, and reading them is recorded.
  if (typeof view !== "object" || view === null || types.isProxy(view) || Object.isFrozen(view)) return view;
  printedAsRead(view);
  Object.freeze(freeze(view));
  for (const { value } of Object.values(Object.getOwnPropertyDescriptors(view))) frozen(value);
  return view;
}
