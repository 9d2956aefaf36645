/**
 * Parses and evaluates conditions on states and steps, such as `any server.role was leader`, for the trace viewer's
 * search box and `synod explore`. This module also runs in the browser.
 *
 * A condition joins comparisons with `and`, `or` and brackets. A comparison has one of these forms:
 * - `server 0.epoch >= 2` compares a field with a literal or with another field.
 * - `server 0.role was leader` holds if a step ends that value. `now follower` may follow, to name the new value.
 * - `server 0.epoch < it was` compares a field with its value before the step.
 *
 * `any server` and `another server` stand for two distinct nodes of that role. The text is parsed once for each way to
 * bind them to nodes. condition-reader.ts reads the values that a condition compares.
 */

import { listNames, sortByDescending } from "../../base/lists.ts";
import { createUnknownPropertyError, type SynodError } from "../../errors.ts";
import { roleOf } from "../../modelling/define/event.ts";
import { isLane, type StatePart } from "./run-page-data.ts";

/** A reference to a part of the state, or to a field within it. */
export interface StateReference {
  /** The index of the part, such as a node, among the parts of the state. */
  readonly part: number;
  readonly fields: readonly string[];
  /** The part's name as the user wrote it, such as `any server`. */
  readonly name: string;
  readonly text: string;
  /** Whether this refers to the value before the step. */
  readonly isBefore: boolean;
}

export interface ConditionComparison {
  /** A number is an index into the condition's places. A string is a literal value, formatted as in reports. */
  readonly left: number;
  readonly sign: string;
  readonly right: number | string;
}

export type ConditionClause =
  ConditionComparison | { readonly all: readonly ConditionClause[] } | { readonly some: readonly ConditionClause[] };

export interface StateCondition {
  /** The distinct references that the clauses compare. */
  readonly places: readonly StateReference[];
  /** One instance of the clause for each binding of `any` and `another` to nodes. At least one must hold. */
  readonly readings: readonly ConditionClause[];
}

/** Matches quoted strings, operators, brackets and words. */
const TOKENS = /"[^"]*"|'[^']*'|===?|!==?|[<>]=?|=|&&?|\|\|?|[()[\]{},]|(?:(?!!=)[^\s=<>&|()[\]{},])+/g;
const QUOTED = /^(?:"([^"]*)"|'([^']*)')$/;
const OPERATOR = /^(?:[=<>]|!=)/;
const AND = /^(?:and|&&?)$/i;
const OR = /^(?:or|\|\|?)$/i;
const WAS = /^was$/i;
const NOW = /^now$/i;
const OPEN = /^[([{]$/;
const CLOSE = /^[)\]}]$/;
const COMMA = /^,$/;

const COMPARATORS: Readonly<Record<string, (a: string, b: string) => boolean>> = {
  "=": isSameValue,
  "!=": (a, b) => !isSameValue(a, b),
  "<": (a, b) => Number(a) < Number(b),
  "<=": (a, b) => Number(a) <= Number(b),
  ">": (a, b) => Number(a) > Number(b),
  ">=": (a, b) => Number(a) >= Number(b),
};

// biome-ignore format: a table
const NEGATED_OPERATORS: Readonly<Record<string, string>> = { "=": "!=", "!=": "=", "<": ">=", "<=": ">", ">": "<=", ">=": "<" };

/**
 * Returns whether the values found at a condition's places satisfy it. Values from before the initial state are
 * undefined.
 */
export function isConditionMet({ readings }: StateCondition, values: readonly (string | undefined)[]): boolean {
  const holds = (clause: ConditionClause): boolean => {
    if ("all" in clause) return clause.all.every(holds);
    if ("some" in clause) return clause.some.some(holds);
    const { left, sign, right } = clause;
    const a = values[left];
    const b = typeof right === "number" ? values[right] : right;
    return a !== undefined && b !== undefined && COMPARATORS[sign]?.(a, b) === true;
  };
  return readings.some(holds);
}

/**
 * Parses a condition. Returns undefined if the text contains no comparison, and throws SYN002 if it is otherwise
 * invalid.
 */
