/** The mutation operators. Each looks at one node of the syntax tree and proposes edits to the text. */
import type { BinaryExpression, Node } from "@babel/types";
import { ANY_OUTCOME, type OrderOperator, type ProbeKind, TRUE_ON, TRUTH } from "./outcomes.ts";
import {
  around,
  type Branch,
  calledBy,
  isFunction,
  nameIn,
  nameOf,
  type Source,
  textOf,
  unwrapped,
  within,
  wrapped,
} from "./syntax.ts";

export type MutatorName = "condition" | "comparison" | "arithmetic" | "default" | "statement" | "field" | "durable";

export interface Edit {
  readonly mutator: MutatorName;
  /** The code that changes. */
  readonly branch: Branch;
  /** What the code becomes, or an empty string if it is removed. */
  readonly replacement: string;
  /** What to observe, and where, in order to know whether the edit makes a difference. */
  readonly probe: { readonly kind: ProbeKind; readonly branch: Branch };
  /** The outcomes of the probe on which the edited code evaluates differently. */
  readonly differsOn: readonly number[];
  /** Whether the edit may also drop a side effect, and so may matter on any outcome. */
  readonly dropsEffects?: boolean;
}

const MUTATORS = [conditions, comparisons, arithmetic, extremes, defaults, statements, fields, durableFields];

/** Returns all edits of a file, in source order. Which of them concern handlers is decided later, from a run. */
export function editsOf(source: Source): Edit[] {
  const branches = [...within(source.root)].filter((branch) => !isInBound(branch));
  return branches.flatMap((branch) => MUTATORS.flatMap((mutator) => mutator(branch, source)));
}

/** Returns the text of a file with one edit applied. */
export function edited({ text }: Source, edit: Edit): string {
  return text.slice(0, edit.branch.start) + codeOf(edit) + text.slice(edit.branch.end);
}

/** Removed code leaves a placeholder, so that the commas and branches around it stay valid. */
function codeOf({ mutator, branch, replacement }: Edit): string {
  if (replacement !== "") return replacement;
  if (mutator === "field") return "...{}";
  if (mutator === "durable") return "...[]";
  return branch.node.type === "ExpressionStatement" ? "{}" : "undefined";
}

/** A test that guards `reached(…)` is a bound of the model. Changing it only makes the state space infinite. */
function isInBound(branch: Branch): boolean {
  return [branch, ...around(branch)].some(({ node, parent }) => {
    if (isReport(node)) return true;
    return parent?.node.type === "IfStatement" && parent.node.test === node && isReport(parent.node.consequent);
  });
}

/** Returns whether a node reports that a bound was reached. */
function isReport(node: Node | null | undefined): boolean {
  if (node?.type === "BlockStatement") return node.body.some(isExitWithReport);
  return isExitWithReport(node) || calledBy(node ?? undefined) === "reached";
}

function isExitWithReport(node: Node | null | undefined): boolean {
  if (node?.type === "ReturnStatement") return calledBy(node.argument ?? undefined) === "reached";
  return node?.type === "ExpressionStatement" && calledBy(node.expression) === "reached";
}

/** An edit that may make a difference whenever the code runs. */
function whenRun(mutator: MutatorName, branch: Branch, replacement: string, probed = branch): Edit {
  return { mutator, branch, replacement, probe: { kind: "ran", branch: probed }, differsOn: ANY_OUTCOME };
}

// ---- Conditions become true or false

const COMPARISONS = ["<", "<=", ">", ">=", "===", "!==", "==", "!="];
const TAKE_PREDICATES = ["filter", "some", "every", "find", "findIndex", "findLast", "findLastIndex"];
const EFFECTS = /Call|New|Assignment|Update|Yield|Await|Tagged/;

const junctionOf = (node: Node | undefined) =>
  node?.type === "LogicalExpression" && node.operator !== "??" ? node.operator : undefined;

function looksBoolean(node: Node): boolean {
  if (node.type === "BinaryExpression") return COMPARISONS.includes(node.operator);
  if (node.type === "UnaryExpression") return node.operator === "!";
  if (node.type !== "LogicalExpression" || node.operator === "??") return false;
  return looksBoolean(unwrapped(node.right));
}

