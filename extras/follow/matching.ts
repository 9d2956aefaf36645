/** Matches values against partial descriptions. */
import { isObject, sameValue, type Value } from "../internal.ts";

/** A field whose value differs between the log and the model. */
export interface Difference {
  readonly path: string;
  readonly logged: Value;
  readonly model: Value;
}

type Fields = Readonly<Record<string, unknown>>;

/** Whether a description is compared field by field. Arrays, Maps, Sets and bytes are compared as a whole. */
export function isPartial(description: unknown): description is Fields {
  return (
    isObject(description) &&
    !(description instanceof Map || description instanceof Set || ArrayBuffer.isView(description))
  );
}

/** Compiles a partial description into a predicate, since the same description is matched against many events. */
export function matcherOf(description: unknown): (value: unknown) => boolean {
  if (description === undefined) return () => true;
  if (typeof description !== "object" || description === null) return (value) => value === description;
  if (!isPartial(description)) return (value) => typeof value === "object" && sameValue(description, value);
  const fields = Object.keys(description).map((name) => ({ name, test: matcherOf(description[name]) }));
  return (value) => {
    if (typeof value !== "object" || value === null) return false;
    for (const { name, test } of fields) if (!test((value as Fields)[name])) return false;
    return true;
  };
}

export const matches = (description: unknown, value: unknown): boolean => matcherOf(description)(value);

/** Returns the fields of a value that differ from its partial description. */
export function* differences(description: unknown, value: unknown, path = ""): Generator<Difference> {
  if (!isPartial(description) || typeof value !== "object" || value === null) {
    if (!matches(description, value)) yield { path, logged: description, model: value };
    return;
  }
  for (const [name, part] of Object.entries(description))
    yield* differences(part, (value as Fields)[name], path === "" ? name : `${path}.${name}`);
}
