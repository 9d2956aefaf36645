/**
 * Explains why a search or simulation is inconclusive, and what the user can do about it. All reporters share this
 * wording. The main reasons are:
 * - It has a warning that could hide a violation.
 * - A limit on states, depth, time or memory has stopped it.
 * - It is vacuous: it found no violation, but never enabled an action or never reached a witness. A model declares an
 *   action `idle` if no run needs to enable it.
 * - A property is undecided, because a bound of the model cuts runs off (`cut off`), or because the search covers only
 *   part of the state space (`unjudged`).
 */

import { dedupe, exclude, findByName, listNames } from "../base/lists.ts";
import type { LimitKind } from "../base/long-work.ts";
import { formatCount, pluralise } from "../base/numbers.ts";
import type { ConfigurationResult } from "../job/result/outcome.ts";
import { FAULTS } from "../modelling/actors/faults.ts";
import { hasDeferredWorkWarning, listLabelledWarnings } from "../modelling/define/accepted-warnings.ts";
import { NEVER_WAITED } from "../modelling/define/fault-free-tally.ts";
import { formatDidYouMean } from "../modelling/define/names.ts";
import { ROUND_LENGTH } from "../random/simulate/runner.ts";
import { describeTimeStops, GIVE_UP_ADVICE } from "../search/analysis/false-passes.ts";
import { type CheckResult, listSampled } from "../search/analysis/result.ts";
import { describeEmpty } from "../search/analysis/unexercised.ts";
import { isLeftToMerge } from "../verdict/ledger.ts";
import type { CutOffRun, PropertyResult } from "../verdict/result.ts";
import { compact, FILE_LAYOUT, spellOption, type TextLayout, toPrintable } from "./parts/layout.ts";

/**
 * Returns the bounds at which time has stopped. Random runs record only those that they warn about, so all the bounds
 * in `time.upTo` count too.
 */
export function listTimeStops(result: ConfigurationResult): readonly string[] {
  if (result.method === "search") return listNames(result.bounds.filter(({ stopsTime }) => stopsTime));
  const warnings = (result.namedWarnings ?? []).filter(({ name }) => name === "bound-stops-time");
  return dedupe([...(result.assumptions?.upTo ?? []), ...warnings.flatMap(({ subject }) => subject ?? [])]);
}

/** Says where a bound of the model has cut off the run that leaves a property undecided. */
export function describeCutOff({ bounds, steps, ends, goalHolds }: CutOffRun): string {
  const where = `at the bound ${toPrintable(bounds.join(", "))}`;
  const distance = `${pluralise(steps, "step")} from the start`;
  if (goalHolds) return `goal holds ${where}, ${distance}, but could be lost beyond it`;
  if (ends === undefined) return `goal not reached ${where}, ${distance}`;
  return `${pluralise(ends, "terminal state")} not checked, the first ${where}, ${distance}`;
}

const LIMITS = {
  states: ["state", "--max-states"],
  depth: ["depth", "--max-depth"],
  time: ["time", "--time"],
  memory: ["memory", "--max-memory"],
} as const;

function describeLimit(limit: LimitKind, layout: TextLayout): string {
  if (limit === "interrupted") return limit;
  const [noun, flag] = LIMITS[limit];
  return `stopped by the ${noun} limit (${spellOption(flag, layout)})`;
}

/** The reasons a property can remain undecided even though the search hit no limit. */
const UNDECIDED_REASONS = {
  unjudged: "this requires the full state space, but a staged search explores only part of it",
  "cut off": "the model omits steps beyond a bound; to check only up to that bound, list it in `upTo`",
} as const;

/**
 * Does not suggest `upTo`. A run that loses its goal again and again ends at the bound, so with `upTo` an
 * `eventuallyAlways` property would accept the very loop that it is meant to find.
 */
const BOUNDED_PERSISTENCE_ADVICE =
  "the bound can hide a goal that is lost again and again; remove the bound, so that such a loop can show";

/** A node that retries in vain always ends at a bound, so `upTo` would exempt the very runs that are stuck. */
const BOUNDED_ENDS_ADVICE =
  "a run that ends at a bound may be stuck, so check the goal with `recovers`; list the bound in `upTo` only if it limits the workload, and not retries";

/** `possible` has no `upTo`, since every run that is stuck while it retries ends at a bound. */
const BOUNDED_GOAL_ADVICE =
  "the goal may lie beyond the bound; if it needs retries, check it with `recovers`, or remove the bound";

