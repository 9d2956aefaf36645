/** Loads code that was written without Synod, so that its `async` functions can run as flows. */
import { channel } from "node:diagnostics_channel";
import { createRequire, isBuiltin } from "node:module";
import { basename, dirname, isAbsolute, resolve as resolvePath } from "node:path";
import { fileURLToPath, pathToFileURL } from "node:url";
import { canonicalText, SynodError, sameValue } from "synod";
import { at, call, connected, retrying, scope, sleep, within } from "../flows.ts";
import { Failure, later } from "../outcome.ts";
import { EventLoop, type Instance, refuse, runningLoop } from "../replay/event-loop.ts";
import { callerOf, whereIn } from "../replay/stack.ts";
import { storeAt } from "../store/client.ts";
import { type Bundle, bundleOf, moduleAt, SYNOD } from "./bundle.ts";
import { forwarded } from "./exports.ts";
import { globalObjectOf } from "./global-object.ts";
import { type LoadOptions, validOptions } from "./options.ts";
import { type Before, Outside, type Root } from "./outside.ts";
import { changesUnshared, type Platform, platformOf } from "./platform.ts";
import { probesFor } from "./probes.ts";
import { type Origin, Variables, variableText } from "./variables.ts";

/**
 * Returns the exports of a module, as in `load<typeof Flows>("./flows.js")`. A relative path is resolved from the
 * calling file. Only flows can call the exports, and each flow gets its own copy of the module and its imports.
 *
 * The module may import what flows need from `synod/services`, but only types from the model's file, and cannot use
 * top-level `await`. Vitest's `vi.mock` and aliases do not apply to it, but the `paths` of `tsconfig.json` do. `synod
 * check --watch` watches it. `synod mutants` does not mutate it, and needs its path to be written as a `URL` relative
 * to `import.meta.url`.
 *
 * These behave as in Node.js: each module's strict mode, `async` functions and generators, `Promise`, the timers
 * (including `node:timers/promises` and `AbortSignal.timeout`), `queueMicrotask`, `process.nextTick`,
 * `AsyncLocalStorage`, and `promisify`, `callbackify` and `types` of `node:util`. Subclasses of `Promise` and
 * `captureRejections` differ, and get a warning. In a sloppy function, `this` is the real global object, with native
 * promises and timers. Outside packages, calling a method that does not exist stops the check, even if the error is
 * caught.
 *
 * To detect changes to shared memory, Synod compares everything that is reachable from a variable of the bundle, a
 * replacement, a global, or a built-in object that the code names. It warns about what it cannot read: the closures of
 * a replacement, generators, iterators, weak references, native promises, hashes, text decoders, `RegExp.$1`, and
 * whatever a variable reaches beyond its first 100,000 objects.
 *
 * A change to such unreadable memory is detected only if it makes the same flow behave differently when it runs again,
 * which is error SYN013.
 *
 * A timer with a delay of at most 1 ms does not count against the timeout budget.
 */
export function load<Module extends object>(location: URL | string, options: LoadOptions = {}): Module {
  const module = new LoadedModule(pathOf(location, callerOf(load)), validOptions(options));
  const resolve = () => {
    const loop = runningLoop();
    return loop && ([module.instanceIn(loop).exports] as const);
  };
  return forwarded(module.name, module.sample.exports, resolve) as Module;
}

function pathOf(location: URL | string, caller: string | undefined): string {
  const text = String(location);
  if (text.startsWith("file:")) return fileURLToPath(text);
  if (isAbsolute(text)) return text;
  if (caller !== undefined) return resolvePath(dirname(caller), text);
  throw new SynodError("badDefinition", `load cannot tell which file the path ${text} is relative to`, {
    hint: `Write \`new URL(${JSON.stringify(text)}, import.meta.url)\`.`,
  });
}

/** What a loaded module may import from Synod. Processes and properties are defined once, so they belong elsewhere. */
const FOR_FLOWS = { at, call, connected, Failure, later, retrying, scope, sleep, storeAt, within };
const SYNOD_EXPORTS = { ...FOR_FLOWS, canonicalText, sameValue };

const synodForFlows = new Proxy(SYNOD_EXPORTS, {
  get: (known, name) =>
    typeof name === "symbol" || name in known || name === "__esModule"
      ? Reflect.get(known, name)
      : refuse(`imports ${name} from Synod`, "Define processes and properties in the file that calls `load`."),
});

