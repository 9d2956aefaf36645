/** Loads esbuild and Babel on first use. Loading them takes as long as a small check, and most runs need neither. */
import { createRequire } from "node:module";
import type * as Parser from "@babel/parser";
import type * as Types from "@babel/types";
import type * as Esbuild from "esbuild";

const require = createRequire(import.meta.url);

export const esbuild = (): typeof Esbuild => require("esbuild");

export const parser = (): typeof Parser => require("@babel/parser");

let types: typeof Types | undefined;

/** Returns Babel's functions on syntax trees. It is called for every node, for which `require` would be too slow. */
export function babel(): typeof Types {
  types ??= require("@babel/types") as typeof Types;
  return types;
}