/** Returns whether only the truthiness of an expression matters. */
function isTested(branch: Branch): boolean {
  const { node, parent } = wrapped(branch);
  if (parent === undefined) return false;
  const holder = parent.node;
  if (holder.type === "IfStatement" || holder.type === "ConditionalExpression") return holder.test === node;
  if (holder.type === "UnaryExpression") return holder.operator === "!";
  if (junctionOf(holder) !== undefined) return isTested(parent) || isLoopTest(parent);
  if (holder.type !== "ArrowFunctionExpression" || holder.body !== node) return false;
  return nameOf(parent) === "enabled" || TAKE_PREDICATES.includes(calledBy(parent.parent?.node) ?? "");
}

function isLoopTest(branch: Branch): boolean {
  const { node, parent } = wrapped(branch);
  return parent !== undefined && /^(?:For|While|DoWhile)Statement$/.test(parent.node.type) && "test" in parent.node
    ? parent.node.test === node
    : false;
}

/**
 * Returns the constants that replace a condition. In `a && b`, each operand becomes true and the whole becomes false.
 * Any other replacement would duplicate one of those, or remove two rules at once.
 */
function constantsFor(branch: Branch): readonly boolean[] {
  const { node } = branch;
  const { parent } = wrapped(branch);
  const outer = junctionOf(parent?.node);
  const own = junctionOf(node);
  if (unwrapped(node) !== node || node.type === "BooleanLiteral" || isLoopTest(branch)) return [];
  if (own !== undefined && own === outer) return [];
  // The operand of a negation is mutated instead.
  if (node.type === "UnaryExpression" && node.operator === "!" && outer === undefined) return [];
  if (outer !== undefined && parent !== undefined) {
    const isGuard = outer === "&&" && parent.children[0] === wrapped(branch);
    const isCondition = isTested(branch) || isGuard || looksBoolean(node) || parent.children.some(isBooleanBranch);
    const isValue = /Object|Array|Literal/.test(node.type);
    return isCondition && !isValue ? [outer === "&&"] : [];
  }
  if (!isTested(branch) && !looksBoolean(node)) return [];
  const negation = parent?.node.type === "UnaryExpression" ? parent : undefined;
  if (own !== undefined) return negation && isOperand(negation) ? [] : [own === "||"];
  return negation && isOperand(negation) ? [] : [true, false];
}

const isBooleanBranch = ({ node }: Branch): boolean => looksBoolean(unwrapped(node));

const isOperand = (branch: Branch): boolean => junctionOf(wrapped(branch).parent?.node) !== undefined;

