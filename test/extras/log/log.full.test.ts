// The public API of the replicated log: typed commands that execute exactly once while servers join and leave.
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Address, check } from "synod";
import { afterEach, expect, test } from "vitest";
import { Caller, followJournals, host } from "../../../extras/log/host/index.ts";
import { checkable, connect, journalsOf, replicatedLog, serve } from "../../../extras/log/index.ts";
import { commandText, programOf, serverOf } from "../../../extras/log/log.ts";
import { temporaryFolder } from "../../support/folder.ts";
import { freeEndpoints } from "../../support/ports.ts";

const folder = temporaryFolder("log");
const open = new Set<{ close(): unknown }>();
afterEach(async () => {
  await Promise.all([...open].map((each) => each.close()));
  open.clear();
});

const seats = replicatedLog({
  initial: {} as Readonly<Record<string, string>>,
  commands: {
    sell: (sold, seat: string, name: string) =>
      seat in sold ? { reply: sold[seat] as string } : { state: { ...sold, [seat]: name }, reply: name },
    count: (sold) => ({ reply: Object.keys(sold).length }),
    fail: () => {
      throw new Error("no such train");
    },
  },
});

/** The next version of the log. */
const newer = replicatedLog({
  ...seats,
  commands: {
    ...seats.commands,
    refund: (sold, seat: string) => ({
      state: Object.fromEntries(Object.entries(sold).filter(([each]) => each !== seat)),
      reply: seat in sold,
    }),
  },
});

const pause = () => new Promise((resolve) => setTimeout(resolve, 5));

async function started(name: string) {
  const endpoints = await freeEndpoints(3);
  const lines: string[] = [];
  const log = (line: string) => lines.push(line);
  const start = (self: number, isFirstStart = false, disk = `${name}-${self}`) => {
    const server = serve(seats, { servers: endpoints, self, folder: join(folder, disk), isFirstStart, log });
    open.add(server);
    return server;
  };
  const client = () => {
    const one = connect(seats, { servers: endpoints });
    open.add(one);
    return one;
  };
  return { endpoints, start, client, lines, servers: [0, 1, 2].map((self) => start(self, true)) };
}

/** Starts servers with custom limits. */
async function sized(name: string, sizes: Parameters<typeof serverOf>[2]) {
  const all = await freeEndpoints(3);
  const endpoints = Object.fromEntries(all.map((endpoint, index) => [`server ${index}`, endpoint]));
  const node = serverOf(seats, 3, sizes);
  const start = (index: number, isFirstStart = false) => {
    const options = { self: `server ${index}` as const, endpoints, folder: join(folder, `${name}-${index}`) };
    const server = host(node, { ...options, isFirstStart });
    open.add(server);
    return server;
  };
  const connected = () => {
    const one = connect(seats, { servers: all });
    open.add(one);
    return one;
  };
  return { start, connected, servers: [0, 1, 2].map((index) => start(index, true)) };
}

test("sells a seat only once, whichever client requests it", async () => {
  const { client, servers } = await started("once");
  const one = client();
  const other = client();
  const owners = await Promise.all([one.sell("12a", "Ada"), other.sell("12a", "Grace")]);
  expect(new Set(owners).size).toBe(1);
  expect(await one.sell("12b", "Ada")).toBe("Ada");
  expect(await other.count()).toBe(2);
  const metrics = servers.map((each) => each.metrics());
  expect(metrics.map(({ leading, underWay }) => [leading, underWay])).toEqual([
    [1, 0],
    [0, 0],
    [0, 0],
  ]);
  expect(metrics[0]).toMatchObject({ clients: 2, unheard: 0 });
  // Two sessions, three sales and a count, or more if a client timed out and retried.
  expect(metrics[0]?.executed).toBeGreaterThanOrEqual(6);
  // Each client has one unacknowledged reply.
  const state = servers[0]?.state as { sessions: Map<string, { replies: Map<number, string> }> } | undefined;
  expect([...(state?.sessions.values() ?? [])].map(({ replies }) => replies.size)).toEqual([1, 1]);
  await expect(one.fail()).rejects.toThrow("no such train");
});

