// Clients and new servers of another log are refused, but those of another version of the same log are not.
import { expect, test } from "vitest";
import { type Commands, connect, type ReplicatedLog } from "../../../extras/log/index.ts";
import { temporaryFolder } from "../../support/folder.ts";
import { clustersIn } from "./cluster.ts";

const { cluster, closedLater } = clustersIn(temporaryFolder("other-logs"));

const clear = () => ({ state: 0, reply: "cleared" });
const otherClear = () => ({ reply: "cleared", state: 0 });
const read = (state: number) => ({ reply: state });
const add = (state: number) => ({ state: state + 1 });

type Log = ReplicatedLog<number, Commands<number> & { clear: typeof clear }>;
const seats: Log = { initial: 5, commands: { clear, read } };

/** Runs a server with each version in turn, and returns a function that calls `clear` as a client of some log. */
async function deploy(name: string, ...versions: readonly Log[]) {
  const log = await cluster(name, 1);
  const start = (version: Log) => log.start(0, { isFirstStart: true }, version as never);
  for (const version of versions.slice(0, -1)) await start(version).close();
  const server = start(versions.at(-1) as Log);
  const clearAs = (own: Log) => closedLater(connect(own, { servers: log.servers, log: () => undefined })).clear();
  return { server, start, clearAs };
}

test.each<[string, Log]>([
  ["another initial state and other code", { initial: 1, commands: { clear: otherClear } }],
  ["the same initial state and a command that is the same", { initial: 5, commands: { clear, add } }],
])("a client of a log with %s is refused before it sends anything", async (name, other) => {
  const { server, clearAs } = await deploy(name, seats);
  await expect(clearAs(other)).rejects.toMatchObject({
    code: "SYN004",
    message: "the servers belong to a log with other commands or another initial state",
  });
  expect(server.metrics().executed).toBe(0);
});

test.each<[string, Log]>([
  ["fewer commands", { ...seats, commands: { clear } }],
  ["more commands and another initial state", { initial: 1, commands: { clear, read, add } }],
  ["code from another bundler", { ...seats, commands: { clear: otherClear, read } }],
  ["a name that the servers do not have yet", { ...seats, name: "seats" }],
])("a client with %s is served", async (name, version) => {
  expect(await (await deploy(name, seats)).clearAs(version)).toBe("cleared");
});

test("a client of any version that the server has run is served", async () => {
  const { clearAs } = await deploy("history", seats, { initial: 1, commands: { clear: otherClear, add } });
  expect(await clearAs(seats)).toBe("cleared");
});

test("a name decides alone, for clients and for the folder", async () => {
  const { server, start, clearAs } = await deploy("named", seats, { ...seats, name: "seats" });
  await expect(clearAs({ ...seats, name: "cache" })).rejects.toThrow('belong to the log "seats", not to "cache"');
  expect(await clearAs({ name: "seats", initial: 1, commands: { clear: otherClear, add } })).toBe("cleared");
  await server.close();
  expect(() => start({ ...seats, name: "cache" })).toThrow('belongs to the log "seats", not to "cache"');
  expect(() => start({ ...seats, name: 1 as never })).toThrow("must be a string");
});

test("a server of another log does not join as a replacement", async () => {
  const log = await cluster("replacement");
  for (const self of [0, 1]) log.start(self, { isFirstStart: true });
  await log.client().put("1a", "Ada");
  const stranger = log.start(2, {}, seats as never);
  await expect(stranger.stopped).rejects.toThrow("most servers belong to a log with other commands");
});
