/**
 * The mutation operators of `synod mutants`. Each looks at one node of the syntax tree and proposes edits to the text.
 * An edit names a mutation probe (probes.ts), which observes in the unchanged model whether the edit would make a
 * difference.
 *
 * - A condition, and each operand of `&&` and `||`, becomes true or false.
 * - `a < b` becomes `a <= b` and `a > b`, `a + 1` becomes `a`, and `a + b` becomes `a - b`, and so on.
 * - `Math.max(a, b)` becomes `Math.min(a, b)`, `a` and `b`. `a ?? b` becomes `b`, and `a ??= b` becomes `a = b`.
 * - Assignments, calls without a result, fields of an updated state and names of durable fields are removed.
 * - A field of the new state that an inline handler returns keeps its old value.
 *
 * Bounds and a constant `after` are left alone, as are arguments, fields of messages and initialisers to which no rule
 * applies. Removing a `sync()` matters only if the node can crash, and changing a duration only with `time`.
 */

import type { Node } from "@babel/types";
import { unwrapExpression } from "../../../base/rewrite/ast-path.ts";
import { ANY_OUTCOME, type OrderOperator, type ProbeKind, TRUE_ON, TRUTH } from "./probes.ts";
import {
  findEnclosingFunction,
  getCalleeName,
  getDeclaredName,
  getKeyName,
  getLastName,
  includeWrappers,
  isFunction,
  type ParsedSource,
  type SyntaxNode,
  walkAncestors,
  walkSubtree,
} from "./syntax.ts";

export type MutatorName = "condition" | "comparison" | "arithmetic" | "default" | "statement" | "field" | "durable";

export interface SourceEdit {
  readonly mutator: MutatorName;
  /** The code that changes. */
  readonly syntax: SyntaxNode;
  /** What the code becomes, or an empty string if it is removed. */
  readonly replacement: string;
  /** What to observe, and where, in order to know whether the edit makes a difference. */
  readonly probe: { readonly kind: ProbeKind; readonly syntax: SyntaxNode };
  /** The outcomes of the probe on which the edited code evaluates differently. */
  readonly differsOn: readonly number[];
  /** Whether the edit may also drop a side effect, and so may matter on any outcome. */
  readonly dropsEffects?: boolean;
  /** Set if the edit removes a returned call. That makes sense only if the call returns nothing, as `send` does. */
  readonly needsVoid?: boolean;
}

const MUTATORS = [
  mutateCondition,
  mutateComparison,
  mutateArithmetic,
  mutateMinMax,
  mutateDefault,
  removeStatement,
  removeField,
  removeDurableField,
];

/** Returns all edits of a file, in source order. Which of them concern handlers is decided later, from a run. */
export function listEdits(source: ParsedSource): SourceEdit[] {
  const all = [...walkSubtree(source.root)].filter((syntax) => !isInBound(syntax));
  return all.flatMap((syntax) => MUTATORS.flatMap((mutator) => mutator(syntax)));
}

/** Returns the number in a mutant's name, which is its position among the edits of its line. */
export const getEditNumber = (edit: SourceEdit, all: readonly SourceEdit[]): number =>
  all.filter(({ syntax }) => syntax.line === edit.syntax.line).indexOf(edit) + 1;

/** Returns the text of a file with one edit applied. */
export function applyEdit({ text }: ParsedSource, { mutator, syntax, replacement }: SourceEdit): string {
  const code = replacement || getPlaceholder(mutator, syntax.node.type === "ExpressionStatement");
  return text.slice(0, syntax.start) + code + text.slice(syntax.end);
}

/** Removed code leaves a placeholder, so that the commas and `else` clauses around it stay valid. */
export function getPlaceholder(mutator: MutatorName, isStatement: boolean): string {
  if (mutator === "field") return "...{}";
  if (mutator === "durable") return "...[]";
  return isStatement ? "{}" : "undefined";
}

/**
 * Returns whether a node is part of a bound of the model. Mutating a bound would only make the state space infinite.
 */
function isInBound(syntax: SyntaxNode): boolean {
  return [syntax, ...walkAncestors(syntax)].some(
    (each) => isReachedCall(each.node) || guardsReached(each) || isConstraint(each),
  );
}

/** Returns whether a node is a call to `reached`, or a statement that consists of one. */
function isReachedCall(node: Node | null | undefined): boolean {
  if (node?.type === "ReturnStatement") return isReachedCall(node.argument);
  if (node?.type === "ExpressionStatement") return isReachedCall(node.expression);
  return getCalleeName(node ?? undefined) === "reached";
}

