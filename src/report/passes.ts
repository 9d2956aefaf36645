/** Says what the passes of a model have checked together, and what they leave open. */

import { memoised } from "../base/memo.ts";
import { count } from "../base/numbers.ts";
import { accountOf, assumptionsText, downTexts, reducedText } from "./account.ts";
import { drawnText, unsearchedValues, untriedTexts } from "./draws.ts";
import { furthestText } from "./furthest.ts";
import { effectiveIn } from "./parts/effective.ts";
import { flowed, type Layout, present, printable, wrapped } from "./parts/layout.ts";
import type { Mark } from "./parts/trace-text.ts";
import { isOfRuns, type Result, replayIn } from "./run.ts";
import { uncheckedTexts } from "./unchecked.ts";

/** The width of the labels. */
const LABEL = "Guarantees".length;
/** More witnesses or auxiliary properties than this are only counted. */
const FEW = 3;

const distinct = (names: readonly string[]) => [...new Set(names)];

/** Returns an empty string if there are no passes. */
export function passesText(results: readonly Result[], { style, width, verbose = false }: Layout): string {
  const sound = results.filter((each) => each.expected === undefined && replayIn(each) === undefined);
  const passes = sound.filter(({ asExpected }) => asExpected);
  if (passes.length === 0) return "";
  const room = width - LABEL - 2;
  const section = (label: string, lines: readonly string[]) =>
    lines.map((line, at) => `${at === 0 ? style.bold(label.padStart(LABEL)) : " ".repeat(LABEL)}  ${line}`);
  const listed = (label: string, items: readonly string[]) => section(label, flowed(items, " ", room));

  const properties = propertiesIn(sound);
  const guarantees = properties.filter(({ role }) => role === "guarantee");
  const auxiliary = properties.filter(({ role }) => role === "auxiliary");
  const own = properties.filter((each) => !guarantees.includes(each) && !auxiliary.includes(each));
  const limits = [...extentTexts(passes, verbose), ...conditionTexts(passes, verbose)];
  return [
    ...listed("Guarantees", textsOf(guarantees)),
    ...listed(guarantees.length > 0 ? "Yours" : "Properties", textsOf(own)),
    ...listed(auxiliary.length > 0 ? "Others" : "Witnesses", [
      ...(verbose || auxiliary.length <= FEW ? textsOf(auxiliary) : countsOf(auxiliary)),
      ...witnessTexts(passes),
    ]),
    ...section(
      "Limits",
      limits.flatMap((text) => wrapped(printable(text, 2000), room)),
    ),
  ].join("\n");
}

type Checked = ReturnType<typeof propertiesIn>[number];

function textsOf(properties: readonly Checked[]): string[] {
  const sampled = properties.filter(({ mark }) => mark === "·");
  const texts = [...properties.filter((each) => !sampled.includes(each)), ...sampled].map(
    ({ mark, text }) => `${mark} ${text}`,
  );
  return sampled.length === 0 ? texts : [...texts, "(· random runs only)"];
}

const isIdealised = ({ unchecked = [] }: Result) => unchecked.some(({ reason }) => reason === "idealised");

/** A property gets a check mark only from a search, and a count unless all searches of the whole protocol give one. */
function propertiesIn(results: readonly Result[]) {
  const searches = results.filter((each) => !isOfRuns(each) && !isIdealised(each));
  const pointsOf = (result: Result) => {
    const { points } = accountOf(result);
    return result.properties.map(({ name, role }, at) => ({ result, name, role, mark: points[at]?.mark }));
  };
  const points = results.filter(({ asExpected }) => asExpected).flatMap(pointsOf);
  return distinct(points.map(({ name }) => name)).map((name) => {
    const own = points.filter((each) => each.name === name);
    const held = own.filter(({ mark }) => mark === "✓").length;
    const mark: Mark = held > 0 ? "✓" : own.some((each) => each.mark === "·") ? "·" : "?";
    const isInAll = searches.every((search) => own.some(({ result, mark }) => result === search && mark === "✓"));
    const remark = held > 0 && !isInAll ? ` (${count(held)} ${held === 1 ? "search" : "searches"})` : "";
    return { mark, role: own[0]?.role, text: printable(name, 60) + remark };
  });
}

function countsOf(properties: readonly Checked[]): string[] {
  return Object.entries({ "✓": "auxiliary", "·": "in random runs only", "?": "undecided" }).flatMap(([mark, words]) => {
    const { length } = properties.filter((each) => each.mark === mark);
    return length === 0 ? [] : `${mark} ${count(length)} ${words}`;
  });
}

/** A witness that one configuration reaches and another misses is listed with both marks. */
function witnessTexts(passes: readonly Result[]): string[] {
  const points = passes.flatMap((each) => accountOf(each).points.slice(each.properties.length));
  const textsOf = (wanted: Mark) =>
    distinct(points.filter(({ mark }) => mark === wanted).map(({ name }) => `${wanted} ${printable(name, 60)}`));
  const reached = textsOf("◆");
  return [...(reached.length > FEW ? [`◆ ${count(reached.length)} witnesses reached`] : reached), ...textsOf("◇")];
}

/** Says what only the random runs cover, and what nothing does. */
function extentTexts(passes: readonly Result[], verbose: boolean): string[] {
  const searches = passes.flatMap((each) => (isOfRuns(each) ? [] : [each]));
  const runs = passes.filter(isOfRuns);
  const uncovered = omittedByAll(passes);
  const unsearched = omittedByAll(searches);
  const values = searches.length > 0 ? unsearchedValues(runs, searches) : [];
  const bounds = verbose || values.length <= FEW ? values.join(" ") : `other bounds such as ${values[0]}`;
  const sampled = present(...unsearched.filter((each) => !uncovered.includes(each)), bounds);
  const differ = searches.some(({ leavesOut = [] }) => leavesOut.length > unsearched.length);
  const sentences = present(
    uncovered.length > 0 && `Nothing covers ${uncovered.join(", ")}.`,
    sampled.length > 0 && `Only random runs cover ${sampled.join(", ")}.`,
    differ && !verbose && "--verbose has the details.",
  );
  return present(sentences.join(" "), verbose && furthestText(runs));
}

function omittedByAll(results: readonly Result[]): string[] {
  const omissions = distinct(results[0]?.leavesOut ?? []);
  return omissions.filter((each) => results.every(({ leavesOut }) => leavesOut?.includes(each)));
}

/** States each condition once, after the names of its configurations unless it applies to all. */
function conditionTexts(passes: readonly Result[], verbose: boolean): string[] {
  const hasSearch = !passes.every(isOfRuns);
  const checked = passes.flatMap(({ properties, witnesses }) => [...properties, ...witnesses].map(({ name }) => name));
  const byText = new Map<string, string[]>();
  for (const result of passes) {
    const ofMethod = isOfRuns(result)
      ? present(!hasSearch && drawnText(effectiveIn(result).draws), ...untriedTexts(effectiveIn(result).draws))
      : present(result.notReduced !== undefined && reducedText(result), assumptionsText(result));
    // If only some configurations leave a property out, the list of properties says what covers it.
    const unchecked = (result.unchecked ?? []).filter(
      ({ name, reason }) => verbose || reason === "needs-search" || !checked.includes(name),
    );
    for (const text of [...ofMethod, ...downTexts(result), ...uncheckedTexts(unchecked)])
      memoised(byText, text, () => []).push(result.name.replace(/^.*?\//, ""));
  }
  return [...byText].map(([text, names]) => (names.length < passes.length ? `${names.join(", ")}: ${text}` : text));
}
