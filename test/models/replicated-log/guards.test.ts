// Rules that the default check cannot test, such as those for two lost disks, a faulty client or different code.
import { expect, test } from "vitest";
import { NOOP } from "../../../models/paxos/messages.ts";
import { addressesOf } from "../../../models/replicated-log/extensions/assembly.ts";
import { OPEN } from "../../../models/replicated-log/extensions/sessions.ts";
import { serverWith } from "./one-server.ts";

test("a server answers a replacement only if it has recovered itself", () => {
  const recover = { type: "recover", slot: 0 };
  expect(serverWith("recovery").deliver("server 2", recover)).toMatchObject([{ type: "known" }]);
  const unheard = new Set(addressesOf(1));
  expect(serverWith("recovery", { unheard }).deliver("server 2", recover)).toEqual([]);
});

test.each([
  [1, "old"],
  [2, ""],
])("request %i of a new session leaves the state %j, because a client must not skip numbers", (number, expected) => {
  const { state, learn } = serverWith("sessions");
  learn(0, 0, OPEN);
  learn(1, number, "old");
  expect(state).toMatchObject({ executed: 2, state: expected });
});

test("a server executes a noop and a known command, and stalls at an unknown one", () => {
  const { state, deliver, learn } = serverWith("refusals");
  deliver("server 0", { type: "learn", slot: 0, value: NOOP });
  learn(1, 1, "old");
  learn(2, 2, "new");
  expect(state).toMatchObject({ executed: 2, state: "old" });
});

test("only a leader refuses an unknown command, because the leader may know more commands than a follower", () => {
  const request = { type: "request", number: 1, command: "new" };
  expect(serverWith("refusals").deliver("client 0", request)).toEqual([]);
  const leader = serverWith("refusals", { leadership: { phase: "leading", next: 0, open: new Map() } });
  expect(leader.deliver("client 0", request)).toEqual([{ type: "refused", number: 1, reason: "unknown" }]);
});

test("a busy leader refuses a new request, but repeats the reply to an executed one", () => {
  const { deliver, learn } = serverWith("refusals", { leadership: { phase: "leading", next: 2, open: new Map() } });
  learn(0, 1, "old");
  const answerTo = (number: number) => deliver("client 0", { type: "request", number, command: "old" });
  expect(answerTo(1)).toEqual([{ type: "reply", number: 1, reply: "old" }]);
  expect(answerTo(2)).toEqual([{ type: "refused", number: 2, reason: "busy" }]);
});

test("a leader refuses a command that would make the commands in flight too long", () => {
  const requestOf = (number: number) => ({ client: "client 0", number, command: "old" });
  // Slot 0 is open, and slot 1 is chosen but has to wait for it.
  const answerWith = (maxLength: number) => {
    const leadership = { phase: "leading", next: 2, open: new Map([[0, { value: requestOf(1), voters: new Set() }]]) };
    const fields = { leadership, chosen: new Map([[1, requestOf(2)]]) };
    const { deliver } = serverWith("refusals", fields, { window: 5, maxLength });
    return deliver("client 0", { type: "request", number: 3, command: "old" })[0];
  };
  expect(answerWith(8)).toEqual({ type: "refused", number: 3, reason: "busy" });
  expect(answerWith(9)).toMatchObject({ type: "accept", slot: 2 });
});

test("a new session evicts the least recently used one", () => {
  const { state, learn } = serverWith("sessions");
  for (const slot of [0, 1, 2]) learn(slot, 0, OPEN, `client ${slot}`);
  learn(3, 1, "old", "client 0");
  learn(4, 0, OPEN, "client 3");
  expect([...state.sessions.keys()].sort()).toEqual(["client 0", "client 2", "client 3"]);
});

test("a server that is too far behind to vote notes from whom it can catch up", () => {
  const { state, deliver } = serverWith(["catching-up", "snapshots", "members"]);
  expect(deliver("server 0", { type: "accept", epoch: 0, slot: 3, value: NOOP })).toEqual([]);
  expect(state).toMatchObject({ votes: new Map(), ahead: "server 0" });
});

test("a replacement that gets a snapshot of slots it has executed stops asking for them", () => {
  const { state, deliver, fire, learn } = serverWith(["snapshots", "recovery"], { unheard: new Set(["server 0"]) });
  learn(0, 1, "old");
  expect(fire("recover")).toEqual([{ type: "recover", slot: 0 }]);
  deliver("server 0", { type: "snapshot", snapshot: { executed: 1, state: state.state, sessions: state.sessions } });
  expect(fire("recover")).toEqual([{ type: "recover", slot: 1 }]);
});
