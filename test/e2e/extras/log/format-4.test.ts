// Journals of format 4 have steps that today's servers take differently. Three servers of 0.5.0 wrote these, and were
// killed with SIGKILL. A client had repeated its `open` and its first request after closing its session, and a proxy
// had dropped decisions for server 2. states.jsonl has the states that 0.5.0 reads from the journals.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { fromJson, lastStateIn } from "../../../../extras/log/host/index.ts";
import { journalsOf } from "../../../../extras/log/index.ts";
import { type Message, NOOP } from "../../../../models/replicated-log/messages.ts";
import type { Server } from "../../../../models/replicated-log/server.ts";
import { store } from "./cluster.ts";

const fixture = join(import.meta.dirname, "e3dbeff8/killed");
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
