/**
 * Records the import graph as Node and tsx resolve it. The `onImport` hook of tsx is not sufficient, because it reports
 * neither the importer nor `require` calls.
 */
import { subscribe } from "node:diagnostics_channel";
import Module, { createRequire, type ResolveFnOutput, type ResolveHookContext } from "node:module";
import { fileURLToPath } from "node:url";
import { isModuleNamespaceObject } from "node:util/types";
import { MessageChannel, receiveMessageOnPort } from "node:worker_threads";
import { memoised } from "../../../base/memo.ts";
import { threadFile } from "../../../threads/thread.ts";
import type { ResolvedImport } from "../threads/import-hooks.ts";

export interface Imports {
  /** For each loaded file, the files that it imports directly. */
  readonly graph: ReadonlyMap<string, ReadonlySet<string>>;
  /** Loaded files whose imports may be missing from the graph. */
  readonly opaque: ReadonlySet<string>;
}

type Resolve = (specifier: string, context: ResolveHookContext) => ResolveFnOutput;
type ResolveInThread = (specifier: string, context: ResolveHookContext, next: Resolve) => ResolveFnOutput;

/** Available from Node 22.15. It replaces `register`, which Node 26 deprecates. */
const { registerHooks } = Module as { registerHooks?: (hooks: { resolve: ResolveInThread }) => void };

/** Records imports for the rest of the thread's lifetime. Returns a function that retrieves the imports so far. */
export function recordImports(): () => Imports {
  const graph = new Map<string, Set<string>>();
  const opaque = new Set<string>();
  const importsOf = (file: string) => memoised(graph, file, () => new Set<string>());
  const add = (importer: string | undefined, imported: string) => {
    importsOf(imported);
    if (importer !== undefined) importsOf(importer).add(imported);
  };
  const flush = onImport(([importer, imported]) => {
    const file = pathOf(imported);
    if (file !== undefined) add(pathOf(importer), file);
  });
  onRequire((importer, imported, exports) => {
    add(importer, imported);
    // An ES module that is loaded by `require` bypasses the hooks of the loader thread.
    if (registerHooks === undefined && isModuleNamespaceObject(exports)) opaque.add(imported);
  });
  // Some files are read by a bundler, as in `load` of `synod/services`, which announces them here.
  subscribe("synod:loaded files", (files) => {
    for (const file of files as readonly string[]) add(undefined, file);
  });
  return () => {
    flush();
    return { graph, opaque };
  };
}

const pathOf = (url: string | undefined) => (url?.startsWith("file:") ? fileURLToPath(url) : undefined);

/** Reports ES module imports. Returns a function that flushes any queued reports. */
function onImport(report: (resolved: ResolvedImport) => void): () => void {
  if (registerHooks !== undefined) {
    registerHooks({
      resolve(specifier, context, nextResolve) {
        const { parentURL } = context;
        const resolved = nextResolve(specifier, context);
        report([parentURL, resolved.url]);
        return resolved;
      },
    });
    return () => undefined;
  }
  const { port1, port2 } = new MessageChannel();
  Module.register(threadFile("import-hooks"), { data: port2, transferList: [port2] });
  return () => {
    let queued = receiveMessageOnPort(port1);
    while (queued !== undefined) {
      report(queued.message as ResolvedImport);
      queued = receiveMessageOnPort(port1);
    }
  };
}

/** Reports every `require` of a file. `require.cache` would miss callers that use `createRequire`. */
function onRequire(report: (importer: string, imported: string, exports: unknown) => void): void {
  const original = Module.prototype.require;
  Module.prototype.require = function (this: Module, specifier: string) {
    const exports: unknown = original.call(this, specifier);
    if (this.filename && !Module.isBuiltin(specifier))
      report(this.filename, createRequire(this.filename).resolve(specifier), exports);
    return exports;
  };
}
