// A log keeps serving through bad links, planned stops, many clients and returning servers.
import { readFileSync, rmSync } from "node:fs";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../support/folder.ts";
import { freeEndpoints } from "../../support/ports.ts";
import { closeAll, clustersIn, until } from "./cluster.ts";

const { cluster } = clustersIn(temporaryFolder("availability"));
const count = (path: string, text: string) => readFileSync(path, "utf8").split(text).length - 1;
const promisedBy = ({ state }: { state: unknown }) => (state as { promised: number }).promised;

test("a server that the others cannot reach does not depose the leader", async () => {
  const log = await cluster("deaf");
  const [nowhere = ""] = await freeEndpoints(1);
  const servers = log.servers.with(2, nowhere);
  // A server joins only once the others have reached it.
  const first = log.create();
  await log.logged("server 2 participates");
  await closeAll(first);
  const hosts = [0, 1].map((self) => log.start(self, { servers }));
  await log.client().put("1a", "Ada");
  const before = hosts.map(promisedBy);
  const deaf = log.start(2);
  const own = promisedBy(deaf);
  await until(() => count(log.journalOf(1), '"from":"server 2","message":{"type":"preVote"') > 0);
  await log.client().put("2a", "Ada");
  expect(hosts.map(promisedBy)).toEqual(before);
  expect(promisedBy(deaf)).toBe(own);
});

test("a client that cannot reach the leader is served through a follower", async () => {
  const log = await cluster("far");
  const hosts = log.create();
  await log.client().put("1a", "Ada");
  const leader = hosts.findIndex((each) => each.metrics().leading === 1);
  const [nowhere = ""] = await freeEndpoints(1);
  expect(await log.client({ servers: log.servers.with(leader, nowhere) }).put("2a", "Grace")).toBe("Grace");
  expect(count(log.journalOf(leader), '"type":"forward"')).toBeGreaterThan(0);
});

test("a leader hands over when it is closed, and the last server stops leading", async () => {
  const log = await cluster("handover");
  const hosts = log.create();
  await log.client().put("1a", "Ada");
  const leading = () => hosts.findIndex((each) => each.metrics().leading === 1);
  const first = leading();
  await hosts[first]?.close();
  await log.client().put("2a", "Ada");
  const second = leading();
  expect(count(log.journalOf(second), `"successor":"server ${second}"`)).toBe(1);
  await hosts[3 - first - second]?.close();
  await until(() => leading() < 0);
});

test("a returning server gets one snapshot, although nobody sends a request", async () => {
  const log = await cluster("returning");
  const hosts = log.create({ compactAfter: 1e9 });
  const client = log.client();
  await client.put("first", "Ada");
  await hosts[2]?.close();
  await Promise.all(Array.from({ length: 350 }, (_, seat) => client.put(`${seat}`, "Ada".repeat(200))));
  // Restart the others too, so that they have no buffered messages for the server.
  for (const self of [0, 1]) {
    await hosts[self]?.close();
    hosts[self] = log.start(self, { compactAfter: 1e9 });
  }
  await client.put("last", "Ada");
  const returned = log.start(2, { compactAfter: 1e9 });
  await until(() => returned.metrics().stateBytes === hosts[0]?.metrics().stateBytes);
  await returned.close();
  expect(count(log.journalOf(2), '"type":"snapshot"')).toBe(1);
});

test("a server without a disk recovers from servers that have discarded the slots it asks about", async () => {
  const log = await cluster("rejoining");
  const hosts = log.create();
  const client = log.client();
  await Promise.all(Array.from({ length: 250 }, (_, seat) => client.put(`${seat % 9}`, "Ada")));
  await hosts[2]?.close();
  rmSync(log.folderOf(2), { recursive: true });
  const replacement = log.start(2, { compactAfter: 1e9 });
  await until(() => replacement.metrics().unheard === 0);
  await replacement.close();
  expect(count(log.journalOf(2), '"type":"remaining"')).toBeGreaterThan(0);
});

test("serves more clients than it keeps connections for", async () => {
  const log = await cluster("crowd", 1);
  const [server] = log.create();
  for (let batch = 0; batch < 110; batch++) await Promise.all(Array.from({ length: 10 }, () => log.client().all()));
  await until(() => server?.metrics().connections === 1024);
});

test("a client queues long commands instead of sending them all at once", async () => {
  const log = await cluster("long");
  const hosts = [0, 1].map((self) => log.start(self, { isFirstStart: true }));
  const client = log.client();
  await client.put("1a", "Ada");
  // Without a majority, the leader keeps every proposal in flight.
  await hosts[1]?.close();
  const long = "x".repeat(190_000);
  const calls = Array.from({ length: 8 }, () => client.put("1a", long));
  const inFlight = () => hosts[0]?.metrics().inFlightLength ?? 0;
  await until(() => inFlight() >= 5 * long.length);
  await new Promise((resolve) => setTimeout(resolve, 100));
  expect(inFlight()).toBeLessThan(6 * long.length);
  log.start(1);
  expect(await Promise.all(calls)).toHaveLength(8);
});