/** Reports the files that have been read to `synod check --watch`. */
const loadedFiles = channel("synod:loaded files");

/** The names that a bundle gets in addition to the globals. Its helpers need `Promise`, even if code replaces it. */
const LOCALS = [
  ...["module", "exports", "require", "__filename", "__dirname", "$importMeta"],
  ...["globalThis", "global", "Promise", "$probes"],
];

/** Most globals of Node.js are not enumerable, unlike those that a program assigns. These are the other exceptions. */
const ENUMERABLE_GLOBALS = ["atob", "btoa", "global", "structuredClone"];

const LAST_MATCH = ["$1", "$2", "$3", "lastMatch", "lastParen", "leftContext", "rightContext"];

const SHARED =
  "Flows cannot share it. To check requests that do, start them all in one flow, and list the name in `perFlow`. " +
  "Otherwise list it there only if it affects no result, as with metrics.";

const REPLACED =
  "Flows cannot share it. Pass the value as an argument. To check requests that share it, create it in a loaded " +
  "module, start them all in one flow, and list its name in `perFlow`.";

interface ModuleInstance extends Instance {
  readonly exports: object;
}

class LoadedModule {
  readonly name: string;
  /** An instance that no flow uses. */
  readonly sample: ModuleInstance;
  private readonly path: string;
  private readonly perFlow: readonly string[];
  private readonly platform: Platform;
  private readonly bundle: Bundle;
  /** The modules that are not bundled, by name or absolute path. */
  private readonly modules: Map<string, unknown>;
  private readonly outside: Outside;
  /** The state of the memory outside the module when a replay first used the module. */
  private readonly before = new WeakMap<EventLoop, Before>();

  constructor(path: string, { replace, perFlow, ...fixed }: ReturnType<typeof validOptions>) {
    this.path = path;
    this.name = basename(path);
    this.perFlow = perFlow;
    this.platform = platformOf(fixed);
    this.modules = new Map(Object.entries(replace).map(([name, module]) => [this.nameOf(name), asModule(module)]));
    const replaced = [...this.modules.keys()];
    this.bundle = bundleOf(path, replaced, LOCALS);
    loadedFiles.publish(this.bundle.files);
    const imported = this.bundle.externals.map((each) => this.nameOf(each));
    const unused = replaced.find((each) => !imported.includes(each));
    if (unused !== undefined)
      throw new SynodError("badDefinition", `\`replace\` names ${unused}, which ${this.name} does not import`, {
        hint: "Give a package its name, and a file its path from the loaded module, with the real file extension.",
      });
    this.outside = new Outside(Object.entries(replace), this.namedGlobals());
    try {
      this.sample = this.evaluated(new Map());
    } catch (cause) {
      if (cause instanceof SynodError || !(cause instanceof Error)) throw cause;
      throw new SynodError("badDefinition", `importing ${this.name} threw${whereIn(cause)}: ${cause.message}`, {
        cause,
      });
    }
  }

  /** Returns the globals and built-in modules that the code names. `added` has the globals that are not built in. */
  private namedGlobals(): { builtIns: Root[]; added: Root[] } {
    const { externals, undeclared } = this.bundle;
    const builtIns: Root[] = [];
    const added: Root[] = [];
    for (const name of [...undeclared, "Promise"]) {
      const ofPlatform = Object.getOwnPropertyDescriptor(this.platform.globals, name);
      // A getter of Node.js may load a large module, or print a warning.
      const { value, enumerable } = ofPlatform ?? Object.getOwnPropertyDescriptor(globalThis, name) ?? {};
      const isAdded = enumerable && ofPlatform === undefined && !ENUMERABLE_GLOBALS.includes(name);
      (isAdded ? added : builtIns).push([name, value]);
    }
    for (const name of externals)
      if (isBuiltin(name) && !this.modules.has(this.nameOf(name))) builtIns.push([name, this.required(name)]);
    return { builtIns, added };
  }

  private nameOf(specifier: string): string {
    return isBuiltin(specifier) ? specifier.replace(/^node:/, "") : moduleAt(dirname(this.path), specifier);
  }

