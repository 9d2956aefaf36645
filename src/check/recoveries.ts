/**
 * Keeps a `recovers` property from costing the other properties their verdict. It needs a fault-free run from each
 * state, which is slow and rules out decision diagrams. If the main search, of all properties, looks long, a *side
 * search* of the other properties therefore takes turns with it. The side search also counts the states. If there are
 * far too many, the main search is given up, and `recovers` is reported as only *sampled*.
 *
 * Until a limit is reached, every choice here depends only on *work* (an estimate of time that is computed from
 * counts), on counts of states, and on the options.
 */

import { WorkAllowance } from "../base/allowance.ts";
import { findByName } from "../base/lists.ts";
import { omitUndefined } from "../base/records.ts";
import { isCheckableOnPrefix, isRecovery, type Property } from "../modelling/define/property.ts";
import { dedupeWarnings } from "../modelling/define/tentative-warnings.ts";
import { hasFailure, listViolated, type SearchFindings } from "../search/analysis/findings.ts";
import { reviseResult } from "../search/analysis/revise-result.ts";
import { SECOND } from "../search/engine/costs.ts";
import { isOutOfMemory } from "../search/engine/limits.ts";
import type { PropertyResult } from "../verdict/result.ts";
import type { CheckContext, SearchGoal, TurnReport } from "./context.ts";
import { SideSearch } from "./side-search.ts";

/** The search of all properties runs alone for this much work. */
const SOLO_WORK = SECOND;
/** The side search gets a share in proportion to the main search's expected work, and an equal share at this amount. */
const LONG_SEARCH_WORK = 30 * SECOND;
/** The side search may never end either, so it gets more than an equal share only at first. */
const SIDE_SEARCH_LEAD = { share: 4, work: 10 * SECOND };
/** The least work before the main search may be given up. The explicit search needs it to measure a state's cost. */
const MIN_SAMPLE_WORK = { explicit: 3 * SECOND, random: 2 * SECOND };
/** The search is given up if it needs this much more work, and also this many times the time limit, if there is one. */
const FAR_TOO_LONG = { work: 900 * SECOND, timeLimits: 3 };

export interface RecoverySearches {
  /** Searches for all properties. */
  searchAll(context: CheckContext): Promise<SearchFindings>;
  /** Searches for the properties other than `recovers`, without workers. */
  searchOthers(context: CheckContext): Promise<SearchFindings>;
  readonly othersMayUseDiagrams: boolean;
  /** The time limit of the whole check, in seconds. */
  readonly time: number | undefined;
}

/**
 * Returns whether a `recovers` property may delay the verdict on other properties. It cannot in a search for certain
 * violations, which does not wait for the others, or in one with a limited allowance, which ends anyway.
 */
export function mayDelayOthers<State>(properties: readonly Property<State>[], goal: SearchGoal, context: CheckContext) {
  if (goal.until?.length || Number.isFinite(context.allowance.remaining)) return false;
  const decidable = properties.filter(
    (each) => each.kind !== "sometimes" && (!goal.isPart || isCheckableOnPrefix(each)),
  );
  return decidable.some(isRecovery) && !decidable.every(isRecovery);
}

/** Runs both searches side by side. If memory runs out, runs them one after the other. */
export async function searchWithRecoveries(searches: RecoverySearches, context: CheckContext): Promise<SearchFindings> {
  const first = await searchSideBySide(searches, context);
  const lacksMemory = first.all.stoppedBy === "memory" && !hasFailure(first.all) && !hasAnswer(first.others);
  if (!lacksMemory || isOutOfMemory(context.getLimits().maxMemory)) return combineFindings(first);
  // The main search ran out of memory, which the two may have shared. Run the side search alone. If it passes and they
  // did share, repeat the main search alone too, with a side search that only returns those findings.
  const others = await searches.searchOthers(context);
  const isWorthRepeating = first.sharedMemory && others.stoppedBy === undefined && !hasFailure(others);
  if (!isWorthRepeating) return combineFindings({ ...first, others });
  return combineFindings({
    ...(await searchSideBySide({ ...searches, searchOthers: async () => others }, context)),
    others,
  });
}

const hasAnswer = (findings: SearchFindings | undefined) =>
  findings !== undefined && (findings.stoppedBy === undefined || listViolated(findings).length > 0);

interface RecoverySearchResult {
  /** The findings of the main search, and those of the side search if it has ended. */
  readonly all: SearchFindings;
  readonly others?: SearchFindings | undefined;
  /** Whether the search of all properties was ended on purpose, and not by a limit. */
  readonly isGivenUp?: boolean;
  /** Whether the side search was still running when the main search ended. */
  readonly sharedMemory?: boolean;
}

