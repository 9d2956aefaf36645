/**
 * A stored state merges the equal members of a Set and the equal keys of a Map, and drops undefined fields. An observer
 * may rely on that. Most have no such parts, so their values are kept as they are.
 */
import type { Value } from "../../values/value.ts";
import { ValueInterner } from "../../walk/value-interner.ts";

type Fields = Readonly<Record<string, Value>>;

/** The limit on the interned values in bytes. */
const MAX_BYTES = 10e6;

export class ObservedValues {
  /** The number of values that had to be interned. */
  interned = 0;
  private interner = new ValueInterner([]);

  /** Returns an observer's new value in its stored form, given its last one. */
  stored(value: Value, old: Value): Value {
    if (isStored(value, old)) return value;
    if (this.interner.bytes > MAX_BYTES) this.interner = new ValueInterner([]);
    this.interned++;
    return this.interner.of(value).value;
  }
}

const isComposite = (value: Value): value is object => typeof value === "object" && value !== null;

/** Skips the parts that the value shares with the old one. */
function isStored(value: Value, old: Value): boolean {
  if (value === old || !isComposite(value)) return true;
  if (Array.isArray(value)) return value.every((item, at) => isStored(item, Array.isArray(old) ? old[at] : undefined));
  if (value instanceof Set) {
    for (const member of value) if (isComposite(member)) return false;
  } else if (value instanceof Map) {
    for (const [key, item] of value)
      if (isComposite(key) || (isComposite(item) && !isStored(item, old instanceof Map && old.get(key)))) return false;
  } else
    for (const name in value) {
      const field = (value as Fields)[name];
      if (field === undefined || !isStored(field, (old as Fields | undefined)?.[name])) return false;
    }
  return true;
}
