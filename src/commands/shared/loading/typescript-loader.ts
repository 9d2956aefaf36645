/** Lets `import` and `require` load TypeScript in this thread. docs/decisions/0032-one-loader.md has the reasons. */
import { readFileSync } from "node:fs";
import Module, { type LoadHookSync, type ResolveHookSync, registerHooks } from "node:module";
import { fileURLToPath, pathToFileURL } from "node:url";
import { computeOnce } from "../../../base/memo.ts";
import { compileFile, createImportMeta, isEsModule } from "../../../base/rewrite/compiler.ts";
import { needsCompiler, resolveSource } from "../../../base/rewrite/resolution.ts";
import { isInstalled } from "../../../base/rewrite/tsconfig.ts";

/** The paths of the importing file and the imported file. Each is empty if the module is not a file. */
type ResolvedImport = readonly [importer: string, imported: string];

const imports: ResolvedImport[] = [];

/** Installs the loader, once. Returns an array to which every later import is added. */
export const installLoader = computeOnce((): ResolvedImport[] => {
  // Code that is compiled to CommonJS finds its `import.meta` here.
  Object.defineProperty(Module.prototype, "meta", {
    get(this: Module) {
      return createImportMeta(this.filename);
    },
  });
  registerHooks({ resolve, load });
  return imports;
});

const toPath = (url = "") => (url.startsWith("file:") ? fileURLToPath(url) : "");

const isRequired = ({ conditions }: { readonly conditions: readonly string[] }) => conditions.includes("require");

const resolve: ResolveHookSync = (specifier, context, nextResolve) => {
  const importer = toPath(context.parentURL);
  const toSpecifier = (file: string) => (isRequired(context) ? file : pathToFileURL(file).href);
  const resolved = resolveSource(specifier, importer, (file) => nextResolve(file ? toSpecifier(file) : specifier, context));
  imports.push([importer, toPath(resolved.url)]);
  return resolved;
};

/** Marks the URL under which Node sees a CommonJS file as CommonJS. */
const AS_COMMONJS = "?commonjs";

const load: LoadHookSync = (url, context, nextLoad) => {
  const file = toPath(url);
  const use = (format: string, source: string) => ({ format, source, shortCircuit: true });
  // TypeScript may import JSON without an attribute.
  if (file.endsWith(".json") && !isRequired(context) && !context.importAttributes?.type)
    return use("module", compileFile(file, "esm"));
  if (!needsCompiler(file) && !(isRequired(context) && needsConversion(file))) return nextLoad(url, context);
  if (isEsModule(file)) return use("module", compileFile(file, "esm"));
  const code = compileFile(file, "cjs");
  if (isRequired(context)) return use("commonjs", code);
  return url.endsWith(AS_COMMONJS) ? use("commonjs", renderRequire(code)) : use("module", renderWrapper(code, url));
};

/** Returns whether a file is JavaScript with `import` or `export` in a CommonJS project. */
function needsConversion(file: string): boolean {
  if (!file.endsWith(".js") || isInstalled(file) || isEsModule(file)) return false;
  return /^(?:import|export)\b/m.test(readFileSync(file, "utf8"));
}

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