function conditions(branch: Branch): Edit[] {
  return constantsFor(branch).map((constant) => {
    const opposite = constant ? TRUTH.false : TRUTH.true;
    const alike = constant ? TRUTH.truthy : TRUTH.falsy;
    const unlike = constant ? TRUTH.falsy : TRUTH.truthy;
    return {
      mutator: "condition",
      branch,
      replacement: String(constant),
      probe: { kind: "truth", branch },
      differsOn: isTested(branch) ? [opposite, unlike] : [opposite, unlike, alike],
      dropsEffects: [...within(branch)].some(({ node }) => EFFECTS.test(node.type)),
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

const withOperator = (source: Source, { left, right }: Pick<BinaryExpression, "left" | "right">, operator: string) =>
  `${textOf(source, left)} ${operator} ${textOf(source, right)}`;

function comparisons(branch: Branch, source: Source): Edit[] {
  const { node } = branch;
  if (node.type !== "BinaryExpression" || !Object.hasOwn(OTHER_ORDERS, node.operator)) return [];
  const operator = node.operator as OrderOperator;
  return OTHER_ORDERS[operator].map((other) => ({
    mutator: "comparison",
    branch,
    replacement: withOperator(source, node, other),
    probe: { kind: "order", branch },
    differsOn: ANY_OUTCOME.filter((each) => TRUE_ON[operator].includes(each) !== TRUE_ON[other].includes(each)),
  }));
}

function isString(node: Node): boolean {
  if (node.type === "BinaryExpression") return isString(node.left) || isString(node.right);
  return node.type === "StringLiteral" || node.type === "TemplateLiteral";
}

/** `a + 1` becomes `a`, and any other sum becomes a difference, and vice versa. */
function arithmetic(branch: Branch, source: Source): Edit[] {
  const { node } = branch;
  if (node.type !== "BinaryExpression" || !["+", "-"].includes(node.operator) || isString(node)) return [];
  if (node.right.type === "NumericLiteral" && node.right.value === 1)
    return [whenRun("arithmetic", branch, textOf(source, node.left))];
  return [whenRun("arithmetic", branch, withOperator(source, node, node.operator === "+" ? "-" : "+"))];
}

/** `Math.max(a, b)` becomes `Math.min(a, b)`, `a` and `b`. */
function extremes(branch: Branch, source: Source): Edit[] {
  const { node } = branch;
  if (node.type !== "CallExpression" || !/^Math\.(?:min|max)$/.test(textOf(source, node.callee))) return [];
  const operands = node.arguments.map((each) => textOf(source, each));
  const swapped = `Math.${nameIn(node.callee) === "min" ? "max" : "min"}(${operands.join(", ")})`;
  const isPair = operands.length === 2 && node.arguments.every(({ type }) => type !== "SpreadElement");
  const alone = isPair ? node.arguments.map((each) => asOperand(source, each)) : [];
  return [swapped, ...alone].map((replacement) => whenRun("arithmetic", branch, replacement));
}

/** Returns the text of an expression, in parentheses if its operator might bind too weakly. */
function asOperand(source: Source, node: Node): string {
  const text = textOf(source, node);
  return /Binary|Logical|Conditional|Assignment|Object|TSAs|Yield/.test(node.type) ? `(${text})` : text;
}

/** `a ?? b` becomes `b`, and `a ??= b` becomes `a = b`. */
function defaults(branch: Branch, source: Source): Edit[] {
  const { node } = branch;
  if (node.type === "LogicalExpression" && node.operator === "??")
    return [whenRun("default", branch, asOperand(source, node.right))];
  if (node.type !== "AssignmentExpression" || node.operator !== "??=") return [];
  return [whenRun("default", branch, `${textOf(source, node.left)} = ${textOf(source, node.right)}`)];
}

// ---- Removals

/** Calls that return nothing. Handlers often return them to end early, as in `return send(…)`. */
const OUTPUTS = ["send", "broadcast", "record"];

function statements(branch: Branch, source: Source): Edit[] {
  const { node, parent } = branch;
  if (node.type === "ExpressionStatement") {
    const isIrrelevant = /^(?:super\(|console\.)/.test(textOf(source, node));
    return isIrrelevant ? [] : [whenRun("statement", branch, "")];
  }
  const isReturned = /^(?:Return|Arrow|Conditional)/.test(parent?.node.type ?? "");
  return isReturned && OUTPUTS.includes(calledBy(node) ?? "") ? [whenRun("statement", branch, "")] : [];
}

/** Returns whether an object literal is a set of changes or conditions, which still makes sense with one less. */
function hasOptionalFields(object: Branch): boolean {
  const { parent } = wrapped(object);
  if (object.children.some(({ node }) => node.type === "SpreadElement") || nameOf(object) === "where") return true;
  if (calledBy(parent?.node) === "assign") return true;
  // The result of an action in a transition system.
  const isResult = /^(?:Return|Arrow|Conditional|Logical)/.test(parent?.node.type ?? "");
  return isResult && [...around(object)].some((each) => isFunction(each) && nameOf(each) === "next");
}

function fields(branch: Branch): Edit[] {
  const { node, parent } = branch;
  if (node.type !== "ObjectProperty" || parent?.node.type !== "ObjectExpression") return [];
  return hasOptionalFields(parent) ? [whenRun("field", branch, "", parent)] : [];
}

/** Removes a name from an array of strings. Whether the array lists durable fields is decided later, from a run. */
function durableFields(branch: Branch): Edit[] {
  const { parent } = branch;
  if (parent?.node.type !== "ArrayExpression") return [];
  const isNames = parent.children.every(({ node }) => node.type === "StringLiteral");
  const isListed = branch.node.type === "StringLiteral" && (isNames || nameOf(parent) === "durable");
  return isListed ? [whenRun("durable", branch, "", parent)] : [];
}
