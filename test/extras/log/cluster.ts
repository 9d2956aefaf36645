// Starts logs in this process, and closes their servers and clients after each test.
import { cpSync, statSync } from "node:fs";
import { join } from "node:path";
import { afterEach } from "vitest";
import { type ConnectOptions, connect, replicatedLog, type ServeOptions, serve } from "../../../extras/log/index.ts";
import { unpacked } from "../../../extras/log/sharing.ts";
import { freeEndpoints } from "../../support/ports.ts";

/** The journals that earlier versions wrote, by format. */
export const STORED_JOURNALS = join(import.meta.dirname, "../../stored/journals");

export const store = replicatedLog({
  initial: {} as Readonly<Record<string, unknown>>,
  commands: {
    put: (all, key: string, value: unknown) => ({ state: { ...all, [key]: value }, reply: value }),
    // A reply must not depend on the order of the keys.
    all: (all) => ({ reply: Object.fromEntries(Object.entries(all).sort(([a], [b]) => a.localeCompare(b))) }),
  },
});

export async function until(isTrue: () => unknown): Promise<void> {
  while (!isTrue()) await new Promise((resolve) => setTimeout(resolve, 5));
}

export const closeAll = (all: readonly { close(): unknown }[]) => Promise.all(all.map((each) => each.close()));

/** Returns the state of a server's commands. */
export const dataOf = (server: { readonly state: unknown }) =>
  unpacked((server.state as { state: { state: unknown } }).state.state).state as Record<string, unknown>;

/** Copies the folder of a running server as a kill would leave it, and returns the copy. */
export function copyFiles(folder: string, copy: string): string {
  cpSync(folder, copy, { recursive: true, filter: (path) => !statSync(path).isSocket() });
  return copy;
}

export function clustersIn(parent: string) {
  const open = new Set<{ close(): unknown }>();
  afterEach(async () => {
    await closeAll([...open]);
    open.clear();
  });
  const closedLater = <T extends { close(): unknown }>(each: T): T => {
    open.add(each);
    return each;
  };

  async function cluster(name: string, size = 3) {
    const servers = await freeEndpoints(size);
    const lines: string[] = [];
    const log = (line: string) => void lines.push(line);
    const folderOf = (self: number) => join(parent, `${name}-${self}`);
    const start = (self: number, more: Partial<ServeOptions> = {}, definition = store) =>
      closedLater(serve(definition, { servers, self, folder: folderOf(self), log, ...more }));
    return {
      servers,
      lines,
      folderOf,
      start,
      journalOf: (self: number) => join(folderOf(self), "journal.ndjson"),
      create: (more: Partial<ServeOptions> = {}) =>
        servers.map((_, self) => start(self, { isFirstStart: true, ...more })),
      client: (more: Partial<ConnectOptions> = {}) => closedLater(connect(store, { servers, log, ...more })),
      logged: (text: string) => until(() => lines.some((line) => line.includes(text))),
    };
  }
  return { cluster, closedLater };
}
