/**
 * The lookahead of `synod explore`. For the current state and each enabled step, it computes an outlook: the number of
 * steps to each aim, which is a violation or a witness (a state that satisfies a `sometimes` property). It searches the
 * full state space in the background or, if that is too large, only the states near the current one.
 *
 * `findNearestMatch` is a separate, on-demand search for a property or condition that the user has typed.
 */

import { performance } from "node:perf_hooks";
import { setImmediate } from "node:timers";
import { exclude, findByName, includesName, listNames } from "../../base/lists.ts";
import { pluralise } from "../../base/numbers.ts";
import { checkWithin } from "../../check/check.ts";
import { SynodError } from "../../errors.ts";
import { includeInSearch, skipSimulateOnly } from "../../modelling/define/applicability.ts";
import type { Checkable } from "../../modelling/define/model.ts";
import { suggestName } from "../../modelling/define/names.ts";
import {
  always,
  type EvaluableProperty,
  isEvaluable,
  type Property,
  step,
  violation,
} from "../../modelling/define/property.ts";
import { type System, startSystemAt } from "../../modelling/define/system.ts";
import { showValue } from "../../modelling/trace/describe.ts";
import type { EnabledTransition, StateVector } from "../../modelling/trace/interpret.ts";
import type { Value } from "../../modelling/values/value.ts";
import { listStateParts, toShownValue } from "../../report/page/build-run-page-data.ts";
import { isConditionMet, parseCondition, readFirstField } from "../../report/page/condition.ts";
import type { LookaheadResult } from "../../report/page/exploring.ts";
import { negateWitness } from "../../search/analysis/counterexample.ts";
import { DistanceMap, NEVER } from "../../search/analysis/distances.ts";
import { type ResolvedLimits, resolveLimits } from "../../search/engine/limits.ts";
import { ExplicitSearch } from "../../search/engine/search.ts";

/** How long to search before yielding to requests, in milliseconds. */
const SLICE_MS = 30;
/** The limits of a local search, and the milliseconds spent on it per request. */
const LOCAL_SEARCH_LIMITS = { maxStates: 20_000, time: 10 };
const LOCAL_SEARCH_MS = 300;

export class Lookahead<State> {
  private readonly model: Checkable<State>;
  /** The names of the `simulateOnly` properties, which are too slow to evaluate in every state. */
  private readonly skipped: readonly string[];
  /** The distances in the whole state space, if the background search has covered all of it. */
  private fullDistances: DistanceMap<State> | undefined;
  /** The number of states that the background search has found so far. */
  private backgroundStates = 0;
  /** Whether the background search has ended, completely or not. */
  private hasBackgroundEnded = false;
  /** The local search from the most recently requested state. */
  private localSearch:
    | { readonly from: StateVector; readonly search: ExplicitSearch<State>; distances?: DistanceMap<State> }
    | undefined;

  constructor(model: Checkable<State>) {
    this.model = skipSimulateOnly(model);
    this.skipped = listNames(exclude(model.properties, this.model.properties));
  }

  /** Runs the background search in short slices, so that requests are served in between. */
  async search(limits: ResolvedLimits, signal: AbortSignal): Promise<void> {
    const search = this.createSearch(this.model.system.initial, limits);
    try {
      while (!search.isDone && !signal.aborted) {
        search.run(SLICE_MS);
        this.backgroundStates = search.coverage.distinct;
        await new Promise(setImmediate);
      }
      if (!search.isComplete) return;
      const distanceMap = new DistanceMap(search, this.model.properties);
      // `prepare` is a generator that computes the distances, and yields now and then so that its caller can pause.
      let since = performance.now();
      for (const _ of distanceMap.prepare()) {
        if (signal.aborted) return;
        if (performance.now() - since < SLICE_MS) continue;
        await new Promise(setImmediate);
        since = performance.now();
      }
      this.fullDistances = distanceMap;
    } catch {
      // The explorer will hit the same error when the user reaches that state.
    } finally {
      this.hasBackgroundEnded = true;
    }
  }

