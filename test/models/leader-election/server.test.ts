// Tests the leader election server: takeover, timeouts and message handling.
import { describe, expect, test } from "vitest";
import { type Server, server, soundRules } from "../../../models/leader-election/server.ts";
import { epoch } from "../basic-paxos/words.ts";
import { act, deliver } from "../one-step.ts";

const nobody = () => false;
const node = server({
  servers: 3,
  timeout: 5,
  values: 2,
  epochs: 9,
  isGone: nobody,
  mayStop: nobody,
  rules: soundRules,
});

const first = node.initial(1);
const in1 = epoch(1);
const preparing: Server = {
  ...first,
  epoch: in1,
  promised: in1,
  leads: { phase: "prepare", agreed: ["server 1"] },
  ticks: null,
};
const proposing: Server = { ...preparing, leads: { phase: "accept", agreed: ["server 1"] } };

const timesOut = (before: Server, at: number) => act(node, { before, action: "times out", at });
const hears = (before: Server, type: "prepare" | "promise" | "accept" | "accepted" | "nack", number: number) =>
  deliver(node, { before, from: "server 0", message: { type, epoch: epoch(number) }, at: 1 });

describe("on timeout", () => {
  test("the next server in the rotation takes over", () => {
    const { after, sent } = timesOut(first, 1);
    expect(after).toEqual(preparing);
    expect(sent).toEqual([["every server", { type: "prepare", epoch: 1 }]]);
  });

  test("the other servers wait for each candidate in turn", () => {
    const waiting = timesOut(first, 2);
    expect(waiting).toMatchObject({ after: { epoch: 1, leads: null }, sent: [] });
    expect(timesOut(waiting.after, 2)).toMatchObject({ after: { epoch: 2, leads: { phase: "prepare" } } });
  });

  test("the timeout doubles", () => {
    const waits = [first];
    while (waits.length < 5) waits.push(timesOut(waits.at(-1) ?? first, 9).after);
    expect(waits.map(({ ticks }) => ticks)).toEqual([5, 10, 20, 40, 80]);
  });

  test("a server reports the bound when it runs out of epochs", () => {
    expect(timesOut({ ...first, epoch: epoch(8) }, 1)).toMatchObject({ reached: ["epochs"] });
  });
});

describe("a follower", () => {
  test("restarts the timeout for the epoch when a leader's message arrives", () => {
    expect(hears({ ...first, ticks: 1 }, "prepare", 2).after).toMatchObject({ epoch: 2, promised: 2, ticks: 20 });
    expect(hears({ ...first, ticks: 1 }, "accept", 0).after).toMatchObject({ epoch: 0, ticks: 5 });
  });

  test("rejects a stale leader with a nack that contains the promised epoch", () => {
    const { after, sent } = hears({ ...first, promised: epoch(2), epoch: epoch(2) }, "accept", 1);
    expect(sent).toEqual([["server 0", { type: "nack", epoch: 2 }]]);
    expect(after.promised).toBe(2);
  });

  test("resets the timeout to its initial length when a value is chosen", () => {
    const message = { type: "learn", epoch: epoch(3), chosen: 1 } as const;
    const { after } = deliver(node, {
      before: { ...first, epoch: epoch(3), ticks: 40 },
      from: "server 0",
      message,
      at: 1,
    });
    expect(after).toMatchObject({ calm: 3, chosen: 1, ticks: 5 });
    expect(timesOut(after, 2).after.ticks).toBe(10);
  });

  test("stops its timer once all values are chosen", () => {
    const message = { type: "learn", epoch: epoch(3), chosen: 2 } as const;
    expect(deliver(node, { before: first, from: "server 0", message, at: 1 }).after.ticks).toBeNull();
  });
});

describe("a leader", () => {
  test("sends accepts after a quorum of promises and announces the decision after a quorum of votes", () => {
    expect(hears(preparing, "promise", 1)).toMatchObject({
      after: proposing,
      sent: [["every server", { type: "accept" }]],
    });
    const { after, sent } = hears(proposing, "accepted", 1);
    expect(sent).toEqual([["every server", { type: "learn", epoch: 1, chosen: 1 }]]);
    expect(after).toMatchObject({ leads: null, calm: 1, ticks: 5 });
  });

  test("ignores replies to an earlier attempt", () => {
    const later: Server = { ...preparing, epoch: epoch(4) };
    expect(hears(later, "promise", 1).after).toBe(later);
  });

  test("steps down when it sees a higher epoch and waits for that epoch's leader", () => {
    for (const type of ["prepare", "nack"] as const)
      expect(hears(proposing, type, 2).after).toMatchObject({ epoch: 2, leads: null, ticks: 20 });
  });

  test("keeps leading when it sees a lower epoch", () => {
    expect(hears(proposing, "nack", 0).after).toBe(proposing);
    expect(hears(proposing, "prepare", 0).after.leads).toEqual(proposing.leads);
  });
});

test("a crashed server ignores all messages", () => {
  const gone: Server = { ...first, ticks: null, isGone: true };
  for (const type of ["prepare", "accept", "nack"] as const)
    expect(hears(gone, type, 2)).toMatchObject({ after: gone, sent: [] });
});
