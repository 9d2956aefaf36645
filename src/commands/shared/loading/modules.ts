/** Imports a user's module, such as a model file or a reporter, and reads its exports. */
import { existsSync, readFileSync } from "node:fs";
import { createRequire } from "node:module";
import { pathToFileURL } from "node:url";
import { isEsModule } from "../../../base/rewrite/compiler.ts";
import { needsCompiler } from "../../../base/rewrite/resolution.ts";
import { isUserCode } from "../../../base/site.ts";
import { loadTracked } from "../../../base/thread-status.ts";
import { createNoModelsError, SynodError, summariseError } from "../../../errors.ts";
import { isObject } from "../../../modelling/values/value.ts";
import { installLoader } from "./typescript-loader.ts";

/** Returns a module's exported values. Throws SYN005, with `name` and `origin` in the message. */
export async function loadExportedValues(path: string, name: string, origin = ""): Promise<unknown[]> {
  return Object.values(await loadNamedExports(path, name, origin));
}

/** Like `loadExportedValues`, but keeps the names of the exports. */
export async function loadNamedExports(path: string, name: string, origin: string): Promise<Record<string, unknown>> {
  if (!existsSync(path)) throw createNoModelsError(`there is no file ${path}${origin}`);
  return await loadModule(path).catch((failure: unknown) => {
    if (failure instanceof SynodError) throw failure;
    throw new SynodError("noModels", `cannot load ${name}: ${summariseError(failure)}`, { cause: failure });
  });
}

const require = createRequire(import.meta.url);

/** Loads a TypeScript or JavaScript module, in either ESM or CommonJS format, and returns its exports. */
export const loadModule = (path: string): Promise<Record<string, unknown>> =>
  loadTracked(path, () => importModule(path));

async function importModule(path: string): Promise<Record<string, unknown>> {
  // When Synod runs from source, a loader is already registered. A bundled model needs none.
  const needsLoader = !import.meta.url.endsWith(".ts") && (needsCompiler(path) || isUserCode(path));
  if (needsLoader) {
    installLoader();
    // Only Node has the maps of what the loader compiles. site.ts maps a model that is compiled already, and does so
    // better: Node puts no slash after a `sourceRoot`.
    if (needsCompiler(path) || !readFileSync(path).includes("# sourceMappingURL=")) process.setSourceMapsEnabled(true);
  }
  // `import` would first scan CommonJS for the names of its exports, and needs a wrapper.
  const isRequired = needsLoader && needsCompiler(path) && !isEsModule(path);
  const module = isRequired ? { default: require(path) } : await import(pathToFileURL(path).href);
  // `import` detects only some named exports of a CommonJS module, but the default export contains them all.
  return isObject(module.default) ? { ...module, ...module.default } : module;
}
