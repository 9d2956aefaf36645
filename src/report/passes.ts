/** Says what the passes of a model have checked together, and what they leave open. */

import { groupedBy } from "../base/grouped.ts";
import { memoised } from "../base/memo.ts";
import { count } from "../base/numbers.ts";
import { type CheckRecord, isExamined } from "../verdict/records.ts";
import { isExercisedBy } from "../verdict/vacuity.ts";
import { accountOf, assumptionsText, reducedText, withDown } from "./account.ts";
import { drawnText, unsearchedValues, untriedTexts } from "./draws.ts";
import { furthestText } from "./furthest.ts";
import { effectiveIn } from "./parts/effective.ts";
import { flowed, type Layout, present, printable, wrapped } from "./parts/layout.ts";
import type { Mark } from "./parts/trace-text.ts";
import { isOfRuns, ledgerOf, type Result, replayIn } from "./run.ts";
import { assumptionsOnObjects, uncheckedTexts, unexercisedIn, unexercisedText } from "./unchecked.ts";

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

const LEGENDS = { "·": "(· random runs only)", "○": "(○ not exercised)" };

/** The properties whose mark needs a legend come last. */
function textsOf(properties: readonly Checked[]): string[] {
  const textOf = ({ mark, text }: Checked) => `${mark} ${text}`;
  const weaker = Object.entries(LEGENDS).flatMap(([wanted, legend]) => {
    const texts = properties.filter(({ mark }) => mark === wanted).map(textOf);
    return texts.length === 0 ? [] : [...texts, legend];
  });
  return [...properties.filter(({ mark }) => !(mark in LEGENDS)).map(textOf), ...weaker];
}

const isIdealised = ({ unchecked = [] }: Result) => unchecked.some(({ reason }) => reason === "idealised");

/**
 * A property gets a check mark only from a search that could have failed it, and a count unless all searches of the
 * whole protocol give one.
 */
function propertiesIn(results: readonly Result[]) {
  const searches = results.filter((each) => !isOfRuns(each) && !isIdealised(each));
  const recordsOf = (result: Result) =>
    ledgerOf({ result })
      .records.filter(({ of, status }) => of === "property" && status !== "skipped")
      .map((record) => ({ ...record, result, role: result.properties.find(({ name }) => name === record.name)?.role }));
  const records = results.filter(({ asExpected }) => asExpected).flatMap(recordsOf);
  const ofSearches = searches.filter(({ asExpected }) => asExpected).map((result) => ledgerOf({ result }));
  return groupedBy(records, ({ name }) => name).map((own) => {
    const { name = "", role } = own[0] ?? {};
    const deciding = own.filter(({ status }) => status === "decided").map(({ result }) => result);
    const isInAll = searches.every((search) => deciding.includes(search));
    const held = deciding.length;
    const remark = held > 0 && !isInAll ? ` (${count(held)} ${held === 1 ? "search" : "searches"})` : "";
    // Each search may exercise another of its fields.
    const isShared = own.some((record) => isExercisedBy(ofSearches, record));
    return { mark: isShared ? "✓" : markFor(own), role, text: printable(name, 60) + remark };
  });
}

function markFor(records: readonly CheckRecord[]): Mark {
  if (records.some(({ status }) => status === "decided")) return "✓";
  if (records.some(isExamined)) return "·";
  return records.every(({ status }) => status === "unexercised") ? "○" : "?";
}

function countsOf(properties: readonly Checked[]): string[] {
  const labels = { "✓": "auxiliary", "·": "in random runs only", "○": "not exercised", "?": "undecided" };
  return Object.entries(labels).flatMap(([mark, words]) => {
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
  const ledgers = passes.map((result) => ledgerOf({ result }));
  const byText = new Map<string, string[]>();
  for (const result of passes) {
    const ofMethod = isOfRuns(result)
      ? present(!hasSearch && drawnText(effectiveIn(result).draws), ...untriedTexts(effectiveIn(result).draws))
      : present(result.notReduced !== undefined && reducedText(result), assumptionsText(result));
    // If only some configurations leave a property out, the list of properties says what covers it.
    const unchecked = (result.unchecked ?? []).filter(
      ({ name, reason }) => verbose || reason === "needs-search" || !checked.includes(name),
    );
    for (const text of [
      ...ofMethod,
      ...assumptionsOnObjects(result),
      ...downTexts(result),
      ...uncheckedTexts(unchecked),
      ...present(unexercisedText(unexercisedIn(result).filter((each) => verbose || !isExercisedBy(ledgers, each)))),
    ])
      memoised(byText, text, () => []).push(result.name.replace(/^.*?\//, ""));
  }
  return [...byText].map(([text, names]) => (names.length < passes.length ? `${names.join(", ")}: ${text}` : text));
}

/** Says which nodes stayed down, for a report without remarks on its properties. A lemma does not repeat that. */
function downTexts({ properties }: Result): string[] {
  const ofGuarantees = properties.filter(({ role }) => role === "guarantee").map(({ down }) => down);
  return properties
    .filter(({ down, role }) => down && !(role === "auxiliary" && ofGuarantees.includes(down)))
    .map((each) => `${printable(each.name)}${withDown(each)}`);
}
