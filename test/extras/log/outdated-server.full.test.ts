// A server of an earlier release must not receive commands whose rules it does not know.
import { createServer } from "node:net";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../support/folder.ts";
import { closeAll, clustersIn, until } from "./cluster.ts";

const { cluster, closedLater } = clustersIn(temporaryFolder("outdated-server"));
const REFUSAL = "it must be upgraded";

/** Listens as a server of an earlier protocol version, and returns what it receives. */
function outdatedAt(endpoint = "", version = 3) {
  const received = { text: "" };
  const server = createServer((socket) => {
    socket.on("error", () => undefined).write(`synod 1 ${version}\nlog unknown\n`);
    socket.on("data", (data) => {
      received.text += data;
    });
  });
  closedLater(server.listen(Number(endpoint.split(":")[1]), "127.0.0.1"));
  return received;
}

test.each([
  [3, "\\t"],
  [4, "\\t\\t"],
])("while a server of protocol version %i is reachable, commands follow its rules", async (version, laterMark) => {
  const log = await cluster(`reachable-${version}`);
  const received = outdatedAt(log.servers[2], version);
  for (const self of [0, 1]) log.start(self, { isFirstStart: true });
  await until(() => received.text.includes('"from":"server 0"'));
  await log.client().put("1a", "Ada");
  await until(() => received.text.includes("Ada"));
  expect(received.text).not.toContain(laterMark);
  expect(log.lines.join()).not.toContain(REFUSAL);
});

test.each(["running", "restarted"])("an earlier release that returns late is refused by %s servers", async (kind) => {
  const log = await cluster(kind);
  const hosts = [0, 1].map((self) => log.start(self, { isFirstStart: true }));
  await log.client().put("1a", "Ada");
  if (kind === "restarted") await closeAll(hosts);
  const received = outdatedAt(log.servers[2], 4);
  if (kind === "restarted") for (const self of [0, 1]) log.start(self);
  await log.logged(REFUSAL);
  await log.client().put("2a", "Grace");
  expect(received.text).not.toContain('"from":"server');
});
