/**
 * Lists the long strings that each step of a trace shows, each with a focus: the position that a report keeps visible
 * when it has to shorten the string.
 */
import { escapeText } from "../../base/printable.ts";
import { findFirstDifference, mayBeShortened, type StringInText } from "../../base/shorten.ts";
import { walkDescendants } from "../values/parts.ts";
import type { Value } from "../values/value.ts";
import type { ReplayedStep } from "./replay.ts";

/** The limits on the strings of a step, and on the others with which a string is compared. */
const MAX_STRINGS = 50;
const MAX_COMPARED_STRINGS = 200;

function collectLongStrings(value: Value): string[] {
  const found = new Set<string>();
  for (const { value: part } of walkDescendants({ path: "", value })) {
    if (typeof part !== "string" || !mayBeShortened(part)) continue;
    found.add(escapeText(part));
    if (found.size === MAX_STRINGS) break;
  }
  return [...found];
}

/**
 * Returns a function that lists the long strings of a step. If the step stores a string in place of another, the focus
 * is their first difference. Otherwise it is the first difference from the most similar string in the run.
 */
export function createLongStringLookup(steps: readonly ReplayedStep[]): (step: ReplayedStep) => StringInText[] {
  const stringsByStep = new Map(
    steps.map((step) => [
      step,
      collectLongStrings([step.shown, step.changes.map(({ after }) => after), step.recorded]),
    ]),
  );
  const all = [...new Set([...stringsByStep.values()].flat())].slice(-MAX_COMPARED_STRINGS);
  return (step) =>
    (stringsByStep.get(step) ?? []).map((text) => {
      const { before } =
        step.changes.find(({ after }) => typeof after === "string" && escapeText(after) === text) ?? {};
      const others = (typeof before === "string" ? [escapeText(before)] : all).filter((other) => other !== text);
      return { text, focus: Math.max(0, ...others.map((other) => findFirstDifference(text, other))) };
    });
}