/** Runs the main search, and lets the side search advance after each of its turns. */
async function searchSideBySide(searches: RecoverySearches, context: CheckContext): Promise<RecoverySearchResult> {
  // The progress is always that of the search of all properties, so that its figures do not jump back and forth.
  let progress: Parameters<CheckContext["pause"]>;
  const pause: CheckContext["pause"] = (...latest) => {
    progress = latest as typeof progress;
    return context.pause(...latest);
  };
  const side = new SideSearch(searches.searchOthers, { ...context, pause: () => context.pause(...progress) });
  // Withdrawing this allowance ends the main search. `afterTurn` keeps its work and its latest estimate up to date.
  const allowance = new WorkAllowance();
  let work = 0;
  let explicit: TurnReport["explicit"];

  function computeSideShare(): number {
    const isSideSearchFaster = searches.othersMayUseDiagrams || explicit?.isMostlyRecovery;
    if (work < SOLO_WORK || !isSideSearchFaster) return 0;
    const expected = work + (explicit === undefined ? 0 : explicit.statesLeft * explicit.workPerState);
    return Math.min(expected / LONG_SEARCH_WORK, side.work < SIDE_SEARCH_LEAD.work ? SIDE_SEARCH_LEAD.share : 1);
  }

  async function afterTurn(turn: TurnReport): Promise<void> {
    await context.afterTurn?.(turn);
    if (turn.hasFailure) return;
    work += turn.work;
    explicit = turn.explicit ?? explicit;
    await side.grant(computeSideShare() * turn.work);
    const others = side.findings;
    if (others === undefined) return;
    if (listViolated(others).length > 0 || isOutOfReach(turn, others, searches)) allowance.withdraw();
  }

  const all = await searches.searchAll({ ...context, allowance, pause, afterTurn });
  if (hasAnswer(all)) return { all };
  const sharedMemory = side.isRunning;
  await side.stop();
  return { all, others: side.findings, isGivenUp: allowance.isSpent && !context.checkDeadline(), sharedMemory };
}

/**
 * Returns whether the main search should be given up, given the number of states that the side search has found. Only a
 * search with random runs is given up, so naming an engine demands the complete search.
 */
function isOutOfReach(
  { explicit, random }: TurnReport,
  { coverage, stoppedBy }: SearchFindings,
  { time = 0 }: RecoverySearches,
): boolean {
  if (explicit === undefined || random === undefined || stoppedBy !== undefined) return false;
  const hasSample =
    explicit.work >= MIN_SAMPLE_WORK.explicit && (random.work >= MIN_SAMPLE_WORK.random || random.isDone);
  if (!hasSample || explicit.isSpeedingUp) return false;
  // With time, the search stores one state for each set of clock values, and `zones` counts those.
  const workLeft = ((coverage.zones ?? coverage.distinct) - explicit.states) * explicit.workPerState;
  const timeLimitWork = Number.isFinite(time) ? FAR_TOO_LONG.timeLimits * time * SECOND : 0;
  return workLeft >= Math.max(FAR_TOO_LONG.work, timeLimitWork);
}

/** Returns the findings of the side search if it has decided more, with what the other one knows about `recovers`. */
function combineFindings({ all, others, isGivenUp }: RecoverySearchResult): SearchFindings {
  if (others === undefined || hasAnswer(all) || hasFailure(all)) return all;
  const isExhausted = others.stoppedBy === undefined || others.properties.some(({ status }) => status === "held");
  if (!isExhausted && !hasFailure(others)) return all;
  const properties = all.properties.map((each) => {
    if (each.status !== "unknown") return each;
    if (each.isRecovery) return hasFailure(others) ? each : markSampled(each);
    return findByName(others.properties, each.name) ?? each;
  });
  const findings = {
    ...others,
    properties,
    warnings: dedupeWarnings([...others.warnings, ...all.warnings]),
    seen: [...others.seen, ...all.seen],
  };
  if (listViolated(others).length > 0) return findings;
  return { ...findings, stoppedBy: isGivenUp ? undefined : all.stoppedBy, ...(all.guided && { guided: all.guided }) };
}

/** Marks a `recovers` property as sampled. It passes on two fields that `reviseResult` would drop. */
function markSampled(result: PropertyResult): PropertyResult {
  const { undecided, saysNothing } = result;
  return reviseResult(result, {
    isSampled: true,
    ...omitUndefined({ undecided, saysNothing }),
  });
}
