// The lanes of concurrent requests and the source lines of sequential code, in each kind of report.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Ajv2020 } from "ajv/dist/2020.js";
import { actorSystem, bag, check, defineNode, scenario, stepsText } from "synod";
import { defineSequential } from "../../../extras/services/sequential/define.ts";
import type { Pending } from "../../../extras/services/sequential/pending.ts";
import "synod/vitest";
import { describe, expect, test, vi } from "vitest";
import { isUserCode } from "../../../src/base/site.ts";
import { startSystemAt } from "../../../src/modelling/define/system.ts";
import { toMermaid } from "../../../src/report/trace/mermaid.ts";
import { toShiviz } from "../../../src/report/trace/shiviz.ts";
import { adders } from "../../fixtures/adders.ts";
import { drawn } from "../../modelling/trace/mermaid-reader.ts";
import { readShiviz } from "../../modelling/trace/shiviz-reader.ts";
import { walk } from "../../modelling/trace/walk.ts";
import { drawn as pictured } from "../../report/browser/runs.ts";
import { temporaryFolder } from "../../support/folder.ts";
import { run } from "../../support/run-cli.ts";
import { replay } from "../../support/steps.ts";
import { bankWith } from "./paying.ts";

const root = join(import.meta.dirname, "../../..");
const file = "test/fixtures/adders.ts";

const LOST_UPDATE = `\
   #  api 0·a = add for client 0; api 0·b = add for client 1
   1  client 0 → api 0·a   add                            adders.ts:10
   2  client 1 → api 0·b   add                            adders.ts:10
   3  api 0·a  → db 0      read returns 0                 adders.ts:11
   4  api 0·a              think                          adders.ts:12
   5  api 0··b → db 0      read returns 0                 adders.ts:11
   6  api 0··b             think                          adders.ts:12
   7  api 0·a  → db 0      write count 1    count: 0 → 1  adders.ts:13
   8  api 0·a  → client 0  done
   9  api 0··b → db 0      write count 1                  adders.ts:13
  10  api 0··b → client 1  done`;
/** A report has a heading between the lanes and the steps. */
const WITH_HEADING = LOST_UPDATE.replace("\n", "\n   #  from → to            event, and its effect on the receiver\n");

const model = adders();
const lostUpdate = replay(model.system, 0, scenario(model.system, LOST_UPDATE).steps);

/** The steps with which the API serves a client's request, once that has arrived. */
const serving = (client: number) => `api 0 → db 0 read\napi 0 think\napi 0 → db 0 write\napi 0 → client ${client}\n`;

