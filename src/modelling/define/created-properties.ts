/**
 * Records the properties that user code creates, so that Synod can warn about one that is created but never checked.
 *
 * `always`, `step` and the other constructors call `recordCreatedProperty`. During `collectCreated`, the property goes
 * into that call's list. At any other time, such as while Vitest loads a file, it goes into `loadedDefinitions`.
 */

import { dedupe, listNames } from "../../base/lists.ts";
import { getSharedState } from "../../base/shared-state.ts";
import { findSecondCaller, isProjectFile, type LazyCallStack } from "../../base/site.ts";
import { tryOrUndefined } from "../../base/try-or-undefined.ts";
import { isKind } from "../values/value.ts";
import type { PropertyMetadata } from "./evidence.ts";
import { isProperty } from "./misplaced-options.ts";
import type { ParameterValues } from "./parameters.ts";

/** The list that receives new properties while `collectCreated` runs. */
const collecting = getSharedState<{ list?: PropertyMetadata[] | undefined }>("collecting", {});

/**
 * The properties and models that were defined outside `collectCreated`. Under Vitest, Synod does not load the user's
 * files itself, so it cannot collect what they define.
 */
interface LoadedDefinitions {
  readonly properties: PropertyMetadata[];
  readonly models: RecordedModel[];
}

export interface RecordedModel {
  readonly name: string;
  readonly definedAt?: LazyCallStack | undefined;
  readonly addedAt?: LazyCallStack | undefined;
  readonly configurations: readonly string[];
  /** Builds a configuration, or the model with given values, and returns all the properties that it lists. */
  listProperties(configuration: string | ParameterValues): readonly PropertyMetadata[];
}

export const loadedDefinitions = getSharedState<LoadedDefinitions>("loaded-definitions", {
  properties: [],
  models: [],
});

/** The limit on the properties, and on the models, that are kept. A test may generate any number of them. */
const MAX_RECORDED = 2000;

function pushBounded<Item>(list: Item[], item: Item): void {
  if (list.push(item) > MAX_RECORDED) list.shift();
}

/**
 * Records a new property and returns it. Call it directly from the constructor that the user has called, because it
 * inspects the call stack.
 */
export function recordCreatedProperty<Property extends PropertyMetadata>(property: Property): Property {
  if (collecting.list !== undefined) collecting.list.push(property);
  else {
    // Keep only the properties that the user's project creates. The engines create some too, and the call stacks that
    // those carry would keep a whole search in memory.
    const caller = findSecondCaller(recordCreatedProperty);
    if (caller !== undefined && isProjectFile(caller)) pushBounded(loadedDefinitions.properties, property);
  }
  return property;
}

/** Adds a new model to `loadedDefinitions`, unless `collectCreated` is running. */
export function recordModel(model: RecordedModel): void {
  if (collecting.list === undefined) pushBounded(loadedDefinitions.models, model);
}

/** Starts a new list. Until it ends, an enclosing list receives no properties. */
function beginList() {
  const outer = collecting.list;
  const created: PropertyMetadata[] = [];
  collecting.list = created;
  const end = () => {
    collecting.list = outer;
  };
  return { created, end };
}

export interface CreationResult<Result> {
  readonly result: Result;
  readonly created: readonly PropertyMetadata[];
}

/** Runs a function, and returns its result together with the properties that it has created. */
export function collectCreated<Result>(run: () => Result): CreationResult<Result> {
  const { created, end } = beginList();
  try {
    return { result: run(), created };
  } finally {
    end();
  }
}

/**
 * Runs a part of a definition with values that nobody has asked for. It is no error if it rejects them, and the
 * properties that it creates are not recorded as the user's.
 */
export const tryUnrecorded = <Result>(run: () => Result): Result | undefined =>
  tryOrUndefined(() => collectCreated(run).result);

/** Like `collectCreated`, for loading a module. Nothing else may create properties meanwhile. */
export async function collectCreatedAsync<Result>(run: () => Promise<Result>): Promise<CreationResult<Result>> {
  const { created, end } = beginList();
  try {
    return { result: await run(), created };
  } finally {
    end();
  }
}

export type PropertyIdentity = Pick<PropertyMetadata, "name" | "definedAt">;

/** Returns the names of the created properties that are not among the used ones, not even as a renamed copy. */
export function listUnusedNames(created: readonly PropertyIdentity[], used: readonly PropertyMetadata[]): string[] {
  const isUsed = ({ name, definedAt }: PropertyIdentity) =>
    used.some((each) => each.name === name || each.definedAt === definedAt);
  return dedupe(listNames(created.filter((each) => !isUsed(each))));
}

/** Calls a property factory with each set of values and returns all the properties. Ignores calls that throw. */
export function collectReturnedProperties<Values>(
  factory: (values: Values) => unknown,
  valueSets: readonly Values[],
): PropertyMetadata[] {
  return valueSets.flatMap(
    (values) => flattenGroups(tryUnrecorded(() => factory(values))).filter(isProperty) as PropertyMetadata[],
  );
}

/** Returns whether a value is an array, a Set, a Map or an object in which properties may be grouped. */
function isGroup(value: unknown): value is object {
  if (Array.isArray(value) || value instanceof Set || value instanceof Map) return true;
  // An object with a `system` is an instantiated model.
  return isKind(value, "an object") && !isProperty(value) && !("system" in (value as object));
}

/** Returns the items of nested groups, or the value itself if it is not a group. */
export function flattenGroups(value: unknown, seen = new Set<unknown>()): unknown[] {
  if (!isGroup(value)) return [value];
  if (seen.has(value)) return [];
  seen.add(value);
  const items = value instanceof Set || value instanceof Map ? [...value.values()] : Object.values(value);
  return items.flatMap((item) => flattenGroups(item, seen));
}
