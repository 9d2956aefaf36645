/**
 * Validates the arguments of the matchers, `testModel`, `schedules` and `conforms`. Tests run without type checking, so
 * a misspelt option would silently weaken them.
 */

import { createDefinitionError } from "../errors.ts";
import type { Checkable } from "../modelling/define/model.ts";
import { suggestName } from "../modelling/define/names.ts";
import { type DefinitionValueKind, requireKind } from "../modelling/values/value.ts";

/**
 * Returns a model that may have been written by hand, with the fields that its traces need. Throws SYN006 if it has no
 * name, under which they are saved.
 */
export function requireNamedModel<State>(caller: string, model: Checkable<State>): Checkable<State> {
  if (typeof model.name === "string") return { ...model, parameters: model.parameters ?? {} };
  throw createDefinitionError(
    `${caller} cannot use this model: it has no \`name\``,
    'Write it as in { name: "counter", system, properties }, or use defineModel.',
  );
}

export type FieldKindTable = Readonly<Record<string, DefinitionValueKind>>;

/** Throws SYN006 for an unknown key. The keys in `silent` are accepted too, but are never suggested in the hint. */
export function requireKnownKeys(
  problem: string,
  given: object,
  known: readonly string[],
  silent: readonly string[] = [],
): void {
  const wrong = Object.keys(given).find((name) => !known.includes(name) && !silent.includes(name));
  if (wrong !== undefined) throw createDefinitionError(`${problem} ${wrong}`, suggestName(wrong, known));
}

/** Throws SYN006 for a field that is unknown or has another kind. `unknown` is what the error says of the former. */
export function requireFields(label: string, given: object, kinds: FieldKindTable, unknown = "has the unknown field") {
  requireKnownKeys(`${label} ${unknown}`, given, Object.keys(kinds));
  for (const [name, value] of Object.entries(given))
    if (value !== undefined) requireKind(`${label}: ${name}`, value, kinds[name] as DefinitionValueKind);
}
