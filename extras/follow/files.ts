/** Trace validation for log files. Lines are parsed with the definition's `parse`, or as JSON. */

import {
  callUserCode,
  formatCount,
  MAX_PARTS,
  parseJson,
  pluralise,
  requireKind,
  SynodError,
  sum,
} from "../internal.ts";
import { errorAt, type LogDefinition, validateDefinition } from "./definition.ts";
import { followLogs } from "./follow.ts";
import { type FollowOptions, Limits, REASONS } from "./limits.ts";
import { type Log, placeText } from "./lines.ts";
import { fileInput, type Input, readText, textLines } from "./read.ts";
import type { Followed, Source } from "./result.ts";

/**
 * Validates log files against the model as a single run. Lines are ordered only within each file, and files may be
 * gzipped. Throws SYN024 if a file cannot be read, and SYN025 if a limit is reached while reading.
 */
export async function followFiles<State, Line>(
  definition: LogDefinition<State, Line>,
  paths: readonly string[],
  options: FollowOptions = {},
): Promise<Followed> {
  requireKind("followFiles: paths", paths, "a list");
  const inputs = paths.map((path) => fileInput(path, path));
  return await followInputs(definition, inputs, options);
}

export async function followInputs<State, Line>(
  definition: LogDefinition<State, Line>,
  inputs: readonly Input[],
  options: FollowOptions,
): Promise<Followed> {
  validateDefinition(definition);
  const limits = new Limits(options);
  const logs: ParsedLog<Line>[] = [];
  for (const input of inputs) logs.push(await parseLog(definition, input, limits));
  const found = followLogs(definition, logs, limits, inputs.map(({ name }) => name).join(", ") || "no file");
  const skipped = (found.skipped ?? 0) + sum(logs.map((log) => log.skipped));
  const files = (found.files ?? []).map((each, at) => ({ ...each, skipped: each.skipped + (logs[at]?.skipped ?? 0) }));
  const warnings = [...logs.flatMap((log) => log.warnings), ...(found.warnings ?? [])];
  const result = { ...found, skipped, files, warnings };
  const empty = logs.find(({ lines }) => lines.length === 0);
  if (found.verdict === "explained" && empty !== undefined)
    return { ...result, verdict: "gave up", reason: `${empty.file} has no line to validate` };
  const failed = found.verdict === "not explained" ? found.unexplained : found.violation?.at;
  if (failed === undefined || logs[failed.log ?? 0]?.unterminated !== failed.line) return result;
  const reason = `${placeText(failed)} fails, but it has no line break and may be incomplete`;
  return { ...result, verdict: "gave up", reason };
}

interface ParsedLog<Line> extends Log<Line> {
  readonly skipped: number;
  readonly warnings: readonly string[];
  /** The index of the last line, if it was parsed but may have been truncated. */
  readonly unterminated: number | undefined;
}

async function parseLog<State, Line>(
  definition: LogDefinition<State, Line>,
  input: Input,
  limits: Limits,
): Promise<ParsedLog<Line>> {
  const { name: file } = input;
  const lines: Line[] = [];
  const numbers: number[] = [];
  const warnings: string[] = [];
  let skipped = 0;
  let unterminated: number | undefined;
  const requireLimits = () => {
    const limit = limits.exceeded();
    if (limit !== undefined)
      throw new SynodError("undecided", `${REASONS[limit]} while reading ${file}, so no line was checked`);
    limits.progress("reading", lines.length);
  };
  const pieces = await readText(input, requireLimits);
  for (const { text, line, isTerminated } of textLines(pieces)) {
    requireLimits();
    if (text.trim() === "") continue;
    if (definition.parse === undefined && hasTooManyObjects(text))
      throw new SynodError(
        "cannotRead",
        `line ${line} of ${file} has more than the limit of ${formatCount(MAX_PARTS)} objects and arrays`,
      );
    let value: Line | undefined;
    try {
      value = parseLine(definition, { file, line, text });
    } catch (thrown) {
      if (isTerminated || !isSyntaxFailure(thrown, definition, text)) throw thrown;
      warnings.push(`line ${line} of ${file} is incomplete and was skipped`);
    }
    if (value === undefined) {
      skipped++;
      continue;
    }
    if (!isTerminated && definition.parse !== undefined && !text.endsWith("}")) unterminated = lines.length;
    lines.push(value);
    numbers.push(line);
  }
  if (lines.length === 0 && skipped > 0) warnings.push(`parsing skipped all ${pluralise(skipped, "line")} of ${file}`);
  else if (lines.length === 0) warnings.push(`${file} is empty`);
  const sourceOf = (index: number): Source => {
    const line = numbers[index] ?? 0;
    for (const each of textLines(pieces)) if (each.line === line) return { file, line, text: each.text };
    return { file, line, text: "" };
  };
  return { lines, file, sourceOf, skipped, warnings, unterminated };
}

/** `JSON.parse` cannot be interrupted, and a line that consists of brackets would take it minutes and gigabytes. */
function hasTooManyObjects(json: string): boolean {
  if (json.length <= MAX_PARTS) return false;
  let count = 0;
  let isInString = false;
  for (let at = 0; at < json.length && count <= MAX_PARTS; at++) {
    const character = json[at];
    if (character === "\\") at++;
    else if (character === '"') isInString = !isInString;
    else if (!isInString && (character === "[" || character === "{")) count++;
  }
  return count > MAX_PARTS;
}

/** Returns whether a parse failure could have been caused by a truncated line. */
function isSyntaxFailure(thrown: unknown, { parse }: { readonly parse?: unknown }, text: string): boolean {
  return parse === undefined ? /^\s*[[{"]/.test(text) : thrown instanceof SynodError && thrown.kind !== "badReturn";
}

/** Returns undefined if the line should be skipped. */
function parseLine<State, Line>(definition: LogDefinition<State, Line>, { file, line, text }: Source) {
  if (definition.parse === undefined) {
    const hint = "A log must have one JSON value per line. To read or skip other lines, add parse(text) to defineLog.";
    const refusal = (reason: string) =>
      new SynodError("cannotRead", `line ${line} of ${file} is not JSON: ${reason}`, { hint });
    return parseJson(text, refusal) as Line;
  }
  try {
    const value = callUserCode("parse", () => definition.parse?.(text, { file, line }));
    if (typeof value !== "boolean") return value ?? undefined;
    throw new SynodError("badReturn", `parse returns ${value}, not a line`, {
      hint: "Return the data of the line, or undefined to skip it.",
    });
  } catch (thrown) {
    throw errorAt(`line ${line} of ${file}`, thrown);
  }
}
