/** Parses a source file, and provides a syntax tree that can be walked in both directions. */
import { type ParserPlugin, parse } from "@babel/parser";
import type { Comment, Function as FunctionNode, Node } from "@babel/types";
import { reasonOf, SynodError } from "../../errors.ts";

/** A node of the syntax tree, with its position and its neighbours. */
export interface Branch<Kind extends Node = Node> {
  readonly node: Kind;
  readonly parent: Branch | undefined;
  /** In source order. */
  readonly children: Branch[];
  readonly start: number;
  readonly end: number;
  readonly line: number;
}

export interface Source {
  /** An absolute path. */
  readonly path: string;
  readonly text: string;
  readonly root: Branch;
  readonly comments: readonly Comment[];
}

/** Throws SYN005 if the text is not valid JavaScript or TypeScript. */
export function parsed(path: string, text: string): Source {
  const plugins: ParserPlugin[] = ["decorators", "decoratorAutoAccessors"];
  if (/\.[mc]?ts$/.test(path)) plugins.push("typescript");
  try {
    // With nodes for parentheses, only an operator can stand between two operands.
    const options = { createParenthesizedExpressions: true, attachComment: false, allowReturnOutsideFunction: true };
    const { program, comments } = parse(text, { sourceType: "unambiguous", plugins, ...options });
    return { path, text, root: branchOf(program, undefined), comments: comments ?? [] };
  } catch (failure) {
    throw new SynodError("noModels", `cannot parse ${path}: ${reasonOf(failure)}`, { cause: failure });
  }
}

const isNode = (value: unknown): value is Node =>
  typeof value === "object" && value !== null && typeof (value as Node).type === "string";

/** The fields that hold types, which do not run. */
const TYPES = new Set(["typeAnnotation", "typeParameters", "typeArguments", "returnType", "superTypeParameters"]);

function branchOf(node: Node, parent: Branch | undefined): Branch {
  const line = node.loc?.start.line ?? 1;
  const branch: Branch = { node, parent, children: [], start: node.start ?? 0, end: node.end ?? 0, line };
  if (node.type === "TSInterfaceDeclaration" || node.type === "TSTypeAliasDeclaration") return branch;
  // In `{ name }`, the key and the value are the same text.
  const isShorthand = node.type === "ObjectProperty" && node.shorthand;
  const fields = Object.entries(node).filter(([name]) => !TYPES.has(name) && !(isShorthand && name === "key"));
  const children = fields.flatMap(([, value]) => value).filter(isNode);
  for (const child of children) branch.children.push(branchOf(child, branch));
  branch.children.sort((a, b) => a.start - b.start);
  return branch;
}

/** Yields a branch and everything inside it, outermost first. */
export function* within(branch: Branch): Generator<Branch> {
  yield branch;
  for (const child of branch.children) yield* within(child);
}

/** Yields the branches that contain a branch, innermost first. */
export function* around({ parent }: Branch): Generator<Branch> {
  for (let each = parent; each !== undefined; each = each.parent) yield each;
}

export const textOf = ({ text }: Source, { start, end }: Pick<Node, "start" | "end">): string =>
  text.slice(start ?? 0, end ?? 0);

const FUNCTIONS = [
  "ArrowFunctionExpression",
  "FunctionExpression",
  "FunctionDeclaration",
  "ObjectMethod",
  "ClassMethod",
  "ClassPrivateMethod",
];

export const isFunction = (branch: Branch): branch is Branch<FunctionNode> => FUNCTIONS.includes(branch.node.type);

export const functionAround = (branch: Branch): Branch | undefined => [...around(branch)].find(isFunction);

/** Nodes that only wrap an expression, and do not affect its value. */
const WRAPPERS = ["ParenthesizedExpression", "TSAsExpression", "TSSatisfiesExpression", "TSNonNullExpression"];

/** Returns an expression together with the parentheses and type assertions around it. */
export function wrapped(branch: Branch): Branch {
  const { parent } = branch;
  return parent !== undefined && WRAPPERS.includes(parent.node.type) ? wrapped(parent) : branch;
}

/** Returns an expression without the parentheses and type assertions around it. */
export function unwrapped(node: Node): Node {
  return WRAPPERS.includes(node.type) && "expression" in node ? unwrapped(node.expression as Node) : node;
}

/** Returns the last name in `send`, `context.send`, `"send"` or `#send`. */
export function nameIn(node: Node | null | undefined): string | undefined {
  switch (node?.type) {
    case "Identifier":
      return node.name;
    case "StringLiteral":
      return node.value;
    case "PrivateName":
      return node.id.name;
    case "MemberExpression":
    case "OptionalMemberExpression":
      return node.computed ? undefined : nameIn(node.property);
    default:
      return undefined;
  }
}

/** Returns the name of the function that a node calls, or undefined if it is not a call. */
export function calledBy(node: Node | undefined): string | undefined {
  return node?.type === "CallExpression" || node?.type === "OptionalCallExpression" ? nameIn(node.callee) : undefined;
}

/** Returns the name of a declaration or method, or of the variable or property to which a value is assigned. */
export function nameOf(branch: Branch): string | undefined {
  const { node } = branch;
  if (node.type === "FunctionDeclaration") return nameIn(node.id);
  if (isFunction(branch) && "key" in node) return nameIn(node.key);
  const holder = wrapped(branch).parent?.node;
  if (holder?.type === "VariableDeclarator") return nameIn(holder.id);
  return holder?.type === "ObjectProperty" || holder?.type === "ClassProperty" ? nameIn(holder.key) : undefined;
}
