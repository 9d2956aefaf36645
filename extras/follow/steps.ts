/** Finds the model steps that match a log line, and those that may be unlogged. */
import {
  actsOn,
  applyEffect,
  type Checkable,
  callUserCode,
  type EnabledTransition,
  type Event,
  type EventFilter,
  listEnabledSteps,
  type StateVector,
  SynodError,
  type System,
} from "../internal.ts";
import type { LogDefinition, Told } from "./definition.ts";
import { matcherOf, matches } from "./matching.ts";

/** A filter on steps. Only events that pass `mayFit` are executed. */
export interface Wanted {
  readonly mayFit: EventFilter;
  /** Tests an event together with its outcome. */
  readonly fitsEvent: EventFilter;
  fits(step: EnabledTransition): boolean;
}

interface Candidate extends EnabledTransition {
  /** Whether the step delivers a message that the handler ignores. */
  readonly isIgnored: boolean;
}

/** A system caches all messages and results, so it is replaced after this many expansions to free memory. */
const RENEWAL = 2000;
/** The event fields that are known only after the step has been executed. */
const RESULTS: readonly unknown[] = ["alternative", "answer", "chose"];

export class Steps<State> {
  /** Auditing is off for speed. The end of the run is later replayed with auditing on. */
  system: System<State>;
  /** The steps that may be missing from the log, or undefined if every step is logged. */
  readonly unlogged: Wanted | undefined;
  /** A bound reached by a `start` handler. If there is one, no run is known to be complete. */
  readonly boundAtStart: string | undefined;
  private readonly budgets: readonly { readonly component: number; readonly name: string; readonly isFault: boolean }[];
  /** A single view, backed by `compared`, is reused for all comparisons. */
  private readonly view: State;
  private compared: StateVector = [];
  private expansions = 0;

  constructor({ system }: Checkable<State>, definition: Pick<LogDefinition<State, never>, "isUnlogged">) {
    this.system = system.fresh("trusting", "consume");
    this.unlogged = definition.isUnlogged && unloggedBy((event) => definition.isUnlogged?.(event));
    [this.boundAtStart] = this.system.reported?.() ?? [];
    this.budgets = system.components.flatMap(({ name, isBudget }, component) =>
      isBudget ? { component, name, isFault: system.bounds.some((each) => each.name === name && each.isFault) } : [],
    );
    this.view = system.state((at, part) => (part === undefined ? this.compared[at] : part.of(this.compared[at])));
  }

  /** Returns the state as properties see it. The result is valid only until the next call. */
  stateOf(values: StateVector): State {
    this.compared = values;
    return this.view;
  }

  /** Returns a filter for the steps that match a description. */
  describedBy({ event, after }: Told<unknown>): Wanted {
    const cause = Object.fromEntries(Object.entries(event ?? {}).filter(([name]) => !RESULTS.includes(name)));
    const fitsEvent = matcherOf(event);
    return {
      mayFit: matcherOf(cause),
      fitsEvent,
      fits: (step) => fitsEvent(step.event) && matches(after, this.stateOf(step.after)),
    };
  }

  from(values: StateVector, { mayFit, fits }: Wanted): Candidate[] {
    if (++this.expansions % RENEWAL === 0) this.system = this.system.fresh("trusting");
    return this.system.groups
      .flatMap(({ reads, expand }) =>
        expand(
          reads.map((component) => values[component]),
          mayFit,
        ),
      )
      .map((effect) => {
        const { event, action } = effect;
        return { event, after: applyEffect(effect, values), isIgnored: event.kind === "deliver" && action === null };
      })
      .filter(fits);
  }

  /** Returns a model bound that cuts off a step which might pass the filter. Must be called after `from`. */
  boundOn(values: StateVector, wanted: Wanted): string | undefined {
    const { groups, bounds, reported } = this.system;
    const mayCutOff = reported === undefined ? bounds.length > 0 : reported().size > 0;
    for (const { reads, cutOffs } of mayCutOff ? groups : []) {
      const read = reads.map((component) => values[component]);
      for (const { event, bound } of cutOffs?.(read, wanted.mayFit) ?? [])
        if (mayBeWanted(event, wanted) && !this.budgets.some(({ name }) => name === bound)) return bound;
    }
    return this.spentBudget(values, wanted, false);
  }

  /** Returns whether a larger fault budget would enable a step that passes the filter. */
  lacksFaults(values: StateVector, wanted: Wanted): boolean {
    return this.spentBudget(values, wanted, true) !== undefined;
  }

  private spentBudget(values: StateVector, { mayFit, fits }: Wanted, ofFaults: boolean): string | undefined {
    return this.budgets.find(({ component, isFault }) => {
      if (isFault !== ofFaults || values[component] !== 0) return false;
      const groups = this.system.groups.filter(({ reads }) => reads.includes(component));
      return listEnabledSteps({ ...this.system, groups }, values.with(component, 1), mayFit).some(fits);
    })?.name;
  }
}

/** A handler that reaches a bound has made its choices, but an action or a call may lack its result. */
function mayBeWanted(cutOff: Event, { mayFit, fitsEvent }: Wanted): boolean {
  return cutOff.kind === "action" || "connection" in cutOff ? mayFit(cutOff) : fitsEvent(cutOff);
}

function unloggedBy(isUnlogged: (event: Event) => unknown): Wanted {
  const accepts = (event: Event) => {
    const answer = callUserCode("isUnlogged", () => isUnlogged(event));
    if (Array.isArray(answer) && answer.length === 0)
      throw new SynodError("badReturn", "isUnlogged returns an empty array, not a boolean");
    return Boolean(answer);
  };
  return { mayFit: (event) => mayBeAccepted(event, accepts), fitsEvent: accepts, fits: ({ event }) => accepts(event) };
}

/** Returns true if the predicate accepts an event that has not been executed yet, or needs its result to decide. */
function mayBeAccepted(event: Event, accepts: EventFilter): boolean {
  if (actsOn(event, "message")) return accepts(event);
  let needsResult = false;
  const watched = new Proxy(event, {
    get(target, name) {
      needsResult ||= RESULTS.includes(name);
      return Reflect.get(target, name);
    },
    has(target, name) {
      needsResult ||= RESULTS.includes(name);
      return Reflect.has(target, name);
    },
    getOwnPropertyDescriptor(target, name) {
      needsResult = true;
      return Reflect.getOwnPropertyDescriptor(target, name);
    },
  });
  try {
    return accepts(watched) || needsResult;
  } catch {
    // The predicate may have thrown because the result is missing. If not, it will throw again after the step.
    return true;
  }
}
