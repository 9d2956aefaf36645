/**
 * Generates the source code of a property from a condition that the user has typed into `synod explore`, such as `any
 * backup.value = a`. The result is an invariant that the condition is never true, and a `sometimes` property that it
 * can be. A condition on the value before a step gives a step property instead.
 *
 * The parsed condition (report/page/condition.ts) has `places`, which are its references to fields of the state, and
 * `readings`, which are its clause once for each way of binding `any` and `another` to nodes. The generated code needs
 * only the first reading, since it turns `any` and `another` into calls of `some`.
 */

import { dedupe, includesName, listNames } from "../../base/lists.ts";
import { toPrintable } from "../../base/printable.ts";
import { SynodError } from "../../errors.ts";
import { parseNodeIndex, roleOf } from "../../modelling/define/event.ts";
import type { System } from "../../modelling/define/system.ts";
import { showValue } from "../../modelling/trace/describe.ts";
import { createStateView, type StateVector } from "../../modelling/trace/interpret.ts";
import type { Value } from "../../modelling/values/value.ts";
import { listStateParts, toShownValue } from "../../report/page/build-run-page-data.ts";
import { type ConditionClause, parseCondition, type StateReference } from "../../report/page/condition.ts";
import type { StatePart } from "../../report/page/run-page-data.ts";
import { getValueAtPath } from "./lookahead.ts";

/** The path from a state to a value, as field names and array indices. */
type StateAccessPath = readonly (string | number)[];

/**
 * Returns the source code for a condition. Literals take the types of the corresponding values in the run. Throws
 * SYN002 if the text is not a condition, and SYN030 if it refers to something that properties cannot read.
 */
export function generatePropertySource<State>(
  system: System<State>,
  text: string,
  run: readonly StateVector[],
): string {
  const parts = listStateParts(system.components);
  const condition = parseCondition(text, parts);
  if (condition === undefined) throw new SynodError("unknownProperty", `${text} is not a condition on a field`);
  const { places, readings } = condition;
  const accessPaths = places.map((place) => toAccessPath(place, parts));
  const views = run.map((values) => createStateView(system, values));
  // The value of each place in each state: first as a property reads it, and then as the explorer displays it.
  const values = accessPaths.map((accessPath) => views.map((view) => accessPath.reduce(getField, view as unknown)));
  const shown = places.map(({ part, fields }) => {
    const { component = 0 } = parts[part] ?? {};
    return run.map((state) => getValueAtPath(toShownValue(system, component, state[component]), fields));
  });
  requireReadable(places, values, shown);
  const isStepProperty = places.some(({ isBefore }) => isBefore);
  const stateName = isStepProperty ? "after" : "state";
  const parameterList = isStepProperty ? "before, after" : "state";
  const isExactName = ({ name }: StateReference) => includesName(parts, name);
  // Only nodes are stored in arrays, so only they support `some`.
  const isNode = ({ part }: StateReference) => parts[part]?.kind === "node";
  // Names such as `any server`, which stand for several nodes. Each gets an index variable in the generated code.
  const quantifiedNames = dedupe(listNames(places.filter((each) => !isExactName(each) && isNode(each)))).sort();
  // The reverse alphabetical order binds `any server` before `another server`, which refers to it.
  const variables = new Map(quantifiedNames.reverse().map((name, at) => [name, "ijklmnop"[at] as string]));
  /** Returns the expression that reads the place with this index, such as `state.nodes.backup[i]?.value`. */
  const formatAccess = (at: number): string => {
    const { name, isBefore } = places[at] as StateReference;
    const [first = "", ...rest] = accessPaths[at] ?? [];
    const inner = rest.map((key, depth) => {
      // The path of a node begins with `nodes`, its role and its index. A field below that may be missing.
      if (first === "nodes" && depth === 0) return formatMemberAccess(key);
      if (first === "nodes" && depth === 1) return `[${variables.get(name) ?? key}]`;
      return `?.${formatMemberAccess(key).replace(/^\./, "")}`;
    });
    return (isBefore ? "before" : stateName) + formatMemberAccess(first) + inner.join("");
  };
  const formatClause = (clause: ConditionClause): string => {
    if ("all" in clause) return clause.all.map((each) => parenthesise(formatClause(each))).join(" && ");
    if ("some" in clause) return clause.some.map(formatClause).join(" || ");
    // `left` is the index of a place. `right` is either the text of a literal or the index of another place.
    const { left, sign, right } = clause;
    const isOrdering = /[<>]/.test(sign);
    const access = formatAccess(left);
    if (typeof right === "number") {
      if (isOrdering) return `Number(${access}) ${sign} Number(${formatAccess(right)})`;
      return `${sign === "=" ? "" : "!"}isDeepStrictEqual(${access}, ${formatAccess(right)})`;
    }
    const value = formatLiteral(right, values[left] ?? []);
    if (isOrdering) return `Number(${access}) ${sign} ${value}`;
    // A missing value may be null in one state and absent in another.
    return `${value === "null" ? `(${access} ?? null)` : access} ${sign === "=" ? "===" : "!=="} ${value}`;
  };
  let test = (quantifiedNames.length > 0 ? readings.slice(0, 1) : readings).map(formatClause).join(" || ");
  // Wrap the test in one `some` for each variable, from the inside out.
  for (const [name, variable] of [...variables].reverse()) {
    const [, role = ""] = /^\w+ (.*)$/.exec(name) ?? [];
    // `another server` must be a different node than `any server`.
    const anyVariable = variables.get(`any ${role}`);
    const distinctGuard =
      anyVariable === undefined || anyVariable === variable ? "" : `${anyVariable} !== ${variable} && `;
    const body = distinctGuard === "" ? test : distinctGuard + parenthesise(test);
    test = `${stateName}.nodes${formatMemberAccess(role)}.some((_: unknown, ${variable}: number) => ${body})`;
  }
  const typedParameters = parameterList.replace(/\w+/g, "$&: Seen");
  const lines = [
    ...(test.includes("isDeepStrictEqual") ? ['import { isDeepStrictEqual } from "node:util";'] : []),
    `import { ${isStepProperty ? "step" : "always, sometimes"}, violation } from "synod";`,
    "",
    `const condition = ${JSON.stringify(text)};`,
    "// Replace `any` with the model's state type.",
    "type Seen = any;",
    `const isSo = (${typedParameters}) =>`,
    `  ${test};`,
    "",
    "/** Holds if the condition is never true. */",
    `export const property = ${isStepProperty ? "step" : "always"}(condition, (${typedParameters}) =>`,
    `  isSo(${parameterList}) ? violation(condition) : undefined,`,
    ");",
    ...(isStepProperty
      ? []
      : ["/** Reached if the condition can become true. */", "export const witness = sometimes(condition, isSo);"]),
    "",
  ];
  return lines.map((line) => toPrintable(line, Number.POSITIVE_INFINITY)).join("\n");
}

