/** Finds the files whose creation could fix an import that has failed, so that `--watch` can wait for them. */
import { dirname, isAbsolute, join, resolve } from "node:path";
import { filesAbove } from "../../../base/files-above.ts";
import { textIn } from "../../../base/text-in.ts";
import { tsconfigOf } from "./tsconfig.ts";

/** Node names the specifier and its importer only in the message, which differs between `import` and `require`. */
const NOT_FOUND =
  /(?:Cannot find (?:module|package)|Directory import) '(.+?)'(?!\S)(?:(?:.* imported from |\nRequire stack:\n- )(.+))?/;

const EXTENSIONS = [".ts", ".tsx", ".mts", ".cts", ".js", ".jsx", ".mjs", ".cjs", ".json"];

/** Returns no files if the failure has another cause. */
export async function filesMissedBy(failure: unknown): Promise<string[]> {
  if (!(failure instanceof Error)) return [];
  if (failure.cause !== undefined) return await filesMissedBy(failure.cause);
  const [, specifier, importer] = NOT_FOUND.exec(failure.message) ?? [];
  return specifier === undefined ? [] : (await targetsOf(specifier, importer)).flatMap(spellingsOf);
}

async function targetsOf(specifier: string, importer: string | undefined): Promise<string[]> {
  if (isAbsolute(specifier)) return [specifier];
  if (importer === undefined) return [];
  if (specifier.startsWith(".")) return [resolve(dirname(importer), specifier)];
  const [nearest] = filesAbove(dirname(importer), "tsconfig.json");
  if (nearest === undefined) return [];
  const path = await tsconfigOf(importer, nearest);
  const { createPathsMatcher, parseTsconfig } = await import("get-tsconfig");
  try {
    const pathsOf = createPathsMatcher({ path, config: parseTsconfig(path) });
    // `import` takes an alias for a package, and reports only its name, as in `@lib/a` for `@lib/a/b`.
    const longer = textIn(importer)
      .split(/["'`]/)
      .filter((text) => text.startsWith(`${specifier}/`));
    return [specifier, ...longer].flatMap((each) => pathsOf?.(each) ?? []);
  } catch {
    // A broken tsconfig must not replace the error about the import.
    return [];
  }
}

/** An import may omit the extension, name a directory, or use `.js` for a TypeScript file. */
function spellingsOf(path: string): string[] {
  const given = EXTENSIONS.find((extension) => path.endsWith(extension));
  const stems = given === undefined ? [path, join(path, "index")] : [path.slice(0, -given.length)];
  return stems.flatMap((stem) => EXTENSIONS.map((extension) => stem + extension));
}
