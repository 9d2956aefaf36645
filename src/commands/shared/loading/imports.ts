/** Records the import graph as the loader resolves it. */
import { subscribe } from "node:diagnostics_channel";
import Module, { createRequire } from "node:module";
import { isModuleNamespaceObject } from "node:util/types";
import { receiveMessageOnPort } from "node:worker_threads";
import { getOrCompute } from "../../../base/memo.ts";
import type { ResolvedImport } from "../threads/module-hooks.ts";
import { HAS_HOOKS_IN_THREAD, installLoader } from "./typescript-loader.ts";

export interface ImportGraph {
  /** For each loaded file, the files that it imports directly. */
  readonly graph: ReadonlyMap<string, ReadonlySet<string>>;
  /** Loaded files whose imports may be missing from the graph. */
  readonly opaque: ReadonlySet<string>;
}

/** Records imports for the rest of the thread's lifetime. Returns a function that retrieves the imports so far. */
export function recordImports(): () => ImportGraph {
  const graph = new Map<string, Set<string>>();
  const opaque = new Set<string>();
  const ensureNode = (file: string) => getOrCompute(graph, file, () => new Set<string>());
  const add = (importer: string, imported: string) => {
    if (imported === "") return;
    ensureNode(imported);
    if (importer !== "") ensureNode(importer).add(imported);
  };
  const port = installLoader();
  // `require.cache` would miss callers that use `createRequire`.
  const original = Module.prototype.require;
  Module.prototype.require = function (this: Module, specifier: string) {
    const exports: unknown = original.call(this, specifier);
    if (!this.filename || Module.isBuiltin(specifier)) return exports;
    const imported = createRequire(this.filename).resolve(specifier);
    add(this.filename, imported);
    // An ES module that is loaded by `require` bypasses the hooks of the loader thread.
    if (!HAS_HOOKS_IN_THREAD && isModuleNamespaceObject(exports)) opaque.add(imported);
    return exports;
  };
  // Some files are read by a bundler, as in `load` of `synod/services`, which announces them here.
  subscribe("synod:loaded files", (files) => {
    for (const file of files as readonly string[]) add("", file);
  });
  return () => {
    for (let queued = receiveMessageOnPort(port); queued; queued = receiveMessageOnPort(port))
      add(...(queued.message as ResolvedImport));
    return { graph, opaque };
  };
}
