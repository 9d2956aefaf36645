/** The source files of models. A change of one concerns the configurations whose definitions import it. */
import { statSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { isAuthored } from "../define/site.ts";
import { textIn } from "../define/text-in.ts";
import { fileOfModels } from "./models.ts";
import type { Chosen } from "./selection.ts";

/** By path, the configurations that a file concerns. */
export type Watched = Readonly<Record<string, readonly string[]>>;

/** Returns the files by the configurations that they concern: all of them if no definition imports a file. */
export function watchedBy(folder: string, chosen: readonly Chosen[]): Watched {
  /** The files of the functions that called `defineModel`, directly or not. */
  const definitionOf = ({ outline }: Chosen) => (outline?.definedAt?.() ?? []).map(({ file }) => file);
  const definitions = chosen.map((each) => [each.name, withImports(definitionOf(each))] as const);
  const entries = chosen.map(({ file }) => (file === undefined ? fileOfModels(folder) : resolve(folder, file)));
  const all = withImports([...entries, ...definitions.flatMap(([, files]) => [...files])]);
  // A definition that throws may do so because of any file.
  const isOf = (files: ReadonlySet<string>, path: string) => files.size === 0 || files.has(path);
  const concerned = (path: string) => definitions.filter(([, files]) => isOf(files, path)).map(([name]) => name);
  return Object.fromEntries(
    [...all].map((path) => [path, concerned(path).length === 0 ? chosen.map(({ name }) => name) : concerned(path)]),
  );
}

const IMPORT = /(?:\bfrom|\bimport|\brequire)\s*\(?\s*["'](\.[^"'\n]+)["']/g;
const ENDINGS = ["", ".ts", ".tsx", ".mts", ".cts", ".js", ".mjs", ".cjs", ".json", "/index.ts", "/index.js"];

/** Returns some files of the project with all that they import by relative paths. */
function withImports(paths: readonly string[]): ReadonlySet<string> {
  const isFile = (path: string) => statSync(path, { throwIfNoEntry: false })?.isFile() === true;
  const all = new Set(paths.filter((path) => isFile(path) && isAuthored(path)));
  // The set grows while it is read.
  for (const path of all)
    for (const [, name = ""] of textIn(path).matchAll(IMPORT)) {
      // TypeScript names the file that a source is compiled to.
      const plain = resolve(dirname(path), name);
      const found = [...ENDINGS.map((ending) => plain + ending), plain.replace(/js$/, "ts")].find(isFile);
      if (found !== undefined) all.add(found);
    }
  return all;
}