/** Returns whether a node is the condition that leads to a call of `reached`, with which a handler reports a bound. */
function guardsReached({ node, parent }: SyntaxNode): boolean {
  const choice = parent?.node;
  if ((choice?.type !== "IfStatement" && choice?.type !== "ConditionalExpression") || choice.test !== node)
    return false;
  const arms = [choice.consequent, choice.alternate];
  return arms.some((arm) => (arm?.type === "BlockStatement" ? arm.body.some(isReachedCall) : isReachedCall(arm)));
}

/** Returns whether a node is the `holds` function of a state constraint. */
function isConstraint(syntax: SyntaxNode): boolean {
  return getKeyName(syntax) === "holds" && syntax.parent?.children.map(getKeyName).includes("limit") === true;
}

/** Creates an edit that may make a difference whenever the code runs. */
function createEdit(mutator: MutatorName, syntax: SyntaxNode, replacement: string, probed = syntax): SourceEdit {
  return { mutator, syntax, replacement, probe: { kind: "ran", syntax: probed }, differsOn: ANY_OUTCOME };
}

// ---- Conditions become true or false

const COMPARISONS = ["<", "<=", ">", ">=", "===", "!==", "==", "!="];
const METHODS_WITH_PREDICATE = ["filter", "some", "every", "find", "findIndex", "findLast", "findLastIndex"];
/** Matches the types of the nodes that may have a side effect. */
const EFFECTS = /Call|New|Assignment|Update|Yield|Await|Tagged/;

const getLogicalOperator = (node: Node | undefined) =>
  node?.type === "LogicalExpression" && node.operator !== "??" ? node.operator : undefined;

function looksBoolean(node: Node): boolean {
  if (node.type === "BinaryExpression") return COMPARISONS.includes(node.operator);
  if (node.type === "UnaryExpression") return node.operator === "!";
  return node.type === "LogicalExpression" && node.operator !== "??" && looksBoolean(unwrapExpression(node.right));
}

/** Returns whether only the truthiness of an expression matters. */
function isTested(syntax: SyntaxNode): boolean {
  const { node, parent } = includeWrappers(syntax);
  if (parent === undefined) return false;
  const holder = parent.node;
  if (holder.type === "IfStatement" || holder.type === "ConditionalExpression") return holder.test === node;
  if (holder.type === "UnaryExpression") return holder.operator === "!";
  if (getLogicalOperator(holder) !== undefined) return isTested(parent) || isLoopTest(parent);
  // The result of a function is tested if that is an `enabled` guard, or the predicate of a method such as `filter`.
  const isBody = holder.type === "ArrowFunctionExpression" && holder.body === node && node.type !== "BlockStatement";
  const owner = isBody || holder.type === "ReturnStatement" ? findEnclosingFunction(syntax) : undefined;
  if (owner === undefined) return false;
  return (
    getDeclaredName(owner) === "enabled" || METHODS_WITH_PREDICATE.includes(getCalleeName(owner.parent?.node) ?? "")
  );
}

function isLoopTest(syntax: SyntaxNode): boolean {
  const { node, parent } = includeWrappers(syntax);
  if (parent === undefined || !/^(?:For|While|DoWhile)Statement$/.test(parent.node.type)) return false;
  return "test" in parent.node && parent.node.test === node;
}

/**
 * Returns the constants that replace a condition. In `a && b`, each operand becomes true and the whole becomes false.
 * Any other replacement would duplicate one of those, or remove two rules at once.
 */
function listReplacementConstants(syntax: SyntaxNode): readonly boolean[] {
  const { node } = syntax;
  const { parent } = includeWrappers(syntax);
  const outerOperator = getLogicalOperator(parent?.node);
  const operator = getLogicalOperator(node);
  // Parentheses and casts are skipped in favour of what is inside them.
  if (unwrapExpression(node) !== node || node.type === "BooleanLiteral" || isLoopTest(syntax)) return [];
  // In the chain `a && b && c`, the part `a && b` is not mutated by itself.
  if (operator !== undefined && operator === outerOperator) return [];
  // The operand of a negation is mutated instead.
  if (node.type === "UnaryExpression" && node.operator === "!" && outerOperator === undefined) return [];
  if (outerOperator !== undefined && parent !== undefined) {
    // An operand gets the constant that makes it irrelevant, unless it supplies a value, as in `list || []`.
    const isGuard = outerOperator === "&&" && parent.children[0] === includeWrappers(syntax);
    const isCondition = isTested(syntax) || isGuard || looksBoolean(node) || parent.children.some(isBooleanOperand);
    const isValue = /Object|Array|Literal/.test(node.type);
    return isCondition && !isValue ? [outerOperator === "&&"] : [];
  }
  if (!isTested(syntax) && !looksBoolean(node)) return [];
  // A negation that is an operand is mutated as a whole.
  if (parent?.node.type === "UnaryExpression" && isOperand(parent)) return [];
  return operator === undefined ? [true, false] : [operator === "||"];
}

