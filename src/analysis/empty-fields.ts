/**
 * Warns about a property that iterates over a field which is empty in every state, such as a role without nodes, or
 * reads one that never exists. A sample shows which fields are suspect. A suspect is then read with every value that
 * its component has taken, so the warning is never wrong. It is missing if the field depends on several components,
 * whose values could be combined into a state that the view cannot handle. A field is also known not to exist if
 * the code of the model cannot create it (misspelt-fields.ts), which needs no complete search.
 */

import { filesIn, isOwnFile, type Sites } from "../base/site.ts";
import { warning } from "../base/warning.ts";
import type { Property, Viewed } from "../define/property.ts";
import type { Read, System, ValuesOf } from "../define/system.ts";
import { elsewhere } from "../values/purity/ambient.ts";
import { callUserCode } from "../values/purity/call.ts";
import type { Value } from "../values/value.ts";
import { EACH, isBeyondFields, type Path, pathText } from "./field-paths.ts";
import type { ModelSource } from "./misspelt-fields.ts";
import { type RecordedReads, sizeOf } from "./recorded-reads.ts";

/** How often one field may be read. */
const MOST_READS = 10_000;

/** What is known about the states that were checked. */
export interface Checked<State> {
  readonly system: System<State>;
  /** If it is absent, only the fields that do not depend on the state can be shown to be empty. */
  readonly valuesHad?: ValuesOf | undefined;
  /** Where the model is defined. */
  readonly definedAt?: Sites | undefined;
}

/** Returns the warnings for a property that iterates over such a field. */
export function emptyFieldsIn<State>(
  property: Property<State>,
  viewed: Viewed,
  reads: RecordedReads,
  checked: Checked<State>,
  source: ModelSource,
): string[] {
  const { name, mayBeEmpty = [] } = property;
  const { each } = viewed.property;
  const isAlways = (isSo: (field: unknown) => boolean, path: Path, known = checked) =>
    elsewhere(() => holdsOfField(isSo, known, viewed, path));

  const empty = reads.collections.filter(([field, { path, isIterated, hasMembers }]) => {
    // A property that only asks for the size of a field that can change may be checking that it stays empty.
    const known = isIterated || each !== undefined ? checked : { ...checked, valuesHad: undefined };
    return !hasMembers && !mayBeEmpty.includes(field) && isAlways(isEmpty, path, known);
  });
  const isAbsent = (path: Path) => isAlwaysUndefined(checked, viewed, path);
  return [
    // A goal often waits for a collection to be empty.
    ...sentences(name, "goal" in property ? [] : empty.map(([field]) => field), "empty"),
    ...misreadFieldsIn(property, reads, source, isAbsent),
  ];
}

/** Returns the warnings for a property that reads a field which cannot exist, or which `isAbsent` in every state. */
export function misreadFieldsIn<State>(
  { name, mayBeEmpty = [], isAdded, definedAt }: Property<State>,
  { missing, neverFound, readAsObjects }: RecordedReads,
  source: ModelSource,
  isAbsent: (path: Path) => boolean = () => false,
): string[] {
  if (missing.size === 0 && readAsObjects.length === 0) return [];
  // The properties of a library read optional fields on purpose.
  if (!isAdded && !filesIn(definedAt).slice(0, 1).some(isOwnFile)) return [];
  const absent = [...missing.values()]
    .filter(({ path }) => !mayBeEmpty.includes(pathText(path)))
    .filter((each) => isAbsent(each.path) || (neverFound.includes(each) && source.neverHas(each)))
    .map(({ path }) => pathText(path));
  const misread = readAsObjects
    .filter(([field]) => !mayBeEmpty.includes(field))
    .map(([field, kind]) => {
      const problem = `property ${name} reads the ${kind} ${field} as an object, which never shows its entries`;
      const advice = kind === "Map" ? "use get, has or [...map]" : "use has or [...set]";
      return warning("undefined-field", [name, field], `${problem}; ${advice}`);
    });
  return [...sentences(name, absent, "undefined"), ...misread];
}

export function isAlwaysUndefined<State>(checked: Checked<State>, viewed: Viewed, path: Path): boolean {
  return !isBeyondFields(path) && elsewhere(() => holdsOfField((value) => value === undefined, checked, viewed, path));
}

const isEmpty = (field: unknown): boolean => field === undefined || sizeOf(field) === 0;

function sentences(property: string, fields: readonly string[], what: "empty" | "undefined"): string[] {
  const names = fields.join(" and ");
  if (fields.length === 0) return [];
  const start = `property ${property} ${what === "empty" ? "iterates over" : "reads"}`;
  const sentence = `${start} ${names}, which ${fields.length > 1 ? "are" : "is"} ${what} in every state`;
  return [warning(`${what}-field`, [property, names], sentence)];
}

/** Returns whether a field satisfies a condition for every value of the component that it depends on, if any. */
function holdsOfField<State>(
  isSo: (field: unknown) => boolean,
  checked: Checked<State>,
  { view }: Viewed,
  path: Path,
): boolean {
  const combinations = new Combinations();
  try {
    for (let reads = 0; reads < MOST_READS; reads++) {
      const state = checked.system.state(readerOfOne(checked, combinations));
      const field = callUserCode("a view", () => valueAt(view(state), path, combinations));
      if (!isSo(field)) return false;
      if (!combinations.advance()) return true;
    }
  } catch {
    // The field depends on values that are not known.
  }
  return false;
}

/** Returns a reader that chooses a value for the first component that is read, and throws for any other. */
function readerOfOne<State>({ system, valuesHad }: Checked<State>, combinations: Combinations): Read {
  let chosen: { readonly component: number; readonly value: Value } | undefined;
  return (component, projection) => {
    // Decision diagrams do not store whole inboxes.
    const isInbox = system.components[component]?.inboxOf !== undefined;
    if (valuesHad === undefined || isInbox || (chosen?.component ?? component) !== component)
      throw new Error("the value is not known");
    chosen ??= { component, value: combinations.choose(valuesHad(component)) };
    return projection === undefined ? chosen.value : projection.of(chosen.value);
  };
}

function valueAt(view: unknown, path: Path, combinations: Combinations): unknown {
  let value = view;
  for (const key of path) {
    if (value === undefined || value === null) return undefined;
    value = key === EACH ? combinations.choose(value as readonly unknown[]) : Reflect.get(value, key);
  }
  return value;
}

/** Enumerates the sequences of choices of a deterministic function, like an odometer. */
class Combinations {
  /** The indices chosen so far. They count down, because a component's latest values are least often empty. */
  private readonly indices: number[] = [];
  /** The indices with which the current sequence begins. */
  private prefix: readonly number[] = [];

  /** Returns undefined if there are no options. */
  choose<Option>(options: readonly Option[]): Option | undefined {
    const index = this.prefix[this.indices.length] ?? options.length - 1;
    this.indices.push(index);
    return options[index];
  }

  /** Moves on to the next sequence, and returns whether there is one. */
  advance(): boolean {
    const indices = this.indices.splice(0);
    const open = indices.findLastIndex((index) => index > 0);
    this.prefix = indices.slice(0, open + 1).map((index, at) => (at === open ? index - 1 : index));
    return open >= 0;
  }
}
