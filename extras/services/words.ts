/** Rejects the words that a component does not know. `synod check` does not check types, so it would ignore them. */
import { SynodError } from "synod";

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

/** Returns a hint that names the word that was probably meant, or else all known words. */
export function suggestionFor(word: string, known: readonly string[]): string {
  const meant = nearMiss(word, known);
  if (meant !== undefined) return `Did you mean "${meant}"?`;
  return `Use ${known.length === 1 ? "" : "one of "}${known.map((each) => `"${each}"`).join(", ")}.`;
}

/** Returns a known word that differs only in case, in its separators, or by one slip in its letters. */
export function nearMiss(word: string, known: readonly string[]): string | undefined {
  const plain = (text: string) => text.toLowerCase().replaceAll(/[\s_-]/g, "");
  return known.find((each) => plain(each) === plain(word) || isOneSlip(plain(each), plain(word)));
}

/** Short names and numbered names, such as `to` or `line2`, often differ by one character on purpose. */
function isOneSlip(a: string, b: string): boolean {
  const at = [...`${a} `].findIndex((letter, place) => letter !== b[place]);
  if (Math.max(a.length, b.length) < 4 || /\d/.test(a.charAt(at) + b.charAt(at))) return false;
  const agreeAfter = (inA: number, inB: number) => a.slice(at + inA) === b.slice(at + inB);
  const isSwapped = a[at] === b[at + 1] && a[at + 1] === b[at] && agreeAfter(2, 2);
  return agreeAfter(1, 1) || agreeAfter(1, 0) || agreeAfter(0, 1) || isSwapped;
}