const isBooleanOperand = ({ node }: SyntaxNode): boolean => looksBoolean(unwrapExpression(node));

const isOperand = (syntax: SyntaxNode): boolean =>
  getLogicalOperator(includeWrappers(syntax).parent?.node) !== undefined;

function mutateCondition(syntax: SyntaxNode): SourceEdit[] {
  return listReplacementConstants(syntax).map((constant) => {
    // The outcomes of the original that differ from the constant. For `true` they are `false`, any other falsy value,
    // and a truthy value such as 1. The last matters only where more than the truthiness is used.
    const opposite = constant ? [TRUTH.false, TRUTH.falsy] : [TRUTH.true, TRUTH.truthy];
    const sameTruthiness = constant ? TRUTH.truthy : TRUTH.falsy;
    return {
      mutator: "condition",
      syntax,
      replacement: String(constant),
      probe: { kind: "truth", syntax },
      differsOn: isTested(syntax) ? opposite : [...opposite, sameTruthiness],
      dropsEffects: walkSubtree(syntax).some(({ node }) => EFFECTS.test(node.type)),
    };
  });
}

// ---- Operators

/** Each comparison is replaced by one with another boundary, and by one in the other direction. */
const OTHER_ORDERS: Readonly<Record<OrderOperator, readonly OrderOperator[]>> = {
  "<": ["<=", ">"],
  "<=": ["<", ">="],
  ">": [">=", "<"],
  ">=": [">", "<="],
};

/** Returns the text of a binary expression or an assignment, with another operator. */
const replaceOperator = ({ children }: SyntaxNode, operator: string) =>
  children.map(({ text }) => text).join(` ${operator} `);

function mutateComparison(syntax: SyntaxNode): SourceEdit[] {
  const { node } = syntax;
  if (node.type !== "BinaryExpression" || !Object.hasOwn(OTHER_ORDERS, node.operator)) return [];
  const operator = node.operator as OrderOperator;
  return OTHER_ORDERS[operator].map((other) => ({
    mutator: "comparison",
    syntax,
    replacement: replaceOperator(syntax, other),
    probe: { kind: "order", syntax },
    differsOn: ANY_OUTCOME.filter((each) => TRUE_ON[operator].includes(each) !== TRUE_ON[other].includes(each)),
  }));
}

function isString(node: Node): boolean {
  if (node.type === "BinaryExpression") return isString(node.left) || isString(node.right);
  return node.type === "StringLiteral" || node.type === "TemplateLiteral";
}

/** `a + 1` becomes `a`, and any other sum becomes a difference, and vice versa. */
function mutateArithmetic(syntax: SyntaxNode): SourceEdit[] {
  const { node } = syntax;
  if (node.type !== "BinaryExpression" || !["+", "-"].includes(node.operator) || isString(node)) return [];
  const [left] = syntax.children;
  if (left && node.right.type === "NumericLiteral" && node.right.value === 1)
    return [createEdit("arithmetic", syntax, left.text)];
  return [createEdit("arithmetic", syntax, replaceOperator(syntax, node.operator === "+" ? "-" : "+"))];
}

/** `Math.max(a, b)` becomes `Math.min(a, b)`, `a` and `b`. */
function mutateMinMax(syntax: SyntaxNode): SourceEdit[] {
  const [callee, ...operands] = syntax.children;
  if (syntax.node.type !== "CallExpression" || (callee?.text !== "Math.min" && callee?.text !== "Math.max")) return [];
  const swapped = `Math.${callee.text === "Math.min" ? "max" : "min"}(${operands.map(({ text }) => text).join(", ")})`;
  const isPair = operands.length === 2 && operands.every(({ node }) => node.type !== "SpreadElement");
  const alone = isPair ? operands.map(renderOperand) : [];
  return [swapped, ...alone].map((replacement) => createEdit("arithmetic", syntax, replacement));
}

/** Returns the text of an operand that replaces its whole expression, in parentheses unless it is safe anywhere. */
function renderOperand({ node: operand, text, parent }: SyntaxNode): string {
  const isPrimary = /^(?:Identifier|Member|Call|Array|Parenthesized|StringLiteral|NullLiteral|BooleanLiteral)/.test(
    operand.type,
  );
  // A number needs parentheses before a dot, as in `(1).toString()`.
  const isNumber = operand.type === "NumericLiteral" && !/Member/.test(parent?.parent?.node.type ?? "");
  return isPrimary || isNumber ? text : `(${text})`;
}

