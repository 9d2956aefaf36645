/**
 * Guesses from source code whether an expression is there for its value or for a side effect, such as an assertion.
 * ineffective-checks.ts uses this to warn about a statement like `a === b;` in a property, whose value is discarded. An
 * unclear expression counts as having an effect, so that it causes no warning.
 */

import type { Function as FunctionNode, Node } from "@babel/types";
import {
  type AstPath,
  type CallNode,
  findAstPaths,
  isFunction,
  isMember,
  listChainNames,
  unwrapExpression,
} from "./ast-path.ts";
import type { Bindings } from "./bindings.ts";
import { isImportedAssertion } from "./imported-assertions.ts";

/** A constant or a variable is `inert`. A `computed` expression, such as a comparison, does work only for its value. */
export type ExpressionPurpose = "inert" | "computed" | "effect";

/** The functions and methods that only answer a question. */
const QUERIES = [
  ...["has", "includes", "indexOf", "startsWith", "endsWith", "isSubsetOf", "isSupersetOf", "isDisjointFrom"],
  ...["Boolean", "isInteger", "isArray", "isDeepStrictEqual", "sameValue", "violation"],
];
/** The methods whose callback is a predicate, and those whose callback may be anything. */
const SEARCHES = ["every", "some", "filter", "find", "findIndex", "findLast", "findLastIndex"];
const MAPPINGS = ["map", "flatMap", "reduce"];

const MUTATORS = ["add", "set", "delete", "clear", "push", "pop", "shift", "unshift", "splice", "sort", "assign"];
/** A compiler replaces the name of a default import, such as `assert`, with `default`. */
const ASSERTION_NAME = /^(assert|expect|should|check|verify|ensure|require|validate|invariant|fail|must|default$|to$)/;

/** Returns whether the names in a call chain, such as `expect(x).to.be`, suggest an assertion. */
const mayAssert = (chain: readonly string[]): boolean =>
  ASSERTION_NAME.test(chain[0] ?? "") || ["should", "to", "assert"].some((name) => chain.includes(name));

/** Returns whether a node calls something without a name, as in `(() => {})()`. A chain has `(…)` for such a callee. */
const isImmediateCall = (node: Node): boolean => listChainNames(node).join("") === "(…)()";

/** Returns the expressions that a function returns. */
export function listReturnedExpressions(fn: FunctionNode): Node[] {
  if (fn.body.type !== "BlockStatement") return [fn.body];
  return findAstPaths(fn.body, (node) => node.type === "ReturnStatement").flatMap(([node, ...ancestors]) =>
    node.type === "ReturnStatement" && node.argument && !ancestors.some(isFunction) ? [node.argument] : [],
  );
}

export class EffectAnalyser {
  /** The functions that are being examined. A recursive call is unclear. */
  private readonly inProgress = new Set<Node>();
  private readonly bindings: Bindings;
  private readonly file: string;

  constructor(bindings: Bindings, file: string) {
    this.file = file;
    this.bindings = bindings;
  }

  /** Returns what an expression is there for. */
  classify(expression: Node): ExpressionPurpose {
    const node = unwrapExpression(expression);
    switch (node.type) {
      case "BinaryExpression":
        return "computed";
      case "UnaryExpression":
        // `void 0` is a constant, and any other `void` discards a value on purpose.
        if (node.operator === "void") return node.argument.type === "NumericLiteral" ? "inert" : "effect";
        // A minifier writes `!` before a function that is called at once.
        return node.operator === "delete" || isImmediateCall(node.argument) ? "effect" : "computed";
      case "LogicalExpression": {
        // In `a && b`, the purpose is that of `b`, unless that is just a constant or a variable.
        const right = this.classify(node.right);
        return right === "inert" ? this.classify(node.left) : right;
      }
      case "ConditionalExpression": {
        const branches = [node.consequent, node.alternate].map((branch) => this.classify(branch));
        return branches.includes("effect") && !branches.includes("computed") ? "effect" : "computed";
      }
      case "CallExpression":
      case "OptionalCallExpression":
        return this.isQuery(node) ? "computed" : "effect";
      default:
        // Chai asserts in getters, as in `expect(x).to.be.true`.
        if (isMember(node)) return mayAssert(listChainNames(node)) ? "effect" : "inert";
        return node.type === "Identifier" || node.type.endsWith("Literal") ? "inert" : "effect";
    }
  }

  /** Returns whether a function has no effect, and returns something that it computes. */
  isPureComputation(fn: FunctionNode | undefined): boolean {
    if (fn === undefined || this.hasEffect(fn)) return false;
    const purposes = this.guardRecursion(fn, ["effect"], () =>
      listReturnedExpressions(fn).map((result) => this.classify(result)),
    );
    // Several constants, such as `true` and `false`, are chosen by a computation.
    return purposes.includes("computed") || (purposes.length > 1 && !purposes.includes("effect"));
  }

  /** Returns whether a function may throw or change something. A call whose result it uses is presumed not to. */
  hasEffect(fn: FunctionNode): boolean {
    return this.guardRecursion(fn, true, () => findAstPaths(fn.body).some((each) => this.isEffect(each)));
  }

  /** Returns the result of `examine`, or `ifRecursive` if the function is already being examined. */
  private guardRecursion<Result>(fn: FunctionNode, ifRecursive: Result, examine: () => Result): Result {
    if (this.inProgress.has(fn)) return ifRecursive;
    this.inProgress.add(fn);
    const result = examine();
    this.inProgress.delete(fn);
    return result;
  }

  private isEffect([node, parent]: AstPath): boolean {
    switch (node.type) {
      case "ThrowStatement":
        return true;
      case "AssignmentExpression":
      case "UpdateExpression":
        // The counter in the head of a `for` loop does not count.
        return parent?.type !== "ForStatement";
      case "ExpressionStatement":
        return this.classify(node.expression) === "effect";
      case "CallExpression":
      case "OptionalCallExpression":
        return this.mayHaveEffect(node.callee) || MUTATORS.includes(listChainNames(node.callee).at(-1) ?? "");
      default:
        return false;
    }
  }

  /** Returns whether a function, or the one that an expression names, may assert or change something. */
  mayHaveEffect(callee: Node): boolean {
    const fn = this.bindings.resolveFunction(callee);
    if (fn !== undefined) return this.hasEffect(fn);
    const chain = listChainNames(callee);
    return mayAssert(chain) || isImportedAssertion(this.file, chain);
  }

  /** Returns whether a call only computes a value, like `list.includes(x)`. */
  private isQuery({ callee, arguments: [callback] }: CallNode): boolean {
    const helper = this.bindings.resolveFunction(callee);
    if (helper !== undefined) return this.isPureComputation(helper);
    const chain = listChainNames(callee);
    const name = chain.at(-1) ?? "";
    if (mayAssert(chain)) return false;
    if (QUERIES.includes(name) || chain.join(".") === "Object.is") return true;
    const isMethod = chain.length !== 1;
    if (callback === undefined || !isMethod) return false;
    if (SEARCHES.includes(name)) return !this.mayHaveEffect(callback);
    return MAPPINGS.includes(name) && this.isPureComputation(this.bindings.resolveFunction(callback));
  }
}
