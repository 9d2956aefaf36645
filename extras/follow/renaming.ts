/** Permutes node names in values and in the states of an actor system. */
import { type Component, freeze, type Inbox, mapParts, type StateVector, type Value } from "../internal.ts";
import { isPartial } from "./matching.ts";

/** Maps a node name to its new name, and returns any other string unchanged. */
export type Renaming = (name: string) => string;

/** Returns the renaming that maps each name in `from` to the name at the same index in `to`. */
export function renaming(from: readonly string[], to: readonly string[]): Renaming {
  const names = new Map(from.map((name, index) => [name, to[index]]));
  return (name) => names.get(name) ?? name;
}

/** Renames all strings in a value, including object keys. */
export function renamed<T extends Value>(value: T, rename: Renaming): T {
  if (typeof value === "string") return rename(value) as T;
  if (typeof value !== "object" || value === null) return value;
  if (!isPartial(value)) return mapParts(value, (part) => renamed(part, rename)) as T;
  return Object.fromEntries(Object.entries(value).map(([key, part]) => [rename(key), renamed(part, rename)])) as T;
}

/** Returns the subset of `names` that occurs in a value, in order of first occurrence. */
export function namesIn(value: Value, names: readonly string[]): string[] {
  const found = new Set<string>();
  renamed(value, (text) => {
    if (names.includes(text)) found.add(text);
    return text;
  });
  return [...found];
}

/** Applies a renaming to a state, moving each node's local state and inbox to its new name. */
export function renamedState(components: readonly Component[], values: StateVector, rename: Renaming): StateVector {
  const state = [...values];
  for (const [at, { name, inboxOf, withMessage }] of components.entries()) {
    const value = freeze(renamed(values[at], rename), true);
    if (inboxOf === undefined || withMessage === undefined) {
      state[components.findIndex((other) => other.name === rename(name))] = value;
      continue;
    }
    // Rebuild the inbox, because its sort order depends on the names.
    const inbox = (value as Inbox).reduce<Inbox>((sorted, envelope) => withMessage(sorted, envelope), []);
    state[components.findIndex((other) => other.inboxOf === rename(inboxOf))] = inbox;
  }
  return state;
}
