/** Shortens the text of values without changing what the rest says. A number is shown whole or not at all. */
import { count, plural } from "./numbers.ts";

/** A pair of brackets, with the comma-separated items between them. */
interface Group {
  readonly start: number;
  readonly end: number;
  readonly items: readonly string[];
}

/** Brackets with so few characters in them stay as they are. */
const SHORT = 10;
/** The most items that a shortened collection keeps. */
const MOST_ITEMS = 8;
/** No line has room for more groups than this, so later ones are not worth shortening. */
const MOST_GROUPS = 12;

/** Yields a text, and then ever shorter versions of it. They shorten its collections and objects, the longest first. */
export function* shorterForms(text: string): Generator<string> {
  const groups = groupsIn(text)
    .slice(0, MOST_GROUPS)
    .map((group) => ({ ...group, forms: formsOf(text, group) }));
  const lengthOf = ({ forms: [form = ""] }: (typeof groups)[number]) => form.length;
  for (;;) {
    yield groups.reduceRight((rest, { start, end, forms }) => rest.slice(0, start) + forms[0] + rest.slice(end), text);
    const [longest] = groups.filter(({ forms }) => forms.length > 1).sort((a, b) => lengthOf(b) - lengthOf(a));
    if (longest === undefined) return;
    longest.forms.shift();
  }
}

/** Returns the longest of the shorter forms that fits, if any does. */
export function formThatFits(text: string, fits: (form: string) => boolean): string | undefined {
  for (const form of shorterForms(text)) if (fits(form)) return form;
  return undefined;
}

/** Returns the longest form that fits. If none does, the shortest one loses its last fields, or else its last words. */
export function shortened(text: string, fits: (form: string) => boolean): string {
  return formThatFits(text, fits) ?? withoutEnd([...shorterForms(text)].at(-1) ?? text, fits);
}

/** The places at which a text may end: after a field, before a word, and anywhere but in a number. */
const ENDS = [/(?<=[,;] )/g, /(?<=[^:→] )(?!-?\d|→)/g, /(?<![\d.,-])/gu];

export function withoutEnd(text: string, fits: (form: string) => boolean): string {
  if (fits(text)) return text;
  for (const ends of ENDS) {
    let best: string | undefined;
    for (const { index } of text.matchAll(ends)) {
      const form = `${text.slice(0, index)}…`;
      if (!fits(form)) break;
      best = form;
    }
    if (best !== undefined) return best;
  }
  return "…";
}

function formsOf(text: string, { start, end, items }: Group): string[] {
  const whole = text.slice(start, end);
  const [open, close] = [whole[0], whole.at(-1)];
  const withFirst = (kept: number) => {
    const rest =
      open === "(" ? "…" : kept === 0 ? plural(items.length, "item") : `… ${count(items.length - kept)} more`;
    return `${open}${[...items.slice(0, kept), rest].join(", ")}${close}`;
  };
  const forms = Array.from({ length: Math.min(items.length, MOST_ITEMS + 1) }, (_, kept) => withFirst(kept));
  return [whole, ...forms.reverse().filter(({ length }) => length < whole.length)];
}

/** Returns the outermost groups. Brackets that directly follow a name are an index, as in `votes[0]`. */
function groupsIn(text: string): Group[] {
  const groups: Group[] = [];
  let depth = 0;
  let cuts: number[] = [];
  for (const { 0: sign, index } of text.matchAll(/[[({})\]]|, /g)) {
    if ("[({".includes(sign)) {
      if (depth++ === 0) cuts = [index];
    } else if (sign === ", ") {
      if (depth === 1) cuts.push(index);
    } else if (depth > 0 && --depth === 0) {
      const [start = 0] = cuts;
      const items = cuts.map((cut, at) => text.slice(cut + 1, cuts[at + 1] ?? index).trim());
      if (index - start > SHORT && (text[start - 1] ?? " ") === " ") groups.push({ start, end: index + 1, items });
    }
  }
  return groups;
}
