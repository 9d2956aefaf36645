/**
 * Loads esbuild, Babel and get-tsconfig on first use. Loading them takes as long as a small check, and most runs need
 * neither.
 */
import { createRequire } from "node:module";
import type * as Parser from "@babel/parser";
import type * as Types from "@babel/types";
import type * as Esbuild from "esbuild";
import type * as GetTsconfig from "get-tsconfig";
import { computeOnce } from "../memo.ts";

const require = createRequire(import.meta.url);

export const loadEsbuild = (): typeof Esbuild => require("esbuild");
export const readEsbuildVersion = (): string => require("esbuild/package.json").version;
export const loadTsconfigReader = (): typeof GetTsconfig => require("get-tsconfig");

export const loadParser = computeOnce((): typeof Parser => loadWithoutSourceMaps(() => require("@babel/parser")));

/** Returns Babel's functions on syntax trees. It is called for every node, for which `require` would be too slow. */
export const loadBabelTypes = computeOnce((): typeof Types => loadWithoutSourceMaps(() => require("@babel/types")));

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
