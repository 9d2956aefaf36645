// Each restore is a new log, and has every command that its source executed.
import { join } from "node:path";
import { expect, test } from "vitest";
import { saveSnapshot } from "../../../extras/log/host/journal.ts";
import { temporaryFolder } from "../../support/folder.ts";
import { closeAll, clustersIn, copyFiles, dataOf, store, until } from "./cluster.ts";

const parent = temporaryFolder("restore");
const { cluster } = clustersIn(parent);

/** Returns the options that restore a backup of a log with one seat. */
async function backupOf(name: string) {
  const log = await cluster(`${name}-source`, 1);
  const server = log.start(0, { isFirstStart: true });
  await log.client().put("1a", name);
  const restoreFrom = join(parent, `${name}.backup`);
  await server.backup(restoreFrom);
  return { isFirstStart: true, restoreFrom };
}

test.each([0, 2])("the folder of server %i from another restore of the same backup is refused", async (left) => {
  const name = `leftover-${left}`;
  const restore = await backupOf(name);
  const rehearsal = await cluster(`${name}-rehearsal`);
  const earlier = rehearsal.create(restore);
  await rehearsal.client().put("2a", "Tester");
  await until(() => earlier.every((each) => "2a" in dataOf(each)));
  await closeAll(earlier);
  const log = await cluster(name);
  // The leftover is there first, so that the others could take its identity. To them, they may have lost their disks.
  const first = log.start(left, { folder: rehearsal.folderOf(left) });
  await first.ready;
  for (const self of [0, 1, 2]) if (self !== left) log.start(self, restore);
  await log.logged(`waits to join: server ${left} knows an earlier disk`);
  await first.close();
  const restored = log.start(left, restore);
  expect(await log.client().all()).toEqual({ "1a": name });
  await until(() => (restored.metrics().clients ?? 0) > 0);
  await restored.close();
  const leftover = log.start(left, { folder: rehearsal.folderOf(left) });
  await expect(leftover.stopped).rejects.toThrow(/belongs to the log \S+, but most servers belong to/);
  expect(await log.client().all()).toEqual({ "1a": name });
});

test("a leftover `restoreFrom` on a lost disk does not take the server back to the backup", async () => {
  const restore = await backupOf("lost");
  const log = await cluster("lost");
  const hosts = [0, 1].map((self) => log.start(self, restore));
  await log.client().put("2a", "Grace");
  await closeAll(hosts);
  log.start(1, { ...restore, folder: `${log.folderOf(1)}-empty` });
  log.start(2, restore);
  await log.logged("server 1 waits to join");
  log.start(0);
  await log.logged("server 1 has run before with another disk");
  expect(await log.client().all()).toEqual({ "1a": "lost", "2a": "Grace" });
});

test("a server that is restored late joins the others, even if they have restarted", async () => {
  const restore = await backupOf("late");
  const log = await cluster("late");
  const hosts = [0, 1].map((self) => log.start(self, restore));
  await log.client().put("2a", "Grace");
  await closeAll(hosts);
  for (const self of [0, 1]) log.start(self);
  const late = log.start(2, restore);
  await until(() => "2a" in dataOf(late));
  expect(dataOf(late)).toEqual({ "1a": "late", "2a": "Grace" });
});

test("servers that are restored one at a time, and stopped before they meet, form one log", async () => {
  const restore = await backupOf("apart");
  const log = await cluster("apart");
  for (const self of [0, 1, 2]) await log.start(self, restore).close();
  const hosts = [0, 1, 2].map((self) => log.start(self));
  await log.client().put("2a", "Grace");
  await until(() => hosts.every((each) => "2a" in dataOf(each)));
  expect(hosts.map(dataOf)).toEqual(Array(3).fill({ "1a": "apart", "2a": "Grace" }));
});

test("a server with another backup than the others stops", async () => {
  const [most, other] = [await backupOf("most"), await backupOf("other")];
  const log = await cluster("mixed");
  const [odd] = [other, most, most].map((restore, self) => log.start(self, restore));
  await expect(odd?.stopped).rejects.toThrow("was restored from a backup that most servers lack");
  log.start(0, { ...most, folder: `${log.folderOf(0)}-again` });
  expect(await log.client().all()).toEqual({ "1a": "most" });
});

test("a restart does not cost a survivor the commands that it executed without voting for them", async () => {
  const log = await cluster("survivor");
  const hosts = [0, 1].map((self) => log.start(self, { isFirstStart: true }));
  const client = log.client();
  // The leader keeps fewer messages than these for a server that is down, and takes no snapshot yet.
  for (let seat = 0; seat < 60; seat++) await client.put(`${seat}`, "Ada");
  const survivor = log.start(2, { isFirstStart: true });
  await until(() => Object.keys(dataOf(survivor)).length === 60);
  const executed = dataOf(survivor);
  const killed = copyFiles(log.folderOf(2), join(parent, "killed"));
  await closeAll([survivor, ...hosts]);

  await log.start(2, { folder: killed }).close();
  const backup = join(parent, "survivor.backup");
  for (let restarts = 0; restarts < 2; restarts++) {
    const compacting = log.start(2, { compactAfter: 1 });
    await compacting.ready;
    await compacting.backup(backup);
    await compacting.close();
  }
  for (const [at, restoreFrom] of [killed, log.folderOf(2), backup].entries()) {
    const next = await cluster(`heir-${at}`, 1);
    expect(dataOf(next.start(0, { isFirstStart: true, restoreFrom }))).toEqual(executed);
  }
});

test("a restore names the gap after which it leaves out commands", async () => {
  const log = await cluster("gap", 1);
  const server = log.start(0, { isFirstStart: true });
  await server.close();
  const votes = new Map([[3, { epoch: 0, value: { client: "client 1", number: 1, command: '["put","1a","Ada"]' } }]]);
  const restoreFrom = join(parent, "gap.backup");
  await saveSnapshot(restoreFrom, { n: 1, node: "server 0", state: { ...(server.state as object), votes } });
  const next = await cluster("after-gap", 1);
  expect(dataOf(next.start(0, { isFirstStart: true, restoreFrom }))).toEqual(store.initial);
  expect(next.lines).toContainEqual(expect.stringContaining("lacks slots 0 to 2"));
});
