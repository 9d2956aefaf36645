/** The key-value stores that the Synod servers replicate, built on the `synod/log` of any checkout. */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import type * as Log from "synod/log";

/** Older checkouts do not have `table`. */
type Library = Omit<typeof Log, "table"> & Partial<Pick<typeof Log, "table">>;
type Shelf = Readonly<Record<string, string>>;
type Store = Log.ReplicatedLog<
  object,
  { readonly put: (before: object, shelf: string, key: string, value: string) => { readonly state: object } }
>;

export type StoreName = "shelves" | "table";

export const libraryOf = async (checkout: string): Promise<Library> =>
  await import(pathToFileURL(join(checkout, "dist/log.js")).href);

export function storeOf({ replicatedLog, table }: Library, name: StoreName): Store {
  // The map has two levels, so that a put copies 64 entries instead of all 1,024.
  const putOnShelf: Store["commands"]["put"] = (before, shelf, key, value) => ({
    state: { ...before, [shelf]: { ...(before as Readonly<Record<string, Shelf>>)[shelf], [key]: value } },
  });
  if (name === "shelves") return replicatedLog({ initial: {}, commands: { put: putOnShelf } });
  if (table === undefined) throw new Error("this build of synod/log does not export `table`");
  const put: Store["commands"]["put"] = (before, shelf, key, value) => ({
    state: table.set(before as Log.Table<string>, `${shelf}/${key}`, value),
  });
  return replicatedLog({ initial: table.empty() as object, commands: { put } });
}
