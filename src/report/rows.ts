/** The short report on several configurations of a model: a row for each, and then what they have in common. */

import { memoised } from "../base/memo.ts";
import { count, plural, seconds } from "../base/numbers.ts";
import { accountOf, assumptionsText, downTexts, reducedText, statesText } from "./account.ts";
import { drawnText, unsearchedValues, untriedTexts } from "./draws.ts";
import { furthestText } from "./furthest.ts";
import { effectiveIn } from "./parts/effective.ts";
import { columnsOf, flowed, indented, type Layout, padded, present, printable, wrapped } from "./parts/layout.ts";
import { inColour, type Mark } from "./parts/trace-text.ts";
import { isOfRuns, type Result, replayIn, statusOf } from "./run.ts";
import { lostShortcutTexts } from "./shortcuts.ts";
import { cutText, externalLines, warningLines } from "./text.ts";
import { uncheckedTexts } from "./unchecked.ts";

/** The columns that the verdict and the size share. */
const VERDICT_AND_SIZE = 42;
/** The columns that are reserved for the time, so that the layout does not depend on it. */
const TIME = "  12 min 34 s".length;

/** Formats a pass or a violation, with the remarks that apply only to it. `column` is the width of the names. */
export function rowText(result: Result, column: number, layout: Layout): string {
  const { style, width } = layout;
  const { mark } = accountOf(result);
  const name = `${padded(`${mark} ${printable(result.name)}`, column + 2)}  `;
  const [verdict, size] = cellsOf(result);
  const room = width - columnsOf(name) - TIME;
  const aligned = `  ${size}`.padStart(Math.min(room, VERDICT_AND_SIZE) - columnsOf(verdict));
  const time = seconds(result.seconds);
  const parts = [`${mark} ${printable(result.name)}`, `${verdict} (${size})`];
  const row =
    columnsOf(verdict + aligned) <= room
      ? [inColour(mark, name + verdict, style) + style.dim(`${aligned}  ${time}`)]
      : hanging(flowed(parts, " ", width - 4)).map((line) => inColour(mark, line, style));
  return [
    ...row,
    ...externalLines(result, layout),
    ...indented(
      present(isOfRuns(result) && result.verdict !== "violated" && cutText(result), ...lostShortcutTexts(result)),
      width,
      style.yellow,
    ),
    ...warningLines(result, layout),
  ].join("\n");
}

function cellsOf(result: Result): [verdict: string, size: string] {
  const { words, failures } = accountOf(result);
  const runs = failures.map((each) => (each.shrunk ?? each).counterexample);
  if (runs[0] !== undefined) {
    const violated = `${runs.map(({ property }) => printable(property, 60)).join(", ")} violated`;
    return [result.asExpected ? words : violated, plural(runs[0].steps.length, "step")];
  }
  if (isOfRuns(result)) return [words, plural(result.steps, "step")];
  return [words, `${statesText(result)}${result.reduction ? ", reduced" : ""}`];
}

const hanging = (lines: readonly string[]) => lines.map((line, at) => (at === 0 ? line : `    ${line}`));
const distinct = (names: readonly string[]) => [...new Set(names)];

/**
 * Says what the passes among the results of a model have checked, and under which conditions. Returns an empty string
 * if there are none, or if a failure has made them irrelevant.
 */
export function passesText(results: readonly Result[], { style, width }: Layout, model?: string): string {
  const sound = results.filter((each) => each.expected === undefined && replayIn(each) === undefined);
  const passes = sound.filter(({ asExpected }) => asExpected);
  const isRefuted = results.some((each) => each.expected === undefined && statusOf(each) === "failed");
  if (passes.length === 0 || isRefuted) return "";
  const listed = (label: string, [first, ...rest]: readonly string[]) => {
    const heading = model === undefined ? label : `${label} of ${printable(model)}`;
    return first === undefined ? [] : hanging(flowed([`${heading}: ${first}`, ...rest], " ", width - 4));
  };
  const searches = sound.filter((each) => !isOfRuns(each)).length;
  const properties = propertiesIn(passes, searches);
  const sampled = searches === 0 ? [] : properties.filter(({ mark }) => mark === "·");
  const marked = properties.filter((each) => !sampled.includes(each)).map(({ mark, text }) => `${mark} ${text}`);
  const sampledNames = sampled.map(({ text }) => text);
  const notes = [...extentTexts(passes, sampledNames), ...conditionTexts(passes)];
  return [
    ...listed("properties", marked),
    ...listed("witnesses", witnessTexts(passes)),
    ...notes.flatMap((note) => hanging(wrapped(printable(note, 2000), width - 4))).map(style.dim),
  ].join("\n");
}

