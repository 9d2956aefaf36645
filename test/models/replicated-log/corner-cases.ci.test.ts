// Runs in which a leader could stall or repeat itself. lecture.ci.test.ts explains the notation.
import { describe, expect, test } from "vitest";
import { ALL_FEATURES } from "../../../models/replicated-log/extensions/assembly.ts";
import { CLOSE, OPEN } from "../../../models/replicated-log/extensions/sessions.ts";
import { replicatedLog } from "../../../models/replicated-log/index.ts";
import { serverWith } from "./one-server.ts";
import { choose, logWithFirstSlot, logWithLeader, takeOver } from "./phases.ts";
import { Run } from "./run.ts";

const leading = (next: number) => ({ leadership: { phase: "leading", next, open: new Map() } });

describe("a snapshot that closes the gap before a chosen slot", () => {
  test.each([false, true])("lets the leader execute that slot and reply (facts=%s)", (facts) => {
    const run = logWithLeader({ requests: 2, outstanding: 2, timeouts: 1, extension: "snapshots", facts });
    const before = run.play(`
      client 0 -> server 0  request number 1
      ${choose(0, 0, 1)}
      server 0 take a snapshot
      # Server 1 adopts a1 in slot 0, and gets a2 chosen in slot 1 first.
      ${takeOver(1, 2)}
      client 0 -> server 1  request number 2
      ${choose(1, 1, 2)}
      server 1 -> server 0  accept slot 0`);
    expect(before.server[1]).toMatchObject({ executed: 0 });
    const after = run.play("server 0 -> server 1  snapshot", "server 1 -> client 0  reply number 2");
    expect(after.server[1]).toMatchObject({ executed: 2, state: "a1 a2" });
  });

  test("lets a served leader close a session there, and answer along the client's route", () => {
    const sender = serverWith(ALL_FEATURES);
    sender.learn(0, 0, OPEN);
    const { executed, state, sessions } = sender.state;
    const leader = serverWith(ALL_FEATURES, { ...leading(2), routes: new Map([["client 0", "server 2"]]) });
    leader.learn(1, 1, CLOSE);
    const sent = leader.deliver("server 0", { type: "snapshot", snapshot: { executed, state, sessions } });
    const answer = { type: "closed", number: 1 };
    expect(sent).toEqual([answer, { type: "relay", client: "client 0", answer }]);
    expect(leader.state.sessions.size).toBe(0);
  });
});

test("a new member whose snapshot is overdue takes it, and votes for its own proposal", () => {
  const run = logWithFirstSlot({ servers: 2, requests: 4, window: 1, extension: "members" });
  const before = run.play(`
    # The first request makes server 1 the only member, from slot 2 on.
    server 0 -> server 1  learn
    server 0 -> client 0  reply
    client 0 -> server 1  request number 2
    server 1 -> client 0  reply
    client 0 -> server 1  request number 3
    server 1 -> client 0  reply`);
  expect(before.server[1]).toMatchObject({ executed: 4, snapshot: { executed: 2 } });
  const after = run.play("client 0 -> server 1  request number 4");
  expect(after.server[1]).toMatchObject({ executed: 5, snapshot: { executed: 4 } });
});

describe("a late copy of a request whose reply has been evicted", () => {
  test("is answered by a served leader without a slot, unlike a repeated open", () => {
    const { deliver, learn } = serverWith(ALL_FEATURES, leading(3));
    for (const [slot, command] of [OPEN, "old", "old"].entries()) learn(slot, slot, command);
    const answerTo = (number: number, command: string) => deliver("client 0", { type: "request", number, command });
    expect(answerTo(1, "old")).toEqual([{ type: "closed", number: 1 }]);
    expect(answerTo(0, OPEN)[0]).toMatchObject({ type: "accept", slot: 3 });
  });

  test("does not close its session if another leader gets it chosen", () => {
    const { state, learn } = serverWith("sessions", leading(4));
    for (const [slot, command] of [OPEN, "old", "old"].entries()) learn(slot, slot, command);
    expect(learn(3, 1, "old")).toEqual([{ type: "closed", number: 1 }]);
    expect(state.sessions.has("client 0")).toBe(true);
  });

  test("is not executed again if another leader gets it chosen", () => {
    const { state, learn } = serverWith([]);
    for (const [slot, number] of [1, 2, 1].entries()) learn(slot, number, "old");
    expect(state).toMatchObject({ executed: 3, state: "old old" });
  });
});

test("retries do not make a served client crash and forget its requests", () => {
  const run = new Run(replicatedLog({ servers: 1, extension: "served", diskLosses: 0, retries: 1, restarts: 1 }));
  expect(run.play("client 0 retry").client[0]).toMatchObject({ retries: 1 });
  expect(() => run.play("client 0 crashes and restarts")).toThrow("is not possible");
});
