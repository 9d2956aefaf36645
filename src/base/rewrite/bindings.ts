/**
 * Resolves the names in a user's file to their declarations, for static warnings (ineffective-checks.ts). It does not
 * analyse scopes, so a name that is declared twice stays unknown.
 */
import type { Function as FunctionNode, Node } from "@babel/types";
import { type AstPath, findAstPaths, isFunction, unwrapExpression } from "./ast-path.ts";

export class Bindings {
  private readonly declarations = new Map<string, AstPath[]>();
  readonly tree: Node | undefined;

  constructor(tree: Node | undefined) {
    this.tree = tree;
    for (const path of findAstPaths(tree, (node) => node.type === "Identifier")) {
      const [node] = path;
      if (node.type === "Identifier" && isDeclaration(path)) this.declarations.getOrInsert(node.name, []).push(path);
    }
  }

  /** Returns the function that an expression is, or that it names. */
  resolveFunction(expression: Node | undefined): FunctionNode | undefined {
    const node = expression && unwrapExpression(expression);
    if (node?.type !== "Identifier") return isFunction(node) ? node : undefined;
    const [declaration, ...others] = this.declarations.get(node.name) ?? [];
    if (declaration === undefined || others.length > 0) return undefined;
    const [name, parent] = declaration;
    if (parent?.type === "FunctionDeclaration") return parent.id === name ? parent : undefined;
    const value = parent?.type === "VariableDeclarator" && parent.init ? unwrapExpression(parent.init) : undefined;
    return isFunction(value) ? value : undefined;
  }

  /** Returns whether a name is a function of the user's project, as opposed to a global or an import from a package. */
  isProjectFunction(name: string): boolean {
    return (this.declarations.get(name) ?? []).some((path) => {
      const imported = path.find((node) => node.type === "ImportDeclaration");
      return imported === undefined
        ? this.resolveFunction(path[0]) !== undefined
        : imported.source.value.startsWith(".");
    });
  }
}

/** Returns whether an identifier declares a variable, an import, a class, a function or a parameter. */
export function isDeclaration([node, parent, ...ancestors]: AstPath): boolean {
  switch (parent?.type) {
    case "VariableDeclarator":
    case "ClassDeclaration":
      return parent.id === node;
    case "ImportSpecifier":
    case "ImportDefaultSpecifier":
    case "ImportNamespaceSpecifier":
      return parent.local === node;
    case "ObjectProperty":
      return parent.value === node && ancestors[0]?.type === "ObjectPattern";
    case "AssignmentPattern":
      return parent.left === node;
    case "ArrayPattern":
    case "RestElement":
      return true;
    default:
      // Directly inside a function, it is the name or a parameter, unless it is an arrow's body or a method's key.
      return isFunction(parent) && parent.body !== node && !("key" in parent && parent.key === node);
  }
}

/** Returns whether an identifier uses a variable, as opposed to declaring one or naming a field. */
export function isReference(path: AstPath): boolean {
  const [node, parent] = path;
  if (parent === undefined || isDeclaration(path)) return false;
  const isField = ("key" in parent && parent.key === node) || ("property" in parent && parent.property === node);
  return !isField || ("computed" in parent && parent.computed === true);
}