test("sales survive server restarts and the loss of one disk", async () => {
  const { client, servers, start, lines } = await started("restarts");
  const one = client();
  const sales: Promise<string>[] = [];
  for (const [round, self] of [2, 0, 1, 0].entries()) {
    for (let seat = 0; seat < 30; seat++) sales.push(one.sell(`${round}.${seat}`, "Ada"));
    await servers[self]?.close();
    sales.push(one.sell(`${round}.down`, "Ada"));
    servers[self] = start(self, false, round === 2 ? "restarts-new-disk" : `restarts-${self}`);
  }
  expect(new Set(await Promise.all(sales))).toEqual(new Set(["Ada"]));
  expect(await client().count()).toBe(4 * 31);
  const lost = lines.findIndex((line) => line.startsWith("server 1 has no journal"));
  const later = lines.slice(lost + 1).filter((line) => line.startsWith("server 1"));
  expect(later[0]).toBe("server 1 has lost its disk: it will not participate until it hears from server 0, server 2");
  expect(later).toContain("server 1 participates as a member");
}, 30_000);

test("a server restored from a directory that predates its disk loss does not participate in decisions", async () => {
  const { client, servers, start, lines } = await started("old");
  await client().sell("1a", "Ada");
  await servers[2]?.close();
  const renewed = start(2, false, "old-new-disk");
  while (renewed.metrics().unheard !== 0) await pause();
  await servers[0]?.close();
  await client().sell("12a", "Ada");
  await Promise.all([servers[1]?.close(), renewed.close()]);
  const since = lines.length;
  start(0, false);
  start(2, false);
  let owner: unknown;
  const sale = client()
    .sell("12a", "Grace")
    .then((reply) => (owner = reply));
  while (owner === undefined && !lines.slice(since).some((line) => line.includes("ignores server 2"))) await pause();
  start(1, false);
  expect(await sale).toBe("Ada");
}, 30_000);

test("explains what to do if a new log's servers start without `isFirstStart`", async () => {
  const servers = await freeEndpoints(3);
  const lines: string[] = [];
  const log = (line: string) => lines.push(line);
  for (const self of [0, 1, 2]) open.add(serve(seats, { servers, self, folder: join(folder, `missed-${self}`), log }));
  while (lines.length < 6) await pause();
  expect(lines.filter((line) => line.startsWith("server 0"))).toEqual([
    `server 0 has no journal in ${join(folder, "missed-0")}. ` +
      "If this is the first start of the system, stop all nodes, delete their folders, and set isFirstStart",
    "server 0 has lost its disk: it will not participate until it hears from server 1, server 2",
  ]);
});

test("the journals conform to the model, even after a disk is lost", async () => {
  const { client, servers, start } = await started("followed");
  const sell = (seat: number) => client().sell(`${seat}`, "Ada");
  await Promise.all([1, 2, 3].map(sell));
  await servers[0]?.close();
  servers[0] = start(0);
  await Promise.all([4, 5].map(sell));
  await servers[1]?.close();
  servers[1] = start(1, false, "followed-new-disk");
  while (servers[1]?.metrics().unheard !== 0) await pause();
  await sell(6);
  for (const each of servers) await each.close();
  const disks = ["followed-0", "followed-new-disk", "followed-2"];
  const result = followJournals(
    journalsOf(seats),
    disks.map((disk) => join(folder, disk, "journal.ndjson")),
  );
  expect(result.unexplained).toBeUndefined();
  expect(result).toMatchObject({ verdict: "explained", about: result.explained });
  expect(result.run.steps.length).toBeGreaterThan(20);
}, 30_000);