/** A property gets a check mark only from a search, and a count unless it has one from all of them. */
function propertiesIn(passes: readonly Result[], searches: number): { mark: Mark; text: string }[] {
  const points = passes.flatMap((each) => accountOf(each).points.slice(0, each.properties.length));
  return distinct(points.map(({ name }) => name)).map((name) => {
    const marks = points.filter((each) => each.name === name).map(({ mark }) => mark);
    const held = marks.filter((mark) => mark === "✓").length;
    const text = printable(name, 60);
    if (held === 0) return { mark: marks.includes("·") ? "·" : "?", text };
    return { mark: "✓", text: held < searches ? `${text} (${count(held)} of ${count(searches)} searches)` : text };
  });
}

/** More reached witnesses than this, or more properties that no search has checked, are only counted. */
const FEW = 3;

/** A witness that one configuration reaches and another misses is listed with both marks. */
function witnessTexts(passes: readonly Result[]): string[] {
  const points = passes.flatMap((each) => accountOf(each).points.slice(each.properties.length));
  const textsOf = (wanted: Mark) =>
    distinct(points.filter(({ mark }) => mark === wanted).map(({ name }) => `${wanted} ${printable(name, 60)}`));
  const reached = textsOf("◆");
  return [...(reached.length > FEW ? [`◆ ${count(reached.length)} reached`] : reached), ...textsOf("◇")];
}

/** Says what the searches leave out, which values and properties the random runs add, and how far those got. */
function extentTexts(passes: readonly Result[], sampledProperties: readonly string[]): string[] {
  const searches = passes.flatMap((each) => (isOfRuns(each) ? [] : [each]));
  const omissions = distinct(searches.flatMap(({ leavesOut = [] }) => leavesOut));
  const ofAll = omittedByAll(searches);
  const ofRuns = omittedByAll(passes.filter(isOfRuns));
  const values = searches.length > 0 && unsearchedValues(passes.filter(isOfRuns), searches);
  const { length } = sampledProperties;
  const properties = length > FEW ? `${count(length)} more properties (--verbose)` : sampledProperties.join(", ");
  const sampled = present(values, properties).join("; ");
  const differ = omissions.length > ofAll.length;
  return present(
    ofAll.length > 0
      ? `every search omits: ${ofAll.join(", ")}${differ ? "; some omit more (--verbose)" : ""}`
      : differ && "the searches differ in what they leave out, which --verbose lists",
    ofRuns.length > 0 && `every random run omits: ${ofRuns.join(", ")}`,
    sampled && `only random runs cover: ${sampled}`,
    furthestText(passes.filter(isOfRuns)),
  );
}

function omittedByAll(results: readonly Result[]): string[] {
  const omissions = distinct(results[0]?.leavesOut ?? []);
  return omissions.filter((each) => results.every(({ leavesOut }) => leavesOut?.includes(each)));
}

/** States each condition once, after the names of its configurations unless it applies to all. */
function conditionTexts(passes: readonly Result[]): string[] {
  const hasSearch = !passes.every(isOfRuns);
  const checked = passes.flatMap(({ properties }) => properties.map(({ name }) => name));
  const byText = new Map<string, string[]>();
  for (const result of passes) {
    const ofMethod = isOfRuns(result)
      ? present(!hasSearch && drawnText(effectiveIn(result).draws), ...untriedTexts(effectiveIn(result).draws))
      : present(result.notReduced !== undefined && reducedText(result), assumptionsText(result));
    // If only some configurations turn a property off, the list of properties says what covers it.
    const unchecked = (result.unchecked ?? []).filter(
      ({ name, reason }) => reason !== "turned-off" || !checked.includes(name),
    );
    for (const text of [...ofMethod, ...downTexts(result), ...uncheckedTexts(unchecked)])
      memoised(byText, text, () => []).push(result.name);
  }
  return [...byText].map(([text, names]) => (names.length < passes.length ? `${names.join(", ")}: ${text}` : text));
}
