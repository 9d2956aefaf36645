// Tests the proposer: phases 1a and 2a, value selection, and quorum counting.
import { describe, expect, test } from "vitest";
import { NO_EPOCH } from "../../../models/basic-paxos/epoch.ts";
import type { Vote } from "../../../models/basic-paxos/messages.ts";
import { type Proposer, proposer, proposerRules } from "../../../models/basic-paxos/proposer.ts";
import { act, deliver, restarted } from "../one-step.ts";
import { a, b, epoch, vote } from "./words.ts";

/** Proposer 1 of 2, so its value is b and it owns epochs 1 and 3. */
const at = 1;
const node = proposer({ acceptors: 3, proposers: 2, wishes: "different", epochs: 4, rules: proposerRules });

const fresh: Proposer = { latest: NO_EPOCH, attempt: null };
const preparing: Proposer = { latest: epoch(1), attempt: { phase: "preparing", epoch: epoch(1), promises: [] } };
const proposing: Proposer = {
  latest: epoch(1),
  attempt: { phase: "proposing", epoch: epoch(1), value: b, votes: [] },
};

const start = (before: Proposer) => act(node, { before, action: "start", at });

const promise = (before: Proposer, from: number, reported: Vote | null = null, number = 1) =>
  deliver(node, {
    before,
    from: `acceptor ${from}`,
    message: { type: "promise", epoch: epoch(number), vote: reported },
    at,
  });

const accepted = (before: Proposer, from: number, number = 1) =>
  deliver(node, {
    before,
    from: `acceptor ${from}`,
    message: { type: "accepted", epoch: epoch(number), value: b },
    at,
  });

describe("start", () => {
  test("picks its first epoch and sends a prepare to every acceptor", () => {
    const { after, sent } = start(fresh);
    expect(after).toEqual(preparing);
    expect(sent).toEqual([["every acceptor", { type: "prepare", epoch: 1 }]]);
  });

  test("retries in its next epoch and discards the previous attempt", () => {
    expect(start(proposing).after).toEqual({
      latest: 3,
      attempt: { phase: "preparing", epoch: 3, promises: [] },
    });
  });

  test("skips its epochs that are lower than one it has seen", () => {
    expect(start({ latest: epoch(2), attempt: null }).after.latest).toBe(3);
  });

  test("reports the bound and does not start when it runs out of epochs", () => {
    const before: Proposer = { latest: epoch(2), attempt: null };
    const { after, sent, reached } = act(node, { before, action: "start", at: 0 });
    expect(after).toBe(before);
    expect(sent).toEqual([]);
    expect(reached).toEqual(["epochs"]);
  });
});

describe("promise", () => {
  test("does not propose with one promise out of three", () => {
    expect(promise(preparing, 0).sent).toEqual([]);
  });

  test("proposes its own value when a majority reports no votes", () => {
    const { after, sent, recorded } = promise(promise(preparing, 0).after, 2);
    expect(after).toEqual(proposing);
    expect(sent).toEqual([["every acceptor", { type: "accept", epoch: 1, value: "b" }]]);
    expect(recorded).toEqual([{ type: "proposed", epoch: 1, value: "b" }]);
  });

  test("adopts a single reported vote, since its value may have been chosen", () => {
    const { sent } = promise(promise(preparing, 0, vote(a, 0)).after, 2);
    expect(sent).toEqual([["every acceptor", { type: "accept", epoch: 1, value: "a" }]]);
  });

  test("adopts the latest reported vote regardless of arrival order", () => {
    const third: Proposer = { latest: epoch(3), attempt: { phase: "preparing", epoch: epoch(3), promises: [] } };
    const oneWay = promise(promise(third, 0, vote(a, 0), 3).after, 1, vote(b, 1), 3);
    const otherWay = promise(promise(third, 1, vote(b, 1), 3).after, 0, vote(a, 0), 3);
    expect(oneWay.sent).toEqual([["every acceptor", { type: "accept", epoch: 3, value: "b" }]]);
    expect(otherWay.sent).toEqual(oneWay.sent);
  });

  test("counts a duplicate promise once", () => {
    const once = promise(preparing, 0).after;
    expect(promise(once, 0).after).toEqual(once);
  });

  test("stores promises in the same order regardless of arrival order", () => {
    const five = proposer({ acceptors: 5, proposers: 2, wishes: "different", epochs: 4, rules: proposerRules });
    const hear = (before: Proposer, from: number) =>
      deliver(five, { before, from: `acceptor ${from}`, message: { type: "promise", epoch: epoch(1), vote: null } })
        .after;
    expect(hear(hear(preparing, 2), 0)).toEqual(hear(hear(preparing, 0), 2));
  });

  test("ignores a promise for another epoch", () => {
    expect(promise(preparing, 0, null, 3).after).toBe(preparing);
  });

  test("ignores a promise that arrives after it has proposed", () => {
    expect(promise(proposing, 2, vote(a, 0)).after).toBe(proposing);
  });
});

describe("accepted", () => {
  test("notifies every learner once a majority has voted", () => {
    const { after, sent } = accepted(accepted(proposing, 0).after, 2);
    expect(after.attempt).toEqual({ phase: "done", epoch: 1, value: "b" });
    expect(sent).toEqual([["every learner", { type: "learn", value: "b" }]]);
  });

  test("counts a duplicate vote once", () => {
    expect(accepted(accepted(proposing, 0).after, 0).sent).toEqual([]);
  });

  test("ignores a vote from another epoch", () => {
    expect(accepted(proposing, 0, 3).after).toBe(proposing);
  });

  test("announces the decision only once", () => {
    const done = accepted(accepted(proposing, 0).after, 1).after;
    expect(accepted(done, 2).sent).toEqual([]);
  });
});

describe("nack", () => {
  const nack = (before: Proposer, number: number) =>
    deliver(node, { before, from: "acceptor 0", message: { type: "nack", promised: epoch(number) }, at });

  test("continues the current attempt and picks a higher epoch for the next one", () => {
    const { after } = nack(preparing, 2);
    expect(after).toEqual({ ...preparing, latest: 2 });
    expect(start(after).after.latest).toBe(3);
  });

  test("a stale nack does not lower the latest known epoch", () => {
    expect(nack({ latest: epoch(3), attempt: null }, 2).after.latest).toBe(3);
  });
});

test("a crash discards the attempt, and its epoch is not reused", () => {
  const after = restarted(node, proposing);
  expect(after).toEqual({ latest: 1, attempt: null });
  expect(start(after).after.latest).toBe(3);
});
