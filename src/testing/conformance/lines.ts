/**
 * Encodes and decodes the JSON lines that a conformance test exchanges with a child process (child-process.ts). What
 * the process saves is kept as the JSON text that it wrote, because parsing would round 64-bit numbers, turn 1.0 into
 * 1, and reorder numeric keys.
 */
import { toPrintable } from "../../base/printable.ts";
import { decodeJson, toJson } from "../../modelling/trace/encoding.ts";
import { requireLimitedNesting } from "../../modelling/trace/stored-json.ts";
import { isObject } from "../../modelling/values/value.ts";
import { type HostInput, type HostOutput, Misbehaviour } from "./host.ts";

const FIELDS = ["sent", "state", "save"];

export const quote = (text: string): string => `"${toPrintable(text.trim(), 200)}"`;

export function formatInputLine(input: HostInput): string {
  if (input.kind !== "start" || input.saved === undefined) return toJson(input);
  const { saved, ...others } = input;
  // `saved` is JSON text already, so it is spliced in before the closing brace.
  return `${toJson(others).slice(0, -1)},"saved":${saved}}`;
}

/** Parses an answer. An unknown field is rejected, since the contents of a misspelt one would go unchecked. */
export function parseOutputLine(line: string): HostOutput {
  const createError = (problem: string) => new Misbehaviour(`the process printed ${quote(line)}, which ${problem}`);
  requireLimitedNesting(line, createError);
  let answer: unknown;
  try {
    answer = decodeAnswer(line);
  } catch {
    throw createError("is not JSON; an answer is one line, and logs go to stderr");
  }
  if (!isObject(answer) || !Array.isArray(answer.sent)) throw createError("is not an object with the array `sent`");
  const unknown = Object.keys(answer).find((field) => !FIELDS.includes(field));
  if (unknown !== undefined) throw createError(`has the field ${unknown}, and not only ${FIELDS.join(", ")}`);
  if (!answer.sent.every((each) => isObject(each) && typeof each.to === "string" && isObject(each.message)))
    throw createError("has something in `sent` without `to` and `message`");
  return answer as unknown as HostOutput;
}

function decodeAnswer(line: string): unknown {
  // Trimming also removes a byte order mark.
  const json: unknown = JSON.parse(line.trim());
  if (!isObject(json)) return json;
  const answer = { ...json };
  // Go writes a nil slice as null.
  if (answer.sent === null) answer.sent = [];
  if ("save" in answer) answer.save = extractFieldSources(line).get("save");
  return decodeJson(answer);
}

/** Returns the source text of each field of a valid JSON object. `JSON.parse` provides it only for primitives. */
function extractFieldSources(json: string): Map<string, string> {
  const sources = new Map<string, string>();
  // The offsets of the current field and of its colon, and how deep the scan is within its value.
  let start = json.indexOf("{") + 1;
  let colon = 0;
  let depth = 0;
  for (let at = start; at < json.length; at++) {
    const character = json[at];
    if (character === '"') at = findClosingQuote(json, at);
    else if (depth === 0 && character === ":") colon = at;
    else if (depth === 0 && (character === "," || character === "}")) {
      sources.set(JSON.parse(json.slice(start, colon)), json.slice(colon + 1, at).trim());
      start = at + 1;
    } else if (character === "{" || character === "[") depth++;
    else if (character === "}" || character === "]") depth--;
  }
  return sources;
}

function findClosingQuote(json: string, opening: number): number {
  let at = opening + 1;
  while (json[at] !== '"') at += json[at] === "\\" ? 2 : 1;
  return at;
}
