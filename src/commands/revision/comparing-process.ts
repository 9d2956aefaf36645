/**
 * The process that loads a model from both the working tree and a revision, and finds the step of a trace in which the
 * two differ. The revision takes the place of the model without its seeded bug (report/explanation.ts).
 */
import { existsSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import type { Checkable, Model } from "../../define/model.ts";
import { isAuthored } from "../../define/site.ts";
import { reasonOf } from "../../errors.ts";
import { explanationOf } from "../../report/explanation.ts";
import type { Cause } from "../../report/page/picture.ts";
import { evidenceAtEnd, replay } from "../../trace/replay.ts";
import { baseOf } from "../../trace/saved.ts";
import type { Trace } from "../../trace/trace-file.ts";
import { recordImports } from "../imports.ts";
import { loadModels, modelNamed } from "../models.ts";
import { copyRevision, foldersAbove, isCode, pathInCopy } from "./copy.ts";
import { contentsOf, type Revision, type TreeEntry, treeOf } from "./git.ts";

/** The first request. It is answered when both models have loaded, after which the copy is no longer needed. */
export interface LoadRequest {
  readonly revision: Revision;
  /** The tracked files that may differ from the revision. */
  readonly changed: readonly string[];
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
}

export type CompareRequest = Pick<Trace, "model" | "parameters" | "property" | "initial" | "steps" | "loop">;

export interface Reply {
  readonly cause?: Cause;
  /** Why there is no comparison, in words that follow "cannot compare with REV:". */
  readonly problem?: string | undefined;
}

type Versions = { readonly current: Model; readonly earlier: Model };

async function load(request: LoadRequest): Promise<Versions> {
  const { revision, changed, isNamed, copy, folder, name, file, entry } = request;
  const tree = await treeOf(revision);
  const paths = await filesToLoad(request, tree);
  const importsSoFar = recordImports();
  const current = modelNamed(await loadModels(folder, { file, name }), folder, { file, name });
  const { graph, opaque } = importsSoFar();
  // The imports of a compiled entry do not include its sources. JSON files may determine what an import refers to.
  const isKnown = paths.includes(entry) && ![...opaque].some(isAuthored);
  if (!isNamed && isKnown && !changed.some((path) => graph.has(path) || path.endsWith(".json")))
    throw new Error("the model has not changed");

  // A large repository takes long to copy, and the directories that the model uses today are usually enough.
  const near = foldersAbove([...paths, ...graph.keys(), ...changed]);
  const part = tree.filter(({ path }) => near.has(dirname(join(revision.root, path))));
  const earlier = await modelIn({ ...request, copy: join(copy, "part") }, part, paths).catch((failure: unknown) => {
    if (part.length === tree.length) throw failure;
    return modelIn({ ...request, copy: join(copy, "whole") }, tree, paths);
  });
  process.chdir(folder);
  return { current, earlier };
}

/** Copies files of the revision, and returns the model from the first of `paths` that exports it. */
async function modelIn(request: LoadRequest, files: readonly TreeEntry[], paths: readonly string[]): Promise<Model> {
  const { revision, copy, folder, name } = request;
  await copyRevision(revision, files, copy);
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
async function filesToLoad({ revision, name, entry, sources }: LoadRequest, tree: readonly TreeEntry[]) {
  const pathOf = ({ path }: TreeEntry) => join(revision.root, path);
  const stored = new Set(tree.map(pathOf));
  const same = stored.has(entry) ? [entry] : sources.filter((path) => stored.has(path));
  if (same.length > 0) return same;
  // The file may have been renamed, which git itself detects only once the new file has been added.
  const gone = tree.filter((each) => each.kind === "file" && isCode(each.path) && !existsSync(pathOf(each)));
  const contents = await contentsOf(revision, gone);
  const definition = new RegExp(`defineModel\\b.*\\bname: *["'\`]${name}["'\`]`, "s");
  const renamed = gone.filter((_, at) => definition.test(String(contents[at])));
  if (renamed.length === 0) throw new Error(`it has no file ${relative(revision.root, entry)}`);
  return renamed.map(pathOf);
}

function compare({ current, earlier }: Versions, trace: CompareRequest): Cause {
  const { parameters, property, initial, steps, loop } = trace;
  const [, configuration] = trace.model.split("/");
  const isIn = ({ configurations }: Model) => configurations.some(({ name }) => name === configuration);
  if (isIn(current) && !isIn(earlier)) throw new Error(`it has no configuration ${trace.model}`);
  const model = current(parameters);
  const sound = earlier(parameters);
  // Try today's version of the property too. If that fails in the revision, the change only exposed an older bug.
  const versions = [...sound.properties, ...model.properties].filter(({ name }) => name === property);
  if (versions.some((each) => fails(sound, each, trace))) throw new Error("the same trace fails there too");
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

/** How many states beyond the end of a run are explored to evaluate a goal. */
const FOLLOWING = 10_000;

function fails({ system }: Checkable, property: Checkable["properties"][number], trace: CompareRequest): boolean {
  try {
    const run = replay(system, trace.initial, trace.steps, trace.loop);
    return evidenceAtEnd(system, property, run, FOLLOWING) !== undefined;
  } catch {
    // Either the run is impossible in the revision, or the property cannot be decided on it.
    return false;
  }
}

let loaded: Versions | undefined;

async function replyTo(request: LoadRequest | CompareRequest): Promise<Reply> {
  try {
    if (loaded !== undefined) return { cause: compare(loaded, request as CompareRequest) };
    loaded = await load(request as LoadRequest);
    return {};
  } catch (failure) {
    return { problem: reasonOf(failure) };
  }
}

process.on("message", async (request: LoadRequest | CompareRequest) => process.send?.(await replyTo(request)));
// Exit with the command, even if a model left timers or connections open.
process.on("disconnect", () => process.exit());
