// What a log does about foreign servers, damaged folders and failures to start, and how it is backed up and restored.
import { cpSync, existsSync, mkdirSync, readFileSync, rmSync, statSync, truncateSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test, vi } from "vitest";
import { followJournals } from "../../../extras/log/host/index.ts";
import { journalsOf, replicatedLog } from "../../../extras/log/index.ts";
import { temporaryFolder } from "../../support/folder.ts";
import { clustersIn, STORED_JOURNALS, store, until } from "./cluster.ts";
import { authority, canIssueCertificates } from "./host/certificates.ts";

const parent = temporaryFolder("operating");
const { cluster } = clustersIn(parent);
const closeAll = (all: readonly { close(): unknown }[]) => Promise.all(all.map((each) => each.close()));
const dataOf = ({ state }: { state: unknown }) => (state as { state: { state: object } }).state.state;

/** Copies a running server's files, which gives what `kill -9` would leave. */
function copyFiles(from: string, to: string): string {
  mkdirSync(to, { recursive: true });
  for (const name of ["progress", "journal.ndjson"]) cpSync(join(from, name), join(to, name));
  return to;
}

test("an existing log with one wrong port changes nothing in this one", async () => {
  const [real, other] = [await cluster("existing-real"), await cluster("existing-other")];
  const hosts = real.create();
  await real.client().put("1a", "Ada");
  await until(() => hosts.every((each) => "1a" in dataOf(each)));
  const earlier = other.create();
  await other.client().all();
  await closeAll(earlier);
  const servers = other.servers.with(2, real.servers[2] as string);
  for (const self of [0, 1]) other.start(self, { servers });
  const tester = other.client({ servers });
  for (let seat = 0; seat < 10; seat++) await tester.put(`${seat}`, "Tester");
  await real.logged("it belongs to the log");
  expect(hosts.map(dataOf)).toEqual(Array(3).fill({ "1a": "Ada" }));
  expect(await real.client().all()).toEqual({ "1a": "Ada" });
});

test("a new log with one wrong port changes nothing in this one", async () => {
  const real = await cluster("real");
  const hosts = real.create();
  await real.client().put("1a", "Ada");
  await until(() => hosts.every((each) => "1a" in dataOf(each)));
  const other = await cluster("other");
  const servers = other.servers.with(2, real.servers[2] as string);
  for (const self of [0, 1]) other.start(self, { servers, isFirstStart: true });
  // The new servers cannot tell this from the loss of their disks.
  await other.logged("waits to join: server 2 knows an earlier disk of this server, or belongs to another log");
  expect(hosts.map(dataOf)).toEqual(Array(3).fill({ "1a": "Ada" }));
  expect(await real.client().all()).toEqual({ "1a": "Ada" });
});

test("a server with the folder of an earlier log stops, and changes nothing", async () => {
  const earlier = await cluster("earlier");
  const before = earlier.create();
  for (const seat of ["1a", "2a", "3a"]) await earlier.client().put(seat, "Tester");
  await closeAll(before);
  const log = await cluster("later");
  for (const self of [0, 1]) log.start(self, { isFirstStart: true });
  await log.client().put("1a", "Ada");
  const leftover = log.start(2, { folder: earlier.folderOf(2) });
  await expect(leftover.stopped).rejects.toThrow(/earlier-2 belongs to the log \w+, but most servers belong to/);
  expect(await log.client().all()).toEqual({ "1a": "Ada" });
});

test.each([
  ["loses its end", (path: string) => truncateSync(path, readFileSync(path).indexOf("Ada"))],
  ["is emptied", (path: string) => truncateSync(path, 0)],
  [
    "ends in zeros",
    (path: string) => writeFileSync(path, readFileSync(path).fill(0, readFileSync(path).indexOf("Ada"))),
  ],
])("a server refuses to start if its journal %s", async (name, damage) => {
  const log = await cluster(name, 1);
  const hosts = log.create();
  await log.client().put("1a", "Ada");
  const folder = copyFiles(log.folderOf(0), join(parent, `${name}-killed`));
  await closeAll(hosts);
  for (const each of [folder, log.folderOf(0)]) {
    damage(join(each, "journal.ndjson"));
    expect(() => log.start(0, { folder: each })).toThrow(/ends at step \d+, but step \d+ was synced/);
  }
});

