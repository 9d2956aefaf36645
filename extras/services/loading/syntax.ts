/** Reads the syntax tree of a bundle, and describes insertions into its code. */
import type { Identifier, Node } from "@babel/types";
import { type Insertion, loadBabelTypes } from "../../internal.ts";

/** Returns the names that a declaration declares, or that a pattern binds. */
export const bindingsOf = (node: Node): Identifier[] =>
  Object.values(loadBabelTypes().getOuterBindingIdentifiers(node));

/** Returns what a node assigns to or deletes: a name, a member or a pattern. */
export function targetOf(node: Node): Node | undefined {
  if (node.type === "AssignmentExpression" || loadBabelTypes().isForXStatement(node)) return node.left;
  const isDeletion = node.type === "UnaryExpression" && node.operator === "delete";
  return node.type === "UpdateExpression" || isDeletion ? node.argument : undefined;
}

/** Returns the offset after the opening brace of a block, and after its directives, which must come first. */
export function startOf(block: Node): number {
  const directive = "directives" in block ? block.directives.at(-1) : undefined;
  return directive?.end ?? (block.start as number) + Number(block.type !== "Program");
}

/** Returns the arguments if the node is a call to the named function, and an empty array otherwise. */
export const argumentsOf = (node: Node | null | undefined, name: string) =>
  node?.type === "CallExpression" && node.callee.type === "Identifier" && node.callee.name === name
    ? node.arguments
    : [];

/** Passes an expression to a function, after the `leading` arguments. */
export const wrapped = ({ start, end }: Node, callee: string, leading = ""): Insertion[] => [
  [start, `${callee}(${leading}(`],
  [end, "))"],
];

/** A node that declares variables. `prefixed` runs an expression as soon as they are in scope. */
export interface Scope {
  readonly declarations: readonly Node[];
  prefixed(expression: string): Insertion[];
}

/** Returns the scope that a node opens, if any. */
export function scopeOf(node: Node): Scope | undefined {
  const { isDeclaration, isFunction, isFor } = loadBabelTypes();
  const ofStatements = (statements: readonly Node[], ...starts: Insertion[0][]): Scope => ({
    // A declaration may also be the branch of an `if`.
    declarations: statements.flatMap(branchesOf).filter((each) => isDeclaration(each)),
    prefixed: (expression) => starts.map((start) => [start, `${expression};`]),
  });
  const ofHeader = (declarations: readonly Node[], body: Node): Scope => ({
    declarations,
    prefixed: (expression) => before(body, expression),
  });
  if (node.type === "Program" || node.type === "BlockStatement") return ofStatements(node.body, startOf(node));
  if (node.type === "StaticBlock") return ofStatements(node.body, node.body[0]?.start);
  if (node.type === "SwitchStatement") {
    const branches = node.cases.map(({ consequent }) => consequent);
    return ofStatements(branches.flat(), ...branches.flatMap(([first]) => first?.start ?? []));
  }
  if (node.type === "CatchClause") return ofHeader(node.param ? [node.param] : [], node.body);
  if (isFunction(node)) return ofHeader(node.params, node.body);
  if (!isFor(node)) return undefined;
  const header = node.type === "ForStatement" ? node.init : node.left;
  return ofHeader(header?.type === "VariableDeclaration" ? [header] : [], node.body);
}

function branchesOf(node: Node | null | undefined): Node[] {
  if (node?.type === "IfStatement") return [node.consequent, node.alternate].flatMap(branchesOf);
  return node ? [node] : [];
}

/** Runs an expression before a block, a statement or another expression. */
export function before(body: Node, expression: string): Insertion[] {
  if (body.type === "BlockStatement") return [[startOf(body), `${expression};`]];
  const [opening, closing] = loadBabelTypes().isStatement(body)
    ? [`{ ${expression}; `, "}"]
    : [`(${expression}, `, ")"];
  return [
    [body.start, opening],
    [body.end, closing],
  ];
}
