// `steadyLoad` finds the stalls that the end of the load or a takeover would fix, and accepts a server that is slow.
import { defineNode } from "synod";
import { describe, expect, test } from "vitest";
import {
  clientOf,
  type Design,
  epoch,
  LEMMA,
  machineWith,
  numbered,
  queueWith,
  resultOf,
  serverOf,
} from "./loaded-servers.ts";

describe("termination holds, but the lemma fails", () => {
  test.for<[string, Design, RegExp]>([
    ["a flush that each request postpones", { restarts: "flush" }, /client 2 has no reply to request c1 while new/],
    ["the same with a long flush", { restarts: "flush", flush: 70 }, /arrive for 96 message delays/],
    ["a stack", { takes: "newest" }, /has no reply to request .*, \d+ later requests are answered/],
    ["a stack with a long backlog", { takes: "newest", flush: 60 }, /later requests are answered/],
    ["a queue that stays full", { room: 3, staysFull: true, takesOver: false }, /the system stops answering/],
    ["a heartbeat that each request postpones", { restarts: "heartbeat" }, /server 1 does not get as far as slot/],
    [
      "a follower that only a takeover helps",
      { copiesFrom: 1 },
      /without a leader change, server 1 does not get as far/,
    ],
    ["a large batch", { restarts: "flush", batch: 64 }, /raise `rounds`/],
  ])("%s", async ([, design, message]) => {
    const { statuses, text } = await resultOf(queueWith(design));
    expect(statuses[LEMMA]).toBe("violated");
    expect(text).toMatch(message);
    expect((await resultOf(queueWith(design, false))).statuses).toEqual({ termination: "held" });
  });
});

test("a server that takes no further clients leaves the lemma vacuous", async () => {
  const plain = serverOf({});
  const request: NonNullable<typeof plain.on.request> = (self, message, context) =>
    message.client === "client 0" ? plain.on.request?.(self, message, context) : undefined;
  const server = () => defineNode({ ...plain, on: { ...plain.on, request } });
  const { statuses, text } = await resultOf(queueWith({}, { epoch }, { server }));
  expect(statuses[LEMMA]).toBe("unknown");
  expect(text).toContain("cannot apply its load");
});

test("a leader that only answers reads does not lag behind a follower that catches up", async () => {
  const plain = serverOf({});
  const request: NonNullable<typeof plain.on.request> = (self, message, context) =>
    message.client === "client 0"
      ? plain.on.request?.(self, message, context)
      : context.send(message.client, { type: "reply", id: message.id, result: [] });
  const server = defineNode({ ...plain, on: { ...plain.on, request } });
  const { statuses } = await resultOf(machineWith(server, numbered, { catchUp: "server" }, 3));
  expect(statuses).toEqual({ [LEMMA]: "held" });
});

test.for<[string, ReturnType<typeof clientOf>, object]>([
  ["submits request r like another client", clientOf(() => "r"), {}],
  ["has no enabled action or timer", clientOf((index) => (index === 0 ? "r" : undefined)), {}],
  ["returns undefined, not a server's epoch", numbered, { epoch: () => undefined }],
  ["names the role replica, which does not exist", numbered, { serverRole: "replica" }],
  ["adds clients to the role user, which has no nodes", numbered, { clientRole: "user" }],
])("nothing passes unexamined: %s", async ([message, client, options]) => {
  const outcome = await resultOf(machineWith(serverOf({}), client, options)).catch((error: Error) => error);
  expect(outcome instanceof Error ? outcome.message : outcome.text).toContain(message);
});

test.for<[unknown, string]>([
  [true, "needs `epoch`"],
  ["yes", "needs true, false or an object"],
  [{ epoch, round: 60 }, "has no option round"],
  [{ epoch, rounds: 1 }, "an integer from 24 to 200"],
  [{ epoch, leads: true }, "a function as `leads`"],
  [{ epoch, clients: [] }, "an array of nodes"],
  [{ epoch, catchUp: true }, "the name of a role"],
  [{ epoch, clientRole: "server" }, "the role of the servers"],
])("the option %j is refused", ([steadyLoad, message]) => {
  expect(() => queueWith({}, steadyLoad)).toThrow(message);
});
