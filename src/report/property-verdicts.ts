/**
 * Renders the list of properties and witnesses below one result, each with its mark and remark. `VerdictMark` defines
 * the marks.
 *
 * Without `--verbose`, reached witnesses are left out, and the guarantees (main properties) and lemmas (helper
 * invariants) that have passed are merged into one entry each.
 */

import { basename } from "node:path";
import { exclude, findByName, listNames } from "../base/lists.ts";
import { formatCount } from "../base/numbers.ts";
import type { ConfigurationResult } from "../job/result/outcome.ts";
import { describeSkipReason } from "../modelling/define/unchecked.ts";
import {
  compact,
  measureWidest,
  measureWidth,
  padToWidth,
  type TextLayout,
  toPrintable,
  wrapIndented,
  wrapText,
} from "./parts/layout.ts";
import { paintByMark, type VerdictMark } from "./parts/trace-text.ts";
import { formatLemmaCount, MAX_LISTED_LEMMAS } from "./property-table.ts";
import { PROPERTY_MARKS, type PropertyVerdict, summariseResult } from "./result-summary.ts";

/** The properties that the user has added to a model, and the files of `--with`. */
export interface AddedProperties {
  readonly names: readonly string[];
  readonly files: readonly string[];
}

/** One entry of the list. It has no mark if it has neither passed nor is undecided, and its remark then says why. */
interface VerdictEntry extends Omit<PropertyVerdict, "status"> {
  readonly mark: VerdictMark | undefined;
}

const INDENT = "    ";
/** The maximum number of undecided properties with the same remark that are listed individually. */
const MAX_LISTED_UNDECIDED = 4;

export function renderPropertyVerdicts(
  result: ConfigurationResult,
  added: AddedProperties | undefined,
  layout: TextLayout,
): string[] {
  const { points: verdicts } = summariseResult(result);
  const isAdded = ({ name }: { readonly name: string }) => added?.names.includes(name) ?? false;
  const addMarks = (some: readonly PropertyVerdict[]) =>
    some.map((each) => (layout.verbose ? { ...each, mark: PROPERTY_MARKS[each.status] } : simplifyMark(each, result)));
  const skipped = (result.unchecked ?? []).filter(isAdded).map((each): VerdictEntry => {
    return { mark: "?", name: each.name, about: "", remark: `not checked: ${describeSkipReason(each)}` };
  });
  const addedEntries = [...addMarks(verdicts.filter(isAdded)), ...skipped];
  const ofModel = verdicts.filter((each) => !isAdded(each));
  const withoutReachedWitnesses = ofModel.filter(({ status }) => status !== "reached");
  const modelEntries = layout.verbose ? addMarks(ofModel) : summariseEntries(addMarks(withoutReachedWitnesses), result);
  if (addedEntries.length === 0) return renderEntries(modelEntries, layout);
  const renderSection = (heading: string, entries: readonly VerdictEntry[]) =>
    entries.length === 0 ? [] : [...wrapIndented([heading], layout.width), ...renderEntries(entries, layout)];
  const files = toPrintable(added?.files.join(", ") ?? "");
  return [
    ...renderSection(`added${files && ` by ${files}`}:`, addedEntries),
    ...renderSection("from the model:", modelEntries),
  ];
}

/** Replaces a mark that would need a legend with `✓`, `?` or no mark. */
function simplifyMark(verdict: PropertyVerdict, { asExpected }: ConfigurationResult): VerdictEntry {
  switch (verdict.status) {
    case "no-failure":
      return asExpected
        ? { ...verdict, mark: "✓" }
        : { ...verdict, mark: "?", remark: verdict.remark || "not violated so far" };
    case "unreached":
      return { ...verdict, mark: "?" };
    case "reached":
    case "unexercised":
      return { ...verdict, mark: undefined };
    default:
      return { ...verdict, mark: PROPERTY_MARKS[verdict.status] };
  }
}

/** Orders and merges the entries: the user's own properties, then the passed guarantees and lemmas as one each. */
function summariseEntries(entries: readonly VerdictEntry[], { properties }: ConfigurationResult): VerdictEntry[] {
  const findProperty = (entry: VerdictEntry) => findByName(properties, entry.name);
  const filterByRole = (role: string | undefined) => entries.filter((each) => findProperty(each)?.role === role);
  // If the model has guarantees, the user's own properties are set apart by the name of their file.
  const addFileRemark = (entry: VerdictEntry): VerdictEntry => {
    const [site] = properties.some(({ role }) => role === "guarantee") ? (findProperty(entry)?.definedAt ?? []) : [];
    return { ...entry, remark: entry.remark || (site ? `defined in ${toPrintable(basename(site.file))}` : "") };
  };
  const mergePassed = (
    role: string,
    maxListed: number,
    formatName: (names: readonly string[]) => string,
  ): VerdictEntry[] => {
    const all = filterByRole(role);
    const passed = all.filter(({ mark, remark }) => mark === "✓" && remark === "");
    if (passed.length <= maxListed) return all;
    return [{ mark: "✓", name: formatName(listNames(passed)), about: "", remark: "" }, ...exclude(all, passed)];
  };
  return collapseUndecided([
    ...filterByRole(undefined).map(addFileRemark),
    ...mergePassed("guarantee", 1, (names) => names.join(", ")),
    ...mergePassed("auxiliary", MAX_LISTED_LEMMAS, ({ length }) => formatLemmaCount(length)),
  ]);
}

/** Collapses the properties that an incomplete check left undecided into one entry, if there are many. */
function collapseUndecided(entries: VerdictEntry[]): VerdictEntry[] {
  const open = entries.find(({ mark }) => mark === "?");
  const alike = entries.filter(({ mark, remark }) => mark === "?" && remark === open?.remark);
  if (open === undefined || alike.length <= MAX_LISTED_UNDECIDED) return entries;
  return [{ ...open, name: `${formatCount(alike.length)} properties` }, ...exclude(entries, alike)];
}

function renderEntries(entries: readonly VerdictEntry[], { style, width, verbose }: TextLayout): string[] {
  const room = width - INDENT.length - 2;
  const formatName = ({ name }: VerdictEntry) => toPrintable(name, 200);
  const column = measureWidest(entries.filter(({ remark }) => remark !== "").map(formatName), Math.floor(room / 2));
  return entries.flatMap((entry) => {
    const { mark, remark, about } = entry;
    const name = formatName(entry);
    const isBeside = remark !== "" && measureWidth(name) <= column && measureWidth(remark) + column + 2 <= room;
    const below = compact(!isBeside && remark, verbose && toPrintable(about));
    const lines = [
      ...(isBeside ? [`${padToWidth(name, column)}  ${style.dim(remark)}`] : wrapText(name, room)),
      ...below.flatMap((text) => wrapText(text, room).map(style.dim)),
    ];
    return lines.map((line, at) => `${INDENT}${at === 0 && mark ? paintByMark(mark, mark, style) : " "} ${line}`);
  });
}
