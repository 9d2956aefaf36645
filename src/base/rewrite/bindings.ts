/**
 * Resolves the names in a user's code to their definitions, for static warnings (ineffective-checks.ts). It follows
 * imports and re-exports through the files of the project. It does not analyse scopes, so a name that a file declares
 * twice has two definitions.
 */

import type { Function as FunctionNode, Node, Statement } from "@babel/types";
import { tryOrUndefined } from "../try-or-undefined.ts";
import {
  type AstPath,
  findAstPaths,
  findIdentifiers,
  findNodes,
  getLastName,
  isCall,
  isFunction,
  isMember,
  listChainNames,
  readName,
  unwrapExpression,
} from "./ast-path.ts";
import { stripProbes } from "./probes.ts";
import { loadSyntaxTree, resolveImport } from "./source-files.ts";
import { parse } from "./tree.ts";

/** The source of a package is not read, so only its name or the name of its export can show that it asserts. */
const ASSERTING_PACKAGE = /^(node:)?assert($|\/)|invariant/;
const ASSERTING_NAMES = ["assert", "expect"];

interface FileBindings {
  readonly statements: readonly Statement[];
  readonly declarations: ReadonlyMap<string, readonly AstPath[]>;
}

export const getFileOf = (node: Node): string => node.loc?.filename ?? "";

export class Bindings {
  private readonly files = new Map<string, FileBindings>();
  private readonly locals = new WeakSet<Node>();

  /**
   * Parses the text of a property's function, and lets its local names hide the top-level names of `file`. That is the
   * file that defines the property, even if it has imported the function.
   */
  parseFunction(source: string, file: string): FunctionNode | undefined {
    const text = stripProbes(source);
    const tryParse = (code: string) => tryOrUndefined(() => parse(code, { sourceFilename: file }));
    // A method is not an expression by itself.
    const [fn] = findNodes(tryParse(`(${text})`) ?? tryParse(`({${text}})`), isFunction);
    const identifiers = findIdentifiers(fn);
    const declared = identifiers
      .filter((path) => isDeclaration(path) && !isAtTopLevel(path))
      .map(([id]) => readName(id));
    for (const [id] of identifiers) if (declared.includes(readName(id))) this.locals.add(id);
    return fn;
  }

  /** Returns the code that an expression names, if that is certain, and otherwise the expression itself. */
  resolve(expression: Node): Node {
    const node = unwrapExpression(expression);
    const [definition = node, ...others] = new Set(this.listDefinitions(node));
    return others.length > 0 ? node : definition;
  }

  /** Returns the function that an expression is, or that it names. */
  resolveFunction(expression: Node | undefined): FunctionNode | undefined {
    const node = expression && this.resolve(expression);
    return isFunction(node) ? node : undefined;
  }

  /** Returns a function, and all functions that it refers to directly or indirectly. */
  collectHelpers(fn: FunctionNode): FunctionNode[] {
    return collectReferred(fn, ([node]) => [this.resolveFunction(node) ?? []].flat());
  }

  /**
   * Returns some code, and all that it may run: the functions that it names, and the values that it imports or calls.
   * An assertion of a package is represented by the statement that imports it.
   */
  collectReachable(code: Node): Node[] {
    return collectReferred(code, ([node, parent]) => {
      const isCalled = parent === undefined || (isCall(parent) && parent.callee === node);
      return this.listDefinitions(node).filter(
        (each) => isCalled || isFunction(each) || "source" in each || getFileOf(each) !== getFileOf(node),
      );
    });
  }

  /** Returns the name under which a callee is exported, if an import has renamed it, and otherwise its own. */
  getOriginalName(callee: Node): string {
    const declarations = callee.type === "Identifier" && this.load(getFileOf(callee)).declarations.get(callee.name);
    const specifier = (declarations || []).map(([, parent]) => parent).find((each) => each?.type === "ImportSpecifier");
    return specifier === undefined ? getLastName(callee) : readName(specifier.imported);
  }

  /** Returns whether a callee is from the user's project, as opposed to a global or an import from a package. */
  isProjectFunction(callee: Node): boolean {
    const code = this.resolve(callee);
    return isFunction(code) || (getFileOf(code) !== getFileOf(callee) && !("source" in code));
  }

  private listDefinitions(node: Node): Node[] {
    const file = getFileOf(node);
    if (this.locals.has(node)) return this.findDeclared(file, readName(node), (path) => !isAtTopLevel(path));
    const isDeclared = node.type === "Identifier" && this.load(file).declarations.has(node.name);
    if (isDeclared) return this.findDeclared(file, node.name);
    const chain = listChainNames(node);
    return chain.length <= 2 && !isCall(node) ? this.findImported(file, chain) : [];
  }

  /** Returns what each declaration of a name defines. An identifier stands for a value that is not known. */
  private findDeclared(file: string, name: string, isWanted = (_: AstPath) => true): Node[] {
    const declarations = this.load(file).declarations.get(name) ?? [];
    return declarations.filter(isWanted).flatMap(([id, parent, statement, declarator]) => {
      if (statement?.type === "ImportDeclaration") return this.findImported(file, [name]);
      const required = findRequiredFile(file, declarator);
      if (required !== undefined && parent?.type === "ObjectProperty")
        return this.findDeclared(required, readName(parent.key), (path) => isAtTopLevel(path) && !isInPattern(path));
      if (parent?.type === "FunctionDeclaration" && parent.id === id) return parent;
      const value = parent?.type === "VariableDeclarator" && parent.init ? unwrapExpression(parent.init) : id;
      const isConstant = statement?.type === "VariableDeclaration" && statement.kind === "const";
      return isConstant || isFunction(value) ? value : id;
    });
  }

