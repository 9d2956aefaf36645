/** Sanitises strings from models so that they are safe to print. */

/**
 * Matches control characters, invisible and bidirectional formatting characters, lone surrogates, private-use
 * characters, line and paragraph separators, and the combining marks that follow three others.
 */
const UNPRINTABLE = /[\p{Cc}\p{Cf}\p{Cs}\p{Co}\p{Zl}\p{Zp}]|(?<=\p{M}{3})\p{M}+/gu;
const ESCAPES: Readonly<Record<string, string>> = { "\n": "\\n", "\r": "\\r", "\t": "\\t" };

/** Escapes unprintable characters and truncates the result to `limit` characters. */
export function toPrintable(text: string, limit = 400): string {
  const start = text.slice(0, limit + 1);
  const safe = start.replace(UNPRINTABLE, (match) => ESCAPES[match] ?? `\\u{${match.codePointAt(0)?.toString(16)}}`);
  return safe.length <= limit ? safe : truncate(safe, limit - 1);
}

/**
 * Cuts a string after at most `length` characters and adds an ellipsis. It drops a number that the cut would split,
 * since a part of a number would read as another number.
 */
export function truncate(text: string, length: number): string {
  const start = text.slice(0, length).replace(/\p{Cs}$/u, "");
  const continuesWithDigit = /^[.,]?\d/.test(text.slice(length));
  return `${continuesWithDigit ? start.replace(/-?\d[\d.,]{0,30}$/, "") : start}…`;
}

/** Like `toPrintable`, without a limit. */
export const escapeText = (text: string): string => toPrintable(text, Number.POSITIVE_INFINITY);

/** Declared here because the browser code imports types that lead to this file, and lacks Node's typings. */
declare const process: { readonly env: Partial<Record<string, string>> };

/**
 * The runner of GitHub Actions interprets `::error::…` at the start of a line (after any spaces) and `##[error]…`
 * anywhere as workflow commands. This escapes them there, in a way that is also valid JSON.
 */
export function escapeWorkflowCommands(text: string, env = process.env): string {
  if (env.GITHUB_ACTIONS !== "true") return text;
  return text.replace(/^([^\S\n]*):(?=:)/gm, "$1\\u003a").replaceAll("##[", "##\\u005b");
}
