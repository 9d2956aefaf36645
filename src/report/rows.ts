/** A row for each configuration that has passed, under a heading that says how far such a pass goes. */

import { plural, seconds } from "../base/numbers.ts";
import { withoutEnd } from "../base/shortened.ts";
import { accountOf, statesText } from "./account.ts";
import {
  columnsOf,
  fitsIn,
  flowed,
  indented,
  type Layout,
  padded,
  present,
  printable,
  widest,
} from "./parts/layout.ts";
import { type Found, isOfRuns, type Result, statusOf } from "./run.ts";
import { lostShortcutTexts, runsText } from "./shortcuts.ts";
import { cutText, externalLines, warningLines } from "./text.ts";

const HEADINGS = {
  held: "Every schedule within the bounds",
  partial: "A part of the schedules",
  sampled: "Random schedules, which are no proof",
  caught: "Seeded bugs",
} as const;

const GAP = "  ";
/** The maximum width of the column of names, and the minimum and maximum of that of descriptions. */
const NAMES = 30;
const ABOUT = { least: 20, most: 70 };
/** From this width on, rows have a time. Its columns are reserved, so that the layout does not depend on it. */
const WITH_TIMES = 100;
const TIME = "  12 min 34 s".length;

export function rowsText(passes: readonly Found[], layout: Layout): string {
  const names = passes.map(({ name }) => printable(name));
  const groups = Object.entries(HEADINGS).flatMap(([status, heading]) => {
    const members = passes.filter(({ result }) => statusOf(result) === status);
    if (members.length === 0) return [];
    const seeds = new Set(members.flatMap(({ result }) => (isOfRuns(result) ? result.seed : [])));
    const title = status === "sampled" ? `${heading} (seed ${[...seeds].join(", ")})` : heading;
    return [
      ...indented([title], layout.width, layout.style.bold, 0),
      ...groupLines(members, widest(names, NAMES), layout),
    ];
  });
  return groups.join("\n");
}

function groupLines(members: readonly Found[], column: number, layout: Layout): string[] {
  const { style } = layout;
  const hasTimes = layout.width >= WITH_TIMES;
  const width = layout.width - (hasTimes ? TIME : 0);
  const rows = members.map((found) => {
    const { verdict, about, size } = cellsOf(found);
    const name = `✓ ${printable(found.name)}`;
    const start = padded(name, column + 2) + GAP + verdict;
    const room = Math.min(ABOUT.most, width - columnsOf(start + GAP + GAP + size));
    const middle = about === "" || room < ABOUT.least ? "" : GAP + withoutEnd(about, fitsIn(room));
    return { result: found.result, name, verdict, size, start, middle, text: start + middle + GAP + size };
  });
  const margin = widest(rows.map(({ text }) => text).filter(fitsIn(width)));
  return rows.flatMap(({ result, name, verdict, size, start, middle, text }) => {
    const figures = size.padStart(margin - columnsOf(start + middle)) + (hasTimes ? GAP + seconds(result.seconds) : "");
    const [first = "", ...rest] = flowed([name, `${verdict} (${size})`], " ", layout.width - 4);
    const row = fitsIn(width)(text)
      ? [style.green(start) + middle + style.dim(figures)]
      : [style.green(first), ...indented(rest, layout.width, style.green)];
    return [...row, ...remarkLines(result, layout)];
  });
}

/** A row has room for the first sentence of a configuration's description. */
function cellsOf({ result, about: [, description] = ["", ""] }: Found) {
  const { words, failures } = accountOf(result);
  const [run] = failures.map((each) => (each.shrunk ?? each).counterexample);
  if (run !== undefined) return { verdict: words, about: "", size: plural(run.steps.length, "step") };
  const about = printable(description.split(/\.(?: (?=\p{Lu})|$)/u)[0] ?? "");
  if (!isOfRuns(result))
    return { verdict: words, about, size: `${statesText(result)}${result.reduction ? ", reduced" : ""}` };
  const verdict =
    result.startsFrom === undefined ? "no failure" : `no failure from ${printable(result.startsFrom, 100)}`;
  return { verdict, about, size: runsText(result) };
}

function remarkLines(result: Result, layout: Layout): string[] {
  const cut = isOfRuns(result) && result.verdict !== "violated" && cutText(result, layout);
  return [
    ...externalLines(result, layout),
    ...indented(present(cut, ...lostShortcutTexts(result)), layout.width, layout.style.yellow),
    ...warningLines(result, layout),
  ];
}