function formatCutOffAdvice({ kind, persistence, cutOff }: PropertyResult): string {
  if (kind === "possible") return BOUNDED_GOAL_ADVICE;
  // `ends` counts the terminal states that were not checked. `persistence` is set for `eventuallyAlways`.
  if (cutOff?.ends !== undefined) return BOUNDED_ENDS_ADVICE;
  if (persistence === undefined) return UNDECIDED_REASONS["cut off"];
  const how = cutOff?.bounds.includes("timeout budget") ? " (the timeout budget is `faults.timeout`)" : "";
  return `${BOUNDED_PERSISTENCE_ADVICE}${how}`;
}

/** A `recovers` property is only sampled if a search has too many states for a fault-free run from each. */
const SAMPLING_ADVICE =
  "`simulateOnly: true` in its options confines it to random runs, which needs a configuration with `runs`";

/** Explains why the property `name` is undecided. The most specific reason wins. */
function explainUndecided(
  result: ConfigurationResult,
  kind: keyof typeof UNDECIDED_REASONS,
  name: string,
  layout: TextLayout,
): string {
  // A property may come with its own explanation.
  const property = findByName(result.properties, name);
  if (property?.undecided !== undefined) return toPrintable(property.undecided);
  const stops = dedupe(result.properties.flatMap((each) => each.timeStoppedAt ?? []));
  if (stops.length > 0) return toPrintable(describeTimeStops(stops), 600);
  if (listSampled(result).includes(name))
    return `only sampled, since there are too many states for a fault-free run from each; ${SAMPLING_ADVICE}; to search them all anyway, use ${spellOption("--engine explicit", layout)}`;
  return property?.cutOff === undefined ? UNDECIDED_REASONS[kind] : formatCutOffAdvice(property);
}

interface InconclusiveReason {
  readonly property?: string;
  readonly message: string;
  /** Source code that follows the message, as a comma-separated list. A line may break only between its items. */
  readonly code?: readonly string[];
}

/** Returns the source code `idle: ["a", "b"]`, split at its commas. */
function formatIdleDeclaration(actions: readonly string[]): string[] {
  const last = actions.length - 1;
  return actions.map((name, at) => `${at === 0 ? "idle: [" : ""}${JSON.stringify(name)}${at === last ? "]" : ""}`);
}

type VacuousInconclusive = Extract<ConfigurationResult["inconclusive"], { readonly kind: "vacuous" }>;

/**
 * Explains the actions that were never enabled. It suggests `idle` only if no bound or budget has stopped a timer
 * unintentionally: other actions may be waiting for that timer, so declaring them idle could leave nothing to check.
 */
function explainDisabledActions(vacuous: VacuousInconclusive, result: ConfigurationResult): InconclusiveReason[] {
  const { actions, stoppedTimers: stopped = [], isOutOfTimeouts } = vacuous;
  const timers = listNames(stopped);
  const others = exclude(actions, timers);
  const misspellings = (result.basis?.unknownIdle ?? []).map((name) => {
    // A fault is no action while it is turned off.
    const suggestion = !FAULTS.some((fault) => name.endsWith(fault)) && formatDidYouMean(name, actions);
    return suggestion && `${name} is declared idle, but no action has that name${suggestion}`;
  });
  const problems = compact(
    timers.length > 0 && `the timeout budget stops ${timers.join(", ")} in every run, so raise \`faults.timeout\``,
    others.length > 0 && `never enabled: ${others.join(", ")}`,
    ...misspellings,
  );
  if (problems.length === 0) return [];
  // Asynchronous work that a handler leaves unfinished is dropped, and might have enabled the actions.
  if (hasDeferredWorkWarning(result))
    return [{ message: [...problems, "the deferred work may be the cause"].join("; ") }];
  const stops = listTimeStops(result);
  if (stops.length > 0) {
    const cause = `time stops at the bound ${stops.join(" or ")}, maybe before that is due`;
    return [{ message: [...problems, cause, GIVE_UP_ADVICE].join("; ") }];
  }
  // `idle` does not override `exercises`.
  if (actions.some((action) => result.basis?.exercises?.includes(action)))
    return [{ message: [...problems, "this configuration must run each step in its `exercises`"].join("; ") }];
  // A timer is turned off on purpose if its budget is 0 or omits its node.
  if (stopped.some(({ isTurnedOff }) => !isTurnedOff)) return [{ message: problems.join("; ") }];
  const caution = isOutOfTimeouts ? [{ message: "the timeout budget runs out, so try a higher one first" }] : [];
  const condition = timers.length > 0 ? "if you mean to check without timers" : "if that is intended";
  const advice = `${condition}, declare it idle next to \`properties\`:`;
  return [...caution, { message: [...problems, advice].join("; "), code: formatIdleDeclaration(actions) }];
}

