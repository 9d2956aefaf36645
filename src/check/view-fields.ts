/**
 * Detects mistakes in the views passed to `over`: a view that returns undefined, and a property that reads a field
 * which the view provides under a similar name. Such a property compares against `undefined` and usually holds by
 * accident. To avoid slowing down the search, properties are re-evaluated afterwards on a few states, using copies of
 * their views that track reads.
 */
import { memoised } from "../define/memo.ts";
import { nearest } from "../define/names.ts";
import { type Property, type Viewed, viewedBy } from "../define/property.ts";
import { callUserCode } from "../define/purity/call.ts";
import type { Evaluator } from "../engine/evaluation/evaluator.ts";
import type { Search } from "../engine/search.ts";
import { stateOf } from "../trace/interpret.ts";

/** The number of states on which every property is examined, and the number used to confirm a suspected mistake. */
const EXAMINED = 2;
const CONFIRMED = 64;

/** Returns a warning for each mistake. `sample` returns at most a given number of reachable states. */
export function mistakesInViews<State>(evaluator: Evaluator<State>, sample: (most: number) => State[]): string[] {
  const examined = sample(EXAMINED);
  return evaluator.properties.flatMap(({ property }) => {
    if (mistakesIn(property, examined).length === 0) return [];
    return mistakesIn(property, sample(CONFIRMED));
  });
}

/** Returns evenly spaced states, ending with the last one. */
export function sampleOf<State>({ space, visited, coverage }: Search<State>, most: number): State[] {
  const { layout, system } = space;
  const count = Math.min(most, coverage.distinct);
  return Array.from({ length: count }, (_, at) => {
    const state = Math.ceil(((at + 1) * coverage.distinct) / count) - 1;
    return stateOf(system, space.valuesOf(layout.unpack(visited.rows, state * layout.words)));
  });
}

function mistakesIn<State>(property: Property<State>, states: readonly State[]): string[] {
  const viewed = viewedBy(property);
  if (viewed === undefined || states.length === 0) return [];
  const { name } = property;
  const reads = new Reads();
  const views = states.map((state) => evaluatedView(name, viewed, state, reads));
  if (views.every((view) => view === undefined)) return [`the view of property ${name} returns undefined`];
  return reads.misspelled.map(([field, meant]) => `property ${name} reads ${field}, but its view has ${meant} instead`);
}

/** Evaluates a property and returns its view, or null if building the view throws. */
function evaluatedView(name: string, { view, check }: Viewed, state: unknown, reads: Reads): unknown {
  let seen: unknown = null;
  try {
    callUserCode(`property ${name}`, () => {
      seen = view(state);
      const copy = reads.recording(seen);
      check(copy, copy);
    });
  } catch {
    // The property may need the original objects, as `sentBetween` does. The reads made so far still count.
  }
  return seen;
}

/** Tracks the fields that a property reads. */
class Reads {
  private readonly present = new Set<string>();
  /** Maps each missing field to the fields of the object on which it was looked up. */
  private readonly absent = new Map<string, readonly string[]>();
  private readonly copies = new WeakMap<object, unknown>();

  /** The fields that were never found, each paired with a similarly named field that was never read. */
  get misspelled(): (readonly [field: string, meant: string])[] {
    const isUnread = (field: string) => !this.present.has(field);
    return [...this.absent].flatMap(([field, others]) => {
      const meant = isUnread(field) ? nearest(field, others.filter(isUnread)) : undefined;
      return meant === undefined ? [] : [[field, meant] as const];
    });
  }

  /** Returns a read-tracking copy of an array or plain object. Other values are returned unchanged. */
  recording(value: unknown): unknown {
    if (typeof value !== "object" || value === null) return value;
    return memoised(this.copies, value, () => {
      if (Array.isArray(value)) return value.map((each) => this.recording(each));
      return Object.getPrototypeOf(value) === Object.prototype ? this.recordingObject(value) : value;
    });
  }

  private recordingObject(object: object): object {
    const get = (_: object, field: string | symbol) => {
      if (typeof field === "string") this.note(object, field);
      return this.recording(Reflect.get(object, field));
    };
    // A proxy for a frozen object must return the original values, so use a stand-in target with the same keys.
    return new Proxy(Object.fromEntries(Object.keys(object).map((field) => [field, undefined])), { get });
  }

  private note(object: object, field: string): void {
    if (field in object) this.present.add(field);
    else this.absent.set(field, Object.keys(object));
  }
}