describe("lanes", () => {
  test("a printed trace is a scenario that prints the same again", () => {
    expect(stepsText(lostUpdate.steps)).toBe(LOST_UPDATE);
  });

  test("select a request in a scenario", () => {
    const begun = "client 1 → api 0\nclient 0 → api 0\n";
    const reader = (lane: string) => scenario(model.system, `${begun}api 0${lane} → db 0 read`).steps[2]?.request;
    expect([reader("·a"), reader("·b")]).toEqual(["add for client 1", "add for client 0"]);
    expect(() => reader("")).toThrow("is ambiguous");
    expect(() => reader("·c")).toThrow("is not possible");
  });

  test("requests that follow each other have none", () => {
    const { steps } = scenario(model.system, `client 0 → api 0\n${serving(0)}client 1 → api 0\n${serving(1)}`);
    expect(steps[6]?.request).toBe("add for client 1");
    expect(stepsText(steps)).not.toMatch(/[·#]/);
  });

  test("a crash belongs to the node as a whole", () => {
    const { steps } = scenario(adders({ crashes: 1 }).system, "client 0 → api 0\nclient 1 → api 0\napi 0 crashes");
    expect(steps.map(({ lanes }) => lanes?.node?.index)).toEqual([0, 1, undefined]);
  });

  test("equal steps of different requests are told apart", () => {
    const { system } = model;
    const begun = scenario(system, "client 0 → api 0\napi 0 → db 0 read\nclient 1 → api 0\napi 0 → db 0 read").steps;
    const event = { kind: "act", node: "api 0", action: "think" } as const;
    const requests = [0, 1].map((choice) => replay(system, 0, [...begun, { event, choice }]).steps.at(-1)?.request);
    expect(requests).toEqual(["add for client 0", "add for client 1"]);
  });

  test("are reused once a node has six, but never while their request is running", () => {
    const { system } = adders({ clients: 9 });
    const oneByOne = [1, 2, 3, 4, 5, 6, 7].map((client) => `client ${client} → api 0\n${serving(client)}`);
    // The first request stays open throughout, waiting to answer.
    const first = "client 0 → api 0\napi 0 → db 0 read\napi 0 think\napi 0 → db 0 write\n";
    const { steps } = scenario(system, first + oneByOne.join(""));
    expect(steps.flatMap(({ lanes, request }) => (request === "main" ? lanes?.node?.index : []))).toEqual([
      0, 1, 2, 3, 4, 5, 1, 1,
    ]);
    expect(stepsText(steps)).toContain("api 0·b = add for client 1, add for client 6, add for client 7;");
    const atOnce = scenario(system, [0, 1, 2, 3, 4, 5, 6, 7].map((client) => `client ${client} → api 0`).join("\n"));
    expect(atOnce.steps.map(({ lanes }) => lanes?.node?.index)).toEqual([0, 1, 2, 3, 4, 5, 6, 7]);
  });

  test("an answer that follows later arrives in the lane of the request that is waiting for it", () => {
    const call = (name: string, to: "front 0" | "back 0", type: string): Pending => {
      return { key: name, request: name, connection: name, to, message: { type } };
    };
    type Names = { names: string[] };
    const resume = (self: object, key: string) => {
      (self as Names).names = (self as Names).names.filter((name) => name !== key);
    };
    const front = defineNode<Names, { type: string }>({
      name: "front",
      initial: () => ({ names: ["left", "right"] }),
      on: { left: () => {}, right: () => {} },
      sequential: defineSequential({
        pending: (self) => (self as Names).names.map((name) => call(name, "back 0", name)),
        resume,
      }),
    });
    const serve = (self: Names, { type }: { type: string }, { call }: { call?: { answer(answer: object): void } }) => {
      self.names.push(type);
      call?.answer({ follows: true });
    };
    const back = defineNode<Names, { type: string }>({
      name: "back",
      initial: () => ({ names: [] }),
      on: { left: serve, right: serve },
      sequential: defineSequential({
        pending: (self) => (self as Names).names.map((name) => call(name, "front 0", name)),
        resume,
      }),
    });
    const system = actorSystem({ nodes: { front: [front], back: [back] }, network: bag({ noop: "leave" }) });
    const text = "front 0 → back 0 left\nfront 0 → back 0 right\nback 0 → front 0 right\nback 0 → front 0 left";
    const { steps } = scenario(system, text);
    expect(steps.map(({ lanes }) => lanes?.node?.request)).toEqual(["left", "right", "right", "left"]);
  });

  test("show which request a lost connection or a crash during a call hits", () => {
    type Calls = { open: string[] };
    const close = (self: object, key: string) => {
      (self as Calls).open = (self as Calls).open.filter((each) => each !== key);
    };
    const charge = (key: string): Pending => {
      const stack = stackAt("/app/pay.ts:4");
      return { key, request: key, stack, connection: key, to: "bank 0", message: { type: "charge" } };
    };
    const shop = defineNode<Calls, never>({
      name: "shop",
      initial: () => ({ open: ["one", "two"] }),
      on: {},
      hidden: ["open"],
      sequential: defineSequential({
        pending: (self) => (self as Calls).open.map(charge),
        resume: close,
        notify: close,
      }),
    });
    const faults = { loss: { times: 1, calls: true }, restart: 1 };
    const system = actorSystem({
      nodes: { shop: [shop], bank: [bankWith()] },
      network: bag({ noop: "leave" }),
      faults,
    });
    const call = { from: "shop 0", message: { type: "charge" } } as const;
    const events = [
      { kind: "lose", node: "bank 0", ...call, connection: "two", isDisconnected: true },
      { kind: "restart", node: "bank 0", during: { ...call, connection: "one", isHandled: false } },
    ] as const;
    const faulty = replay(
      system,
      0,
      events.map((event) => ({ event, choice: 0 })),
    );
    expect(stepsText(faulty.steps).split("\n")).toEqual([
      "   #  shop 0·a = two; shop 0·b = one",
      "   1  shop 0·a ↛ bank 0  connection lost: charge                       pay.ts:4",
      "   2  bank 0             crashes before handling charge from shop 0·b  pay.ts:4",
    ]);
    const log = readShiviz(toShiviz({ components: system.components, ...faulty }));
    expect(log.filter(({ text }) => text === "charge fails").map(({ host }) => host)).toEqual(["shop_0_a", "shop_0_b"]);
  });

  test("are participants in Mermaid", async () => {
    const text = toMermaid({ ...lostUpdate, ending: undefined });
    const requests = ["api 0·a (add for client 0)", "api 0·b (add for client 1)"];
    expect((await drawn(text)).participants).toEqual(["client 0", "client 1", ...requests, "db 0"]);
    expect(text).toContain("p3->>p4: 5 read returns 0\n  Note over p3: 6 think");
  });

  test("are hosts in ShiViz, where only the steps that can access the node's state are ordered", () => {
    const { components } = model.system;
    const events = readShiviz(toShiviz({ components, ...lostUpdate }));
    const named = (start: string) => events.find(({ text }) => text.startsWith(start));
    expect(named("api 0·b think")?.host).toBe("api_0_b");
    expect(named("api 0·b think")?.clock.api_0_a).toBe(named("api 0·a think")?.clock.api_0_a);
    expect(named("api 0·b → db 0 read")?.clock.api_0_a).toBeLessThan(named("api 0·a think")?.clock.api_0_a ?? 0);
  });

  test.each([1, 2, 3])("of random run %i give a valid ShiViz log, and arrows that match the steps", (seed) => {
    const many = adders({ clients: 8, crashes: 1 });
    const walked = walk(many.system, seed, 60);
    const events = readShiviz(toShiviz({ components: many.system.components, ...walked }));
    const { steps, flights, lanes, requestLanes } = pictured(many, walked);
    expect(requestLanes.length).toBeGreaterThan(1);
    expect(new Set(events.map(({ host }) => host)).size).toBe(lanes.length);
    for (const { who, flight = -1, lane = -1 } of steps)
      expect(who).toBe(flight < 0 ? lanes[lane] : `${lanes[flights[flight]?.from ?? -1]} → ${lanes[lane]}`);
  });
});

/** A node that takes one internal step for each stack trace. */
function walker(stacks: readonly (() => string)[], name = "step") {
  const node = defineNode<{ at: number }, never>({
    name: "walker",
    initial: () => ({ at: 0 }),
    on: {},
    hidden: ["at"],
    sequential: defineSequential({
      pending(self) {
        const stack = stacks[(self as { at: number }).at];
        return stack === undefined ? [] : [{ key: "main", kind: "timeout", name, flow: "main", stack }];
      },
      resume(self) {
        (self as { at: number }).at += 1;
      },
    }),
  });
  return actorSystem({ nodes: { walker: [node] }, network: bag({ noop: "leave" }) });
}

const stackAt =
  (...places: readonly string[]) =>
  () =>
    ["Error", ...places.map((place) => `    at code (${place}:1)`)].join("\n");

describe("source lines", () => {
  test("skip Synod's own frames and dependencies, and name as many directories as it takes", () => {
    const system = walker([
      stackAt(join(root, "extras/services/index.ts:1"), "/app/node_modules/pg/index.js:2", "/app/orders/index.ts:3"),
      stackAt("/app/users/index.ts:4"),
      stackAt("/app/users/login.ts:5", "/app/main.ts:6"),
    ]);
    expect(stepsText(walk(system, 1, 3).steps).match(/\S+$/gm)).toEqual([
      "orders/index.ts:3",
      "users/index.ts:4",
      "login.ts:5",
    ]);
    expect(isUserCode(join(root, "extras/services/examples/lock.ts"))).toBe(true);
  });

  test("drop a repeated file rather than take another line, and remain a valid scenario", () => {
    const places = ["/app/service.ts:9", "/app/service.ts:10", "/app/other.ts:11"];
    const system = walker(
      places.map((place) => stackAt(place)),
      "a long step name",
    );
    const text = stepsText(walk(system, 1, 3).steps, 40);
    expect(text.split("\n")).toEqual([
      "   1  walker 0  a long step name",
      "                            service.ts:9",
      "   2  walker 0  a long step name     :10",
      "   3  walker 0  a long step name",
      "                             other.ts:11",
    ]);
    expect(scenario(system, text).steps).toHaveLength(3);
  });

  test("stay beside their step if its changes can move to the next line instead", () => {
    expect(stepsText(lostUpdate.steps, 56)).toMatch(/ 7 .*write count 1 +adders\.ts:13\n +count: 0 → 1\n/);
  });

  test("are left out if the stack trace cannot be had", () => {
    const broken = () => {
      throw new Error("no stack");
    };
    expect(stepsText(walk(walker([broken]), 1, 1).steps)).toBe("   1  walker 0  step");
  });

  test("are looked up by a replay, also of a wrapped system, and never by the search", async () => {
    const stack = vi.fn(stackAt("/app/service.ts:7"));
    const whole = walker([stack, stack]);
    const system = startSystemAt(whole, whole.initial[0] ?? []);
    expect((await check({ name: "walker", parameters: {}, system, properties: [] })).distinct).toBe(3);
    expect(stack).not.toHaveBeenCalled();
    expect(walk(system, 1, 1).steps[0]?.calledAt).toEqual({ file: "/app/service.ts", line: 7, column: 1 });
  });

  test("appear in the message of a failed matcher", async () => {
    await expect(expect(model).toHold()).rejects.toThrow(/api 0··b → db 0 +read returns 0 +\S*adders\.ts:11/);
  });
});

describe("the commands", () => {
  const out = temporaryFolder("requests");
  const trace = join(out, "traces/adders.all-are-counted.json");
  const checked = run(root, ["check", file, "--out", out]);

  test("check, replay and explain print lanes and source lines, and the trace stores no location", async () => {
    expect((await checked).stdout).toContain(WITH_HEADING);
    for (const command of ["replay", "explain"])
      expect((await run(root, [command, trace, file])).stdout).toContain(WITH_HEADING);
    expect(JSON.stringify(JSON.parse(readFileSync(trace, "utf8")).steps)).not.toContain("adders");
  });

  test("replay lists the request and location of each step in valid JSON", async () => {
    await checked;
    const report = JSON.parse((await run(root, ["replay", trace, file, "--reporter", "json"])).stdout);
    expect(report.steps[4]).toMatchObject({ request: "add for client 1", calledAt: `${file}:11:15` });
    const schema = JSON.parse(readFileSync(join(root, "schemas/report.schema.json"), "utf8"));
    expect(new Ajv2020({ strict: true, allowUnionTypes: true }).validate(schema, report)).toBe(true);
  });

  test("a trace that no longer replays keeps its lanes, and one with a malformed lane is rejected", async () => {
    await checked;
    const saved = JSON.parse(readFileSync(trace, "utf8"));
    const edited = join(out, "edited.json");
    const explained = async (contents: object) => {
      writeFileSync(edited, JSON.stringify(contents));
      return (await run(root, ["explain", edited, file])).text;
    };
    const outdated = await explained({ ...saved, parameters: { clients: 1 } });
    expect(outdated).toMatch(/shown as saved.*api 0··b → db 0 +read returns 0\n/s);
    const steps = [{ ...saved.steps[0], lanes: { node: { index: -1, request: "add" } } }];
    expect(await explained({ ...saved, steps })).toContain("is not a trace");
  });

  test("a shard has no absolute source paths, and merging restores the locations", async () => {
    await run(root, ["check", file, "--shard", "1/1", "--out", out]);
    const shard = join(out, "shard-1-of-1.json");
    expect(readFileSync(shard, "utf8")).not.toContain(join(root, file));
    expect((await run(root, ["merge", shard, "--out", out])).stdout).toContain(WITH_HEADING);
  });
});
