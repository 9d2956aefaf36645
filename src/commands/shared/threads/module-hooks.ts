/**
 * The hooks through which `import` loads TypeScript. They never wait, so they serve both `registerHooks` and Node's
 * loader thread, for which build.mjs makes a bundle of this file alone. typescript-loader.ts handles `require`.
 */
import type { LoadHook, ResolveHook } from "node:module";
import { fileURLToPath, pathToFileURL } from "node:url";
import type { MessagePort } from "node:worker_threads";
import { compileFile, isEsModule } from "../../../base/rewrite/compiler.ts";
import { needsCompiler, resolveSource } from "../../../base/rewrite/resolution.ts";

/** The paths of the importing file and the imported file. Each is empty if the module is not a file. */
export type ResolvedImport = readonly [importer: string, imported: string];

let port: MessagePort;

/** Sets the port to which each resolved import is reported. */
export function initialize(given: MessagePort): void {
  port = given;
}

const toPath = (url = "") => (url.startsWith("file:") ? fileURLToPath(url) : "");

/** `registerHooks` calls the hooks for `require` too, in some versions with a Set. */
const isRequired = ({ conditions = [] }: { conditions?: Iterable<string> }) => [...conditions].includes("require");

export const resolve: ResolveHook = (specifier, context, nextResolve) => {
  if (isRequired(context)) return nextResolve(specifier, context);
  const importer = toPath(context.parentURL);
  const result = resolveSource(specifier, importer, (file) =>
    nextResolve(file ? pathToFileURL(file).href : specifier, context),
  );
  const report = (resolved: Awaited<typeof result>) => {
    port.postMessage([importer, toPath(resolved.url)] satisfies ResolvedImport);
    return resolved;
  };
  return result instanceof Promise ? result.then(report) : report(result);
};

/** Marks the URL under which Node sees a CommonJS file as CommonJS. */
const AS_COMMONJS = "?commonjs";

export const load: LoadHook = (url, context, nextLoad) => {
  const file = toPath(url);
  // TypeScript may import JSON without an attribute.
  const isPlainJson = file.endsWith(".json") && !context.importAttributes?.type;
  if (isRequired(context) || !(isPlainJson || needsCompiler(file))) return nextLoad(url, context);
  if (isPlainJson || isEsModule(file))
    return { format: "module", source: compileFile(file, "esm"), shortCircuit: true };
  const isWrapped = url.endsWith(AS_COMMONJS);
  const source = (isWrapped ? renderRequire : renderWrapper)(compileFile(file, "cjs"), url);
  return { format: isWrapped ? "commonjs" : "module", source, shortCircuit: true };
};

/**
 * Returns a script that leaves a CommonJS file to `require`, so that it runs once and has the whole of `require`
 * itself. Node only scans the compiled code for the names of the exports.
 */
const renderRequire = (code: string) =>
  `return module.exports = require("node:module").createRequire(__filename)(__filename);{${code.replace(/\/\/# sourceMappingURL=.*\n$/, "")}}`;

/** Returns an ES module that adds what Node loses of an ES module compiled to CommonJS: `default` and `export *`. */
function renderWrapper(code: string, url: string): string {
  const inner = JSON.stringify(url + AS_COMMONJS);
  const stars = [...code.matchAll(/__reExport\(\w+,require\((".+?")\),module\.exports\)/g)];
  const reexports = [inner, ...stars.map(([, specifier]) => specifier)].map((from) => `export * from ${from};`);
  return `import all from ${inner}; export default all?.__esModule ? all.default : all; ${reexports.join("")}`;
}