test("rejects invalid options without writing anything", async () => {
  const [another, ...servers] = (await freeEndpoints(4)) as [string, string, string, string];
  const file = join(folder, "file");
  writeFileSync(file, "");
  const options = { servers, self: 0, folder: join(folder, "refused") };
  const serving = (wrong: object) => () => serve(seats, { ...options, ...wrong });
  expect(serving({ servers: [] })).toThrow("`servers` must be an array of endpoints");
  expect(serving({ servers: "127.0.0.1:7401" })).toThrow("`servers` must be an array of endpoints");
  expect(serving({ self: 3 })).toThrow("server 3 has no endpoint");
  expect(serving({ isFirstTime: true })).toThrow("there is no option isFirstTime");
  expect(existsSync(options.folder)).toBe(false);
  expect(serving({ folder: file })).toThrow(`cannot write to the folder ${file}: EEXIST`);
  expect(serving({ folder: join(file, "0") })).toThrow(/cannot write to the folder .*: ENOTDIR/);
  expect(() => connect(seats, { servers, tsl: {} } as never)).toThrow("there is no option tsl");
  await serve(seats, { ...options, isFirstStart: true }).close();
  // Two leaders might share an epoch.
  expect(serving({ servers: [...servers, another] })).toThrow(
    "server 0 started as one of 3 nodes, and is now one of 4",
  );
});

test("an unanswered call fails after the timeout, if one is set", async () => {
  const servers = await freeEndpoints(3);
  const client = connect(seats, { servers, timeout: 30 });
  open.add(client);
  await expect(client.count()).rejects.toMatchObject({ kind: "timeout", message: "there was no reply within 30 ms" });
  expect(() => connect(seats, { servers, timeout: 0 })).toThrow("`timeout` must be from 1 to 2147483647 ms, not 0");
});

test("checks commands in every order and rejects a nondeterministic one", async () => {
  const calls = [
    ["sell", "12a", "Ada"],
    ["sell", "12a", "Grace"],
  ] as const;
  const isSold = (state: unknown) => Object.keys(state as object).length <= 1;
  const sound = await check(checkable(seats, { calls, timeouts: 0, holds: isSold }));
  expect(sound).toMatchObject({ verdict: "held" });
  const drawn = replicatedLog({ initial: 0, commands: { draw: () => ({ state: Math.random() }) } });
  await expect(check(checkable(drawn, { calls: [["draw"]], timeouts: 0 }))).rejects.toMatchObject({ code: "SYN013" });
});

test("replies with an error if a command does not return a reply and a state", async () => {
  const { apply } = programOf({ initial: 0, commands: { text: () => "sold", late: async () => ({}) } as never });
  const error = (name: string) => JSON.stringify({ error: `${name} must return { state, reply }, or one of them` });
  for (const name of ["text", "late"]) expect(apply(0, commandText(name, [])).reply).toBe(error(name));
  expect(() => checkable(seats, { calls: [["sel"]] as never })).toThrow("there is no command sel");
});

test("checks a command that reuses part of the state the same way as it runs", async () => {
  const queue = replicatedLog({
    initial: { waiting: { first: "Ada" }, served: 0 },
    commands: { serve: (state) => ({ state: { ...state, served: state.served + 1 }, reply: state.waiting.first }) },
  });
  const isUnserved = (state: unknown) => (state as typeof queue.initial).served === 0;
  const result = await check(checkable(queue, { calls: [["serve"]], holds: isUnserved }));
  expect(result).toMatchObject({ verdict: "violated" });
});

test("rejects requests over the limit, and outstanding requests when the client closes", async () => {
  const one = connect(seats, { servers: await freeEndpoints(3) });
  const calls = Array.from({ length: 10_101 }, () => one.count().catch(({ message }: Error) => message));
  expect(await calls.at(-1)).toBe("too many requests are waiting: try again later");
  await one.close();
  expect(await calls[0]).toBe("the client is closed");
});

test("all servers forget a closed client, and its calls fail", async () => {
  const { client, servers } = await started("closed");
  const one = client();
  const other = client();
  await one.sell("12a", "Ada");
  await one.close();
  await expect(one.count()).rejects.toMatchObject({ kind: "closed", message: "the client is closed" });
  expect(await other.count()).toBe(1);
  expect(servers[0]?.metrics()).toMatchObject({ clients: 1 });
  await other.close();
  while (servers.some((each) => each.metrics().clients !== 0)) await pause();
});

