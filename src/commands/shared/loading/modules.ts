/** Imports a user's module, such as a model file or a reporter, and reads its exports. */
import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { pathToFileURL } from "node:url";
import { loadTracked } from "../../../base/thread-status.ts";
import { SynodError, summariseError } from "../../../errors.ts";
import { isObject } from "../../../modelling/values/value.ts";
import { shareThisCopy } from "./running-copy.ts";
import { diagnoseTsxError, registerTypeScript } from "./typescript-loader.ts";

/** Returns a module's exported values. Throws SYN005, with `name` and `origin` in the message. */
export async function loadExportedValues(path: string, name: string, origin = ""): Promise<unknown[]> {
  return Object.values(await loadNamedExports(path, name, origin));
}

/** Like `loadExportedValues`, but keeps the names of the exports. */
export async function loadNamedExports(path: string, name: string, origin: string): Promise<Record<string, unknown>> {
  if (!existsSync(path)) throw new SynodError("noModels", `there is no file ${path}${origin}`);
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
  // When Synod runs from source, a loader is already registered.
  const needsLoader = /\.[mc]?ts$/.test(path) && !import.meta.url.endsWith(".ts");
  try {
    if (needsLoader) {
      await shareThisCopy();
      await registerTypeScript(path);
    }
    // On Node 20, a CommonJS module compiled from TypeScript cannot require ES modules if it was loaded with `import`.
    const module = path.endsWith(".cts") ? { default: require(path) } : await import(pathToFileURL(path).href);
    // `import` detects only some named exports of a CommonJS module, but the default export contains them all.
    return isObject(module.default) ? { ...module, ...module.default } : module;
  } catch (failure) {
    const cause = needsLoader ? diagnoseTsxError(path) : undefined;
    throw cause === undefined ? failure : new Error(cause, { cause: failure });
  }
}
