/** Formats the part in which two values differ, however long they are. The errors in mismatch-errors.ts use it. */
import { toPrintable } from "../../base/printable.ts";
import { excerptAround, findFirstDifference } from "../../base/shorten.ts";
import { formatDistinctly } from "../trace/describe.ts";
import { listChildren } from "../values/parts.ts";
import { sameValue, type Value } from "../values/value.ts";

/** The path at which two values differ, and the shortened text of each value at that path. */
export interface ValueContrast {
  readonly path: string;
  readonly own: string;
  readonly other: string;
}

const MAX_CHARACTERS = 70;

/** Shortens a text to the part around its first difference from another one. */
export function abbreviate(text: string, other = ""): string {
  return toPrintable(excerptAround(text, findFirstDifference(text, other), MAX_CHARACTERS));
}

const contrastTexts = (path: string, own: string, other: string): ValueContrast => ({
  path: toPrintable(path),
  own: abbreviate(own, other),
  other: abbreviate(other, own),
});

/** Returns the children of two values that have the same path. The order does not depend on which value is first. */
function pairChildren(path: string, one: Value, other: Value): (readonly [path: string, own: Value, other: Value])[] {
  const others = new Map(listChildren({ path, value: other }).map((child) => [child.path, child.value]));
  const shared = listChildren({ path, value: one }).filter((child) => others.has(child.path));
  if (!Array.isArray(one)) shared.sort((a, b) => (a.path < b.path ? -1 : 1));
  return shared.map((child) => [child.path, child.value, others.get(child.path)]);
}

/** Returns where two unequal values differ. It descends into them for as long as they are too long to show. */
export function contrastValues(path: string, one: Value, other: Value): ValueContrast {
  const texts = formatDistinctly(one, other);
  const isLong = texts.some(({ length }) => length > MAX_CHARACTERS);
  const inner = isLong ? pairChildren(path, one, other).find(([, a, b]) => !sameValue(a, b)) : undefined;
  return inner === undefined ? contrastTexts(path, ...texts) : contrastValues(...inner);
}