  /** Returns the lookahead result for a state and for each of its outgoing steps. */
  computeOutlooks(
    values: StateVector,
    steps: readonly EnabledTransition[],
  ): { readonly here: LookaheadResult; readonly afterStep: readonly LookaheadResult[] } {
    const distanceMap = this.fullDistances ?? (this.hasBackgroundEnded ? this.searchLocally(values) : undefined);
    const isSearchingLocally = distanceMap === undefined && this.localSearch !== undefined;
    if (!this.hasBackgroundEnded || isSearchingLocally) {
      // The extent "yet" means that there is no result yet.
      const states = this.localSearch?.search.coverage.distinct ?? this.backgroundStates;
      const unknown: LookaheadResult = { extent: "yet", states, aims: [], open: [], skipped: this.skipped };
      return { here: unknown, afterStep: steps.map(() => unknown) };
    }
    // There is no map if the local search has failed.
    const { aims = [], states = 0, isComplete = false } = distanceMap ?? {};
    const names = listNames(this.model.properties);
    const toOutlook = (distances: readonly number[] | undefined): LookaheadResult => ({
      extent: isComplete ? "whole" : "part",
      // The properties for which the lookahead has no aim.
      open: names.filter((name) => !includesName(aims, name)),
      skipped: this.skipped,
      states,
      aims: aims.map((aim, at) => {
        const steps = distances?.[at] ?? NEVER;
        return steps === NEVER ? aim : { ...aim, steps };
      }),
    });
    return {
      here: toOutlook(distanceMap?.getDistancesFrom(values)),
      afterStep: steps.map(({ after }) => toOutlook(distanceMap?.getDistancesThrough(values, after))),
    };
  }

  /**
   * Continues the search around a state, and returns its distances. Returns undefined while the local search is still
   * running, or if it fails. A failure also clears `localSearch`.
   */
  private searchLocally(from: StateVector): DistanceMap<State> | undefined {
    if (this.localSearch?.from === from && this.localSearch.distances !== undefined) return this.localSearch.distances;
    try {
      if (this.localSearch?.from !== from)
        this.localSearch = { from, search: this.createSearch([from], resolveLimits(LOCAL_SEARCH_LIMITS)) };
      const { search } = this.localSearch;
      const until = performance.now() + LOCAL_SEARCH_MS;
      while (!search.isDone) {
        if (performance.now() > until) return undefined;
        search.run(SLICE_MS);
      }
      this.localSearch.distances = new DistanceMap(search, this.model.properties);
      // Run the generator to its end, without pauses.
      for (const _ of this.localSearch.distances.prepare());
      return this.localSearch.distances;
    } catch {
      this.localSearch = undefined;
      return undefined;
    }
  }

  /** Creates a search without properties, so that it does not stop at a violation. */
  private createSearch(initial: readonly StateVector[], limits: ResolvedLimits): ExplicitSearch<State> {
    // Distances need the whole graph, so a model with time must not skip the states that others subsume.
    return new ExplicitSearch({ ...this.model.system, initial }, [], { keepsAllZones: true, limits });
  }
}

/** The limits of an on-demand search, which the user has to wait for. */
const ON_DEMAND_LIMITS = { maxStates: 1_000_000, time: 10 };

/** The maximum number of values that a hint lists for a field. */
const MAX_LISTED_VALUES = 8;

/** The target of a search: the nearest state that violates one of the properties. */
interface LookaheadTarget<State> {
  readonly system: System<State>;
  readonly properties: readonly EvaluableProperty<State>[];
  /** The end of the error message for when no such state is found. */
  readonly description: string;
  readonly hint?: () => string | undefined;
}

/**
 * Returns the target for a named property. Throws SYN002 for a property of whole runs, which a single state cannot
 * violate.
 */
function createPropertyTarget<State>(system: System<State>, property: Property<State>): LookaheadTarget<unknown> {
  const { name } = property;
  if (!isEvaluable(property))
    throw new SynodError("unknownProperty", `${name} is a property of whole runs, so no state violates it`);
  const verb = property.kind === "sometimes" ? "reaches" : "violates";
  // A search looks for violations, so a witness becomes the invariant that it is never reached.
  const wanted = property.kind === "sometimes" ? negateWitness(property) : property;
  return { system, properties: [wanted], description: `${verb} ${name}` } as LookaheadTarget<unknown>;
}

/**
 * Returns the steps to the nearest state that matches a property or condition. Throws SYN002 if the text is neither,
 * and SYN022 if no state is found.
 */
