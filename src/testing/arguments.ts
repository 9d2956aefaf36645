/**
 * Validates the arguments of the matchers, `testModel`, `schedules` and `conforms`. Tests run without type checking, so
 * a misspelt option would silently weaken them.
 */

import { SynodError } from "../errors.ts";
import { suggestName } from "../modelling/define/names.ts";
import { type DefinitionValueKind, requireKind } from "../modelling/values/value.ts";

export type FieldKindTable = Readonly<Record<string, DefinitionValueKind>>;

/** Throws SYN006 for an unknown key. The keys in `silent` are accepted too, but are never suggested in the hint. */
export function requireKnownKeys(
  problem: string,
  given: object,
  known: readonly string[],
  silent: readonly string[] = [],
): void {
  const wrong = Object.keys(given).find((name) => !known.includes(name) && !silent.includes(name));
  if (wrong !== undefined)
    throw new SynodError("badDefinition", `${problem} ${wrong}`, { hint: suggestName(wrong, known) });
}

/** Throws SYN006 for a field that is unknown or has another kind. `unknown` is what the error says of the former. */
export function requireFields(label: string, given: object, kinds: FieldKindTable, unknown = "has the unknown field") {
  requireKnownKeys(`${label} ${unknown}`, given, Object.keys(kinds));
  for (const [name, value] of Object.entries(given))
    if (value !== undefined) requireKind(`${label}: ${name}`, value, kinds[name] as DefinitionValueKind);
}
