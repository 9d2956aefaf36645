// The files in format-1/slow-disk/ are the journals of three servers that were killed after three calls, without the
// zeros after the last line. The leader decided slots before its own vote was on disk, as format 1 allowed.
import { cpSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { followJournals } from "../../../extras/log/host/follow-journals.ts";
import { connect, journalsOf, replicatedLog, serve } from "../../../extras/log/index.ts";
import { temporaryFolder } from "../../support/folder.ts";
import { freeEndpoints } from "../../support/ports.ts";
import { STORED_JOURNALS } from "./cluster.ts";

const log = replicatedLog({ initial: 0, commands: { draw: (drawn) => ({ state: drawn + 1, reply: drawn + 1 }) } });
const parent = temporaryFolder("format-1");
const numbers = [0, 1, 2];
const folderOf = (self: number) => join(parent, `server-${self}`);
const journals = numbers.map((self) => join(folderOf(self), "journal.ndjson"));

test("servers continue from killed journals of format 1, and the mixed journals are a run of the model", async () => {
  for (const [self, journal] of journals.entries())
    cpSync(join(STORED_JOURNALS, `format-1/slow-disk/server-${self}.ndjson`), journal);
  const servers = await freeEndpoints(3);
  const hosts = numbers.map((self) => serve(log, { servers, self, folder: folderOf(self) }));
  const client = connect(log, { servers });
  try {
    expect(await client.draw()).toBe(4);
  } finally {
    await client.close();
    await Promise.all(hosts.map((host) => host.close()));
  }
  expect(followJournals(journalsOf(log), journals).verdict).toBe("explained");
});
