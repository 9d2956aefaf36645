/** Resolves imports as TypeScript does, where that differs from Node: aliases, and missing or compiled extensions. */
import { statSync } from "node:fs";
import { isBuiltin } from "node:module";
import { dirname, isAbsolute, join, resolve, sep } from "node:path";
import { tryOrUndefined } from "../try-or-undefined.ts";
import { findTsconfig } from "./tsconfig.ts";

/** Returns whether a file has syntax that Node cannot run. */
export const needsCompiler = (file: string): boolean => /\.(?:[mc]?ts|[jt]sx)$/.test(file);

export const isFile = (path: string) => tryOrUndefined(() => statSync(path, { throwIfNoEntry: false })?.isFile());

export const findSourceFile = (specifier: string, importer: string): string | undefined =>
  listCandidateFiles(specifier, importer).find(isFile);

/** Returns the files that would satisfy an import, best first. It does not look into packages. */
export function listCandidateFiles(specifier: string, importer: string): string[] {
  if (isBuiltin(specifier)) return [];
  const isPath = specifier.startsWith(".") || isAbsolute(specifier);
  const paths = isPath ? [resolve(dirname(importer), specifier)] : findTsconfig(importer)?.matchAlias?.(specifier);
  return (paths ?? []).flatMap((found) => {
    // `./a/` and `..` name a directory, even if there is a file with the same name.
    const path = /(?:^|\/)\.*$/.test(specifier) ? found + sep : found;
    const completed = [path, join(path, "index")].flatMap((stem) => EXTENSIONS.map((extension) => stem + extension));
    // TypeScript code imports `a.ts` as `a.js`.
    return [path.replace(/\.([mc]?)js$/, ".$1ts"), path.replace(/\.jsx?$/, ".tsx"), path, ...completed];
  });
}

const EXTENSIONS = [".ts", ".tsx", ".js", ".jsx", ".json"];

/**
 * Extracts the specifier or path, and its importer, from Node's message, which differs between `import` and `require`.
 * The error has them nowhere else.
 */
export const NOT_FOUND =
  /(?:Cannot find (?:module|package)|Directory import) '(.+?)'(?!\S)(?:(?:.* imported from |\nRequire stack:\n- )(.+))?/;

/**
 * Resolves an import with `resolveInNode`, which gets either no argument or a file to resolve
 * instead of the specifier. In JavaScript, whatever Node finds by itself comes first.
 */
export function resolveSource<Result>(
  specifier: string,
  importer: string,
  resolveInNode: (file?: string) => Result,
): Result {
  try {
    return resolveInNode(needsCompiler(importer) ? findSourceFile(specifier, importer) : undefined);
  } catch (failure) {
    // The path in the message may be the target of a package's `exports` or `imports`.
    const [, missing] = NOT_FOUND.exec(String(failure)) ?? [];
    const file = missing && (findSourceFile(specifier, importer) ?? findSourceFile(missing, importer));
    if (!file) throw failure;
    return resolveInNode(file);
  }
}
