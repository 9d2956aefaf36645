/**
 * Warns about an invariant or step property that iterates over a field which is empty in every state, such as a role
 * without nodes. A few states show which fields are suspect. A suspect is then read with every value that the
 * components it depends on have taken, so the warning is never wrong, but it may be missing.
 */
import { memoised } from "../define/memo.ts";
import { type Property, type Viewed, viewedBy } from "../define/property.ts";
import { callUserCode } from "../define/purity/call.ts";
import type { Projection, System, ValuesOf } from "../define/system.ts";
import type { Value } from "../define/value.ts";
import { EACH, type Path, RecordedReads, sizeOf } from "./recorded-reads.ts";

/** The limits on the work for one field: how often it is read, and how many values of components are considered. */
const MOST_READS = 2000;
const MOST_VALUES = 200_000;

/** What is known about the states that were checked. */
export interface Checked<State> {
  readonly system: System<State>;
  readonly sample: readonly State[];
  /** If it is absent, only the fields that do not depend on the state can be shown to be empty. */
  readonly valuesHad?: ValuesOf | undefined;
}

/** Returns a warning for each property that iterates over such a field. */
export function emptyFieldsIn<State>(properties: readonly Property<State>[], checked: Checked<State>): string[] {
  return properties.flatMap((property) => {
    const fields = emptyFieldsOf(property, checked);
    if (fields.length === 0) return [];
    const verb = fields.length > 1 ? "are" : "is";
    return [`property ${property.name} iterates over ${fields.join(" and ")}, which ${verb} empty in every state`];
  });
}

function emptyFieldsOf<State>(property: Property<State>, checked: Checked<State>): string[] {
  if (property.kind !== "always" && property.kind !== "step") return [];
  const { name, check, each, mayBeEmpty = [] } = property;
  const viewed = viewedBy(property) ?? ({ view: (state) => state, check } as Viewed);
  const { uses } = new RecordedReads(name, viewed, checked.sample);
  return [...uses].flatMap(([field, { path, isIterated, hasMembers }]) => {
    if (hasMembers || mayBeEmpty.includes(field)) return [];
    // A property that only asks for the size of a field that can change may be checking that it stays empty.
    const known = isIterated || each !== undefined ? checked : { ...checked, valuesHad: undefined };
    return isAlwaysEmpty(known, (state, choose) => valueAt(viewed.view(state), path, choose)) ? [field] : [];
  });
}

/** Picks one of the options, or returns undefined if there are none. */
type Choose = <Option>(options: Options<Option>) => Option | undefined;

/** Returns the option at an index, wrapped because it may itself be undefined. Options are computed on demand. */
type Options<Option> = (index: number) => readonly [Option] | undefined;

function valueAt(view: unknown, path: Path, choose: Choose): unknown {
  let value = view;
  for (const key of path) {
    const holder = value as readonly unknown[] & Readonly<Record<string, unknown>>;
    if (value === undefined || value === null) return undefined;
    value = key === EACH ? choose((index) => (index < holder.length ? [holder[index]] : undefined)) : holder[key];
  }
  return value;
}

/**
 * Returns whether a field is empty or absent for every combination of the values that reading it involves. That covers
 * every reachable state, and possibly others.
 */
function isAlwaysEmpty<State>(checked: Checked<State>, fieldIn: (state: State, choose: Choose) => unknown): boolean {
  const places = new PlaceValues(checked);
  const combinations = new Combinations();
  try {
    for (let reads = 0; reads < MOST_READS; reads++) {
      const { choose } = combinations;
      const chosen = new Map<Options<Value>, Value>();
      const state = checked.system.state((component, projection) =>
        memoised(chosen, places.optionsOf(component, projection), choose),
      );
      const field = callUserCode("a view", () => fieldIn(state, choose));
      if (field !== undefined && sizeOf(field) !== 0) return false;
      if (!combinations.advance()) return true;
    }
  } catch {
    // Either the values are not known, or the view cannot handle a combination that is unreachable.
  }
  return false;
}

/** Enumerates the sequences of choices of a deterministic function, like an odometer. */
class Combinations {
  private readonly choices: { readonly index: number; readonly isLast: boolean }[] = [];
  /** The indices with which the next sequence begins. */
  private prefix: readonly number[] = [];

  readonly choose: Choose = (options) => {
    const index = this.prefix[this.choices.length] ?? 0;
    this.choices.push({ index, isLast: options(index + 1) === undefined });
    return options(index)?.[0];
  };

  /** Moves on to the next sequence, and returns whether there is one. */
  advance(): boolean {
    const choices = this.choices.splice(0);
    const open = choices.findLastIndex(({ isLast }) => !isLast);
    this.prefix = choices.slice(0, open + 1).map(({ index }, at) => (at === open ? index + 1 : index));
    return open >= 0;
  }
}

/** The distinct values of components and their projections. The latest come first, as they are least often empty. */
class PlaceValues<State> {
  private readonly checked: Checked<State>;
  private readonly known = new Map<number, Map<Projection | undefined, Options<Value>>>();
  private considered = 0;

  constructor(checked: Checked<State>) {
    this.checked = checked;
  }

  /** Throws if the values are not known, or too many. */
  optionsOf(component: number, projection: Projection | undefined): Options<Value> {
    const { system, valuesHad } = this.checked;
    // Decision diagrams do not store whole inboxes.
    if (valuesHad === undefined || system.components[component]?.inboxOf !== undefined)
      throw new Error("the values are not known");
    const byProjection = memoised(this.known, component, () => new Map());
    return memoised(byProjection, projection, () => this.distinct(valuesHad(component), projection));
  }

  private distinct(all: readonly Value[], projection: Projection | undefined): Options<Value> {
    const [found, seen] = [[] as Value[], new Set<Value>()];
    let left = all.length;
    return (index) => {
      while (found.length <= index && left > 0) {
        if (++this.considered > MOST_VALUES) throw new Error("there are too many values");
        const whole = all[--left];
        const value = projection === undefined ? whole : projection.of(whole);
        if (!seen.has(value)) found.push(value);
        seen.add(value);
      }
      return index < found.length ? [found[index]] : undefined;
    };
  }
}
