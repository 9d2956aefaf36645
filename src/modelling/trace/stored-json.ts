/** Keeps the JSON of traces and shard files within the same limits, whether it is written or read. */

import { FILE_TOO_DEEP, FILE_TOO_LONG, MAX_FILE_NESTING } from "../../base/limits.ts";
import { SynodError } from "../../errors.ts";

/** Indentation would be most of a large file. Its size grows with the product of the length and the nesting. */
const MAX_INDENTATION = 2 ** 24;

/**
 * Returns the contents of a file for the JSON that `serialise` returns, indented unless it is large. Throws SYN015 if
 * it exceeds a limit, so that no file is written that cannot be read.
 */
export function formatStoredJson(path: string, serialise: () => string): string {
  const createError = (problem: string) => new SynodError("tooLarge", `${path} is not written: ${problem}`);
  try {
    const text = serialise();
    const nesting = measureNesting(text);
    if (nesting > MAX_FILE_NESTING) throw createError(FILE_TOO_DEEP);
    return `${text.length * nesting > MAX_INDENTATION ? text : JSON.stringify(JSON.parse(text), null, 2)}\n`;
  } catch (failure) {
    if (!(failure instanceof RangeError)) throw failure;
    throw createError(failure.message.includes("string length") ? FILE_TOO_LONG : "it is nested too deeply");
  }
}

/** Throws the error that `createError` creates if JSON is nested too deeply. Call it before parsing. */
export function requireLimitedNesting(json: string, createError: (problem: string) => Error): void {
  if (measureNesting(json) > MAX_FILE_NESTING) throw createError(FILE_TOO_DEEP);
}

/** Returns how deeply the arrays and objects of JSON are nested, without building them. Stops beyond the limit. */
function measureNesting(json: string): number {
  let [depth, deepest, isInString] = [0, 0, false];
  for (let at = 0; at < json.length && depth <= MAX_FILE_NESTING; at++) {
    const character = json[at];
    if (character === '"') isInString = !isInString;
    else if (character === "\\") at++;
    else if (isInString) continue;
    else if (character === "[" || character === "{") deepest = Math.max(deepest, ++depth);
    else if (character === "]" || character === "}") depth--;
  }
  return deepest;
}
