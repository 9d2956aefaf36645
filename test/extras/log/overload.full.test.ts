// What real servers journal when requests are retransmitted, and when a real client reports "busy" or retransmits.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as wait } from "node:timers/promises";
import { type Address, defineNode } from "synod";
import { expect, test } from "vitest";
import { Caller, followJournals, host } from "../../../extras/log/host/index.ts";
import { journalsOf } from "../../../extras/log/index.ts";
import { commandText, endpointsOf } from "../../../extras/log/log.ts";
import { temporaryFolder } from "../../support/folder.ts";
import { clustersIn, store, until } from "./cluster.ts";

const folder = temporaryFolder("overload");
const { cluster, closedLater } = clustersIn(folder);

interface Answer {
  readonly type: string;
  readonly number: number;
  readonly reply?: string;
}

/** Starts a log and opens a session for a client whose every message the test sends. */
async function session(name: string) {
  const log = await cluster(name);
  const hosts = log.create({ compactAfter: 1e9 });
  await log.client().put("first", 1);
  await until(() => hosts.every(({ state }) => (state as { leader: unknown }).leader !== null || isLeading(state)));
  const leader = hosts.findIndex(({ state }) => isLeading(state));
  const answers: Answer[] = [];
  const endpoints = endpointsOf(log.servers);
  const caller = closedLater(new Caller({ endpoints }, ({ message }) => answers.push(message as Answer)));
  const send = (server: number, request: object, copies = 1) => {
    const message = { type: "request", ...request };
    for (let copy = 0; copy < copies; copy++)
      caller.send({ from: "client 7", to: `server ${server}`, message, sentIn: 0 });
  };
  send(leader, { number: 0, command: "open" });
  await until(() => answers.length > 0);
  const number = Number(answers.pop()?.reply) + 1;
  /** Stops the servers, and returns how many requests with the text each one journaled, the leader first. */
  const journaled = async (text: string) => {
    await Promise.all(hosts.map((each) => each.close()));
    const paths = hosts.map((_, at) => log.journalOf((leader + at) % 3));
    expect(followJournals(journalsOf(store), paths)).toMatchObject({ verdict: "explained" });
    const isRequest = (line: string) => line.includes('"type":"request"') && line.includes(text);
    return paths.map((path) => readFileSync(path, "utf8").split("\n").filter(isRequest).length);
  };
  return { leader, follower: (leader + 1) % 3, number, answers, send, journaled };
}

const isLeading = (state: unknown) => (state as { leadership?: { phase: string } }).leadership?.phase === "leading";

test("a request is journaled once, whether its copies arrive before or after its execution", async () => {
  const { leader, number, answers, send, journaled } = await session("copies");
  const request = { number, command: commandText("put", ["key", "needle"]) };
  for (const server of [0, 1, 2]) send(server, request, 20);
  await until(() => answers.length > 0);
  send(leader, request, 20);
  await until(() => answers.length > 20);
  expect(new Set(answers.map(({ reply }) => reply))).toEqual(new Set(['{"value":"needle"}']));
  expect(await journaled("needle")).toEqual([1, 0, 0]);
});

test("a follower forwards and journals one of many copies", async () => {
  const { follower, number, answers, send, journaled } = await session("forwarded");
  send(follower, { number, command: commandText("put", ["key", "needle"]), mayForward: true }, 20);
  await until(() => answers.length > 0);
  expect(await journaled("needle")).toEqual([1, 1, 0]);
});

test("a refused request is not journaled", async () => {
  const { leader, number, answers, send, journaled } = await session("refused");
  send(leader, { number, command: commandText("needle", []) });
  await until(() => answers.length > 0);
  expect(answers).toEqual([{ type: "refused", number, reason: "unknown" }]);
  expect(await journaled("needle")).toEqual([0, 0, 0]);
});

/** Returns a client of a server that opens its session, and then gives the listed answers to its other requests. */
async function scripted(name: string, script: readonly object[]) {
  const log = await cluster(name, 1);
  const commands: string[] = [];
  const node = defineNode<object, { type: "request"; number: number; command: string }>({
    name: "server",
    initial: () => ({}),
    on: {
      request(_, { number, command }, { from, send }) {
        const isAboutSession = command === "open" || command === "close";
        const answer = isAboutSession ? { type: "reply", reply: "0" } : script[commands.push(command) - 1];
        if (answer !== undefined) send(from, { ...answer, number } as never);
      },
    },
  });
  const options = { self: "server 0" as Address, endpoints: endpointsOf(log.servers), folder: join(folder, name) };
  await closedLater(host(node, { ...options, isFirstStart: true, inPlace: true })).ready;
  return { client: log.client(), commands };
}

const DONE = { type: "reply", reply: "{}" };

test("a membership change that has been executed does not fail as busy", async () => {
  const { client, commands } = await scripted("members", [DONE, { type: "refused", reason: "busy" }, DONE]);
  await client.members([0]);
  expect(commands.length).toBeGreaterThanOrEqual(3);
});

test("a client waits longer before it retransmits a long command", async () => {
  const { client, commands } = await scripted("long", [DONE]);
  await client.put("short", "");
  // Timers fire in the order of their deadlines, so a slow machine cannot make the client's timer fire first.
  const usualTimeouts = wait(700);
  client.put("long", "x".repeat(199_000)).catch(() => undefined);
  await usualTimeouts;
  expect(commands.filter(({ length }) => length > 199_000).length).toBeLessThanOrEqual(1);
  await until(() => commands.filter(({ length }) => length > 199_000).length > 1);
});
