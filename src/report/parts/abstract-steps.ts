/**
 * Describes what a specification allowed at the step that violates a refinement, for the terminal and the page. A
 * refinement (`refines`) requires each step of the model to match an abstract step of the specification.
 */

import { formatCount } from "../../base/numbers.ts";
import type { Evidence } from "../../modelling/define/evidence.ts";
import { isRecord } from "../../modelling/define/views.ts";
import { formatEachField } from "../../modelling/trace/describe.ts";
import type { Value } from "../../modelling/values/value.ts";
import type { PossibleAbstractSteps } from "../page/run-page-data.ts";
import { compact, flowParts, indentHanging, type TextLayout, toPrintable, wrapIndented, wrapText } from "./layout.ts";

/** Returns the possible steps that `refines` lists in its evidence, or undefined for any other evidence. */
export function findAbstractSteps({
  possibleSteps,
  possibleCount,
}: Evidence["details"] = {}): PossibleAbstractSteps | undefined {
  if (!Array.isArray(possibleSteps) || typeof possibleCount !== "number") return undefined;
  const isText = possibleSteps.every((each) => typeof each === "string");
  return isText ? { listed: possibleSteps, count: possibleCount } : undefined;
}

/** Without `--verbose`, the maximum number of steps, and of lines for each step and for the state. */
const MAX_STEPS = 4;
const MAX_STEP_LINES = 2;
const MAX_STATE_LINES = 3;
/** With `--verbose`, the maximum length of a text. */
const MAX_TEXT_LENGTH = 4000;

/** Returns the lines that follow a trace whose last step has the number `step`. */
export function renderAbstractSteps(
  details: Evidence["details"] | undefined,
  step: number,
  layout: TextLayout,
): string[] {
  const possible = findAbstractSteps(details);
  if (possible === undefined) return [];
  const { width, verbose = false } = layout;
  const listed = verbose ? possible.listed : possible.listed.slice(0, MAX_STEPS);
  const omitted = possible.count - listed.length;
  const hint = listed.length < possible.listed.length ? " (see replay --verbose)" : "";
  const steps = listed.flatMap((text) => {
    const lines = wrapText(toPrintable(text, MAX_TEXT_LENGTH), width - 10);
    const shown =
      verbose || lines.length <= MAX_STEP_LINES
        ? lines
        : [...lines.slice(0, MAX_STEP_LINES - 1), `${lines[MAX_STEP_LINES - 1]} …`];
    return indentHanging(shown, 6);
  });
  return [
    "",
    ...renderAbstractState(details?.from, step, layout),
    ...wrapIndented([formatHeading(possible.count)], width),
    ...steps,
    ...compact(omitted > 0 && `      … ${formatCount(omitted)} more${hint}`),
  ];
}

function formatHeading(possible: number): string {
  if (possible === 0) return "the specification allows no change in that state";
  return possible === 1 ? "possible abstract step:" : "possible abstract steps, closest first:";
}

function renderAbstractState(state: Value, step: number, { width, verbose }: TextLayout): string[] {
  if (!isRecord(state)) return [];
  const heading = `abstract state before step ${step}:`;
  const fields = formatEachField(state).map((text) => toPrintable(text, MAX_TEXT_LENGTH));
  const lines = flowParts([`${heading} ${fields[0] ?? ""}`, ...fields.slice(1)], ";", width - 6);
  const shown = verbose || lines.length <= MAX_STATE_LINES ? lines : [`${heading} … (replay --verbose shows it)`];
  return indentHanging(shown, 4);
}
