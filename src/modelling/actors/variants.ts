/**
 * Supports node states that are discriminated unions, both when a handler returns a new state and when a node crashes.
 * Types are gone at run time, so a variant with fewer fields looks just like a handler that returns only the fields it
 * changed, which would silently lose the others. The two are told apart by the discriminant: the field that a node
 * declares or, with a warning, any string field.
 */

import { createDefinitionError } from "../../errors.ts";
import type { Address } from "../define/event.ts";
import { requireKnown } from "../define/names.ts";
import { isRecord } from "../define/views.ts";
import { describeKind, listDefinedKeys, sameValue, type Value, type ValueRecord } from "../values/value.ts";

/** The parts of a node's definition that determine its variants. */
interface VariantDefinition {
  readonly discriminant?: string | undefined;
  readonly durable?: readonly string[] | undefined;
}

/** Throws SYN006 unless a declared discriminant is a primitive field of the initial state. */
export function requireDiscriminant(address: Address, initial: object, { discriminant }: VariantDefinition): void {
  if (typeof discriminant !== "string") return;
  requireKnown(`${address}: the discriminant is`, discriminant, listDefinedKeys(initial as ValueRecord));
  const value = (initial as ValueRecord)[discriminant];
  if (typeof value !== "object" || value === null) return;
  const problem = `the discriminant ${discriminant} is ${describeKind(value)}, not a string, number or boolean`;
  throw createDefinitionError(`${address}: ${problem}`);
}

/**
 * Returns the fields that show `after` to be another variant than `before`. The result is empty if the variant is the
 * same.
 */
function listChangedDiscriminants(before: object, after: object, { discriminant }: VariantDefinition): string[] {
  const [old, next] = [before, after] as [ValueRecord, ValueRecord];
  if (typeof discriminant === "string")
    return next[discriminant] === undefined || next[discriminant] === old[discriminant] ? [] : [discriminant];
  // Without a declared discriminant, any string field that has changed may be one, unless `after` is a message.
  const isMessage = next.type !== undefined && old.type === undefined;
  if (isMessage) return [];
  return listDefinedKeys(next).filter(
    (field) => typeof old[field] === "string" && typeof next[field] === "string" && old[field] !== next[field],
  );
}

/**
 * Returns whether a returned object is another variant than `before`. A handler that has mutated its state may return
 * anything by accident, such as `{ status: "ok" }`, so only a declared discriminant counts then.
 */
export function isOtherVariant(before: object, after: object, node: VariantDefinition, hasMutated: boolean): boolean {
  return (!hasMutated || node.discriminant !== undefined) && listChangedDiscriminants(before, after, node).length > 0;
}

/** Returns the fields of `state` that `other` lacks. */
function listFieldsOnlyIn(state: object, other: object): string[] {
  return listDefinedKeys(state as ValueRecord).filter((field) => !Object.hasOwn(other, field));
}

/**
 * Returns the end of a warning if a returned object was accepted as another variant without a declared discriminant. It
 * could just as well be a partial state.
 */
export function describeDroppedFields(before: object, after: Value, node: VariantDefinition): string | undefined {
  if (typeof node.discriminant === "string" || !isRecord(after)) return undefined;
  const dropped = listFieldsOnlyIn(before, after);
  if (dropped.length === 0) return undefined;
  const changed = listChangedDiscriminants(before, after, node);
  return `drops ${dropped.join(", ")}; return the whole state or, if it is a union, ${suggestDiscriminant(changed)}`;
}

const suggestDiscriminant = (fields: readonly string[]) =>
  `declare discriminant: ${fields.map((field) => JSON.stringify(field)).join(" or ")} in its node`;

/**
 * Returns the state after a crash. Durable fields keep their values, and the rest are reset to the initial state. If
 * the node crashed in another variant than the initial one, the discriminant decides which of the two it restarts in.
 */
export function computeStateAfterCrash(
  initial: Value,
  before: Value,
  { durable = [], discriminant }: VariantDefinition,
): Value {
  if (!isRecord(initial)) return initial;
  const crashed = before as ValueRecord;
  const survivor: Record<string, Value> = { ...initial };
  for (const field of durable) if (crashed[field] !== undefined) survivor[field] = crashed[field];
  const hasChangedVariant = typeof discriminant === "string" && crashed[discriminant] !== initial[discriminant];
  // The discriminant is lost, so the node restarts in the initial variant, which needs all of its fields.
  if (hasChangedVariant && !durable.includes(discriminant)) return survivor;
  // Otherwise it keeps its variant. If that is another than the initial one, it gets no field that it did not have. If
  // it is the same, only a durable field that it has deleted stays deleted.
  const removableFields = hasChangedVariant ? Object.keys(initial) : durable;
  for (const field of removableFields) if (crashed[field] === undefined) delete survivor[field];
  return survivor;
}

/**
 * Returns the end of a warning if a crash seems to mix two variants. The discriminant is not inferred for a crash,
 * because a state with optional fields looks the same, and a durable field that it has deleted must stay deleted.
 */
export function describeMixedVariants(initial: Value, before: Value, node: VariantDefinition): string | undefined {
  if (typeof node.discriminant === "string" || !isRecord(initial) || !isRecord(before)) return undefined;
  // Suspect a union only if each of the two states has a field that the other lacks.
  if (listFieldsOnlyIn(initial, before).length === 0 || listFieldsOnlyIn(before, initial).length === 0)
    return undefined;
  const survivor = computeStateAfterCrash(initial, before, node);
  // Find the fields that, if declared as the discriminant, would change what survives.
  const likely = listChangedDiscriminants(initial, before, node).filter(
    (discriminant) =>
      !sameValue(survivor, computeStateAfterCrash(initial, before, { durable: node.durable, discriminant })),
  );
  if (likely.length === 0) return undefined;
  return `restarts as a mixture of two variants; if its state is a union, ${suggestDiscriminant(likely)}`;
}
