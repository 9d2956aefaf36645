/** Describes the changed lines that never ran in a command that has passed. */
import { pluralise, sum } from "../base/numbers.ts";
import { formatLineRange } from "../job/result/code.ts";
import { narrowLayout, type TextLayout, toPrintable, wrapIndented, wrapUnindented } from "./parts/layout.ts";
import type { UnexecutedChange } from "./run.ts";

export const UNEXECUTED_ADVICE = "To reach that code, raise a size, lower a limit or add a configuration.";

export function describeUnexecuted(changes: readonly UnexecutedChange[], maxPlaces: number): string {
  const count = (some: typeof changes) => sum(some.map(({ line, endLine }) => endLine - line + 1));
  const places = changes.slice(0, maxPlaces).map((each) => toPrintable(formatLineRange(each, each.endLine)));
  const more = changes.length > maxPlaces ? ` and ${count(changes.slice(maxPlaces))} more` : "";
  return `${pluralise(count(changes), "changed line")} never ran: ${places.join(", ")}${more}`;
}

export function renderUnexecuted(changes: readonly UnexecutedChange[], layout: TextLayout): string {
  const { width, style, verbose } = narrowLayout(layout);
  const text = describeUnexecuted(changes, verbose ? changes.length : 8);
  return [...wrapUnindented([text], width, style.yellow), ...wrapIndented([UNEXECUTED_ADVICE], width)].join("\n");
}
