/** Compiles one file of a project, with the options of its own tsconfig. */
import { readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { basename, dirname, extname } from "node:path";
import { pathToFileURL } from "node:url";
import type { Format, Loader, TransformOptions } from "esbuild";
import { getOrStore } from "../disk-cache.ts";
import { findFilesAbove } from "../files-above.ts";
import { readJsonFile } from "../read-text.ts";
import { loadEsbuild, readEsbuildVersion } from "./tools.ts";
import { findTsconfig } from "./tsconfig.ts";

/** Returns the options that determine what a file means. They have no path, so a copy of the file has the same. */
export function getCompilerOptions(file: string): TransformOptions {
  const { paths, baseUrl, ...compilerOptions } = findTsconfig(file)?.config.compilerOptions ?? {};
  return {
    loader: extname(file).replace(/^\.[mc]?/, "") as Loader,
    target: `node${process.versions.node}`,
    // A source map has URLs, relative to the compiled file.
    sourcefile: encodeURIComponent(basename(file)),
    // A module is in strict mode, even if it is compiled to CommonJS.
    tsconfigRaw: JSON.stringify({ compilerOptions: { ...compilerOptions, alwaysStrict: true } }),
  };
}

/** Returns a file as JavaScript with an inline source map. esbuild starts only if that is not in the cache. */
export function compileFile(file: string, format: Format, source = readFileSync(file, "utf8")): string {
  const options: TransformOptions = {
    ...getCompilerOptions(file),
    format,
    // This lists the exports of CommonJS in a form that Node recognises.
    platform: "node",
    sourcemap: "inline",
    sourcesContent: false,
    keepNames: true,
    minifyWhitespace: true,
    define: format === "cjs" ? { "import.meta": "module.meta" } : {},
  };
  return getOrStore(JSON.stringify([readEsbuildVersion(), options, source]), () => {
    try {
      return loadEsbuild().transformSync(source, options).code;
    } catch (failure) {
      throw new Error((failure as Error).message.replaceAll(`\n${options.sourcefile}:`, () => `\n${file}:`));
    }
  });
}

/** Returns whether the extension of a file, or else its package.json, makes it an ES module. */
export function isEsModule(file: string): boolean {
  if (/\.[mc].s$/.test(file)) return extname(file).startsWith(".m");
  const [manifest] = findFilesAbove(dirname(file), "package.json");
  return manifest !== undefined && (readJsonFile(manifest) as { type?: unknown }).type === "module";
}

/** Returns a stand-in for `import.meta`, for a file that runs as CommonJS or in a bundle. */
export function createImportMeta(filename: string) {
  const { href: url } = pathToFileURL(filename);
  const resolve = (specifier: string) =>
    /^(?:[./]|\w+:)/.test(specifier)
      ? new URL(specifier, url).href
      : pathToFileURL(createRequire(url).resolve(specifier)).href;
  return { url, filename, dirname: dirname(filename), resolve };
}
