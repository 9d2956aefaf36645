/** Lets `import` and `require` load TypeScript in this thread. docs/decisions/0032-one-loader.md has the reasons. */
import { readFileSync } from "node:fs";
import Module, { createRequire } from "node:module";
import { MessageChannel, type MessagePort } from "node:worker_threads";
import { computeOnce } from "../../../base/memo.ts";
import { compileFile, createImportMeta, isEsModule } from "../../../base/rewrite/compiler.ts";
import { needsCompiler, resolveSource } from "../../../base/rewrite/resolution.ts";
import { isInstalled } from "../../../base/rewrite/tsconfig.ts";
import { resolveThreadFile } from "../../../threads/thread.ts";
import { initialize, load, resolve } from "../threads/module-hooks.ts";

/** The parts of Node's loaders that its types lack. */
const internals = Module as unknown as {
  registerHooks(hooks: object): void;
  _resolveFilename(specifier: string, parent?: Partial<Module>, ...rest: unknown[]): string;
};
type CompilableModule = Module & { _compile(code: string, file: string, format: string): void };

/**
 * Whether hooks can run without a loader thread. Before Node 22.22.3, 24.11.1 and 25.1, `registerHooks` is missing, or
 * breaks CommonJS.
 */
export const HAS_HOOKS_IN_THREAD = !/^v(?:2[013]|22\.(?:1?\d|2[01]|22\.[0-2])|24\.(?:\d|10|11\.0)|25\.0)\b/.test(
  process.version,
);

/** Installs the loader, once. Returns a port on which every `import` since then is queued as a `ResolvedImport`. */
export const installLoader = computeOnce((): MessagePort => {
  extendRequire();
  const { port1, port2 } = new MessageChannel();
  if (HAS_HOOKS_IN_THREAD) {
    initialize(port2);
    internals.registerHooks({ resolve, load });
  } else Module.register(resolveThreadFile("module-hooks"), { data: port2, transferList: [port2] });
  return port1;
});

function extendRequire(): void {
  const { _resolveFilename: resolveInNode } = internals;
  internals._resolveFilename = (specifier, parent, ...rest) =>
    resolveSource(specifier, parent?.filename ?? "", (file = specifier) =>
      resolveInNode.call(Module, file, parent, ...rest),
    );
  const { extensions } = createRequire(import.meta.url);
  const loadInNode = extensions[".js"];
  // Node gives unknown extensions to the handler of `.js`. The others are listed so that `require` may omit them.
  for (const extension of [".js", ".ts", ".tsx"])
    extensions[extension] = (module, file) => {
      if (!needsCompiler(file) && !needsConversion(file)) return loadInNode(module, file);
      Object.assign(module, { meta: createImportMeta(file) });
      (module as CompilableModule)._compile(compileFile(file, "cjs"), file, "commonjs");
    };
}

/**
 * Returns whether `require` must convert JavaScript with `import` or `export` to CommonJS: in a CommonJS project, or
 * anywhere before Node 22.12, which cannot require ES modules.
 */
function needsConversion(file: string): boolean {
  const isLeftToNode = process.features.require_module && (isInstalled(file) || isEsModule(file));
  return !isLeftToNode && /\.m?js$/.test(file) && /^(?:import|export)\b/m.test(readFileSync(file, "utf8"));
}
