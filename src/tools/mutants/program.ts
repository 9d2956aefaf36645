/**
 * Loads a model from source with some files replaced, which is how `synod mutants` builds each mutant. Node cannot
 * unload modules, so the model's own files are bundled into one function, which can be compiled for each mutant and
 * then discarded. Packages are loaded once, as usual.
 */
import { createRequire, isBuiltin } from "node:module";
import { dirname, sep } from "node:path";
import { pathToFileURL } from "node:url";
import type { OnResolveResult, Plugin } from "esbuild";
import { readTextFile } from "../../base/read-text.ts";
import { COMMON_OPTIONS, createBundleError } from "../../base/rewrite/bundler.ts";
import { createImportMeta, getCompilerOptions } from "../../base/rewrite/compiler.ts";
import { findPreferredFile, needsCompiler } from "../../base/rewrite/resolution.ts";
import { loadEsbuild } from "../../base/rewrite/tools.ts";
import { isInstalled, MUTANT_URL } from "../../base/site.ts";
import { createNoModelsError } from "../../errors.ts";
import { isModel, type Model } from "../../modelling/define/model.ts";
import { isObject } from "../../modelling/values/value.ts";
import { PROBES_VARIABLE } from "./source/instrument.ts";
import type { ProbeRuntime } from "./source/probes.ts";
import { type ParsedSource, parseSource } from "./source/syntax.ts";

/** The models that each entry file exports. */
export type ExportedModels = readonly (readonly Model[])[];

/** Runs the modules afresh. */
export type ModelInstantiator = (probes: ProbeRuntime) => Promise<ExportedModels>;

const AsyncFunction = (async () => undefined).constructor as new (
  ...parts: string[]
) => (...values: unknown[]) => Promise<void>;

/** The esbuild namespace of loaded packages. As `pluginData`, it marks the plugin's own calls of `resolve`. */
const PACKAGE = "package";
const SCRIPT = /\.(?:[mc]?[jt]s|[jt]sx)$/;

export class ModelProgram {
  /** The model's own files by path. They are read once, so that all mutants start from the same text. */
  readonly sources = new Map<string, ParsedSource>();
  /** The path that each import refers to, by its file and its specifier. */
  private readonly imports = new Map<string, string>();
  private readonly entries: readonly string[];
  private readonly extendModel: (model: Model) => Model;
  /** The exports of each imported package. */
  private readonly packages: Record<string, object> = {};
  private readonly resolved = new Map<string, Promise<OnResolveResult | undefined>>();
  /** The latest text of each file, and its JavaScript. Consecutive mutants differ in at most two files. */
  private readonly transformed = new Map<string, { text: string; code: string }>();

  /** `extendModel` returns a model with the properties that the command adds to it. */
  constructor(entries: readonly string[], extendModel: (model: Model) => Model) {
    this.extendModel = extendModel;
    this.entries = entries;
  }

  /** Returns the file that an import refers to, unless it is in a package. It is known after the first compilation. */
  resolveImport({ path }: ParsedSource, specifier: string): ParsedSource | undefined {
    return this.sources.get(this.imports.get(`${path}\0${specifier}`) ?? "");
  }

  /** Compiles the model, with `getText` supplying the text of each of its files. Throws SYN005 if that fails. */
  async compile(getText: (source: ParsedSource) => string): Promise<ModelInstantiator> {
    // The bundle becomes the body of a function, which cannot export. So it passes the entry modules to `$done`.
    const imports = this.entries.map((path, at) => `import * as entry${at} from ${JSON.stringify(path)};`);
    const contents = `${imports.join("\n")}\n$done([${this.entries.map((_, at) => `entry${at}`)}]);`;
    const { outputFiles } = await loadEsbuild()
      .build({
        ...COMMON_OPTIONS,
        stdin: { contents, resolveDir: sep },
        format: "esm",
        // Imports may be there only for their side effects, whatever package.json claims.
        ignoreAnnotations: true,
        plugins: [this.createPlugin(getText)],
        // Each file has been compiled with its own tsconfig already.
        tsconfigRaw: { compilerOptions: { verbatimModuleSyntax: true } },
      })
      .catch((failure) => {
        throw createBundleError(failure, ({ text }) =>
          createNoModelsError(`cannot compile the model's source: ${text}`),
        );
      });
    const run = new AsyncFunction(
      PROBES_VARIABLE,
      "$packages",
      "$done",
      "require",
      "$createMeta",
      `"use strict";${outputFiles[0]?.text}\n//# sourceURL=${MUTANT_URL}`,
    );
    return async (probes) => {
      let modules: object[] = [];
      await run(
        probes,
        this.packages,
        (all: object[]) => (modules = all),
        createRequire(this.entries[0] ?? sep),
        createImportMeta,
      );
      return modules.map((module) => listExportedModels(module).map(this.extendModel));
    };
  }