/** Explains each witness or property that makes a result vacuous, and then the actions that were never enabled. */
function listVacuityReasons(vacuous: VacuousInconclusive, result: ConfigurationResult): InconclusiveReason[] {
  const { witnesses, actions } = vacuous;
  if (isLeftToMerge(result)) return [{ message: `this shard did not cover ${[...witnesses, ...actions].join(", ")}` }];
  const missing = result.method === "runs" && result.near?.missing;
  if (missing) return [{ message: `the trace needs ${missing}, which the model lacks, so no fix is confirmed` }];
  // `witnesses` also names the properties that could not have failed.
  const explainVacuous = (name: string) => {
    const property = findByName(result.properties, name);
    const { saysNothing: reason, down } = property ?? {};
    if (property?.isEmpty) return `${name} is vacuous: ${describeEmpty(property)}`;
    if (reason === NEVER_WAITED && down)
      return `${name} is vacuous: ${reason}, or too many nodes are recovering or needed`;
    if (reason !== undefined) return `${name} is vacuous: ${reason}`;
    return result.method === "runs" ? `no run reached ${name}` : `no state satisfies ${name}`;
  };
  // A long timer is never enabled in runs that end before it is due.
  const isCutShort = result.method === "runs" && result.cut > 0 && actions.length > 0;
  return [
    ...witnesses.map((name) => ({ property: name, message: explainVacuous(name) })),
    ...(isCutShort ? [{ message: "some runs were cut off, so try a higher --depth first" }] : []),
    ...explainDisabledActions(vacuous, result),
  ];
}

/** Returns the reasons a result is inconclusive. Some refer to a specific property or witness. */
export function listInconclusiveReasons(result: ConfigurationResult, layout = FILE_LAYOUT): InconclusiveReason[] {
  const { inconclusive } = result;
  switch (inconclusive?.kind) {
    case undefined:
      return [];
    case "limit": {
      const { limit } = inconclusive;
      if (result.method === "runs")
        return [{ message: `${describeLimit(limit, layout)}: not all runs were completed` }];
      const sampled = listSampled(result).map((name) => ({
        property: name,
        message: `${name} was only sampled; ${SAMPLING_ADVICE}`,
      }));
      if (sampled.length > 0) return [{ message: describeLimit(limit, layout) }, ...sampled];
      const beyond = result.guided ? `, except by ${describeGuidedRuns(result)} with seed ${result.guided.seed}` : "";
      const unit = limit === "states" && result.zones !== undefined ? ", which counts zones" : "";
      return [{ message: `${describeLimit(limit, layout)}${unit}: the remaining states were not checked${beyond}` }];
    }
    case "warning":
      return listLabelledWarnings(result).map((warning) => ({ message: `no verdict: ${warning}` }));
    case "missed":
      // Random runs have not found the violation that a planted bug should cause.
      return [{ message: "more runs (--runs), another strategy, or another seed may find it" }];
    case "empty": {
      const shards = result.shard?.of ?? 1;
      const needed = `${formatCount(shards)} shards need --runs ${(shards - 1) * ROUND_LENGTH + 1} or more`;
      return [{ message: `this shard has no runs: they come in rounds of ${ROUND_LENGTH}, so ${needed}` }];
    }
    case "vacuous":
      return listVacuityReasons(inconclusive, result);
    case "unjudged":
    case "cut off":
      return inconclusive.properties.map((name) => {
        const property = findByName(result.properties, name);
        const reason =
          property?.cutOff === undefined
            ? explainUndecided(result, inconclusive.kind, name, layout)
            : `${describeCutOff(property.cutOff)}: ${formatCutOffAdvice(property)}`;
        return { property: name, message: reason };
      });
  }
}

/** Joins the reasons into one sentence for the terminal. Returns an empty string for a conclusive result. */
export function describeInconclusive(result: ConfigurationResult, layout = FILE_LAYOUT): string {
  const { inconclusive } = result;
  // The terminal shows the warnings themselves apart.
  if (inconclusive?.kind === "warning") return "no violation was found, but the cause of a warning could hide one";
  if (inconclusive !== undefined && "properties" in inconclusive) {
    const byReason = Map.groupBy(inconclusive.properties, (name) =>
      explainUndecided(result, inconclusive.kind, name, layout),
    );
    return [...byReason].map(([reason, names]) => `${toPrintable(names.join(", "))}: ${reason}`).join("; ");
  }
  const reasons = listInconclusiveReasons(result, layout).map(({ message }) => toPrintable(message));
  if (isLeftToMerge(result)) return [...reasons, "the verdict is left to synod merge"].join("; ");
  return inconclusive?.kind === "vacuous" ? `the result is vacuous: ${reasons.join("; ")}` : reasons.join("; ");
}

/** Describes the random runs made beside a search that did not finish. Returns an empty string if there were none. */
export function describeGuidedRuns({ guided }: CheckResult): string {
  return guided === undefined ? "" : `${pluralise(guided.runs, "random run")} (${pluralise(guided.steps, "step")})`;
}