/** `a ?? b` becomes `b`, and `a ??= b` becomes `a = b`. */
function mutateDefault(syntax: SyntaxNode): SourceEdit[] {
  const { node } = syntax;
  if (node.type === "LogicalExpression" && node.operator === "??")
    return [createEdit("default", syntax, renderOperand(syntax.children[1] as SyntaxNode))];
  if (node.type !== "AssignmentExpression" || node.operator !== "??=") return [];
  return [createEdit("default", syntax, replaceOperator(syntax, "="))];
}

// ---- Removals

function removeStatement(syntax: SyntaxNode): SourceEdit[] {
  const { node } = syntax;
  if (/^(?:super\(|console\.)/.test(syntax.text)) return [];
  const removal = createEdit("statement", syntax, "");
  if (node.type === "ExpressionStatement") return [removal];
  // A function such as `() => self.count++` or `() => send(…)` returns what is really a statement.
  if (!isResult(syntax) || isTested(syntax)) return [];
  const isVoid = node.type === "UnaryExpression" && node.operator === "void";
  const isAssignment =
    node.type === "UpdateExpression" || (node.type === "AssignmentExpression" && node.operator !== "??=");
  if (isVoid || isAssignment) return [removal];
  if (!/Call|Yield/.test(node.type)) return [];
  return [{ ...removal, probe: { kind: "truth", syntax }, needsVoid: true }];
}

/** Returns whether a function returns the value of an expression. */
function isResult(syntax: SyntaxNode): boolean {
  const { node, parent } = includeWrappers(syntax);
  const holder = parent?.node;
  if (parent === undefined || unwrapExpression(syntax.node) !== syntax.node) return false;
  if (holder?.type === "ConditionalExpression") return holder.test !== node && isResult(parent);
  if (holder?.type === "LogicalExpression" && holder.operator === "&&")
    return holder.right === node && syntax.node.type === "ObjectExpression" && isResult(parent);
  return holder?.type === "ReturnStatement" || (holder?.type === "ArrowFunctionExpression" && holder.body === node);
}

/** Returns whether an object literal is a set of changes or conditions, which still makes sense with one less. */
function hasOptionalFields(object: SyntaxNode): boolean {
  const { parent } = includeWrappers(object);
  if (object.children.some(({ node }) => node.type === "SpreadElement") || getDeclaredName(object) === "where")
    return true;
  if (["assign", "alternative"].includes(getCalleeName(parent?.node) ?? "")) return true;
  const isReturned = isResult(object) || (parent?.node.type === "ArrayExpression" && isResult(parent));
  return isReturned && walkAncestors(object).some((each) => isFunction(each) && isNext(each));
}

/** Returns whether a function is the `next` of an action in a transition system, directly or by its name. */
function isNext(syntax: SyntaxNode): boolean {
  const root = [...walkAncestors(syntax)].at(-1) ?? syntax;
  const name = getDeclaredName(syntax);
  const refersToIt = (each: SyntaxNode) => getDeclaredName(each) === "next" && getLastName(each.node) === name;
  return name === "next" || (name !== undefined && walkSubtree(root).some(refersToIt));
}

/** Returns the name of a handler's state, if the object literal is the new state that the handler returns. */
function findReplacedStateName(object: SyntaxNode): string | undefined {
  const handler = findEnclosingFunction(object);
  if (handler === undefined || !isResult(object)) return undefined;
  const table = walkAncestors(handler).find(({ node }) => node.type === "ObjectExpression");
  const isHandler = table !== undefined && (getDeclaredName(table) === "on" || getDeclaredName(handler) === "run");
  return isHandler && findEnclosingFunction(handler) === findEnclosingFunction(table)
    ? getLastName(handler.node.params[0])
    : undefined;
}

/** Removes a change to a field. If the object lists the whole new state, the field gets its old value instead. */
function removeField(syntax: SyntaxNode): SourceEdit[] {
  const { node, parent } = syntax;
  if (node.type !== "ObjectProperty" || parent?.node.type !== "ObjectExpression") return [];
  if (hasOptionalFields(parent)) return [createEdit("field", syntax, "", parent)];
  const state = findReplacedStateName(parent);
  if (state === undefined || node.computed || node.key.type !== "Identifier") return [];
  const unchanged = `${node.key.name}: ${state}.${node.key.name}`;
  return syntax.text === unchanged ? [] : [createEdit("field", syntax, unchanged, parent)];
}

/** Removes a name from an array of strings. Whether the array lists durable fields is decided later, from a run. */
function removeDurableField(syntax: SyntaxNode): SourceEdit[] {
  const { parent } = syntax;
  if (parent?.node.type !== "ArrayExpression") return [];
  const isNames = parent.children.every(({ node }) => node.type === "StringLiteral");
  const isListed = syntax.node.type === "StringLiteral" && (isNames || getDeclaredName(parent) === "durable");
  return isListed ? [createEdit("durable", syntax, "", parent)] : [];
}
