/** Parses the values of `--set` and `--draw`. The model validates the names and values later. */

import { createParameterError } from "../../../errors.ts";
import { type Draw, expandDrawValues, HOW_TO_DRAW } from "../../../modelling/define/draws.ts";
import { findDuplicateName } from "../../../modelling/define/names.ts";
import type { ParameterValues } from "../../../modelling/define/parameters.ts";

export const parseSetOption = (given: readonly string[]): ParameterValues =>
  Object.fromEntries(given.map((text) => parseAssignment("--set", text)));

/**
 * Parses `--draw`, which gives parameters random values. Accepts the form that reports print, such as `servers=3..5,7
 * restarts=0,1`.
 */
export function parseDrawOption(given: readonly string[]): Draw {
  const all = given
    .flatMap((text) => text.trim().split(/\s+(?=[\w-]+=)/))
    .map((text) => parseAssignment("--draw", text));
  const repeated = findDuplicateName(all.map(([name]) => name));
  if (repeated !== undefined) throw createParameterError(`--draw is given twice for ${repeated}`);
  return Object.fromEntries(all.map(([name, values]) => [name, parseDrawValues(name, values)]));
}

/** Reads a comma-separated list of values and ranges. */
function parseDrawValues(name: string, text: string): NonNullable<Draw[string]> {
  if (text === "") return [];
  const parseItem = (item: string) => expandDrawValues(name, parseRange(item) ?? [item]);
  return parseRange(text) ?? text.split(",").flatMap((item) => parseItem(item.trim()));
}

function parseRange(text: string) {
  const [, min, max] = /^(-?\d+)\.\.(-?\d+)$/.exec(text) ?? [];
  return min === undefined ? undefined : { min: Number(min), max: Number(max) };
}

function parseAssignment(flag: "--set" | "--draw", text: string): [string, string] {
  const at = text.indexOf("=");
  if (at > 0) return [text.slice(0, at).trim(), text.slice(at + 1).trim()];
  throw createParameterError(
    `${flag} takes name=value, not ${JSON.stringify(text)}`,
    flag === "--draw" ? HOW_TO_DRAW : undefined,
  );
}
