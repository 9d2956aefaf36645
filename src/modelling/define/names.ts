/** Checks that names in definitions exist and are unique. Otherwise a typo could silently disable a step. */
import { closest, distance } from "fastest-levenshtein";
import { createDefinitionError } from "../../errors.ts";

/** Throws SYN006 for an unknown name. The error message starts with `what`, followed by the name. */
export function requireKnown(what: string, name: string, known: readonly string[]): void {
  if (known.includes(name)) return;
  throw createDefinitionError(`${what} ${name}, which does not exist`, suggestName(name, known));
}

/** Returns the first duplicate name, if any. */
export function findDuplicateName(names: readonly string[]): string | undefined {
  return names.find((name, at) => names.indexOf(name) !== at);
}

/** The maximum number of names listed in a hint. */
const MAX_LISTED = 8;

/** Returns a hint for an unknown name, which either suggests a close match or lists the known names. */
export function suggestName(name: string, known: readonly string[]): string {
  if (known.length === 0) return "There are none.";
  const intended = findNearestName(name, known);
  if (intended !== undefined) return `Did you mean ${intended}?`;
  const more = known.length > MAX_LISTED ? ` and ${known.length - MAX_LISTED} more` : "";
  return `There ${known.length === 1 ? "is" : "are"} ${known.slice(0, MAX_LISTED).join(", ")}${more}.`;
}

/** Returns the closest known name, if it is similar enough to be what the user meant. */
export function findNearestName(
  name: string,
  known: readonly string[],
  maxDistance = Math.max(2, name.length / 3),
): string | undefined {
  if (known.length === 0) return undefined;
  const found = closest(name, [...known]);
  return distance(name, found) <= maxDistance ? found : undefined;
}

/** Returns a "did you mean" suffix for an unknown name, or an empty string if there is no close match. */
export function formatDidYouMean(name: string, known: readonly string[]): string {
  const intended = findNearestName(name, known);
  return intended === undefined ? "" : ` (did you mean ${intended}?)`;
}
