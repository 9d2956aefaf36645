// A log keeps the initial state with which it was created, whatever a later version of the application says.
import { join } from "node:path";
import { expect, test } from "vitest";
import { followJournals } from "../../../extras/log/host/index.ts";
import { journalsOf } from "../../../extras/log/index.ts";
import { temporaryFolder } from "../../support/folder.ts";
import { closeAll, clustersIn, copyFiles, dataOf, store, until } from "./cluster.ts";

const parent = temporaryFolder("initial-state");
const { cluster } = clustersIn(parent);
const changed: typeof store = { ...store, initial: { "0a": "Crew" } };
const isFirstStart = true;

test.each([
  ["small", "x"],
  ["large", "x".repeat(2_000_000)],
])("a killed server keeps its %s initial state", async (name, filler) => {
  const log = await cluster(name, 1);
  const server = log.start(0, { isFirstStart, compactAfter: 1e9 }, { ...store, initial: { filler } });
  await log.client().put("1a", "Ada");
  const folder = copyFiles(log.folderOf(0), join(parent, `${name}-killed`));
  await server.close();
  const restarted = log.start(0, { folder }, changed);
  await log.client().put("2a", "Grace");
  expect(Object.keys(dataOf(restarted))).toEqual(["filler", "1a", "2a"]);
});

test("a server keeps the shared objects of its initial state", async () => {
  const job = { name: "invoice" };
  const commands = {
    ...store.commands,
    all: (all: typeof store.initial) => ({ reply: { is: all.one === all.other } }),
  };
  const log = await cluster("sharing", 1);
  await log.start(0, { isFirstStart }, { commands, initial: { one: job, other: job } }).close();
  log.start(0, {}, { commands, initial: {} });
  expect(await log.client().all()).toEqual({ is: true });
});

test("a restore from a killed server's folder uses that log's initial state", async () => {
  const log = await cluster("source", 1);
  log.create();
  await log.client().put("1a", "Ada");
  const restoreFrom = copyFiles(log.folderOf(0), join(parent, "source-killed"));
  const next = await cluster("heir", 1);
  next.start(0, { isFirstStart, restoreFrom }, changed);
  expect(await next.client().all()).toEqual({ "1a": "Ada" });
});

test.each([0, 2])("server %i stops if the others were created with another initial state", async (odd) => {
  const log = await cluster(`odd-${odd}`);
  const hosts = [0, 1, 2].map((self) => log.start(self, { isFirstStart }, self === odd ? changed : store));
  await expect(hosts[odd]?.stopped).rejects.toThrow("was created with another initial state than most servers");
  log.start(odd, { isFirstStart, folder: `${log.folderOf(odd)}-again` });
  expect(await log.client().all()).toEqual({});
});

test("two servers with different initial states form no majority, even after a restart", async () => {
  const log = await cluster("pair");
  await log.start(1, { isFirstStart }, changed).close();
  log.start(1);
  log.start(0, { isFirstStart });
  await log.logged("it was created with another initial state");
  await expect(log.client({ timeout: 2500 }).put("1a", "Ada")).rejects.toThrow("no reply");
});

test("the order of the keys in the initial state does not matter", async () => {
  const log = await cluster("order");
  log.start(0, { isFirstStart }, { ...store, initial: { a: 1, b: 2 } });
  log.start(1, { isFirstStart }, { ...store, initial: { b: 2, a: 1 } });
  expect(await log.client().all()).toEqual({ a: 1, b: 2 });
});

test.each([
  { name: "replacement", size: 3, members: [0, 1], options: {} },
  { name: "spare", size: 4, members: [0, 1, 2], options: { isFirstStart } },
  { name: "spare without server 0", size: 4, members: [0, 1, 2], options: { isFirstStart }, down: 0 },
])("a $name gets the log's initial state, not its own", async ({ name, size, members, options, down }) => {
  const log = await cluster(name, size);
  const hosts = members.map((self) => log.start(self, { isFirstStart }));
  const client = log.client();
  await client.put("1a", "Ada");
  await until(() => hosts.every((each) => "1a" in dataOf(each)));
  if (down !== undefined) await hosts[down]?.close();
  const late = log.start(size - 1, options, changed);
  await client.put("2a", "Grace");
  await until(() => "2a" in dataOf(late));
  expect(dataOf(late)).toEqual({ "1a": "Ada", "2a": "Grace" });
  await closeAll([client, ...hosts, late]);
  expect(followJournals(journalsOf(changed), [...members, size - 1].map(log.journalOf)).verdict).toBe("explained");
});

test("a spare that has not received the state is no source for a backup or a restore", async () => {
  const log = await cluster("blank", 2);
  const spare = log.start(1, { isFirstStart });
  await spare.ready;
  expect(spare.metrics().executed).toBe(0);
  await expect(spare.backup(join(parent, "blank.backup"))).rejects.toThrow("cannot write a backup");
  await spare.close();
  expect(() => log.start(0, { isFirstStart, restoreFrom: log.folderOf(1) })).toThrow("had not yet received the state");
});
