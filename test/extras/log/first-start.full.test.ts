// A start script that keeps `isFirstStart` loses no acknowledged command when a server loses its disk.
import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { followJournals } from "../../../extras/log/host/index.ts";
import { journalsOf, replicatedLog } from "../../../extras/log/index.ts";
import { temporaryFolder } from "../../support/folder.ts";
import { closeAll, clustersIn, dataOf, STORED_JOURNALS, store, until } from "./cluster.ts";

const parent = temporaryFolder("first-start");
const { cluster } = clustersIn(parent);
const script = { isFirstStart: true };
const SOLD = { "12a": "Ada" };

test.each([
  { name: "has never run", lost: 1, stale: 2, first: [0, 1] },
  { name: "has never run, and the disk is that of server 0", lost: 0, stale: 2, first: [0, 1] },
  { name: "was down", lost: 1, stale: 2, first: [0, 1, 2] },
  { name: "was down, and has compacted its journal", lost: 2, stale: 1, first: [0, 1, 2], compactAfter: 1 },
])("a lost disk forms no majority with a server that $name", async ({ name, lost, stale, first, compactAfter }) => {
  const log = await cluster(name);
  const start = (self: number) => log.start(self, { ...script, ...(compactAfter && { compactAfter }) });
  const hosts = first.map(start);
  await until(() => first.every((self) => log.lines.some((line) => line.match(`server ${self} (leads|partic)`))));
  await hosts[stale]?.close();
  await log.client().put("12a", "Ada");
  await closeAll(hosts);
  rmSync(log.folderOf(lost), { recursive: true });

  const waiting = start(lost);
  const others = [start(stale)];
  await log.logged(`server ${lost} waits to join`);
  expect([waiting, ...others].map((each) => each.metrics().leading)).toEqual([0, 0]);
  await expect(waiting.backup(join(parent, "empty.backup"))).rejects.toThrow("cannot write a backup");
  // A restart does not end the wait either.
  await waiting.close();
  const replacement = start(lost);
  others.push(start(3 - lost - stale));
  await log.logged(`server ${lost} has run before with another disk`);
  const client = log.client();
  expect(await client.all()).toEqual(SOLD);
  await until(() => replacement.metrics().unheard === 0 && "12a" in dataOf(replacement));
  await closeAll([client, replacement, ...others]);
  if (!compactAfter) expect(followJournals(journalsOf(store), [0, 1, 2].map(log.journalOf)).verdict).toBe("explained");
});

test("two lost disks do not found a new log beside the third server", async () => {
  const log = await cluster("two");
  const hosts = log.create();
  await log.client().put("12a", "Ada");
  await until(() => hosts.every((each) => "12a" in dataOf(each)));
  await closeAll(hosts.slice(0, 2));
  for (const self of [0, 1]) log.start(self, { ...script, folder: `${log.folderOf(self)}-empty` });
  for (const self of [0, 1]) await log.logged(`server ${self} waits to join: server 2 knows an earlier disk`);
});

test("of two members, one that has lost its disk waits for the other", async () => {
  const log = await cluster("pair", 2);
  const hosts = [0, 1].map((self) => log.start(self, script));
  const client = log.client();
  await client.members([0, 1]);
  await client.put("12a", "Ada");
  await closeAll([client, ...hosts]);
  rmSync(log.folderOf(0), { recursive: true });
  log.start(0, script);
  await log.logged("server 0 waits to join");
  log.start(1, script);
  await log.logged("server 0 has run before with another disk");
});

test("a second lost disk is not mistaken for an old copy", async () => {
  const log = await cluster("twice");
  let [first] = log.create();
  await log.client().put("12a", "Ada");
  for (const folder of ["second", "third"]) {
    await first?.close();
    const replacement = log.start(0, { ...script, folder: `${log.folderOf(0)}-${folder}` });
    await log.client().put(folder, "Grace");
    await until(() => replacement.metrics().unheard === 0 && folder in dataOf(replacement));
    first = replacement;
  }
  expect(log.lines.filter((line) => line.includes("ignores server"))).toEqual([]);
});

test("server 0 recovers in a log that is older than identities", async () => {
  const log = await cluster("oldest");
  for (const self of [1, 2])
    cpSync(join(STORED_JOURNALS, `format-1/slow-disk/server-${self}.ndjson`), log.journalOf(self));
  const counter = replicatedLog({
    initial: 0,
    commands: { draw: (drawn) => ({ state: drawn + 1, reply: drawn + 1 }) },
  });
  for (const self of [1, 2, 0]) log.start(self, script, counter as never);
  await log.logged("server 0 has run before with another disk");
});

test("a spare joins while a member is gone, but not a second time", async () => {
  const log = await cluster("spare", 4);
  const hosts = [0, 1, 2].map((self) => log.start(self, script));
  const client = log.client();
  await client.put("12a", "Ada");
  await until(() => hosts.every((each) => "12a" in dataOf(each)));
  await hosts[0]?.close();
  const spare = log.start(3, script);
  await client.members([1, 2, 3]);
  await until(() => "12a" in dataOf(spare));
  await closeAll([client, spare, ...hosts.slice(2)]);
  log.start(0, script);
  log.start(3, { ...script, folder: `${log.folderOf(3)}-empty` });
  await log.logged("server 3 waits to join: server 1 knows an earlier disk");
});

test("a log whose journals are from an earlier release assumes that its members have started", async () => {
  const log = await cluster("upgraded");
  for (const self of [0, 2])
    cpSync(join(STORED_JOURNALS, `format-5/killed/server-${self}.ndjson`), log.journalOf(self));
  log.create();
  await log.logged("server 1 has run before with another disk");
  expect(await log.client().all()).toHaveProperty("1a", "Edsger");
});

test("a log is founded although a founder loses its disk before it has met the others", async () => {
  const log = await cluster("early");
  log.start(1);
  for (const self of [0, 2]) log.start(self, script);
  expect(await log.client().put("12a", "Ada")).toBe("Ada");
});
