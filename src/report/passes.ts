/**
 * Renders the summary below a model's passing configurations: a table of the properties that they have checked
 * together, and sentences on what they assume or leave uncovered. A pass is the result of one configuration, checked by
 * a search or by random runs, that found no violation.
 */

import { dedupe, exclude, groupBy, includesName, listNames } from "../base/lists.ts";
import type { ConfigurationResult } from "../job/result/outcome.ts";
import type { CheckResult } from "../search/analysis/result.ts";
import { createLedger, isExamined } from "../verdict/ledger.ts";
import { isExercisedBy } from "../verdict/vacuity.ts";
import { describeDraws, describeNeverDrawn, describeUntriedValues, listUnsearchedValues } from "./draws.ts";
import { compact, narrowLayout, type TextLayout, toPrintable, wrapUnindented } from "./parts/layout.ts";
import { renderPropertyTable } from "./property-table.ts";
import { describeFurthestRuns, describeStepSampling } from "./random-runs.ts";
import { type ResultRow, renderResultRows } from "./result-rows.ts";
import { describeReduction, formatAssumptions } from "./result-summary.ts";
import { listSearches, listSimulations } from "./run.ts";
import { describeAcceptedWarnings } from "./text.ts";
import {
  describeStateAssumptions,
  describeStepsNotRun,
  describeUnchecked,
  describeUnexercised,
  listUnexercised,
} from "./unchecked.ts";

/** If more parameters than this have values that only random runs cover, just the first is named. */
const MAX_NAMED_PARAMETERS = 3;

interface PassSummaryOptions {
  /** The number of configurations without a result, because of an error or an interruption. */
  readonly missing?: number;
  /** The names of the properties that the user has added to the model. */
  readonly added?: readonly string[];
}

/** Returns the whole report on a model that has passed. */
export function renderModelPass(rows: readonly ResultRow[], layout: TextLayout): string {
  const results = rows.map(({ result }) => result);
  return compact(renderResultRows(rows, layout), renderPassSummary(results, layout)).join("\n\n");
}

/** Renders the table of properties and the remarks below it. Returns an empty string if there are no passes. */
export function renderPassSummary(
  results: readonly ConfigurationResult[],
  fullLayout: TextLayout,
  { missing = 0, added = [] }: PassSummaryOptions = {},
) {
  const layout = narrowLayout(fullLayout);
  const { verbose = false, isOfTest } = layout;
  // Leave out the planted bugs, which are `expected` to fail, and the replays of saved failures.
  const ordinary = results.filter((each) => each.expected === undefined && each.replayOf === undefined);
  const passes = ordinary.filter(({ asExpected }) => asExpected);
  if (passes.length === 0) return "";
  const isComplete = missing === 0 && passes.length === ordinary.length;
  const notes = compact(
    ...describeNodesDown(passes),
    ...describeCoverageLimits(passes, isComplete, verbose),
    describeStepSampling(passes),
    ...describeConditions(passes, verbose),
    ...(verbose ? [] : describeAcceptedWarnings(results)),
    verbose ? describeFurthestRuns(listSimulations(passes)) : !isOfTest && "--verbose has the details.",
  );
  const sentences = notes.map((text) => toPrintable(text, 2000));
  const blocks = [renderPropertyTable(ordinary, added, layout), wrapUnindented(sentences, layout.width)];
  return compact(...blocks.map((lines) => lines.join("\n"))).join("\n\n");
}

/**
 * Says what only the random runs cover, and what no pass covers. Unless `isComplete` is set, the wording allows that an
 * unfinished configuration might have covered more.
 */
