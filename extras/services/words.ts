/** Rejects the words that a component does not know. `synod check` does not check types, so it would ignore them. */
import { SynodError } from "synod";
import { findNearestName } from "../internal.ts";

/** Throws SYN006. */
export function refuse(sentence: string, hint: string): never {
  throw new SynodError("badDefinition", sentence, { hint });
}

export const isRecord = (value: unknown): value is Readonly<Record<string, unknown>> =>
  typeof value === "object" && value !== null && !Array.isArray(value);

/** Throws SYN006 unless the word is known. The error message starts with `what`, followed by the word. */
export function requireKnown(what: string, word: unknown, known: readonly string[]): void {
  if (known.includes(word as string)) return;
  refuse(`${what} ${JSON.stringify(word)}`, suggestionFor(String(word), known));
}

/** Throws SYN006 unless `options` is an object that has only known fields. */
export function requireOptions(what: string, options: unknown, known: readonly string[]): void {
  if (!isRecord(options)) refuse(`the options of ${what} are not an object`, suggestionFor("", known));
  for (const name of Object.keys(options)) requireKnown(`${what} has the unknown option`, name, known);
}

const plain = (word: string) => word.toLowerCase().replaceAll(/[\s_-]/g, "");

/** Returns a hint that names the word that was probably meant, or else all known words. */
export function suggestionFor(word: string, known: readonly string[]): string {
  // The default distance would match any short word, such as an operator.
  const meant =
    known.find((each) => plain(each) === plain(word)) ?? findNearestName(word, known, Math.min(2, word.length - 2));
  if (meant !== undefined) return `Did you mean "${meant}"?`;
  return `Use ${known.length === 1 ? "" : "one of "}${known.map((each) => `"${each}"`).join(", ")}.`;
}

/**
 * Returns a known word that differs only in case, in its separators, or by one typo. This is stricter than a hint,
 * because the word may be correct, as `updated_at` is beside `created_at`.
 */
export function nearMiss(word: string, known: readonly string[]): string | undefined {
  const given = plain(word);
  const sortedLetters = (text: string) => [...text].sort().join("");
  const digitsOf = (text: string) => text.replaceAll(/\D/g, "");
  return known.find((each) => {
    const other = plain(each);
    if (other === given) return true;
    // Short names and numbered names, such as `to` or `line2`, often differ by one character on purpose.
    if (Math.max(given.length, other.length) < 4 || digitsOf(given) !== digitsOf(other)) return false;
    const isTransposed = sortedLetters(given) === sortedLetters(other);
    return findNearestName(given, [other], isTransposed ? 2 : 1) !== undefined;
  });
}
