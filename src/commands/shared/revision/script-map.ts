/**
 * Relates the offsets in a script, as V8 has compiled it, to the lines of the user's files. coverage.ts uses this to
 * turn V8's ranges into lines. A token is the start of a word, an opening bracket or a quote, with its source line.
 */
import { readFileSync } from "node:fs";
import { createSourceMapper, isUserCode } from "../../../base/site.ts";

export interface ScriptToken {
  readonly offset: number;
  /** An absolute path. */
  readonly file: string;
  readonly line: number;
}

export const isCommentOrBlank = (line: string): boolean =>
  /^\s*(?:$|\/\/|\/\*(?!.*\*\/\s*\S)|\*(?:\s|\/|$))/.test(line);

export const readSourceLines = (file: string): string[] => readFileSync(file, "utf8").split(/\r?\n/);

/** Returns the tokens that come from the user's files, in order. The helpers that a compiler adds have none. */
export function tokeniseScript(path: string, code: string): ScriptToken[] {
  const { findOrigin, isMapped } = createSourceMapper(path, code);
  const tokens: ScriptToken[] = [];
  let start = 0;
  for (const [at, text] of code.split("\n").entries()) {
    // Comment lines are skipped only without a source map. A map has no tokens in comments anyway, and a line that
    // looks like a comment may hold the end of a licence followed by a whole minified module.
    const isSkipped = !isMapped && isCommentOrBlank(text);
    for (const { index } of isSkipped ? [] : text.matchAll(/[\w$]+|[(["'`]/g)) {
      const origin = findOrigin(at + 1, index + 1);
      if (origin !== undefined) tokens.push({ offset: start + index, ...origin });
    }
    start += text.length + 1;
  }
  const authored = new Set([...new Set(tokens.map(({ file }) => file))].filter(isUserCode));
  return tokens.filter(({ file }) => authored.has(file));
}

/**
 * Returns the name of the function between two offsets, if esbuild has wrapped it as in `__name(() => …, "onVote")`. V8
 * itself infers no name for such a function.
 */
export function findWrapperName(code: string, start: number, end: number): string | undefined {
  return code.endsWith("__name(", start) ? /^,\s*"([^"]+)"\)/.exec(code.slice(end, end + 200))?.[1] : undefined;
}