export async function findNearestMatch<State>(
  whole: Checkable<State>,
  from: StateVector,
  text: string,
  signal: AbortSignal,
) {
  const { name, parameters } = whole;
  const property = findByName(whole.properties, text);
  const { system, description, hint, ...target } = property
    ? createPropertyTarget(whole.system, property)
    : createConditionTarget(whole, text);
  const model = { ...target, name, parameters, system: startSystemAt(system, from) };
  const { properties, distinct, inconclusive } = await checkWithin(includeInSearch([text], model), {
    ...ON_DEMAND_LIMITS,
    signal,
  });
  const found = properties.find(({ counterexample }) => counterexample !== undefined)?.counterexample;
  if (found !== undefined) return found.steps;
  const count = pluralise(distinct, "state");
  const extent = inconclusive?.kind === "limit" ? `the nearest ${count}` : `the ${count}`;
  throw new SynodError("stepNotEnabled", `none of ${extent} reachable from here ${description}`, { hint: hint?.() });
}

/**
 * Returns the target for a condition on fields, as an invariant that is violated where the condition is met. Throws
 * SYN002 if the text is not a condition.
 */
function createConditionTarget<State>(
  { system, properties: modelProperties }: Checkable<State>,
  text: string,
): LookaheadTarget<unknown> {
  const parts = listStateParts(system.components);
  const condition = parseCondition(text, parts);
  if (condition === undefined) {
    const names = listNames(modelProperties);
    const problem = `${text} is neither a property nor a condition on a field`;
    throw new SynodError("unknownProperty", problem, { hint: suggestName(text, names) });
  }
  // A place is a field that the condition mentions. The search collects the values that it sees at each, for the hint
  // of the error if no state matches. `any server.role` has a place per server, and those share one entry.
  const seen = new Map(condition.places.map((place) => [place.text, { ...place, values: new Set<string>() }]));
  const checkCondition = (now: DisplayedState, before?: DisplayedState) => {
    const found = condition.places.map(({ part, fields, text, isBefore }) => {
      const state = isBefore ? before : now;
      if (state === undefined) return undefined;
      const value = getValueAtPath(state.getPart(parts[part]?.component ?? 0), fields);
      const shownValue = typeof value === "bigint" ? String(value) : showValue(value);
      const values = seen.get(text)?.values;
      if (value !== undefined && values !== undefined && values.size <= MAX_LISTED_VALUES) values.add(shownValue);
      return shownValue;
    });
    return isConditionMet(condition, found) ? violation("here") : undefined;
  };
  const stepProperty = step<DisplayedState>("condition on a step", (before, now) => checkCondition(now, before));
  const properties = [
    always<DisplayedState>("condition", (now) => checkCondition(now)),
    ...(condition.places.some(({ isBefore }) => isBefore) ? [stepProperty] : []),
  ];
  /** Lists the values of each place that has only a few, and suggests another name for a place that has none. */
  const hint = () => {
    const hints = [...seen.values()].flatMap(({ text: place, part, fields, values }) => {
      if (values.size > MAX_LISTED_VALUES) return [];
      if (values.size > 0) return [`${place} is ${values.size > 1 ? "one of " : ""}${[...values].join(", ")}.`];
      const { component = 0 } = parts[part] ?? {};
      const whole = toShownValue(system, component, system.initial[0]?.[component]);
      return [`There is no ${place}. ${suggestName(fields.join("."), Object.keys(whole ?? {}))}`];
    });
    return hints.length === 0 ? undefined : hints.join(" ");
  };
  return { system: toDisplayedSystem(system), properties, description: `satisfies ${text}`, hint };
}

/** Returns the value at a field path, or undefined if the path does not exist. */
export function getValueAtPath(value: Value, path: readonly string[]): Value {
  if (path.length === 0) return value;
  if (typeof value !== "object" || value === null) return undefined;
  const fields = value as Readonly<Record<string, Value>>;
  return getValueAtPath(...readFirstField(path, (name) => (Object.hasOwn(fields, name) ? fields[name] : undefined)));
}

type DisplayedState = { readonly getPart: (component: number) => Value };

/** Wraps a system so that its properties see components the way reports display them. */
function toDisplayedSystem<State>(system: System<State>): System<DisplayedState> {
  return {
    ...system,
    fresh: (care) => toDisplayedSystem(system.fresh(care)),
    state: (read) => ({ getPart: (component) => toShownValue(system, component, read(component)) }),
  };
}
