/** The key-value stores that the Synod servers replicate. */
import { type ReplicatedLog, replicatedLog, type Table, table } from "synod/log";

type Shelf = Readonly<Record<string, string>>;
type Store = ReplicatedLog<
  object,
  { readonly put: (before: object, shelf: string, key: string, value: string) => { readonly state: object } }
>;

export type StoreName = "shelves" | "table";

export function storeOf(name: StoreName): Store {
  // The map has two levels, so that a put copies 64 entries instead of all 1,024.
  const putOnShelf: Store["commands"]["put"] = (before, shelf, key, value) => ({
    state: { ...before, [shelf]: { ...(before as Readonly<Record<string, Shelf>>)[shelf], [key]: value } },
  });
  if (name === "shelves") return replicatedLog({ initial: {}, commands: { put: putOnShelf } });
  const put: Store["commands"]["put"] = (before, shelf, key, value) => ({
    state: table.set(before as Table<string>, `${shelf}/${key}`, value),
  });
  return replicatedLog({ initial: table.empty() as object, commands: { put } });
}
