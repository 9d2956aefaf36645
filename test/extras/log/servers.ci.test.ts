// Edge cases of log servers that clients rarely encounter.
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Address } from "synod";
import { expect, test } from "vitest";
import { type HostedEvent, HostedNode } from "../../../extras/log/host/hosted-node.ts";
import { Caller, fromJson, type Letter } from "../../../extras/log/host/index.ts";
import { connect, replicatedLog, serve } from "../../../extras/log/index.ts";
import { commandText, programOf, serverOf } from "../../../extras/log/log.ts";
import { freeEndpoints } from "../../support/ports.ts";

const log = replicatedLog({ initial: 0, commands: { draw: (drawn) => ({ state: drawn + 1, reply: drawn + 1 }) } });
const all = [0, 1, 2].map((index): Address => `server ${index}`);

/** Delivers a message to a server and returns the type and recipient of each message that it sends. */
function deliver(node: HostedNode, from: Address, message: { readonly type: string }): string[] {
  const sent = node.take({ kind: "deliver", node: node.identity.address, from, message }) ?? [];
  return sent.map(({ type, to }) => `${type} to ${to}`);
}

/** Like `deliver`, but for a request to a leader, which then votes for its own proposal. */
function proposes(node: HostedNode, request: { readonly type: string }): string[] {
  const sent = deliver(node, "client 7", request);
  const value = { client: "client 7", number: 0, command: "open" };
  const vote = { type: "accept", epoch: 0, slot: 0, value };
  expect(deliver(node, "server 0", vote)).toEqual(["accepted to server 0"]);
  return sent.filter((each) => !each.endsWith("server 0"));
}

function leader(): HostedNode {
  const node = new HostedNode(serverOf(log, 3), "server 0", all);
  const prepared = (node.take({ kind: "start", node: "server 0" }) ?? []).map(({ text }) => JSON.parse(text).message);
  const { epoch } = prepared[0];
  for (const from of all.slice(0, 2)) deliver(node, from, { type: "promise", epoch, votes: [] } as never);
  return node;
}

test("a leader resends its proposal when a client retries, since the proposal may have been lost", () => {
  const node = leader();
  const request = { type: "request", number: 0, command: "open" } as never;
  const first = proposes(node, request);
  expect(first).toEqual(["accept to server 1", "accept to server 2"]);
  expect(deliver(node, "client 7", request)).toEqual(first);
  // The retry does not use a second slot.
  expect((node.state as { votes: Map<number, unknown> }).votes.size).toBe(1);
});

test("a leader refuses a forwarded request only once, because the client reuses its number", () => {
  const node = leader();
  const request = { type: "request", number: 1, command: commandText("unknown", []) };
  expect(deliver(node, "server 1", { type: "forward", client: "client 7", request } as never)).toEqual([
    "relay to server 1",
  ]);
  expect(deliver(node, "client 7", request)).toEqual(["refused to client 7"]);
});

test("a leader answers a recovering server only after voting for its own proposals", () => {
  const node = leader();
  const recover = { type: "recover", slot: 0 } as never;
  deliver(node, "client 7", { type: "request", number: 0, command: "open" } as never);
  expect(deliver(node, "server 2", recover)).toEqual([]);
  deliver(node, "server 0", { type: "accept", epoch: 0, slot: 0, value: "noop" } as never);
  expect(deliver(node, "server 2", recover)).toEqual(["known to server 2"]);
});

test("a recovering server requests all votes that it may have to report, whatever it has learned since", () => {
  const node = new HostedNode(serverOf(log, 3), "server 2", all);
  const slotsIn = (letters: ReturnType<HostedNode["take"]>) =>
    letters?.map(({ text }) => JSON.parse(text).message.slot);
  expect(slotsIn(node.take({ kind: "replace", node: "server 2" }))).toEqual([0, 0]);
  for (let slot = 0; slot < 5; slot++) deliver(node, "server 0", { type: "learn", slot, value: "noop" } as never);
  expect(node.state).toMatchObject({ executed: 5 });
  expect(slotsIn(node.take({ kind: "timeout", node: "server 2", timer: "recover" }))).toEqual([0, 0]);
});

test("new members learn of a membership change that only former members know about", () => {
  const four = [...all, "server 3" as const];
  const nodes = new Map<Address, HostedNode>(
    four.map((self) => [self, new HostedNode(serverOf(log, 4), self, four)] as const),
  );
  const replies: string[] = [];
  /** Applies an event and delivers all resulting messages. */
  const take = (event: HostedEvent, cutOff?: Address) => {
    const events = [event];
    for (const each of events)
      for (const { to, text } of nodes.get(each.node)?.take(each) ?? []) {
        const { from, message } = fromJson(text) as Letter;
        if (!nodes.has(to)) replies.push((message as unknown as { reply: string }).reply);
        else if (to !== cutOff) events.push({ kind: "deliver", node: to, from, message });
      }
  };
  const ask = (number: number, command: string, cutOff?: Address) => {
    const message = { type: "request", number, command } as never;
    for (const node of four) take({ kind: "deliver", node, from: "client 7", message }, cutOff);
    return replies.splice(0);
  };
  for (const node of four) take({ kind: "start", node });
  const first = Number(ask(0, "open", "server 3")[0]) + 1;
  expect(ask(first, commandText("members", [3]), "server 3")).toHaveLength(1);
  expect(ask(first + 1, commandText("draw", []))).toEqual([]);
  take({ kind: "timeout", node: "server 1", timer: "tell" });
  take({ kind: "timeout", node: "server 3", timer: "join" });
  expect(ask(first + 1, commandText("draw", []))).toEqual(['{"value":1}']);
});

test("a single-server log does not start over when its directory is empty", async () => {
  const servers = await freeEndpoints(1);
  const folder = mkdtempSync(join(tmpdir(), "synod-alone-"));
  expect(() => serve(log, { servers, self: 0, folder })).toThrow("there is no journal of server 0");
  rmSync(folder, { recursive: true });
});

test("clients can send requests but not server messages", async () => {
  const servers = await freeEndpoints(1);
  const folder = mkdtempSync(join(tmpdir(), "synod-guest-"));
  const server = serve(log, { servers, self: 0, folder, isFirstStart: true });
  const endpoints = { "server 0": servers[0] as string };
  const caller = new Caller({ endpoints }, () => undefined);
  const snapshot = { executed: 900, state: 900, sessions: new Map() };
  caller.send({ from: "client 5", to: "server 0", message: { type: "snapshot", snapshot } as never, sentIn: 0 });
  const client = connect(log, { servers });
  expect(await client.draw()).toBe(1);
  await client.close();
  caller.close();
  await server.close();
  rmSync(folder, { recursive: true });
});

test("drops an undefined field immediately, as a restart would", () => {
  const seats = replicatedLog({
    initial: {} as Readonly<Record<string, unknown>>,
    commands: {
      sell: (sold, seat: string, name?: string) => ({ state: { ...sold, [seat]: name }, reply: seat in sold }),
    },
  });
  const { initial, apply } = programOf(seats);
  const first = apply(initial, commandText("sell", ["12a"]));
  expect(Object.keys(first.state as object)).toEqual([]);
});