test("evicts the least recently used session, whose client can then reconnect", async () => {
  const { connected } = await sized("many", { window: 9, outstanding: 100, sessions: 2, every: 5 });
  const one = connected();
  const other = connected();
  const third = connected();
  for (const each of [one, other, one, third]) await each.sell("12a", "Ada");
  expect(await one.count()).toBe(1);
  await expect(other.count()).rejects.toMatchObject({
    kind: "closed",
    message: "the servers closed this session because too many were open; connect again",
  });
  expect(await connected().count()).toBe(1);
});

test("a leader at capacity reports it and never executes a rejected request", async () => {
  const { start, connected, servers } = await sized("full", { window: 5, outstanding: 100, sessions: 9, every: 100 });
  const others = servers.slice(1);
  const one = connected();
  await one.sell("first", "Ada");
  for (const each of others) await each.close();
  const sales = Array.from({ length: 8 }, (_, seat) => one.sell(`${seat}`, "Ada").catch(({ kind }) => kind));
  expect(await Promise.all(sales.slice(5))).toEqual(["busy", "busy", "busy"]);
  for (const index of [1, 2]) start(index);
  expect(await Promise.all(sales.slice(0, 5))).toEqual(Array(5).fill("Ada"));
  expect(await one.count()).toBe(6);
}, 30_000);

test("replaces a server under load", async () => {
  const servers = await freeEndpoints(4);
  const lines: string[] = [];
  const log = (line: string) => lines.push(line);
  const start = (self: number) => {
    const server = serve(seats, { servers, self, folder: join(folder, `members-${self}`), isFirstStart: true, log });
    open.add(server);
    return server;
  };
  const [, one, two] = [0, 1, 2].map(start);
  const client = connect(seats, { servers });
  open.add(client);
  const sold: string[] = [];
  let isOver = false;
  const selling = (async () => {
    for (let seat = 0; !isOver; seat++) sold.push(await client.sell(`${seat}`, "Ada"));
  })();
  await client.sell("first", "Ada");
  start(3);
  await client.members([3, 1, 0]);
  while (!lines.includes("server 2 is not a member: it executes what the members decide")) await pause();
  while (!lines.includes("server 3 participates as a member")) await pause();
  // The old members can no longer form a quorum.
  await two?.close();
  await one?.close();
  const before = sold.length;
  while (sold.length < before + 10) await pause();
  isOver = true;
  await selling;
  expect(await client.count()).toBe(sold.length + 1);
  // Values from a command line may be strings, which are not valid server numbers.
  for (const wrong of [[0, 4], ["0", "1"], [0, 0, 1], []])
    await expect(client.members(wrong as number[])).rejects.toThrow("numbers of servers, from 0 to 3");
  await Promise.all([...open].map((each) => each.close()));
  const followed = followJournals(
    journalsOf(seats),
    servers.map((_, self) => join(folder, `members-${self}/journal.ndjson`)),
  );
  expect(followed).toMatchObject({ verdict: "explained" });
}, 30_000);

test("supports a rolling upgrade under load", async () => {
  const { client, endpoints, servers } = await started("upgrade");
  const one = client();
  const other = connect(newer, { servers: endpoints });
  open.add(other);
  await one.sell("first", "Ada");
  await expect(other.refund("first")).rejects.toThrow("the servers have no command refund");
  const lines: string[] = [];
  const log = (line: string) => lines.push(line);
  let sold = 0;
  let isOver = false;
  const selling = (async () => {
    while (!isOver) expect(await one.sell(`${sold++}`, "Ada")).toBe("Ada");
  })();
  // The call succeeds as soon as an upgraded server is the leader, even if another server is still old.
  const refund = async (): Promise<boolean> => other.refund("first").catch(() => pause().then(refund));
  const refunded = refund();
  for (const self of [1, 0, 2]) {
    await servers[self]?.close();
    const server = serve(newer, { servers: endpoints, self, folder: join(folder, `upgrade-${self}`), log });
    servers[self] = server;
    open.add(server);
    for (const aim = sold + 10; sold < aim;) await pause();
  }
  isOver = true;
  await selling;
  expect(await refunded).toBe(true);
  expect(lines.slice(0, 1)).toEqual(["server 1 restarts"]);
  const states = () => servers.map(({ state }) => (state as { state: { state: object } }).state.state);
  const count = await one.count();
  while (states().some((state) => Object.keys(state).length !== count)) await pause();
  expect(new Set(states().map((state) => JSON.stringify(state))).size).toBe(1);
  expect(count).toBe(sold);
}, 30_000);

