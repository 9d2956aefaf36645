// Three servers with their gates, on a network and a clock that the tests control.
import type { Address } from "synod";
import { expect, test } from "vitest";
import { LogGate } from "../../../extras/log/admission.ts";
import { type HostedEvent, HostedNode } from "../../../extras/log/host/hosted-node.ts";
import { fromJson, type Letter } from "../../../extras/log/host/index.ts";
import { replicatedLog } from "../../../extras/log/index.ts";
import { commandText, serverOf } from "../../../extras/log/log.ts";
import { lengthInFlight } from "../../../models/replicated-log/served/refusals.ts";

const log = replicatedLog({ initial: 0, commands: { count: (last) => ({ state: last + 1, reply: last + 1 }) } });
const ALL: readonly Address[] = ["server 0", "server 1", "server 2"];
const SHORT = commandText("count", []);
const LONG = commandText("count", ["x".repeat(199_000)]);

/** Returns a log that server 0 leads, in which client 7 has a session whose first number is 1. */
function started() {
  const clock = { now: 0 };
  const serverAt = (self: Address) => ({
    node: new HostedNode(serverOf(log, 3), self, ALL, true),
    gate: new LogGate(log.commands, () => clock.now),
  });
  const servers = new Map(ALL.map((self) => [self, serverAt(self)]));
  const server = (self: Address) => servers.get(self) as ReturnType<typeof serverAt>;
  const network: Letter[] = [];
  const handled: Letter[] = [];
  const answers: { type: string; number?: number; reply?: string }[] = [];
  const take = (event: HostedEvent) => {
    for (const { text } of server(event.node).node.take(event) ?? []) network.push(fromJson(text) as Letter);
  };
  const handle = (letter: Letter) => {
    handled.push(letter);
    take({ kind: "deliver", node: letter.to, from: letter.from, message: letter.message });
  };
  const receive = (letter: Letter) => {
    if (!servers.has(letter.to)) return void answers.push(letter.message);
    const { node, gate } = server(letter.to);
    const admission = gate.admit(node.state as never, letter);
    if (admission === "deliver") handle(letter);
    else if (admission !== "skip") answers.push(admission.answer);
    for (let next = gate.release(node.state as never); next; next = gate.release(node.state as never)) handle(next);
  };
  /** Delivers messages until none is left, and returns them all. */
  const run = (isLost = (_: Letter) => false) => {
    for (const letter of network) if (!isLost(letter)) receive(letter);
    return network.splice(0);
  };
  const request = (to: Address, number: number, command: string, more: object = {}, from: Address = "client 7") =>
    receive({ from, to, sentIn: 0, message: { type: "request", number, command, ...more } as never });
  const fire = (node: Address, timer: string) => take({ kind: "timeout", node, timer });
  for (const node of ALL) take({ kind: "start", node });
  run();
  fire("server 0", "heartbeat");
  request("server 0", 0, "open");
  run();
  answers.length = handled.length = 0;
  const count = (type: string) => handled.filter(({ message }) => message.type === type).length;
  const backlog = () => lengthInFlight(server("server 0").node.state as never);
  return { clock, answers, handled, receive, run, request, fire, count, backlog };
}

const upTo = (last: number) => Array.from({ length: last }, (_, at) => at + 1);

test("a leader proposes few long commands at a time, queues more, and refuses the rest", () => {
  const { answers, run, request, count, backlog } = started();
  for (const number of upTo(100)) request("server 0", number, LONG);
  for (const number of upTo(30)) request("server 0", number, LONG, {}, "client 8");
  expect(backlog()).toBeLessThan(1_200_000);
  expect(answers.splice(0)).toEqual(
    [26, 27, 28, 29, 30].map((number) => ({ type: "refused", number, reason: "busy" })),
  );
  // A copy of a queued or proposed request is not refused, because that request will be executed.
  for (const number of [1, 100]) request("server 0", number, LONG);
  expect(answers).toEqual([]);
  run();
  const replies = answers.filter(({ type }) => type === "reply");
  expect(replies).toEqual(upTo(100).map((number) => ({ type: "reply", number, reply: `{"value":${number}}` })));
  expect(count("request")).toBe(125);
});

test("a leader with a full window refuses a request without handling it", () => {
  const { answers, request, count } = started();
  for (const client of upTo(1001)) request("server 0", 0, "open", {}, `client ${100 + client}`);
  expect(answers).toEqual([{ type: "refused", number: 0, reason: "busy" }]);
  expect(count("request")).toBe(1000);
});

test("a leader that steps down discards its queue", () => {
  const { run, request, fire, count } = started();
  for (const number of upTo(20)) request("server 0", number, LONG);
  fire("server 0", "hand over");
  run();
  expect(count("request")).toBe(6);
});

test("repeated votes and decisions are dropped, and a repeated proposal is handled once in a while", () => {
  const { clock, receive, run, request, count } = started();
  request("server 0", 1, SHORT);
  const letters = run();
  const repeat = () => {
    for (const letter of letters) receive(letter);
    return ["accept", "accepted", "learn"].map(count);
  };
  expect(upTo(3).map(repeat)).toEqual(Array(3).fill([6, 2, 2]));
  clock.now += 2000;
  expect(repeat()).toEqual([9, 2, 2]);
});

test.each(["accept", "accepted"])("a request is executed although every %s is lost at first", (type) => {
  const { answers, run, request, fire } = started();
  request("server 0", 1, SHORT);
  run(({ message }) => message.type === type);
  for (const timer of ["check quorum", "heartbeat", "check quorum"]) {
    fire("server 0", timer);
    run();
  }
  expect(answers).toEqual([{ type: "reply", number: 1, reply: '{"value":1}' }]);
});

test("a follower forwards a request again after a while, in case the answer was lost", () => {
  const { clock, answers, run, request, count } = started();
  const retransmit = () => request("server 1", 1, SHORT, { mayForward: true });
  retransmit();
  run(({ to }) => to === "client 7");
  retransmit();
  expect(run()).toEqual([]);
  clock.now += 2000;
  retransmit();
  run();
  expect(answers).toContainEqual({ type: "reply", number: 1, reply: '{"value":1}' });
  expect(count("accept")).toBe(3);
});

test("a follower forwards few long commands at a time", () => {
  const { run, request, count } = started();
  for (const expected of [6, 12, 18, 20]) {
    for (const number of upTo(20)) request("server 1", number, LONG, { mayForward: true });
    expect(count("request")).toBe(expected);
    run();
  }
});

test("a late copy of an acknowledged request is not proposed again", () => {
  const { run, request } = started();
  request("server 0", 1, SHORT);
  request("server 0", 2, SHORT, { acknowledged: 1 });
  run();
  request("server 0", 1, SHORT);
  expect(run()).toEqual([]);
});

test("a server that keeps asking for many long commands gets them once", () => {
  const { receive, run, request } = started();
  for (const number of upTo(12)) request("server 0", number, LONG);
  run();
  const message = { type: "missing", slot: 1 };
  for (const _ of upTo(3)) receive({ from: "server 2", to: "server 0", sentIn: 1, message });
  expect(run()).toHaveLength(12);
});
