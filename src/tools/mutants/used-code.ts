/**
 * Finds the code that the selected model uses, so that `synod mutants` leaves alone any other models in the same files.
 * Code is used if it is in a top-level statement with a function that ran for the model, or in a statement that used
 * code refers to, even through imports.
 */
import type { Node } from "@babel/types";
import {
  getDeclaredName,
  getLastName,
  isFunction,
  type ParsedSource,
  type SyntaxNode,
  walkSubtree,
} from "./source/syntax.ts";

/** Returns the model's own file that an import in `source` refers to. */
export type SourceImportResolver = (source: ParsedSource, specifier: string) => ParsedSource | undefined;

/** Stands for all exports of a file. */
const ALL = "*";

/** Returns all syntax nodes of the used code. `hasRun` returns whether a function ran after the modules had loaded. */
export function findUsedCode(
  sources: readonly ParsedSource[],
  resolve: SourceImportResolver,
  hasRun: (syntax: SyntaxNode) => boolean,
): ReadonlySet<SyntaxNode> {
  const used = new Set<SyntaxNode>();
  const followed = new Map<ParsedSource, Set<string>>();

  /** Marks a node and its subtree as used, and follows the names in it. */
  function use(syntax: SyntaxNode, source: ParsedSource): void {
    // One statement may define several models, so the `build` function of a model that never ran is skipped.
    if (used.has(syntax) || (isFunction(syntax) && getDeclaredName(syntax) === "build" && !hasRun(syntax))) return;
    used.add(syntax);
    if (syntax.node.type === "Identifier" && !isPropertyName(syntax))
      follow(syntax.node.name, source, getMemberRead(syntax));
    for (const child of syntax.children) use(child, source);
  }

  /**
   * Marks the declaration of a name as used, following imports. `member` is the export that is wanted if `name` turns
   * out to be a namespace.
   */
  function follow(name: string, source: ParsedSource | undefined, member = ALL): void {
    if (source === undefined) return;
    const names = followed.getOrInsertComputed(source, () => new Set());
    if (names.has(`${name}.${member}`)) return;
    names.add(`${name}.${member}`);
    for (const statement of source.root.children) {
      const { node } = statement;
      // The file in which to continue: the one that an import or a re-export names, or else this one.
      const from = "source" in node && node.source ? resolve(source, getLastName(node.source) ?? "") : source;
      // `name` is a namespace, as in `import * as name`, so only the member that is read is followed.
      for (const origin of listImportedNames(node, name))
        if (origin === ALL && name !== ALL) follow(member, from);
        else follow(origin, from, member);
      if (declares(statement, name)) use(statement, source);
    }
  }

  for (const source of sources)
    for (const statement of source.root.children)
      if (walkSubtree(statement).some((each) => isFunction(each) && hasRun(each))) use(statement, source);
  return used;
}

/** Returns whether an identifier is the `name` in `object.name` or in `{ name: value }`. */
function isPropertyName({ node, parent }: SyntaxNode): boolean {
  const holder = parent?.node;
  if (holder === undefined || !("computed" in holder) || holder.computed) return false;
  return "key" in holder ? holder.key === node : "property" in holder && holder.property === node;
}

/** Returns `name` if an identifier is the `object` in `object.name`. Any other use may need all of its members. */
function getMemberRead({ node, parent }: SyntaxNode): string {
  const holder = parent?.node;
  return (holder?.type === "MemberExpression" && holder.object === node && getLastName(holder)) || ALL;
}

/** Returns the names that `name` stands for, if a statement imports it or exports it from elsewhere. */
function listImportedNames(node: Node, name: string): string[] {
  if (node.type === "ExportAllDeclaration") return [name];
  if (node.type !== "ImportDeclaration" && node.type !== "ExportNamedDeclaration") return [];
  return node.specifiers.flatMap((each) => {
    const isWanted =
      "exported" in each ? name === ALL || getLastName(each.exported) === name : each.local.name === name;
    if (!isWanted) return [];
    if (each.type === "ImportSpecifier") return getLastName(each.imported) ?? [];
    if (each.type === "ExportSpecifier") return getLastName(each.local) ?? [];
    return each.type === "ImportDefaultSpecifier" ? "default" : ALL;
  });
}

/** Returns whether a statement declares a name. Any exported declaration matches `ALL`. */
function declares({ node, children }: SyntaxNode, name: string): boolean {
  if (node.type === "ExportDefaultDeclaration" && (name === "default" || name === ALL)) return true;
  if (node.type === "ExportNamedDeclaration" && node.declaration && name === ALL) return true;
  if (/^(?:Export(?:Named|Default)|Variable)Declaration$/.test(node.type))
    return children.some((each) => declares(each, name));
  const pattern = children.find((each) => "id" in node && each.node === node.id);
  return pattern !== undefined && walkSubtree(pattern).some((each) => getLastName(each.node) === name);
}
