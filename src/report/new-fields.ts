/**
 * Finds the fields that a model's state has gained since a git revision. explanation.ts looks for the cause of a
 * failure by comparing the outcome of each step with its outcome in that revision. Every step that writes a new field
 * would differ, which says nothing about the failure, so the new fields are first copied into the revision's outcome.
 */
import { roleOf } from "../modelling/define/event.ts";
import type { System } from "../modelling/define/system.ts";
import { isRecord } from "../modelling/define/views.ts";
import type { StateVector } from "../modelling/trace/interpret.ts";
import { toInternedForm } from "../modelling/values/stored-form.ts";
import { listDefinedKeys, type Value } from "../modelling/values/value.ts";

/** Collects the new fields over the steps of one run. */
export class NewFields {
  /** The paths of the new fields, such as `server.log[].term`. All nodes of a role share one path. */
  private readonly paths = new Set<string>();

  get isEmpty(): boolean {
    return this.paths.size === 0;
  }

  /**
   * Returns `expected`, the revision's outcome of a step, with the new fields copied from `actual`. A field is new if
   * both versions have created an object, in this step or an earlier one, and the revision's object lacks the field.
   * `before` is the state before the step, or empty for the initial state.
   */
  addTo({ components }: System<unknown>, expected: StateVector, actual: StateVector, before: StateVector): StateVector {
    const merged = components.map(({ name }, at) => this.merge(roleOf(name), expected[at], actual[at], before[at]));
    return this.isEmpty ? expected : merged.map((value) => toInternedForm(value));
  }

  /** Does the work of `addTo` for the value at `path`, recursively, and records the new fields that it finds. */
  private merge(path: string, expected: Value, actual: Value, before: Value): Value {
    if (expected === actual) return expected;
    if (Array.isArray(expected) && Array.isArray(actual) && expected.length === actual.length) {
      const old = Array.isArray(before) && before.length === actual.length ? before : [];
      return expected.map((item, at) => this.merge(`${path}[]`, item, actual[at], old[at]));
    }
    if (expected instanceof Map && actual instanceof Map) {
      const old = before instanceof Map ? before : new Map();
      return new Map(
        [...expected].map(([key, item]) => [key, this.merge(`${path}[]`, item, actual.get(key), old.get(key))]),
      );
    }
    if (!isRecord(expected) || !isRecord(actual)) return expected;
    const old = isRecord(before) ? before : {};
    const revisionKeys = listDefinedKeys(expected);
    // The step has created the object if there was none before, or one that lacked some of these fields.
    const isCreated = !isRecord(before) || revisionKeys.some((name) => old[name] === undefined);
    // If the actual object also lacks a field, it is another variant of a union and not an extended object.
    const isSameVariant = revisionKeys.every((name) => actual[name] !== undefined);
    const fields = Object.keys({ ...expected, ...actual }).map((name) => {
      const fieldPath = `${path}.${name}`;
      if (isCreated && isSameVariant && !(name in expected)) this.paths.add(fieldPath);
      const isNew = isSameVariant && this.paths.has(fieldPath);
      return [name, isNew ? actual[name] : this.merge(fieldPath, expected[name], actual[name], old[name])];
    });
    return Object.fromEntries(fields.filter(([, value]) => value !== undefined));
  }
}