  /** Follows an imported name, or a namespace and a name. They may come from the compiled code of the file. */
  private findImported(file: string, [first = "", second]: readonly string[]): Node[] {
    return this.load(file).statements.flatMap((statement) => {
      if (statement.type !== "ImportDeclaration") return [];
      return statement.specifiers.flatMap((each) => {
        const isLocalName = each.local.name === first;
        if (each.type === "ImportNamespaceSpecifier") {
          // A compiler may drop the name of the namespace, so that `logs.compare` has only the name `compare`.
          const isMatch = second === undefined ? statement.source.value.startsWith(".") : isLocalName;
          return isMatch ? this.findExported(statement, second ?? first) : [];
        }
        // A compiler may replace the local name with the exported one.
        const name = each.type === "ImportSpecifier" ? readName(each.imported) : "default";
        return second === undefined && (isLocalName || name === first) ? this.findExported(statement, name) : [];
      });
    });
  }

  /** Follows an import or a re-export to the module that it names. `via` has the re-exports so far. */
  private findExported(from: Statement, name: string, via: readonly Statement[] = []): Node[] {
    const specifier = ("source" in from && from.source?.value) || "";
    if (!specifier.startsWith("."))
      return ASSERTING_PACKAGE.test(specifier) || ASSERTING_NAMES.includes(name) ? [from] : [];
    const file = resolveImport(getFileOf(from), specifier);
    if (file === undefined || via.includes(from)) return [];
    const findAtTopLevel = (local: string) => this.findDeclared(file, local, isAtTopLevel);
    const forwarded = this.load(file).statements.flatMap((statement): Node[] => {
      const follow = (local: string) => this.findExported(statement, local, [...via, from]);
      if (statement.type === "ExportAllDeclaration") return follow(name);
      if (statement.type === "ExportDefaultDeclaration") return name === "default" ? [statement.declaration] : [];
      if (statement.type !== "ExportNamedDeclaration") return [];
      return statement.specifiers.flatMap((each) => {
        if (each.type !== "ExportSpecifier" || readName(each.exported) !== name) return [];
        return (statement.source ? follow : findAtTopLevel)(readName(each.local));
      });
    });
    const isExported = (path: AstPath) => isAtTopLevel(path) && path.at(-3)?.type === "ExportNamedDeclaration";
    return [...forwarded, ...this.findDeclared(file, name, isExported)];
  }

  private load(file: string): FileBindings {
    return this.files.getOrInsertComputed(file, () => {
      const tree = loadSyntaxTree(file);
      const declared = findIdentifiers(tree).filter(isDeclaration);
      return {
        statements: tree?.type === "File" ? tree.program.body : [],
        declarations: Map.groupBy(declared, ([node]) => readName(node)),
      };
    });
  }
}

/** Returns the file of the project that a declarator loads, as in `const { a } = require("./a.js")`. */
function findRequiredFile(file: string, declarator: Node | undefined): string | undefined {
  const call = declarator?.type === "VariableDeclarator" ? (declarator.init ?? undefined) : undefined;
  const [specifier] = isCall(call) && readName(call.callee) === "require" ? call.arguments : [];
  return specifier && resolveImport(file, readName(specifier));
}

/** A name in a pattern may be required in turn, and following it could go round in a circle. */
const isInPattern = ([, parent]: AstPath): boolean => parent?.type === "ObjectProperty";

const isAtTopLevel = ([id, ...ancestors]: AstPath): boolean =>
  ancestors.every((each) => !isFunction(each) || ("id" in each && each.id === id));

/** Returns some code, and all that `follow` finds for the names in it, directly or indirectly. */
function collectReferred<Code extends Node>(code: Code, follow: (reference: AstPath) => readonly Code[]): Code[] {
  const all = new Set([code]);
  for (const each of all)
    for (const path of findAstPaths(each, (node) => node.type === "Identifier" || isMember(node)))
      if (path.length === 1 || isReference(path)) for (const found of follow(path)) all.add(found);
  return [...all];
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

/** Returns the code in which a declaration is visible. */
export function findBlock([name, ...ancestors]: AstPath): Node | undefined {
  const isHoisted = ancestors.find((node) => node.type === "VariableDeclaration")?.kind === "var";
  return ancestors.find((node) => {
    if (isFunction(node)) return !(node.type === "FunctionDeclaration" && node.id === name);
    return node.type === "Program" || (!isHoisted && /^(Block|For.*|Switch)Statement$/.test(node.type));
  });
}

/** Returns whether an identifier uses a variable, as opposed to declaring one or naming a field. */
export function isReference(path: AstPath): boolean {
  const [node, parent] = path;
  if (parent === undefined || isDeclaration(path)) return false;
  const isField = ("key" in parent && parent.key === node) || ("property" in parent && parent.property === node);
  return !isField || ("computed" in parent && parent.computed === true);
}
