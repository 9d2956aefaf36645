/** Records the import graph as the loader resolves it. */
import { subscribe } from "node:diagnostics_channel";
import Module, { createRequire } from "node:module";
import { computeOnce } from "../../../base/memo.ts";
import { installLoader } from "./typescript-loader.ts";

/** For each loaded file, the files that it imports directly. */
export type ImportGraph = ReadonlyMap<string, ReadonlySet<string>>;

/** Records imports for the rest of the thread's lifetime. Returns a function that retrieves the imports so far. */
export const recordImports = computeOnce((): (() => ImportGraph) => {
  const graph = new Map<string, Set<string>>();
  const ensureNode = (file: string) => graph.getOrInsert(file, new Set());
  const queued = installLoader();
  // `require` skips the hooks for a specifier that another file of the same directory has resolved.
  const original = Module.prototype.require;
  Module.prototype.require = function (this: Module, specifier: string) {
    const exports: unknown = original.call(this, specifier);
    if (this.filename && !Module.isBuiltin(specifier))
      queued.push([this.filename, createRequire(this.filename).resolve(specifier)]);
    return exports;
  };
  // Some files are read by a bundler, as in `load` of `synod/services`, which announces them here.
  subscribe("synod:loaded files", (files) => {
    for (const file of files as readonly string[]) ensureNode(file);
  });
  return () => {
    for (const [importer, imported] of queued.splice(0)) {
      if (imported === "") continue;
      ensureNode(imported);
      if (importer !== "") ensureNode(importer).add(imported);
    }
    return graph;
  };
});
