/**
 * Evaluates properties along a walk on plain values. Each part of a property remembers what it read the last time that
 * it ran, and runs again only if one of those values has changed.
 *
 * As in the search, a step property is also evaluated on each new state as a stuttering step. A step that changes
 * nothing that it read there cannot violate it.
 */
import { decides, isEmptyIn, type Span, spansOf, type Views } from "../../define/evaluate.ts";
import { memoised } from "../../define/memo.ts";
import type { Evaluable } from "../../define/property.ts";
import { freeze } from "../../define/purity/freeze.ts";
import type { Projection, Read } from "../../define/system.ts";
import { sameValue, type Value } from "../../define/value.ts";
import { frozen, requireNoViewInTheMaking } from "../../define/views.ts";
import type { PropertyStatus } from "../../engine/evaluation/evaluator.ts";
import { stateOf } from "../../trace/interpret.ts";
import type { Walk, WalkEvaluator } from "./walk.ts";

/** A component or a projection of one. `value` stays the same object for as long as it stays equal. */
interface Place {
  readonly component: number;
  readonly projection: Projection | undefined;
  /** The value of the component from which `value` was taken. */
  source: Value;
  value: Value;
  /** The last evaluation that read the place. */
  readIn: number;
}

/** A whole property, or one member of a per-member property. */
interface Part<State> {
  readonly status: PropertyStatus<State>;
  readonly span: Span;
  /** The last result, if there is one, with the places read and the values found there. */
  verdict: boolean | undefined;
  places: readonly Place[];
  values: readonly Value[];
}

export class PlainEvaluator<State> implements WalkEvaluator<State> {
  readonly properties: readonly PropertyStatus<State>[];
  private readonly walk: Walk<State>;
  /** The parts of each property. */
  private readonly parts: readonly (readonly Part<State>[])[];
  private readonly places: readonly Map<Projection | undefined, Place>[];
  private readonly views: Views<State>;
  /** Whether the current evaluation is of the last step, as opposed to the current state. */
  private isStep = false;
  private evaluation = 0;
  /** The places that the current evaluation has read, and those that it has read for the current member. */
  private reads: Place[] = [];
  private readonly readsOfMember = new Set<Place>();

  constructor(walk: Walk<State>, properties: readonly Evaluable<State>[]) {
    const { system } = walk;
    const initial = frozen(stateOf(system, system.initial[0] ?? []));
    this.walk = walk;
    this.places = system.components.map(() => new Map());
    this.properties = properties.map((property) => ({
      property,
      isEmpty: isEmptyIn(property, { before: initial, after: initial }),
      evaluations: 0,
      decidedAt: -1,
    }));
    this.parts = this.properties.map((status) =>
      spansOf(status.property, initial).map((span) => ({ status, span, verdict: undefined, places: [], values: [] })),
    );
    const before: Read = (component, projection) => {
      const place = this.read(component, projection);
      return this.isStep ? this.valueBefore(place) : this.valueOf(place);
    };
    const after: Read = (component, projection) => this.valueOf(this.read(component, projection));
    const hasChanged = (place: Place) => this.valueBefore(place) !== this.valueOf(place);
    this.views = {
      before: frozen(system.state(before)),
      after: frozen(system.state(after)),
      begin: () => {
        if (this.isStep) this.readsOfMember.clear();
      },
      hasChanged: () => this.isStep && [...this.readsOfMember].some(hasChanged),
    };
  }

  evaluate(): boolean {
    let isViolated = false;
    for (const parts of this.parts)
      for (const part of parts) {
        const { status } = part;
        if (status.decidedAt >= 0) break;
        const isOfSteps = status.property.kind === "step";
        if (this.isCurrent(part) && !part.verdict) continue;
        if (!((isOfSteps && this.walk.hasChanged && this.run(part, true)) || this.run(part, false))) continue;
        status.decidedAt = 0;
        isViolated ||= status.property.kind !== "sometimes";
      }
    return isViolated;
  }

  decides(property: number): boolean {
    return this.parts[property]!.some((part) => (this.isCurrent(part) ? part.verdict : this.run(part, false)));
  }

  startAfresh(): void {
    for (const status of this.properties) status.decidedAt = -1;
  }

  continueFrom(others: readonly PropertyStatus<State>[]): void {
    for (const [at, { evaluations, isEmpty, decidedAt }] of others.entries())
      Object.assign(this.properties[at]!, { evaluations, isEmpty, decidedAt });
  }

  /** Returns whether a part has a verdict, and everything that it read for that verdict is unchanged. */
  private isCurrent({ verdict, places, values }: Part<State>): boolean {
    for (let at = 0; at < places.length; at++) if (this.valueOf(places[at]!) !== values[at]) return false;
    return verdict !== undefined;
  }

  /** Evaluates a part on the last step or on the current state. Only the verdict for a state is remembered. */
  private run(part: Part<State>, isStep: boolean): boolean {
    const { status, span } = part;
    this.isStep = isStep;
    this.reads = [];
    this.evaluation++;
    status.evaluations++;
    const verdict = decides(status.property, span, this.views);
    status.isEmpty &&= isEmptyIn(status.property, this.views);
    if (isStep) return verdict;
    part.verdict = verdict;
    part.places = this.reads;
    part.values = this.reads.map(({ value }) => value);
    return verdict;
  }

  /** Records that the current evaluation reads a place, and returns the place. */
  private read(component: number, projection: Projection | undefined): Place {
    requireNoViewInTheMaking();
    const places = this.places[component]!;
    const place = places.get(projection) ?? memoised(places, projection, () => newPlace(component, projection));
    if (place.readIn !== this.evaluation) this.reads.push(place);
    place.readIn = this.evaluation;
    if (this.isStep) this.readsOfMember.add(place);
    return place;
  }

  private valueOf(place: Place): Value {
    const source = this.walk.values[place.component];
    if (source === place.source) return place.value;
    const value = projected(place, source);
    if (place.source === UNREAD || !sameValue(value, place.value)) place.value = value;
    place.source = source;
    return place.value;
  }

  /** As in the search, a place that the step did not change holds the same object before and after. */
  private valueBefore(place: Place): Value {
    const { values, valuesBefore } = this.walk;
    const source = valuesBefore[place.component];
    const now = this.valueOf(place);
    if (source === values[place.component]) return now;
    const before = projected(place, source);
    return sameValue(before, now) ? now : before;
  }
}

/** Differs from every value. */
const UNREAD = Symbol("unread");

function newPlace(component: number, projection: Projection | undefined): Place {
  return { component, projection, source: UNREAD, value: UNREAD, readIn: 0 };
}

function projected({ projection }: Place, source: Value): Value {
  return freeze(projection === undefined ? source : projection.of(source), true);
}