test("a server stops if its folder is deleted, and the others report it as unreachable", async () => {
  const log = await cluster("deleted");
  const hosts = log.create();
  await log.client().put("1a", "Ada");
  await until(() => hosts[0]?.metrics().reachesServer2 === 1);
  rmSync(log.folderOf(2), { recursive: true });
  await expect(hosts[2]?.stopped).rejects.toThrow("was deleted, replaced or truncated while its node was running");
  await log.logged("server 0 cannot reach server 2");
  expect(hosts[0]?.metrics()).toMatchObject({ reachesServer1: 1, reachesServer2: 0 });
  log.start(2);
  await log.logged("server 0 reaches server 2 again");
});

test("a failure to start rejects `ready` and releases the folder", async () => {
  const log = await cluster("taken", 1);
  const first = log.start(0, { isFirstStart: true });
  await first.ready;
  const second = { isFirstStart: true, folder: join(parent, "second") };
  await expect(log.start(0, second).ready).rejects.toMatchObject({ code: "SYN032" });
  await first.close();
  await first.stopped;
  await log.start(0, second).ready;
  expect(() => log.start(0, { compactAfter: "64MB" as never })).toThrow("must be a number of bytes, not 64MB");
});

test("only the owner can read a journal or a backup", async () => {
  const log = await cluster("private", 1);
  const server = log.start(0, { isFirstStart: true, compactAfter: 1 });
  await log.client().put("1a", "Ada");
  const backup = join(parent, "private.backup");
  await server.backup(backup);
  const modes = [log.folderOf(0), log.journalOf(0), backup].map((path) => statSync(path).mode & 0o777);
  expect(modes).toEqual([0o700, 0o600, 0o600]);
});

test("a backup of a running server restores into a new log, and cannot serve as a journal", async () => {
  const log = await cluster("backed-up");
  const hosts = log.create();
  await log.client().put("1a", "Ada");
  const restoreFrom = join(parent, "seats.backup");
  await hosts.find((each) => "1a" in dataOf(each))?.backup(restoreFrom);
  await log.client().put("2a", "Grace");
  await closeAll(hosts);
  expect(() => log.start(0, { restoreFrom, isFirstStart: true })).toThrow("it already has a journal");
  const next = await cluster("restored");
  expect(() => next.start(0, { restoreFrom })).toThrow("requires `isFirstStart`");
  const restored = next.create({ restoreFrom });
  const client = next.client();
  await client.put("3a", "Edsger");
  expect(await client.all()).toEqual({ "1a": "Ada", "3a": "Edsger" });
  await client.close();
  await closeAll(restored);
  expect(followJournals(journalsOf(store), [0, 1, 2].map(next.journalOf)).verdict).toBe("explained");
  cpSync(restoreFrom, log.journalOf(0));
  expect(() => log.start(0)).toThrow("is a backup");
  truncateSync(restoreFrom, 100);
  expect(() => log.start(0, { restoreFrom, isFirstStart: true })).toThrow("neither a complete backup nor a journal");
});

test("servers with and without the backup do not found a log together", async () => {
  const old = await cluster("source", 1);
  const [source] = old.create();
  await old.client().put("1a", "Ada");
  const restoreFrom = join(parent, "source.backup");
  await source?.backup(restoreFrom);
  const log = await cluster("forgetful");
  const [forgetful] = [1, 2].map((self) => log.start(self, { isFirstStart: true }));
  log.start(0, { isFirstStart: true, restoreFrom });
  await log.logged("server 0 waits to join: its first start needs server 1, from the same state");
  await forgetful?.close();
  log.start(1, { isFirstStart: true, restoreFrom, folder: `${log.folderOf(1)}-again` });
  expect(await log.client().all()).toEqual({ "1a": "Ada" });
});

test("a server that has lost its disk is no source for a backup or a restore", async () => {
  const log = await cluster("empty");
  const server = log.start(1);
  await server.ready;
  await expect(server.backup(join(parent, "empty.backup"))).rejects.toThrow("is still recovering");
  await server.close();
  const restoring = (restoreFrom: string) => () => log.start(0, { isFirstStart: true, restoreFrom });
  expect(restoring(log.folderOf(1))).toThrow("server 1 had lost its disk and not yet recovered");
  expect(restoring(join(parent, "empty.backup"))).toThrow("does not exist");
});

