/** Remarks on what makes a search slow, and on what to do about it. advice.ts prints them with `--verbose`. */

import { findByName } from "../base/lists.ts";
import { formatCount, formatSeconds, pluralise } from "../base/numbers.ts";
import { toPrintable } from "../base/printable.ts";
import { SLOW_SEARCH_SECONDS } from "../search/analysis/growth.ts";
import type { CheckResult } from "../search/analysis/result.ts";
import { describeGrowth } from "./result-summary.ts";

export function describeSlowness(result: CheckResult): string[] {
  const costlyProperties = describeCostlyProperties(result);
  return costlyProperties.length > 0 ? costlyProperties : describeTimeSpent(result);
}

/** The state count above which the cost of evaluating properties matters. */
const MANY_STATES = 100_000;
/** A property evaluated in more than this fraction of states gets a remark. */
const MAX_EVALUATION_SHARE = 0.05;

/** Returns a remark for each property that is evaluated in too many states. */
export function describeCostlyProperties({ distinct, zones, properties }: CheckResult): string[] {
  const stored = zones ?? distinct;
  if (stored < MANY_STATES) return [];
  return properties
    .filter(({ evaluations }) => evaluations > MAX_EVALUATION_SHARE * stored)
    .map(({ name, evaluations }) => {
      const share = Math.round((100 * evaluations) / stored);
      return `${toPrintable(name)} was evaluated ${formatCount(evaluations)} times (${share} %) because it reads much of the state: read fewer fields, read one message type (network.ofType), or use alwaysEach`;
    });
}

/** The share of a slow search's time from which the properties are blamed. */
const BLAMED_TIME_SHARE = 1 / 3;

/** Explains where a slow search spent its time. Returns nothing for a quick one. */
function describeTimeSpent({ seconds: total, delays, properties, growth }: CheckResult): string[] {
  // `slowest` is a property, and `largest` the part of the state with the most values. `diagrams` is the time at which
  // decision diagrams had the verdict, and `delays.properties` the time spent on all properties.
  const { slowest, largest, diagrams } = delays;
  if (total < SLOW_SEARCH_SECONDS) return [];
  if (diagrams !== undefined && diagrams < total / 2)
    return [
      `slow: decision diagrams had a verdict after ${formatSeconds(diagrams)}, but this report waited for statistics`,
      "suggestion: use --no-statistics",
    ];
  // The properties are not to blame, so name the largest part, unless the advice already names the `growth`.
  if (slowest === undefined || (delays.properties ?? 0) < BLAMED_TIME_SHARE * total)
    return largest === undefined || growth !== undefined ? [] : describeGrowth(largest, "slow");
  const { property, reads } = slowest;
  const evaluations = findByName(properties, property)?.evaluations;
  const ran = evaluations === undefined ? "" : ` for ${pluralise(evaluations, "evaluation")}`;
  const took = `slow: property ${toPrintable(property)} took ${formatSeconds(slowest.seconds)}${ran}`;
  if (reads === undefined) return [took];
  return [
    `${took}; it reads ${toPrintable(reads.name)}, which has ${pluralise(reads.values, "value")}`,
    "suggestion: let it read less, or declare the part that it needs with `derived`",
  ];
}
