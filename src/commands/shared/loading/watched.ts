/**
 * Determines the files to watch for `--watch`. A change to a file affects the configurations whose definitions import
 * it. package.json and the tsconfig are watched too, but not the files that a model reads with `node:fs`.
 */
import { dirname, resolve } from "node:path";
import { filesAbove } from "../../../base/files-above.ts";
import { isAuthored } from "../../../base/site.ts";
import type { Chosen } from "../../../job/chosen.ts";
import type { Options } from "../cli/options.ts";
import type { Terminal } from "../cli/terminal.ts";
import type { Watched } from "../threads/changes.ts";
import { type Imports, recordImports } from "./imports.ts";
import { filesMissedBy } from "./missing-import.ts";
import { filesOfModels } from "./models.ts";
import { tsconfigOf } from "./tsconfig.ts";

export type OnChosen = (chosen: readonly Chosen[]) => Promise<void>;

/** Runs a command. With `--watch`, its files are watched from the moment that it calls `onChosen`. */
export async function watchingFiles(
  { folder, watch }: Terminal,
  options: Options,
  run: (onChosen: OnChosen) => Promise<number>,
): Promise<number> {
  if (!options.watch || watch === undefined) return await run(async () => {});
  const importsSoFar = recordImports();
  let selection: readonly Chosen[] | undefined;
  const onChosen: OnChosen = async (chosen) => {
    selection = chosen;
    watch.addFiles(await watchedBy(folder, chosen, importsSoFar()));
  };
  let missing: readonly string[] = [];
  try {
    return await run(onChosen);
  } catch (failure) {
    missing = await filesMissedBy(failure);
    throw failure;
  } finally {
    // More files may have been imported since.
    if (selection !== undefined) await onChosen(selection);
    // The file that does not load may be a new one. In the first round, such an error ends the command.
    else if (watch.failures !== undefined) {
      const paths = [...importsSoFar().graph.keys(), ...missing].filter(isAuthored);
      watch.addFiles(Object.fromEntries(paths.map((path) => [path, undefined])));
    }
  }
}

/** Maps the watched files to the configurations they affect. A file that no definition imports affects all of them. */
async function watchedBy(folder: string, chosen: readonly Chosen[], imports: Imports): Promise<Watched> {
  const names = chosen.map(({ name }) => name);
  const sources = chosen.map((each) => sourcesOf(folder, each, imports));
  const concernedBy = (path: string) => {
    const isImported = sources.some((files) => files?.has(path));
    return isImported ? names.filter((_, at) => sources[at]?.has(path) ?? true) : names;
  };
  const entries = chosen.flatMap(({ file }) => filesOfModels(folder, { file }));
  const settings = await Promise.all([...new Set(entries)].map(settingsOf));
  return Object.fromEntries([
    ...[...imports.graph.keys()].filter(isAuthored).map((path) => [path, concernedBy(path)]),
    ...settings.flatMap((paths) => paths.filter(isAuthored).map((path) => [path, names])),
  ]);
}

/** Returns the files that define a configuration and their transitive imports, or undefined if some are unknown. */
function sourcesOf(folder: string, chosen: Chosen, { graph, opaque }: Imports): ReadonlySet<string> | undefined {
  const { outline, with: added = [] } = chosen;
  // Start from the direct and indirect callers of `defineModel` and `withProperties`.
  const sites = [...(outline?.definedAt?.() ?? []), ...(outline?.addedAt?.() ?? [])];
  const files = new Set(sites.map(({ file }) => file).filter(isAuthored));
  // There are none if the definition threw, or if it is in a package.
  if (files.size === 0) return undefined;
  for (const file of added) files.add(resolve(folder, file));
  // The set grows during iteration.
  for (const file of files) {
    const imported = graph.get(file);
    // A source map can name a file that was never loaded.
    if (imported === undefined || (opaque.has(file) && isAuthored(file))) return undefined;
    for (const each of imported) files.add(each);
  }
  return files;
}

/** Returns the config files that determine how a module's imports are resolved. */
async function settingsOf(path: string): Promise<string[]> {
  const [manifest] = filesAbove(dirname(path), "package.json");
  const [nearest] = filesAbove(dirname(path), "tsconfig.json");
  const followed = nearest && (await tsconfigOf(path, nearest));
  return [manifest, nearest, followed].filter((each) => each !== undefined);
}