/** For each place, its value in every state of a run. */
type ValueColumns<T> = readonly (readonly T[])[];

/**
 * Throws SYN030 if a place never has a value in the run, or if its displayed values differ from those that properties
 * read.
 */
function requireReadable(
  places: readonly StateReference[],
  values: ValueColumns<unknown>,
  shown: ValueColumns<Value>,
): void {
  for (const [at, { text }] of places.entries()) {
    // `any server.role` has a place for each server, all with the same text. One of them must have a value.
    const columns = shown.filter((_, other) => places[other]?.text === text);
    if (columns.every((column) => column.every((each) => each === undefined)))
      throw new SynodError("cannotWrite", `no state in this run has ${text}`, {
        hint: "First go to a state in which it exists.",
      });
    if (values[at]?.some((value, state) => showValue(value as Value) !== showValue(shown[at]?.[state])))
      throw new SynodError("cannotWrite", `the model displays ${text} in a custom format`, {
        hint: "Write this property by hand, or use another field.",
      });
  }
}

function toAccessPath({ part, fields, text }: StateReference, parts: readonly StatePart[]): StateAccessPath {
  const { name = "", kind } = parts[part] ?? {};
  const inner = fields.map((field) => (/^\d+$/.test(field) ? Number(field) : field));
  if (kind === "node") return ["nodes", roleOf(name), parseNodeIndex(name), ...inner];
  if (kind === "variable") return [name, ...inner];
  throw new SynodError("cannotWrite", `${text} is not part of the state: write this property by hand`);
}

function getField(value: unknown, name: string | number): unknown {
  return typeof value === "object" && value !== null ? (value as Readonly<Record<string, unknown>>)[name] : undefined;
}

function formatMemberAccess(key: string | number): string {
  return typeof key === "string" && /^[a-z_$][\w$]*$/i.test(key) ? `.${key}` : `[${JSON.stringify(key)}]`;
}

const parenthesise = (text: string): string => (text.includes(" || ") ? `(${text})` : text);

/** Converts a displayed value to a source literal of the same type as the other values at that place. */
function formatLiteral(text: string, others: readonly unknown[]): string {
  const present = others.filter((other) => other !== null && other !== undefined);
  if (present.some((other) => typeof other === "object"))
    throw new SynodError(
      "cannotWrite",
      `${text} is a compound value: compare one of its fields, or write the property by hand`,
    );
  if (text === "–" || (text === "none" && !present.includes("none"))) return "null";
  // The text `1` may be a number or a string. Prefer the type of the values that are displayed as this very text.
  const same = present.filter((other) => showValue(other as Value) === text);
  const [type, ...more] = new Set((same.length > 0 ? same : present).map((other) => typeof other));
  if (more.length > 0)
    throw new SynodError("cannotWrite", `${text} may be a ${[type, ...more].join(" or a ")}`, {
      hint: "Write this property by hand, or first go to a state that contains the value.",
    });
  if (type === "string") return JSON.stringify(text === '""' ? "" : text);
  return /^(?:-?\d+(?:\.\d+|n)?|true|false)$/.test(text) ? text : JSON.stringify(text);
}
