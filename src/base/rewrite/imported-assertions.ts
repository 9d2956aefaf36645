/**
 * Finds out whether an imported function may assert or throw, so that effects.ts does not take a call of it for a
 * discarded value. It follows imports and re-exports through the files of the user's project. Each `assertsIn…` method
 * returns whether an assertion or a `throw` is reachable from the thing that it names.
 */
import type { Node, Statement } from "@babel/types";
import { findAstPaths, isCall, isFunction, listChainNames } from "./ast-path.ts";
import { loadSyntaxTree, resolveImport } from "./source-files.ts";
import { readName } from "./tree.ts";

/** The source of a package is not read, so only its name or the name of its export can show that it asserts. */
const ASSERTING_PACKAGE = /^(node:)?assert($|\/)|invariant/;
const ASSERTING_NAMES = ["assert", "expect"];

/**
 * Returns whether a call in `file` is of an imported function that may assert. `chain` has the names in the call:
 * `["logs", "compare"]` for `logs.compare()`. It may come from the compiled code of the file.
 */
export function isImportedAssertion(file: string, chain: readonly string[]): boolean {
  return new AssertionSearch().assertsInImport(file, chain);
}

class AssertionSearch {
  /** The declarations that have been visited, by file and name. */
  private readonly visited = new Set<string>();

  assertsInImport(file: string, [first = "", second]: readonly string[]): boolean {
    return listStatements(file).some((statement) => {
      if (statement.type !== "ImportDeclaration") return false;
      const specifier = statement.source.value;
      const exportAsserts = (name: string) => this.assertsInExport(file, specifier, name);
      return statement.specifiers.some((each) => {
        const isLocalName = readName(each.local) === first;
        if (each.type === "ImportNamespaceSpecifier") {
          if (isLocalName) return exportAsserts(second ?? "");
          // A compiler may drop the name of the namespace, so that `logs.compare()` has only the name `compare`.
          return second === undefined && this.assertsInModule(file, specifier, first);
        }
        // A compiler may replace the local name with the exported one.
        const name = each.type === "ImportSpecifier" ? readName(each.imported) : "default";
        return (isLocalName || name === first) && exportAsserts(name);
      });
    });
  }

  private assertsInExport(importer: string, specifier: string, name: string): boolean {
    if (specifier.startsWith(".")) return this.assertsInModule(importer, specifier, name);
    return ASSERTING_PACKAGE.test(specifier) || ASSERTING_NAMES.includes(name);
  }

  /** Searches one export of a module. Only the project's own modules are read. */
  private assertsInModule(importer: string, specifier: string, name: string): boolean {
    const file = specifier.startsWith(".") ? resolveImport(importer, specifier) : undefined;
    return file !== undefined && this.assertsInDeclaration(file, name);
  }

  /** Searches what a file declares or exports under a name. */
  private assertsInDeclaration(file: string, name: string): boolean {
    const key = `${file}\0${name}`;
    if (this.visited.has(key)) return false;
    this.visited.add(key);
    return listStatements(file).some(
      (statement) =>
        this.assertsInReexport(file, statement, name) ||
        findDeclarations(statement, name).some((each) => this.assertsInCode(file, each)),
    );
  }

  private assertsInReexport(file: string, statement: Statement, name: string): boolean {
    if (statement.type === "ExportAllDeclaration") return this.assertsInModule(file, statement.source.value, name);
    if (statement.type !== "ExportNamedDeclaration") return false;
    const { source, specifiers } = statement;
    return specifiers.some((each) => {
      if (each.type !== "ExportSpecifier" || readName(each.exported) !== name) return false;
      return source
        ? this.assertsInExport(file, source.value, readName(each.local))
        : this.assertsInName(file, [readName(each.local)]);
    });
  }

  private assertsInCode(file: string, code: Node): boolean {
    if (code.type === "Identifier") return this.assertsInName(file, [code.name]);
    return findAstPaths(code).some(([node]) => {
      if (!isCall(node)) return node.type === "ThrowStatement";
      const callbacks = node.arguments.filter((each) => each.type === "Identifier" && isFunctionName(file, each.name));
      return [node.callee, ...callbacks].some((each) => this.assertsInName(file, listChainNames(each)));
    });
  }

  /** Searches what a name in a file refers to: an assertion itself, an import or a declaration. */
  private assertsInName(file: string, chain: readonly string[]): boolean {
    const [first = ""] = chain;
    if (ASSERTING_NAMES.includes(first) || this.assertsInImport(file, chain)) return true;
    // In `node.log.at(0)`, the first name is far more likely to be a parameter than a declaration of the file.
    return chain.length === 1 && this.assertsInDeclaration(file, first);
  }
}

function listStatements(file: string): readonly Statement[] {
  const tree = loadSyntaxTree(file);
  return tree?.type === "File" ? tree.program.body : [];
}

/**
 * Returns whether a file declares a function. One that is passed by name, as in `log.forEach(check)`, counts as called.
 */
const isFunctionName = (file: string, name: string): boolean =>
  listStatements(file).some((statement) => findDeclarations(statement, name).some(isFunction));

/** Returns the functions or initialisers that a statement declares under a name. */
function findDeclarations(statement: Statement, name: string): Node[] {
  if (statement.type === "ExportDefaultDeclaration" && name === "default") return [statement.declaration];
  const node = "declaration" in statement ? statement.declaration : statement;
  if (node?.type === "FunctionDeclaration") return node.id?.name === name ? [node] : [];
  if (node?.type !== "VariableDeclaration") return [];
  return node.declarations.flatMap(({ id, init }) => (init && readName(id) === name ? [init] : []));
}