export function parseCondition(text: string, parts: readonly StatePart[]): StateCondition | undefined {
  const trimmed = text.replace(/^[\s("']+/, "");
  const isAbout = (name: string) => trimmed.startsWith(name);
  // `was` also occurs in ordinary search text, so it counts only if the text starts with a part of the state.
  const hasWas = /\swas\b/i.test(text) && ["any ", "another ", ...listNames(parts)].some(isAbout);
  if (!hasWas && !text.match(TOKENS)?.some((token) => OPERATOR.test(token))) return undefined;
  const places: StateReference[] = [];
  return { places, readings: listBindings(text, parts).map((names) => parseClause(text, names, parts, places)) };
}

/** Maps each role, such as `server`, to the indices in a state of its parts that are wanted. */
export function groupPartsByRole(parts: readonly StatePart[], isWanted: (part: StatePart) => boolean) {
  const places = parts.flatMap((part, place) => (isWanted(part) ? place : []));
  return Map.groupBy(places, (place) => roleOf(parts[place]?.name ?? ""));
}

/** Maps names to the indices of the parts they refer to. */
type PartBinding = ReadonlyMap<string, number>;

/** The maximum number of bindings for `any` and `another`. Each binding is evaluated in every state. */
const MAX_BINDINGS = 2000;

/** Returns every way of binding `any server` and `another server` to distinct nodes. */
function listBindings(text: string, parts: readonly StatePart[]): readonly PartBinding[] {
  let bindings: readonly PartBinding[] = [new Map(parts.map(({ name }, at) => [name, at]))];
  for (const [role, nodes] of groupPartsByRole(parts, isLane)) {
    for (const word of [`any ${role}`, `another ${role}`].filter((each) => text.includes(each))) {
      if (bindings.length * nodes.length > MAX_BINDINGS)
        throw createConditionError(`too many combinations of nodes: write a number for some ${role}`);
      bindings = bindings.flatMap((names) => {
        // `any` is bound first, and `another` must differ from it.
        const free = nodes.filter((at) => names.get(`any ${role}`) !== at);
        return free.map((at) => new Map([...names, [word, at]]));
      });
    }
    if (bindings.length === 0) throw createConditionError(`there is no other ${role}`);
  }
  return bindings;
}

/**
 * Parses a condition by recursive descent, under one binding of the names. Its places are added to `places`, which all
 * bindings share. A disjunction joins conjunctions with `or`, a conjunction joins factors with `and`, and a factor is a
 * comparison or a disjunction in brackets.
 */
function parseClause(
  text: string,
  names: PartBinding,
  parts: readonly StatePart[],
  places: StateReference[],
): ConditionClause {
  const tokens = [...text.matchAll(TOKENS)];
  /** The index of the next token. The functions below advance it as they consume tokens. */
  let next = 0;
  const peekRest = () => text.slice(tokens[next]?.index ?? text.length).trim();
  /** Consumes and returns the next token if it is of this kind. */
  const take = (kind: RegExp): string | undefined => {
    const token = tokens[next]?.[0] ?? "";
    if (!kind.test(token)) return undefined;
    next++;
    return token;
  };
  /** Consumes the text up to the next operator, comma or closing bracket, including any nested brackets. */
  const takePhrase = (...ends: readonly RegExp[]): string => {
    const before = peekRest();
    for (let depth = 0; next < tokens.length; next++) {
      const token = tokens[next]?.[0] ?? "";
      if (depth === 0 && [OPERATOR, AND, OR, CLOSE, COMMA, ...ends].some((end) => end.test(token))) break;
      if (OPEN.test(token)) depth++;
      if (CLOSE.test(token)) depth--;
    }
    return before.slice(0, before.length - peekRest().length).trim();
  };
  /** Returns the index of a place in `places`, and adds the place if it is new. */
  const internPlace = (place: StateReference): number => {
    const isSamePlace = (each: StateReference) =>
      each.part === place.part && each.isBefore === place.isBefore && each.fields.join() === place.fields.join();
    const known = places.findIndex(isSamePlace);
    return known >= 0 ? known : places.push(place) - 1;
  };
  /** Consumes an operator and a value. The operator defaults to equality. */
  const parseRightSide = (place: StateReference, ...ends: readonly RegExp[]): ConditionComparison => {
    const sign = take(OPERATOR)?.replace(/==+$/, "=") ?? "=";
    const right = takePhrase(...ends);
    if (right === "") throw createConditionError(`a value is missing after "${place.text} ${sign}"`);
    const left = internPlace(place);
    if (/^it was$/i.test(right)) {
      if (sign.includes("=") && sign !== "!=") throw createConditionError("`it was` needs <, > or != before it");
      return { left, sign, right: internPlace({ ...place, isBefore: true }) };
    }
    const other = QUOTED.test(right) ? undefined : parseReference(right, names);
    // A bare node name is a literal, since a field may store it.
    if (other !== undefined && (other.fields.length > 0 || parts[other.part]?.kind === "variable"))
      return { left, sign, right: internPlace(other) };
    const value = parseLiteral(right);
    if (/[<>]/.test(sign) && Number.isNaN(Number(value)))
      throw createConditionError(`${sign} compares numbers, not ${right}`);
    return { left, sign, right: value };
  };
  const parseComparison = (): ConditionClause => {
    const subject = takePhrase(WAS);
    if (subject === "")
      throw createConditionError(`a field is missing ${peekRest() === "" ? "at the end" : `before "${peekRest()}"`}`);
    const hasWas = take(WAS) !== undefined;
    if (!hasWas && !OPERATOR.test(peekRest())) throw createConditionError(`expected a comparison after "${subject}"`);
    const place = parseReference(subject, names);
    if (place === undefined) throw createUnknownPartError(subject, parts);
    if (!hasWas) return parseRightSide(place);
    const old = { ...place, isBefore: true };
    const before = parseRightSide(old, NOW);
    const left = internPlace(place);
    // Without `now`, `x was a` means that x was a before the step, and is not a after it.
    if (take(NOW) === undefined) {
      const noLonger = { ...before, left, sign: NEGATED_OPERATORS[before.sign] as string };
      return { all: [before, noLonger] };
    }
    const after = parseRightSide(place);
    const impliesChange = before.sign === "=" && after.sign === "=" && before.right !== after.right;
    // The value must change. Two different literals imply that, and otherwise it needs a comparison of its own.
    return { all: [before, after, ...(impliesChange ? [] : [{ left, sign: "!=", right: internPlace(old) }])] };
  };
  const parseFactor = (): ConditionClause => {
    if (take(/^\($/) === undefined) return parseComparison();
    const clause = parseDisjunction();
    if (take(/^\)$/) === undefined) throw createConditionError("a closing bracket is missing");
    return clause;
  };
  const parseConjunction = (): ConditionClause => {
    const all = [parseFactor()];
    while (take(AND) !== undefined) all.push(parseFactor());
    return { all };
  };
  const parseDisjunction = (): ConditionClause => {
    const some = [parseConjunction()];
    while (take(OR) !== undefined) some.push(parseConjunction());
    return { some };
  };
  const clause = parseDisjunction();
  if (peekRest() !== "") throw createConditionError(`cannot parse "${peekRest()}"`);
  return clause;
}

/** Splits a path such as `.votes["slot 0"].epoch` into words. A name or key may take up several of them. */
export const splitPath = (text: string): string[] => text.replace(/["']([^"']+)["']/g, "$1").match(/[^.\s[\]]+/g) ?? [];

/** Parses a reference that starts with the name of a part of the state, optionally in quotes. */
function parseReference(phrase: string, names: PartBinding): StateReference | undefined {
  const text = phrase.replace(/^(?:"([^"]*)"|'([^']*)')/, "$1$2");
  const startsWithName = (name: string) => text.startsWith(name) && /^(?:$|[.\s[])/.test(text.slice(name.length));
  // The longest name wins.
  const [name] = sortByDescending([...names.keys()].filter(startsWithName), ({ length }) => length);
  if (name === undefined) return undefined;
  return { part: names.get(name) as number, fields: splitPath(text.slice(name.length)), name, text, isBefore: false };
}

function createUnknownPartError(text: string, parts: readonly StatePart[]): SynodError {
  const names = listNames(parts.slice(0, 9));
  return createUnknownPropertyError(
    `no part of the state is called ${text}`,
    `The parts are ${names.join(", ")}${parts.length > 9 ? ", …" : ""}.`,
  );
}

/** Returns a literal as reports would format its value: without quotes, and with `–` for a missing value. */
function parseLiteral(text: string): string {
  const [, double, single] = QUOTED.exec(text) ?? [];
  const quoted = double ?? single;
  if (quoted !== undefined) return quoted === "" ? '""' : quoted;
  if (/^["']/.test(text)) throw createConditionError(`quotes must enclose the whole value: ${text}`);
  return text === "null" || text === "undefined" ? "–" : text.replace(/^(-?\d+)n$/, "$1").replace(/\s+/g, " ");
}

/**
 * Compares values, ignoring the order of object fields and Set members. `none` matches an empty collection or a missing
 * value.
 */
export function isSameValue(a: string, b: string): boolean {
  if (b === "none" && /^(?:–|[([{][)\]}])$/.test(a)) return true;
  return a === b || (/[([{]/.test(a) && sortBracketedItems(a) === sortBracketedItems(b));
}

/** Sorts the items within brackets, from the innermost pair outwards. Arrays keep their order. */
function sortBracketedItems(text: string): string {
  const next = text.replace(/([([{])([^()[\]{}]*)[)\]}]/, (_, open: string, inner: string) => {
    const items = inner.split(/\s*,\s*/);
    // Replace processed brackets and commas with control characters so that they are not matched again.
    return `\u0001${open.charCodeAt(0)} ${(open === "[" ? items : items.sort()).join("\u0002")}\u0003`;
  });
  return next === text ? text : sortBracketedItems(next);
}

function createConditionError(message: string): SynodError {
  return createUnknownPropertyError(
    message,
    'Example: any server.role = leader and (server 1.epoch >= 2 or server 1.role was "leader")',
  );
}
