// More stalls that `steadyLoad` must find, and more slow servers that it must accept.
import { check, simulate } from "synod";
import { assert, expect, test } from "vitest";
import { FILE_LAYOUT } from "../../src/report/parts/layout.ts";
import { renderTrace } from "../../src/report/parts/trace-text.ts";
import {
  type Design,
  epoch,
  LEMMA,
  machineWith,
  numbered,
  queueWith,
  resultOf,
  type Server,
  serverOf,
} from "./loaded-servers.ts";

test.for<[string, Design, object]>([
  ["a flush on a timer", {}, {}],
  ["a slow flush", { flush: 150 }, {}],
  ["a heartbeat that is slower than the load is long", { flush: 5, beat: 100 }, {}],
  ["a follower that only a takeover helps, without catchUp", { copiesFrom: 1 }, { catchUp: false }],
  ["an overloaded queue", { takes: "oldest", flush: 30 }, {}],
  ["a full queue that drops requests", { room: 1 }, {}],
  ["a large batch, with more rounds", { restarts: "flush", batch: 64 }, { rounds: 100 }],
])("%s passes", async ([, design, options]) => {
  const { statuses } = await resultOf(queueWith(design, { epoch, ...options }));
  expect(statuses).toEqual({ termination: "held", [LEMMA]: "held" });
});

test("a halt after the load counts although a server would take over, if the leader is known to be alive", async () => {
  const design = { room: 3, staysFull: true };
  expect((await resultOf(queueWith(design))).statuses[LEMMA]).toBe("held");
  const leads = ({ term }: Server, index: number) => index === 0 && term === 0;
  const { text } = await resultOf(queueWith(design, { epoch, leads }));
  expect(text).toContain("after a burst of requests, the system stops answering, although its leader is alive");
  const outcome = await resultOf(queueWith(design, { epoch: ({ term }: Server) => [term], leads })).catch(String);
  expect(JSON.stringify(outcome)).toContain("`leads` needs a number");
  const misspelt = await resultOf(queueWith(design, { epoch, leads: () => undefined })).catch(String);
  expect(JSON.stringify(misspelt)).toContain("`leads` of `steadyLoad` returns undefined, not a boolean");
});

test("random runs find a stall, and name the clients beyond the 26th", async () => {
  const result = await simulate(queueWith({ restarts: "flush" }), { seed: 1, runs: 2 });
  expect(result.properties.find(({ name }) => name === LEMMA)).toMatchObject({ status: "violated" });
  expect(JSON.stringify(result)).toMatch(/request id a[a-z]1, client client 4\d/);
});

test("a failure fits on a screen, since it shows only the sizes of the tables that the load has filled", async () => {
  const { properties } = await check(queueWith({ restarts: "heartbeat" }));
  const { counterexample } = properties.find(({ name }) => name === LEMMA) ?? {};
  assert(counterexample);
  const textOf = (verbose: boolean) =>
    renderTrace({ ...counterexample, mark: "✗", model: "", ending: "" }, { ...FILE_LAYOUT, width: 80, verbose });
  expect(textOf(false).split("\n").length).toBeLessThan(30);
  expect(textOf(false)).toMatch(/log \(\d+ items\)/);
  expect(textOf(true)).toContain("log [a1, b1, c1");
});

test("replicatedStateMachine takes the option too", async () => {
  expect((await resultOf(machineWith(serverOf({}), numbered))).statuses).toEqual({ [LEMMA]: "held" });
  expect((await resultOf(machineWith(serverOf({ restarts: "flush" }), numbered))).statuses).toEqual({
    [LEMMA]: "violated",
  });
});