  /** Returns the instance that belongs to a replay. */
  instanceIn(loop: EventLoop): ModuleInstance {
    const { instances } = loop;
    const instance = instances.getOrInsertComputed(this, () => this.evaluated(instances));
    this.before.getOrInsertComputed(loop, () => this.outside.record());
    return instance as ModuleInstance;
  }

  private required(specifier: string): unknown {
    if (SYNOD.test(specifier)) return synodForFlows;
    const name = this.nameOf(specifier);
    if (!this.modules.has(name) && !isBuiltin(specifier)) {
      // Code may catch the error for a module that is not installed.
      createRequire(this.path).resolve(specifier);
      refuse(`requires ${specifier}, which could not be bundled`, "Import it by a constant name, or use `replace`.");
    }
    return this.modules.getOrInsertComputed(name, () => this.platform.builtIn(specifier));
  }

  private evaluated(instances: EventLoop["instances"]): ModuleInstance {
    const { path, perFlow } = this;
    const module = { exports: {} };
    // The bundler adds a number to a name that several modules use.
    const isPerFlow = ({ name }: Origin) => perFlow.includes(name) || perFlow.includes(name.replace(/\d+$/, ""));
    const variables = new Variables(isPerFlow, this.outside.record().has);
    const $probes = probesFor(variables);
    const globals = globalObjectOf(this.platform.globals, this.bundle.assignedGlobals, this.name, $probes.written);
    const { global, scopes } = globals;
    variables.add(globals.variables);
    const locals = {
      Promise: this.platform.globals.Promise,
      module,
      exports: module.exports,
      require: (specifier: string) => this.required(specifier),
      __filename: path,
      __dirname: dirname(path),
      $importMeta: { url: pathToFileURL(path).href, filename: path, dirname: dirname(path) },
      globalThis: global,
      global,
      $probes,
    };
    // The import runs on its own event loop, so that its callbacks finish before any flow uses the module.
    $probes.importing(() => new EventLoop(this.name, instances).turn(() => this.bundle.evaluate(locals, scopes)))();
    let isFirstReplay = true;
    return {
      exports: module.exports,
      isReusable: perFlow.length === 0,
      verify: (loop) => {
        // Each position is first replayed on a new instance, and only the warnings of that replay are reported.
        for (const change of variables.changed(isFirstReplay)) {
          const { name, place, packageName, isOwn } = change;
          if (isPerFlow(change)) loop.warnings.add(`changes its own copy of ${name}, which no other flow sees`);
          else if (!isOwn) loop.warnings.add(changesUnshared(`memory in ${variableText(change)}`));
          else if (packageName) loop.refuse(`changes shared memory in ${variableText(change)}`, REPLACED, "");
          else loop.refuse(`changes the shared variable ${name}`, SHARED, ` (${place})`);
        }
        if (isFirstReplay) for (const gap of variables.unchecked()) loop.warnings.add(notChecked(gap));
        isFirstReplay = false;
        this.verifyOutside(loop, variables.written);
        variables.written.clear();
      },
    };
  }

  private verifyOutside(loop: EventLoop, written: ReadonlySet<unknown>): void {
    const before = this.before.get(loop);
    if (before === undefined) return;
    const { changed, assigned } = this.outside.compare(before, loop.what, written);
    for (const name of assigned) loop.refuse(`changes shared memory in ${name}`, REPLACED, "");
    for (const name of changed) loop.warnings.add(changesUnshared(`memory in ${name}`));
    for (const gap of before.unchecked) loop.warnings.add(notChecked(gap));
    const { undeclared } = this.bundle;
    if (undeclared.has("captureRejections"))
      loop.warnings.add("may use `captureRejections`, whose `error` events do not reach the flow");
    if (undeclared.has("RegExp") && LAST_MATCH.some((name) => undeclared.has(name)))
      loop.warnings.add(notChecked("the last match of a regular expression, such as RegExp.$1"));
  }
}

const notChecked = (memory: string) => `may share memory with other flows that is not checked: ${memory}`;

/** Marks a replacement that has a default export as an ES module, so that `import name from` finds that export. */
function asModule(replacement: object): object {
  if (typeof replacement === "function" || !("default" in replacement)) return replacement;
  return new Proxy(replacement, { get: (target, key) => key === "__esModule" || Reflect.get(target, key) });
}