test("an async command that throws fails its call and stops no server", async () => {
  const log = await cluster("async", 1);
  const put = async () => Promise.reject(new Error("too late"));
  log.start(0, { isFirstStart: true }, { ...store, commands: { ...store.commands, put: put as never } });
  const client = log.client();
  await expect(client.put("1a", "Ada")).rejects.toThrow("put must return { state, reply }");
  expect(await client.all()).toEqual({});
});

test("closing a server that could not lock its folder writes nothing there", async () => {
  const log = await cluster("locked", 1);
  const large = { ...store, initial: { filler: "x".repeat(2_000_000) } };
  await log.start(0, { isFirstStart: true }, large).ready;
  const second = log.start(0, {}, large);
  await expect(second.ready).rejects.toThrow("another process uses the folder");
  await second.close();
  expect(existsSync(`${log.journalOf(0)}.new`)).toBe(false);
});

test("the folder of a single survivor restores with the commands that it knows only from its votes", async () => {
  const log = await cluster("survivor");
  const hosts = [0, 1].map((self) => log.start(self, { isFirstStart: true }));
  await log.client().put("1a", "Ada");
  await closeAll(hosts);
  const alone = log.start(1);
  await alone.close();
  expect(dataOf(alone)).toEqual({});
  const next = await cluster("heir", 1);
  next.create({ restoreFrom: log.folderOf(1) });
  expect(await next.client().all()).toEqual({ "1a": "Ada" });
});

test("a crashed journal opens with a newer application that answers differently", async () => {
  const log = await cluster("newer", 1);
  const older = replicatedLog({ initial: store.initial, commands: { put: store.commands.put } });
  const server = log.start(0, { isFirstStart: true }, older as never);
  const client = log.client();
  await client.put("1a", "Ada");
  await expect(client.all()).rejects.toThrow("the servers have no command all");
  await client.put("2a", "Grace");
  const folder = copyFiles(log.folderOf(0), join(parent, "newer-killed"));
  await server.close();
  log.start(0, { folder });
  expect(await client.all()).toEqual({ "1a": "Ada", "2a": "Grace" });
});

test("slow commands lead to a snapshot long before the journal is large", async () => {
  const log = await cluster("slow", 1);
  const put: typeof store.commands.put = (all, key, value) => {
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 100);
    return store.commands.put(all, key, value);
  };
  const server = log.start(0, { isFirstStart: true }, { ...store, commands: { ...store.commands, put } });
  const client = log.client();
  for (let seat = 0; seat < 5; seat++) await client.put(`${seat}`, "Ada");
  await until(() => !readFileSync(log.journalOf(0), "utf8").includes('"kind":"start"'));
  const folder = copyFiles(log.folderOf(0), join(parent, "slow-killed"));
  await server.close();
  log.start(0, { folder });
  expect(Object.keys(await client.all())).toHaveLength(5);
});

test("TLS works with a host name, and a server refuses an expired certificate", async ({ skip }) => {
  skip(!canIssueCertificates());
  const tls = authority(parent, "authority")("DNS:localhost");
  const log = await cluster("tls", 2);
  const servers = log.servers.map((endpoint) => endpoint.replace("127.0.0.1", "localhost"));
  const hosts = log.create({ servers, tls });
  await log.client({ servers, tls }).put("1a", "Ada");
  await until(() => hosts.every((each) => "1a" in dataOf(each)));
  const clock = vi.spyOn(Date, "now").mockReturnValue(Date.parse("2200-01-01"));
  try {
    expect(() => log.start(0, { servers, tls })).toThrow(/the certificate in `tls.cert` expired on 2\d{3}-/);
  } finally {
    clock.mockRestore();
  }
});

test.each(["closed", "killed"])("the journals of %s servers of 0.1.0 open with all their data", async (how) => {
  const log = await cluster(how);
  const all = [0, 1, 2];
  for (const self of all) cpSync(join(STORED_JOURNALS, `format-1/${how}/server-${self}.ndjson`), log.journalOf(self));
  const followed = () => followJournals(journalsOf(store), all.map(log.journalOf)).verdict;
  expect(followed()).toBe("explained");
  const hosts = all.map((self) => log.start(self));
  expect(await log.client().all()).toEqual({ "1a": "Edsger", "2a": new Map([[1, 2n]]), "3a": "Grace" });
  await closeAll(hosts);
  expect(followed()).toBe("explained");
  expect(readFileSync(log.journalOf(0), "utf8")).toContain('"identity":');
  expect(statSync(log.journalOf(0)).mode & 0o777).toBe(0o600);
});
