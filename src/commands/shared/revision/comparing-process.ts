/**
 * The process that loads a model from both the working tree and a revision, and finds the step of a trace in which the
 * two differ. The revision takes the place of the model without its seeded bug (report/explanation.ts).
 */
import { existsSync, rmSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { isAuthored } from "../../../base/site.ts";
import type { Checkable, Model } from "../../../define/model.ts";
import { reasonOf } from "../../../errors.ts";
import { explanationOf } from "../../../report/explanation.ts";
import type { Cause } from "../../../report/page/picture.ts";
import { replay } from "../../../trace/replay.ts";
import { reproduces } from "../../../trace/reproduces.ts";
import { baseOf } from "../../../trace/saved.ts";
import type { Trace } from "../../../trace/trace-file.ts";
import { additionsIn, withAdditions } from "../loading/additions.ts";
import { type Imports, recordImports } from "../loading/imports.ts";
import { loadModels, modelNamed } from "../loading/models.ts";
import { copyRevision, foldersAbove, isCode, pathInCopy } from "./copy.ts";
import { type Revision, read } from "./git.ts";
import { hintOf, Obstacle } from "./obstacle.ts";
import { type Repository, unfetchedIn, untrackedIn } from "./repository.ts";

/** The first request. It is answered when both models have loaded. */
export interface LoadRequest {
  readonly revision: Revision;
  /** The revision's repository and its submodules. */
  readonly repositories: readonly Repository[];
  /** Whether the user named the revision. Otherwise it is loaded only if the model has changed since. */
  readonly isNamed: boolean;
  /** An empty directory for the copy of the revision. */
  readonly copy: string;
  readonly folder: string;
  /** The model's name, and its file if that was given on the command line. */
  readonly name: string;
  readonly file: string | undefined;
  /** The real path of the file that exports the model. */
  readonly entry: string;
  /** The source files that define the model. They stand in for an entry that is new or compiled. */
  readonly sources: readonly string[];
  /** The files of `--with`. Their properties are added only to the model in the working tree. */
  readonly added: readonly string[];
}

export type CompareRequest = Pick<Trace, "model" | "parameters" | "property" | "initial" | "steps" | "loop">;

export interface Reply {
  readonly cause?: Cause;
  /** Why there is no comparison, in words that follow "cannot compare with REV:". */
  readonly problem?: string | undefined;
  readonly hint?: string | undefined;
}

interface Versions {
  readonly current: Model;
  readonly earlier: Model;
  /** The working directory within the copy. */
  readonly earlierFolder: string;
}

async function load(request: LoadRequest): Promise<Versions> {
  const { repositories, isNamed, folder, name, file, entry } = request;
  const changed = repositories.flatMap((each) => each.changed);
  const paths = await filesToLoad(request);
  const importsSoFar = recordImports();
  const plain = modelNamed(await loadModels(folder, { file, name }), folder, { file, name });
  const { graph, opaque } = importsSoFar();
  // The imports of a compiled entry do not include its sources. JSON files may determine what an import refers to.
  const isKnown = paths.includes(entry) && ![...opaque].some(isAuthored);
  if (!isNamed && isKnown && !changed.some((path) => graph.has(path) || path.endsWith(".json")))
    throw new Error("the model has not changed");
  const current = withAdditions(plain, await additionsIn(folder, request.added));

  const unfetched = new Set((await Promise.all(repositories.map(unfetchedIn))).flat());
  const fetched = repositories.map((each) => ({ ...each, files: each.files.filter((one) => !unfetched.has(one)) }));
  const tracked = fetched.flatMap(({ files }) => files.map(({ path }) => path));
  const added = (await Promise.all(repositories.map((each) => untrackedIn(each, "new")))).flat();
  const loadFrom = async (folders: ReadonlySet<string>, copy: string) => {
    await copyRevision(fetched, folders, copy);
    const earlier = await modelIn({ ...request, copy }, paths);
    // Node follows a link out of the copy, and resolves the imports of the linked file in the working tree.
    const linked = tracked.filter((path) => !folders.has(dirname(path)));
    const imported = importedFrom(copy, importsSoFar());
    const leaked = [...changed, ...linked].find((path) => imported.has(path));
    if (leaked !== undefined)
      throw new Error(`it imports ${relative(request.revision.root, leaked)} from the working tree`);
    return earlier;
  };

  // A large repository takes long to copy, and the directories that the model uses today are usually enough.
  const near = foldersAbove([...paths, ...graph.keys(), ...changed, ...added]);
  const all = foldersAbove(tracked);
  const earlier = await loadFrom(near, join(request.copy, "part"))
    .catch((failure: unknown) => {
      if (failure instanceof Obstacle || [...all].every((each) => near.has(each))) throw failure;
      return loadFrom(all, join(request.copy, "whole"));
    })
    .catch((failure: unknown) => {
      if (failure instanceof Obstacle || unfetched.size === 0) throw failure;
      throw new Obstacle(reasonOf(failure), OUTSIDE);
    });
  const earlierFolder = process.cwd();
  process.chdir(folder);
  return { current, earlier, earlierFolder };
}

const OUTSIDE = "If it needs other directories, run: git sparse-checkout add DIRECTORY";

/** Returns the files in a directory that were loaded, and everything that they import, directly or not. */
function importedFrom(folder: string, { graph }: Imports): ReadonlySet<string> {
  const files = new Set([...graph.keys()].filter((path) => path.startsWith(join(folder, "/"))));
  // The set grows during iteration.
  for (const file of files) for (const imported of graph.get(file) ?? []) files.add(imported);
  return files;
}

/** Returns the model from the first of `paths` that exports it in the copy. */
async function modelIn({ revision, copy, folder, name }: LoadRequest, paths: readonly string[]): Promise<Model> {
  // A model may read files relative to the working directory.
  if (existsSync(pathInCopy(copy, folder))) process.chdir(pathInCopy(copy, folder));
  let problem = `it has no model ${name}`;
  for (const path of paths) {
    const models = await loadModels(folder, { file: pathInCopy(copy, path) }).catch((failure: unknown) => {
      const reason = reasonOf(failure).replaceAll(pathInCopy(copy, join(revision.root, "/")), "");
      problem = reason.replaceAll(/\s*\n\s*/g, " ");
      return [];
    });
    const model = models.find(({ modelName }) => modelName === name);
    if (model !== undefined) return model;
  }
  throw new Error(problem);
}

/** Returns the files of the revision that may export the model. Throws if there are none. */
async function filesToLoad({ revision, repositories, name, entry, sources }: LoadRequest) {
  const stored = new Set(repositories.flatMap(({ files }) => files.map(({ path }) => path)));
  const same = stored.has(entry) ? [entry] : sources.filter((path) => stored.has(path));
  if (same.length > 0) return same;
  // The file may have been renamed, which git itself detects only once the new file has been added.
  const [{ files, changed }] = repositories as [Repository];
  const gone = new Set(changed.filter((path) => isCode(path) && !existsSync(path)));
  const definition = new RegExp(`defineModel\\b.*\\bname: *["'\`]${name}["'\`]`, "s");
  const renamed: string[] = [];
  for (const { path, hash } of files)
    if (gone.has(path) && definition.test(await read(revision, ["cat-file", "blob", hash]))) renamed.push(path);
  if (renamed.length === 0) throw new Error(`it has no file ${relative(revision.root, entry)}`);
  return renamed;
}

function compare({ current, earlier, earlierFolder }: Versions, trace: CompareRequest): Cause {
  const { parameters, property, initial, steps, loop } = trace;
  const [, configuration] = trace.model.split("/");
  const isIn = ({ configurations }: Model) => configurations.some(({ name }) => name === configuration);
  if (isIn(current) && !isIn(earlier)) throw new Error(`it has no configuration ${trace.model}`);
  const model = current(parameters);
  const sound = inFolder(earlierFolder, () => earlier(parameters));
  // Try today's version of the property too. If that fails in the revision, the change only exposed an older bug.
  const versions = [...sound.properties, ...model.properties].filter(({ name }) => name === property);
  if (versions.some((each) => reproduces(sound.system, each, trace))) throw new Error("the same trace fails there too");
  const run = replay(model.system, initial, steps, loop);
  const { cause } = explanationOf({ ...model, sound: () => sound }, run, property, { message: "", details: {} });
  if (cause !== undefined) return cause;
  const namesIn = ({ system }: Checkable) => system.components.map(({ name }) => name).join();
  const isAlike = namesIn(model) === namesIn(sound);
  throw new Error(
    isAlike
      ? "no step was found to differ"
      : `${baseOf(trace.model)} has different nodes or variables in that revision`,
  );
}

function inFolder<T>(folder: string, action: () => T): T {
  const before = process.cwd();
  process.chdir(folder);
  try {
    return action();
  } finally {
    process.chdir(before);
  }
}

let loaded: Versions | undefined;
let copyToRemove: string | undefined;

async function replyTo(request: LoadRequest | CompareRequest): Promise<Reply> {
  try {
    if (loaded !== undefined) return { cause: compare(loaded, request as CompareRequest) };
    copyToRemove = (request as LoadRequest).copy;
    loaded = await load(request as LoadRequest);
    return {};
  } catch (failure) {
    return { problem: reasonOf(failure), hint: hintOf(failure) };
  }
}

process.on("message", async (request: LoadRequest | CompareRequest) => process.send?.(await replyTo(request)));
// The command has died without cleaning up. Exit with it, even if a model left timers or connections open.
process.on("disconnect", () => {
  if (copyToRemove !== undefined) rmSync(copyToRemove, { recursive: true, force: true });
  process.exit();
});
