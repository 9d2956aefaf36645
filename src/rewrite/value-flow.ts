/** Reads from source code what becomes of the value of an expression. Whatever is unclear counts as a use. */
import type { Node } from "@babel/types";
import { isAuthored, type Site } from "../base/site.ts";
import { textIn } from "../base/text-in.ts";
import { babel } from "./tools.ts";
import { parse, parseFile } from "./tree.ts";

/** A node, followed by its ancestors. */
type Lineage = readonly Node[];

/** What the enclosing function does with a value. */
type Fate = "discarded" | "returned" | "used";

/** The methods of arrays that only collect what their callback returns. The others act on it. */
const KEEP_RESULTS = ["map", "flatMap"];

/** Returns whether the result of a call is certainly discarded. `stack` is the call and its callers, in that order. */
export function isDiscarded(stack: readonly Site[]): boolean {
  for (const [depth, site] of stack.entries()) {
    const call = callAt(site);
    if (call === undefined) return false;
    // The methods of arrays have no frames, so the one before may be that of their callback.
    const method = depth > 0 ? methodIn(call[0]) : undefined;
    if (method === "forEach") return true;
    if (method !== undefined && method in Array.prototype && !KEEP_RESULTS.includes(method)) return false;
    const fate = fateOf(call);
    if (fate !== "returned") return fate === "discarded";
  }
  return false;
}

/** Returns whether a function has a callback of `forEach` that returns a variable, which has no effect at all. */
export function returnsToForEach(written: (...args: never) => unknown): boolean {
  const source = String(written);
  if (!source.includes("forEach")) return false;
  const options = { createParenthesizedExpressions: true };
  // A method is not an expression by itself.
  const tree = orUndefined(() => parse(`(${source})`, options)) ?? orUndefined(() => parse(`({${source}})`, options));
  return lineagesIn(tree, isVariable).some((lineage) => {
    const [, caller] = lineage.slice(lineage.findIndex((node) => babel().isFunction(node)));
    return methodIn(caller) === "forEach" && fateOf(lineage) === "returned";
  });
}

/** A compiler turns an imported variable into a field of its module. */
function isVariable(node: Node): boolean {
  return node.type === "MemberExpression" || (node.type === "Identifier" && node.name !== "undefined");
}

function fateOf([node, ...ancestors]: Lineage): Fate {
  const [parent] = ancestors;
  switch (parent?.type) {
    case "ExpressionStatement":
      return "discarded";
    case "UnaryExpression":
      return parent.operator === "void" ? "discarded" : "used";
    case "ReturnStatement":
      return "returned";
    case "ArrowFunctionExpression":
      return parent.body === node ? "returned" : "used";
    case "ConditionalExpression":
      return parent.test === node ? "used" : fateOf(ancestors);
    case "LogicalExpression":
      // The left side decides whether the right side runs.
      return parent.left === node ? "used" : fateOf(ancestors);
    case "SequenceExpression":
      return parent.expressions.at(-1) === node ? fateOf(ancestors) : "discarded";
    case "ParenthesizedExpression":
    case "TSAsExpression":
    case "TSNonNullExpression":
    case "TSSatisfiesExpression":
      return fateOf(ancestors);
    default:
      return "used";
  }
}

/** Returns the name in a call, such as `at` in `list.at(0)`. */
function calledBy(node: Node | undefined): Node | undefined {
  if (node?.type !== "CallExpression" && node?.type !== "OptionalCallExpression") return undefined;
  const { callee } = node;
  return callee.type === "MemberExpression" || callee.type === "OptionalMemberExpression" ? callee.property : callee;
}

function methodIn(call: Node | undefined): string | undefined {
  const name = calledBy(call);
  const isMethod = call !== undefined && "callee" in call && name !== call.callee;
  return isMethod && name?.type === "Identifier" ? name.name : undefined;
}

/** Returns the call to which a stack frame points. V8 points at its name, or else at its opening parenthesis. */
function callAt({ file, line, column }: Site): Lineage | undefined {
  const tree = isAuthored(file) ? orUndefined(() => parseFile(file, textIn(file))) : undefined;
  // Babel counts columns from 0.
  const isHere = (place?: { line: number; column: number }) => place?.line === line && place.column === column - 1;
  const [call] = lineagesIn(tree, (node) => {
    const name = calledBy(node);
    return isHere(name?.loc?.end) || (name?.type === "Identifier" && isHere(name.loc?.start));
  });
  return call;
}

function lineagesIn(tree: Node | undefined, isWanted: (node: Node) => boolean): Lineage[] {
  const found: Lineage[] = [];
  if (tree === undefined) return found;
  babel().traverse(tree, (node, ancestors) => {
    if (isWanted(node)) found.push([node, ...ancestors.map((each) => each.node).reverse()]);
  });
  return found;
}

/** Code may have no file, or use syntax that the parser does not know. */
function orUndefined(read: () => Node): Node | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}
