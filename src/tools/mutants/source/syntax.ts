/** Parses a source file, and provides a syntax tree that can be walked in both directions. */

import type { Comment, Function as FunctionNode, Node } from "@babel/types";
import { isCall, unwrapExpression } from "../../../base/rewrite/ast-path.ts";
import { loadBabelTypes } from "../../../base/rewrite/tools.ts";
import { listChildren, parseFile } from "../../../base/rewrite/tree.ts";
import { SynodError, summariseError } from "../../../errors.ts";

/** A node of the syntax tree, with its position and its neighbours. */
export interface SyntaxNode<Kind extends Node = Node> {
  readonly node: Kind;
  readonly parent: SyntaxNode | undefined;
  /** In source order. */
  readonly children: SyntaxNode[];
  readonly start: number;
  readonly end: number;
  readonly line: number;
  readonly text: string;
}

export interface ParsedSource {
  /** An absolute path. */
  readonly path: string;
  readonly text: string;
  readonly root: SyntaxNode;
  readonly comments: readonly Comment[];
}

/** Throws SYN005 if the text is not valid JavaScript or TypeScript. */
export function parseSource(path: string, text: string): ParsedSource {
  try {
    const { program, comments } = parseFile(path, text);
    return { path, text, root: buildTree(program, text), comments: comments ?? [] };
  } catch (failure) {
    throw new SynodError("noModels", `cannot parse ${path}: ${summariseError(failure)}`, { cause: failure });
  }
}

/** The fields that hold types, which do not run. */
const TYPE_FIELDS = ["typeAnnotation", "typeParameters", "typeArguments", "returnType", "superTypeParameters"];

function buildTree(node: Node, source: string, parent?: SyntaxNode): SyntaxNode {
  const line = node.loc?.start.line ?? 1;
  const [start, end] = [node.start ?? 0, node.end ?? 0];
  const syntax: SyntaxNode = { node, parent, children: [], start, end, line, text: source.slice(start, end) };
  if (node.type === "TSInterfaceDeclaration" || node.type === "TSTypeAliasDeclaration") return syntax;
  // In `{ name }`, the key and the value are the same text.
  const isShorthand = node.type === "ObjectProperty" && node.shorthand;
  const children = listChildren(node, isShorthand ? [...TYPE_FIELDS, "key"] : TYPE_FIELDS);
  for (const child of children) syntax.children.push(buildTree(child, source, syntax));
  syntax.children.sort((a, b) => a.start - b.start);
  return syntax;
}

/** Yields a node and everything inside it, outermost first. */
export function* walkSubtree(syntax: SyntaxNode): Generator<SyntaxNode> {
  yield syntax;
  for (const child of syntax.children) yield* walkSubtree(child);
}

/** Yields the nodes that contain a node, innermost first. */
export function* walkAncestors({ parent }: SyntaxNode): Generator<SyntaxNode> {
  for (let each = parent; each !== undefined; each = each.parent) yield each;
}

export const isFunction = (syntax: SyntaxNode): syntax is SyntaxNode<FunctionNode> =>
  loadBabelTypes().isFunction(syntax.node);

export const findEnclosingFunction = (syntax: SyntaxNode): SyntaxNode<FunctionNode> | undefined =>
  walkAncestors(syntax).find(isFunction);

/** Returns an expression together with the parentheses and type assertions around it. */
export function includeWrappers(syntax: SyntaxNode): SyntaxNode {
  const { parent } = syntax;
  return parent !== undefined && unwrapExpression(parent.node) !== parent.node ? includeWrappers(parent) : syntax;
}

/** Returns the last name in `send`, `context.send`, `"send"` or `#send`. */
export function getLastName(node: Node | null | undefined): string | undefined {
  switch (node?.type) {
    case "Identifier":
      return node.name;
    case "StringLiteral":
      return node.value;
    case "PrivateName":
      return node.id.name;
    case "MemberExpression":
    case "OptionalMemberExpression":
      return node.computed ? undefined : getLastName(node.property);
    default:
      return undefined;
  }
}

/** Returns the name of a field or method, and an empty string for any other node. */
export const getKeyName = ({ node }: SyntaxNode): string => ("key" in node && getLastName(node.key)) || "";

/** Returns the name of the function that a node calls, or undefined if it is not a call. */
export function getCalleeName(node: Node | undefined): string | undefined {
  return isCall(node) ? getLastName(node.callee) : undefined;
}

/** Returns the name of a declaration or method, or of the variable or property to which a value is assigned. */
export function getDeclaredName(syntax: SyntaxNode): string | undefined {
  const { node } = syntax;
  if (node.type === "FunctionDeclaration") return getLastName(node.id);
  if (isFunction(syntax) && "key" in node) return getLastName(node.key);
  const holder = includeWrappers(syntax).parent?.node;
  if (holder?.type === "VariableDeclarator") return getLastName(holder.id);
  return holder?.type === "ObjectProperty" || holder?.type === "ClassProperty" ? getLastName(holder.key) : undefined;
}
