// Journals of format 4 have steps that today's servers take differently. Three servers of 0.5.0 wrote these, and were
// killed with SIGKILL. A client had repeated its `open` and its first request after closing its session, and a proxy
// had dropped decisions for server 2. states.jsonl has the states that 0.5.0 reads from the journals.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Address } from "synod";
import { describe, expect, test } from "vitest";
import { HostedNode } from "../../../extras/log/host/hosted-node.ts";
import { fromJson, lastStateIn } from "../../../extras/log/host/index.ts";
import { journalsOf } from "../../../extras/log/index.ts";
import { SIZES, serverOf } from "../../../extras/log/log.ts";
import { type Message, NOOP } from "../../../models/paxos/messages.ts";
import { addressesOf } from "../../../models/replicated-log/extensions/assembly.ts";
import type { Server } from "../../../models/replicated-log/server.ts";
import { dataOf, STORED_JOURNALS, store } from "./cluster.ts";

const fixture = join(STORED_JOURNALS, "format-4/killed");
const replayed = (self: number) => lastStateIn(journalsOf(store), join(fixture, `server-${self}.ndjson`));

test("every server replays to the promise, votes and results that it had", () => {
  const states = readFileSync(join(fixture, "states.jsonl"), "utf8").trim().split("\n");
  expect([0, 1, 2].map((self) => replayed(self).state)).toEqual(states.map((line) => fromJson(line)));
});

test("server 0 had proposed a request again whose reply was evicted", () => {
  const proposals = replayed(0).lines.flatMap(({ event }) => {
    const message = event?.kind === "deliver" ? (event.message as Message) : undefined;
    return message?.type === "accept" && message.value !== NOOP && message.value.number === 1 ? [message] : [];
  });
  expect(proposals).toMatchObject([
    { epoch: 0, slot: 1 },
    { epoch: 0, slot: 5 },
  ]);
});

test("server 2 had not executed the chosen slot after the snapshot that it installed", () => {
  const { chosen, executed } = replayed(2).state as Server;
  expect(chosen.has(executed)).toBe(true);
});

test("a current server executes that slot, given the same events", () => {
  const { node: self, nodes, lines } = replayed(2);
  const node = new HostedNode(journalsOf(store).nodeOf(self, nodes), self, nodes, true);
  for (const { event } of lines) if (event !== undefined) node.take(event);
  expect(dataOf(replayed(2))).not.toHaveProperty("3a");
  expect(dataOf(node)).toEqual(dataOf(replayed(0)));
});

describe.each([4, 5])("steps that the journals lack, in format %i", (version) => {
  /** Returns a function that delivers a message to server 1, and returns the types of the messages that it sends. */
  function started() {
    const definition = serverOf(store, 3, { ...SIZES, window: 1, every: 1 }, {}, version);
    const node = new HostedNode(definition, "server 1", addressesOf(3), true);
    node.take({ kind: "start", node: "server 1" });
    return <M extends { readonly type: string }>(from: Address, message: M) =>
      node.take({ kind: "deliver", node: "server 1", from, message })?.map(({ type }) => type);
  }

  test("a server whose snapshot is overdue votes only from format 5 on", () => {
    const deliver = started();
    deliver("server 0", { type: "learn", slot: 0, value: NOOP });
    const sent = deliver("server 0", { type: "accept", epoch: 0, slot: 3, value: NOOP });
    expect(sent).toEqual(version === 5 ? ["accepted"] : []);
  });

  test("a leader adopts its own vote without its own promise only from format 5 on", () => {
    const deliver = started();
    deliver("server 0", { type: "accept", epoch: 0, slot: 0, value: NOOP });
    deliver("server 0", { type: "handover", epoch: 0, successor: "server 1" });
    deliver("server 0", { type: "promise", epoch: 1, votes: [] });
    const sent = deliver("server 2", { type: "promise", epoch: 1, votes: [] });
    expect(sent).toEqual(version === 5 ? ["accept", "accept", "accept"] : []);
  });
});
