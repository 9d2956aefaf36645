/**
 * Reads the literal settings of a test runner's configuration file. The file is parsed and not run, because its imports
 * may not be installed yet, and running it could have side effects.
 */
import { parse } from "@babel/parser";
import type { Node } from "@babel/types";
import { readTextFile } from "../../base/read-text.ts";
import { readName } from "../../base/rewrite/tree.ts";

/** Stands for a value that only running the file would reveal. */
const COMPUTED = Symbol("computed");

/** Returns the value that a JavaScript, TypeScript or JSON file exports. Any part of it may be `COMPUTED`. */
export function readRunnerConfig(path: string): unknown {
  const statements = parseStatements(path);
  const variables = new Map<string, Node | null | undefined>();
  let exported: Node | undefined;
  for (const statement of statements) {
    if (statement.type === "VariableDeclaration")
      for (const { id, init } of statement.declarations) if (id.type === "Identifier") variables.set(id.name, init);
    if (statement.type === "ExportDefaultDeclaration") exported = statement.declaration;
    if (statement.type === "ExpressionStatement" && statement.expression.type === "AssignmentExpression") {
      const { left, right } = statement.expression;
      // Only `module.exports = …` is understood. Any other assignment may change the settings.
      if (left.type !== "MemberExpression" || readName(left.property) !== "exports") return COMPUTED;
      exported = right;
    }
  }
  return evaluateLiteral(exported, variables);
}

function parseStatements(path: string): readonly Node[] {
  try {
    const text = `${path.endsWith(".json") ? "export default " : ""}${readTextFile(path)}`;
    return parse(text, { sourceType: "unambiguous", plugins: ["typescript"] }).program.body;
  } catch {
    // The test runner reports a broken file better.
    return [];
  }
}

/** Returns the value of an expression that consists of literals, and `COMPUTED` for any other expression. */
function evaluateLiteral(
  node: Node | null | undefined,
  variables: ReadonlyMap<string, Node | null | undefined>,
): unknown {
  const evaluateChild = (child: Node | null | undefined) => evaluateLiteral(child, variables);
  switch (node?.type) {
    case "StringLiteral":
      return node.value;
    case "TSAsExpression":
    case "TSSatisfiesExpression":
      return evaluateChild(node.expression);
    case "ArrowFunctionExpression":
      return evaluateChild(node.body);
    case "Identifier":
      // Evaluate the definition without the variable itself, so that one that refers to itself cannot loop forever.
      return evaluateLiteral(variables.get(node.name), new Map([...variables].filter(([name]) => name !== node.name)));
    case "CallExpression":
      return /^define(?:Config|Project)$/.test(readName(node.callee)) ? evaluateChild(node.arguments[0]) : COMPUTED;
    case "ArrayExpression":
      return node.elements.filter((each) => !isDefaultExclude(each)).map(evaluateChild);
    case "ObjectExpression": {
      // The last value of a key counts, and a spread may hold any key.
      if (node.properties.some((each) => each.type === "SpreadElement" || each.computed)) return COMPUTED;
      const properties = node.properties.filter((each) => each.type === "ObjectProperty");
      return Object.fromEntries(properties.map(({ key, value }) => [readName(key), evaluateChild(value)]));
    }
    default:
      return COMPUTED;
  }
}

/**
 * Returns whether an array element is `...configDefaults.exclude`, which Vitest's documentation recommends. It lists no
 * directory that `synod init` writes to.
 */
function isDefaultExclude(node: Node | null): boolean {
  if (node?.type !== "SpreadElement" || node.argument.type !== "MemberExpression") return false;
  return readName(node.argument.object) === "configDefaults" && readName(node.argument.property) === "exclude";
}