test("a server stalls on an unknown command and reaches the correct state once upgraded", async () => {
  const endpoints = await freeEndpoints(3);
  const lines: string[] = [];
  const start = (version: typeof newer, self: number, isFirstStart: boolean) => {
    const log = (line: string) => lines.push(line);
    const server = serve(version, {
      servers: endpoints,
      self,
      folder: join(folder, `older-${self}`),
      isFirstStart,
      log,
    });
    open.add(server);
    return server;
  };
  const executedBy = ({ state }: ReturnType<typeof start>) => (state as { executed: number }).executed;
  const leader = start(newer, 0, true);
  const older = [1, 2].map((self) => start(seats as typeof newer, self, true));
  const one = connect(newer, { servers: endpoints });
  open.add(one);
  await one.sell("1", "Ada");
  expect(await one.refund("1")).toBe(true);
  expect(await one.count()).toBe(0);
  while (older.some((each) => executedBy(each) < 2)) await pause();
  expect(older.map(executedBy)).toEqual([2, 2]);
  expect(lines).toContain("server 1 is stalled at the unknown command refund: upgrade it");
  for (const each of older) await each.close();
  const upgraded = [1, 2].map((self) => start(newer, self, false));
  // The servers notice what they have missed when the next command arrives.
  for (const aim = executedBy(leader); upgraded.some((each) => executedBy(each) < aim);) await one.count();
  expect(upgraded.map(({ state }) => (state as { state: { state: object } }).state.state)).toEqual([{}, {}]);
});

test("a malformed command crashes no server, and an oversized command is rejected", async () => {
  const { client, endpoints: all } = await started("malformed");
  const one = client();
  await one.sell("1", "Ada");
  const letters: string[] = [];
  const endpoints = Object.fromEntries(all.map((endpoint, index) => [`server ${index}`, endpoint]));
  const caller = new Caller({ endpoints }, ({ message }) => letters.push(JSON.stringify(message)));
  open.add(caller);
  const message = { type: "request", number: 1, command: "no JSON" };
  for (const to of Object.keys(endpoints) as Address[]) caller.send({ from: "client 1", to, message, sentIn: 0 });
  while (letters.length === 0) await pause();
  expect(await one.count()).toBe(1);
  expect(letters).toEqual(['{"type":"refused","number":1,"reason":"unknown"}']);
  await expect(one.sell("1", "A".repeat(200_000))).rejects.toMatchObject({
    kind: "tooLarge",
    message: "the command sell has 200015 characters, but the limit is 200000",
  });
  await one.close();
  await expect(one.count()).rejects.toThrow("the client is closed");
});

test("a server catches up under load, even with a new disk", async () => {
  const { client, servers, start } = await started("busy");
  const one = client();
  let isOver = false;
  let sold = 0;
  const selling = Promise.all(
    Array.from({ length: 10 }, async () => {
      while (!isOver) await one.sell(`${sold++ % 50}`, "Ada");
    }),
  );
  const soldMore = async (count: number) => {
    for (const aim = sold + count; sold < aim;) await pause();
  };
  await soldMore(10);
  for (const disk of ["busy-1", "busy-new-disk"]) {
    await servers[1]?.close();
    await soldMore(150);
    const restarted = start(1, false, disk);
    servers[1] = restarted;
    const before = sold;
    const hasCaughtUp = () => {
      const { executed, unheard } = restarted.state as { executed: number; unheard: Set<string> };
      return executed > before && unheard.size === 0;
    };
    // The requests keep coming until the server has caught up.
    while (!hasCaughtUp()) await pause();
  }
  isOver = true;
  await selling;
}, 30_000);
