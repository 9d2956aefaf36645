/** Completes the import graph of the loader with the files that its hooks do not see. */
import { subscribe } from "node:diagnostics_channel";
import Module, { createRequire } from "node:module";
import { computeOnce } from "../../../base/memo.ts";
import { addImport, type ImportGraph, installLoader } from "./typescript-loader.ts";

/** Records imports for the rest of the thread's lifetime. The graph that it returns grows with each one. */
export const recordImports = computeOnce((): ImportGraph => {
  // `require` skips the hooks for a specifier that another file of the same directory has resolved.
  const original = Module.prototype.require;
  Module.prototype.require = function (this: Module, specifier: string) {
    const exports: unknown = original.call(this, specifier);
    if (this.filename && !Module.isBuiltin(specifier))
      addImport(createRequire(this.filename).resolve(specifier), this.filename);
    return exports;
  };
  // Some files are read by a bundler, as in `load` of `synod/services`, which announces them here.
  subscribe("synod:loaded files", (files) => {
    for (const file of files as readonly string[]) addImport(file);
  });
  return installLoader();
});

/** Returns some files and everything that they import, directly or not. */
export function collectImports(graph: ImportGraph, roots: Iterable<string>): Set<string> {
  const files = new Set(roots);
  // The set grows during iteration.
  for (const file of files) for (const imported of graph.get(file) ?? []) files.add(imported);
  return files;
}