  /**
   * Returns an esbuild plugin that takes the model's own files from `getText`, and links packages to their loaded
   * copies.
   */
  private createPlugin(getText: (source: ParsedSource) => string): Plugin {
    return {
      name: "synod",
      setup: (bundler) => {
        bundler.onResolve({ filter: /./ }, ({ path, kind, resolveDir, importer, pluginData }) => {
          if (pluginData === PACKAGE || this.entries.includes(path)) return undefined;
          const find = async (name: string) =>
            (await bundler.resolve(name, { kind, resolveDir, pluginData: PACKAGE })).path;
          return this.resolved.getOrInsertComputed(`${importer}\0${kind}\0${path}`, async () => {
            // The model must use the running copy of Synod, so the name is resolved from this file, not from the model.
            if (/^synod(?:\/|$)/.test(path)) return await this.loadPackage(path);
            const usual = await find(path);
            const preferred = findPreferredFile(path, importer, usual);
            const found = preferred ? await find(preferred) : usual;
            if (isBuiltin(path) || (isInstalled(found) && !path.startsWith("."))) {
              if (kind === "require-call") return { path: found, external: true };
              return await this.loadPackage(isBuiltin(path) ? path : pathToFileURL(found).href);
            }
            this.imports.set(`${importer}\0${path}`, found);
            // The bundler reads the `type` in package.json only for a file that it resolves itself.
            return found === usual ? undefined : { path: found };
          });
        });
        bundler.onLoad({ filter: /./, namespace: PACKAGE }, ({ path }) => ({ contents: this.generateReexports(path) }));
        bundler.onLoad({ filter: SCRIPT, namespace: "file" }, async ({ path }) => {
          const source = this.sources.getOrInsertComputed(path, () => parseSource(path, readTextFile(path)));
          // In TypeScript, the bundler allows a re-export of a name that was only a type.
          return { contents: await this.transform(path, getText(source)), loader: needsCompiler(path) ? "ts" : "js" };
        });
      },
    };
  }

  /** Compiles a file as the loader does, and gives it the location that it would lose in a bundle. */
  private async transform(path: string, text: string): Promise<string> {
    const latest = this.transformed.get(path);
    if (latest?.text === text) return latest.code;
    const [file, folder] = [JSON.stringify(path), JSON.stringify(dirname(path))];
    const { code } = await loadEsbuild().transform(text.replace(/^#!/, "//"), {
      ...getCompilerOptions(path),
      define: { __filename: file, __dirname: folder, "import.meta": "$meta" },
      banner: `var $meta = $createMeta(${file});`,
    });
    this.transformed.set(path, { text, code });
    return code;
  }

  private async loadPackage(specifier: string) {
    const module = await import(specifier);
    // `import` detects only some named exports of a CommonJS module, but the default export contains them all.
    this.packages[specifier] = isObject(module.default) ? { ...module.default, ...module } : { ...module };
    return { path: specifier, namespace: PACKAGE };
  }

  /** Returns a module that re-exports a package that has already been loaded. */
  private generateReexports(specifier: string): string {
    const exports = Object.keys(this.packages[specifier] ?? {}).map((name, at) => {
      // The bundle uses the local name, and the meaning of `… && violation(…)` is read from that text.
      const [local, quoted] = [`${/^[a-z]+$/.test(name) ? name : "value"}$${at}`, JSON.stringify(name)];
      return `const ${local} = all[${quoted}]; export { ${local} as ${quoted} };`;
    });
    return [`const all = $packages[${JSON.stringify(specifier)}];`, ...exports].join("\n");
  }
}

function listExportedModels(module: { default?: unknown }): Model[] {
  const exported = isObject(module.default) ? { ...module, ...module.default } : module;
  return [...new Set(Object.values(exported).flat().filter(isModel))];
}