function describeCoverageLimits(
  passes: readonly ConfigurationResult[],
  isComplete: boolean,
  verbose: boolean,
): string[] {
  const searches = listSearches(passes);
  const uncovered = listCommonOmissions(passes);
  const values = searches.length > 0 ? listUnsearchedValues(listSimulations(passes), searches) : [];
  const sizes = verbose || values.length <= MAX_NAMED_PARAMETERS ? values : [`sizes such as ${values[0]}`];
  // What every search leaves out, but not every pass, is covered by random runs alone.
  const sampled = [...exclude(listCommonOmissions(searches), uncovered), ...sizes];
  const scope = isComplete ? "" : " by the configurations that passed";
  return compact(
    sampled.length > 0 && `Only random runs cover: ${sampled.join("; ")}.`,
    uncovered.length > 0 && `Not covered${scope}: ${uncovered.join("; ")}.`,
  );
}

/** Returns what every one of the results declares in `leavesOut` as not covered. */
function listCommonOmissions(results: readonly ConfigurationResult[]): string[] {
  const omissions = dedupe(results[0]?.leavesOut);
  return omissions.filter((each) => results.every(({ leavesOut }) => leavesOut?.includes(each)));
}

const getShortName = ({ name }: ConfigurationResult): string => name.replace(/^.*?\//, "");

/** Returns whether `--reduce` has done less than the user would expect. */
const isReductionLimited = ({ notReduced, reduction }: CheckResult): boolean =>
  notReduced !== undefined || reduction?.leftOut !== undefined;

/**
 * Lists the assumptions and limits of the passes. Each is stated once, after the names of its configurations unless it
 * applies to all.
 */
function describeConditions(passes: readonly ConfigurationResult[], verbose: boolean): string[] {
  const hasSearch = listSearches(passes).length > 0;
  const checked = passes.flatMap(({ properties, witnesses }) => listNames([...properties, ...witnesses]));
  const ledgers = passes.map(createLedger);
  const byText = new Map<string, string[]>();
  for (const result of passes) {
    const methodTexts =
      result.method === "runs"
        ? [
            !hasSearch && describeDraws(result),
            ...(verbose ? describeUntriedValues(result) : [describeNeverDrawn(result)]),
          ]
        : [isReductionLimited(result) && describeReduction(result)];
    // If only some configurations leave a property out, the table of properties says what covers it.
    const unchecked = (result.unchecked ?? []).filter(
      ({ name, reason }) => verbose || reason === "needs-search" || !checked.includes(name),
    );
    // Likewise, what one configuration has not exercised is no gap if the passes together have.
    const unexercised = listUnexercised(result).filter((each) => verbose || !isExercisedBy(ledgers, each));
    const texts = compact(
      ...methodTexts,
      formatAssumptions(result),
      ...describeStateAssumptions(result),
      ...describeUnchecked(unchecked),
      describeUnexercised(unexercised),
      ...describeStepsNotRun(result, verbose ? [] : passes),
    );
    for (const text of texts) byText.getOrInsert(text, []).push(getShortName(result));
  }
  return [...byText].map(([text, names]) => (names.length < passes.length ? `${names.join(", ")}: ${text}` : text));
}

/**
 * Says which properties were checked while nodes stayed down. A lemma (a helper property) is not named if a guarantee
 * (a main property) was checked with the same nodes down.
 */
function describeNodesDown(passes: readonly ConfigurationResult[]): string[] {
  const all = passes.flatMap((result) => {
    // `down` describes the nodes that stayed down in the fault-free runs of a `recovers` property.
    const downInGuarantees = result.properties.filter(({ role }) => role === "guarantee").map(({ down }) => down);
    const examined = createLedger(result).records.filter((each) => each.of === "property" && isExamined(each));
    return result.properties
      .filter(({ name }) => includesName(examined, name))
      .filter(({ down, role }) => down && !(role === "auxiliary" && downInGuarantees.includes(down)))
      .map(({ name, down }) => ({
        name,
        down,
        by: result.method === "runs" ? "Random runs" : `The search ${result.name}`,
      }));
  });
  return groupBy(all, ({ by, down }) => `${by} ${down}`).map((alike) => {
    const names = dedupe(listNames(alike));
    return `${alike[0]?.by} checked ${names.join(", ")} with ${alike[0]?.down} down.`;
  });
}
