/**
 * Loads esbuild, Babel and get-tsconfig on first use. Loading them takes as long as a small check, and most runs need
 * neither.
 */
import { createRequire } from "node:module";
import type * as Parser from "@babel/parser";
import type * as Types from "@babel/types";
import type * as Esbuild from "esbuild";
import type * as GetTsconfig from "get-tsconfig";

const require = createRequire(import.meta.url);

export const loadEsbuild = (): typeof Esbuild => require("esbuild");
export const readEsbuildVersion = (): string => require("esbuild/package.json").version;
export const loadTsconfigReader = (): typeof GetTsconfig => require("get-tsconfig");

let parserModule: typeof Parser | undefined;

export function loadParser(): typeof Parser {
  parserModule ??= loadWithoutSourceMaps(() => require("@babel/parser") as typeof Parser);
  return parserModule;
}

let typesModule: typeof Types | undefined;

/** Returns Babel's functions on syntax trees. It is called for every node, for which `require` would be too slow. */
export function loadBabelTypes(): typeof Types {
  typesModule ??= loadWithoutSourceMaps(() => require("@babel/types") as typeof Types);
  return typesModule;
}

/** Node would keep Babel's large source maps in memory, although no report shows a location in Babel. */
function loadWithoutSourceMaps<Module>(load: () => Module): Module {
  if (!process.sourceMapsEnabled) return load();
  process.setSourceMapsEnabled(false);
  try {
    return load();
  } finally {
    process.setSourceMapsEnabled(true);
  }
}
