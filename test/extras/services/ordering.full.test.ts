// The order of responses within one flow, and the timers that a timeout budget stops.
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { actorSystem, always, bag, check, eventually, type Faults, scenario, shrink, simulate, violation } from "synod";
import { defineProcess, load } from "synod/services";
import { describe, expect, test } from "vitest";
import { describeEvent } from "../../../src/modelling/trace/describe.ts";
import { IN_REPOSITORY, temporaryFolder } from "../../support/folder.ts";
import { run } from "../../support/run-cli.ts";
import type * as Flows from "./loaded/concurrent.ts";
import { type Setup, type Shop, shopIn } from "./shop.ts";

const flows = load<typeof Flows>(new URL("./loaded/concurrent.ts", import.meta.url));
const checked = shopIn(temporaryFolder("ordering"));
const project = temporaryFolder("ordering-starter", IN_REPOSITORY);
const main = (body: string) => `export async function main() { ${body} }`;
const heard = async (body: string, setup?: Setup) => (await checked(main(body), setup)).heard;
const delay = (milliseconds: number) => `new Promise((resolve) => setTimeout(resolve, ${milliseconds}))`;

/** Says `a` and `b` concurrently, and then the order in which they were answered or failed. */
const BOTH = `
  const order = [];
  const note = (word) => say(word).then(() => order.push(word), () => order.push("no " + word));
  await Promise.all([note("a"), note("b")]);
  await say(order).catch(() => {});`;

test("a timer that the budget never lets fire adds no delayed responses", async () => {
  const setup = { faults: { timeout: 0 } };
  const plain = await checked(main('await call("server 0", "ping");'), setup);
  const guarded = await checked(main('await within(call("server 0", "ping"));'), setup);
  expect(guarded.distinct).toBe(plain.distinct);
});

describe("a response can be overtaken", () => {
  test("by the response to another call", async () => {
    expect(await heard(BOTH)).toEqual(["a b a,b", "a b b,a", "b a a,b", "b a b,a"]);
  });

  test.each([
    ["a timer", delay(100)],
    ["a timer without a delay", delay(0)],
    ["an immediate", "new Promise(setImmediate)"],
  ])("by %s, even if the call is known to have taken effect", async (_, pause) => {
    const body = `
      let isAnswered = false;
      const first = say("a").then(() => { isAnswered = true; });
      await ${pause};
      await say("b");
      await say(isAnswered);
      await first;`;
    expect(await heard(body)).toContain("a b false");
  });

  test("but not by a later statement of the same transaction", async () => {
    const body = `
      const order = [];
      await db.transaction("read committed", (tx) =>
        Promise.all([0, 1].map((id) => tx.insert("items", { id }).then(() => order.push(id)))));
      await say(order);`;
    expect(await heard(body)).toEqual(["0,1"]);
  });

  test("but not in a flow that has nothing else open, whose calls take one step each", async () => {
    expect((await checked(main('await say("a"); await say("b");'))).distinct).toBe(3);
  });
});

describe("a delayed response", () => {
  test.each<[string, Setup]>([
    ["its connection breaks", { faults: { loss: { times: 1, calls: true } } }],
    ["its callee crashes", { faults: { restart: 1 }, serverCrashes: true }],
  ])("is lost if %s, and the request does not arrive again", async (_, setup) => {
    const found = await heard(BOTH, setup);
    expect(found).toContain("a b b,no a");
    const timesHeard = (words: string) =>
      words
        .replaceAll("no ", "no-")
        .split(" ")
        .filter((word) => word === "a").length;
    expect(Math.max(...found.map(timesHeard))).toBe(1);
  });

  test("may be the failure of a call whose callee has crashed", async () => {
    // `flaky` succeeds only at its third call after the server has started.
    const body = `
      await server.flaky().catch(() => {});
      await server.flaky().catch(() => {});
      const order = [];
      const note = (call) => call.catch(({ message }) => order.push(message));
      const ping = note(server.ping());
      const [first, second] = [await server.flaky().catch(() => "no"), await server.flaky().catch(() => "no")];
      order.push(first, second);
      await ping;
      await say(order).catch(() => {});`;
    expect(await heard(body, { faults: { restart: 1 }, serverCrashes: true })).toContain("done,no,connection lost");
  });

  test("eventually arrives", async () => {
    const isDone = (shop: Shop) => shop.nodes.server[0]?.heard.length === 3;
    const { properties } = await checked(main(BOTH), { properties: [eventually("done", isDone)] });
    expect(properties.find(({ name }) => name === "done")?.status).toBe("held");
  });

  test("does not pile up in a loop that ignores it", async () => {
    const body = `
      void db.insert("items", { id: 0 });
      await retrying(["absent"], async () => {
        if ((await db.delete("items")) === 0) throw new Failure("absent");
      });`;
    expect((await checked(main(body), { isLoop: true })).distinct).toBeLessThan(100);
  });
});

describe("the race of an in-process cache", () => {
  const backend = defineProcess({
    name: "backend",
    initial: () => ({ price: 1 }),
    on: {
      read: (self) => self.price,
      write(self, { price }: { price: number }) {
        self.price = price;
      },
    },
  });
  const api = defineProcess({
    name: "api",
    initial: () => ({ cached: 0 }),
    once: { main: flows.raceForCache },
  });
  const system = actorSystem({ nodes: { api: [api], backend: [backend] }, network: bag({ noop: "leave" }) });
  const isFresh = always<ReturnType<typeof system.state>>("is-fresh", ({ nodes }) =>
    nodes.api[0]?.cached === 1 ? violation("the old price stays in the cache") : undefined,
  );
  const model = { name: "cache", parameters: {}, system, properties: [isFresh] };
  const STEPS = [
    "api 0 → backend 0 read (response delayed) returns 1",
    "api 0 → backend 0 write price 2",
    "api 0 receives the response to read [main]",
    "api 0 main",
  ];

  test.each([false, true])("is found by a search with reduce: %s", async (reduce) => {
    const { properties } = await check(model, { reduce });
    expect(properties[0]?.counterexample?.steps.map(({ event }) => describeEvent(event))).toEqual(STEPS);
  });

  test("is found by random runs, and survives shrinking", async () => {
    const { failures } = await simulate(model, { seed: 1, runs: 200 });
    const shrunk = failures[0] && (await shrink(model, failures[0].counterexample));
    expect(shrunk?.steps.map(({ event }) => describeEvent(event))).toEqual(STEPS);
  });

  test("is a scenario, in which a response is delayed only if its line says so", () => {
    expect(scenario(system, STEPS.join("\n")).end.nodes.api[0]?.cached).toBe(1);
    const prompt = "api 0 → backend 0 write\napi 0 → backend 0 read\napi 0 main";
    expect(scenario(system, prompt).end.nodes.api[0]?.cached).toBe(2);
  });
});

describe("a timeout budget", () => {
  const warningsOf = async (body: string, faults: Faults) => (await checked(main(body), { faults })).warnings;
  const TWO_SLEEPS = `await ${delay(200)};\nawait sleep();\nawait say("a");`;

  test.each<[Faults, string]>([
    [{ timeout: 0 }, "main.js:2 never fires, because the timeout budget is 0"],
    [{ timeout: 1 }, "main.js:3 does not fire once the timeout budget of 1 is spent"],
    [{ timeout: { times: 5, only: ["db 0"] } }, "main.js:2 never fires, because the timeout budget omits its node"],
  ])("of %j names the sleep that it stops", async (faults, warning) => {
    expect(await warningsOf(TWO_SLEEPS, faults)).toEqual([`client: main: the timer at ${warning}`]);
  });

  test("gives no warning if it stops no timer, or only that of `within`", async () => {
    expect(await warningsOf(TWO_SLEEPS, { timeout: 2 })).toEqual([]);
    expect(await warningsOf('await within(say("a"));', { timeout: 0 })).toEqual([]);
  });

  test("does not stop a sleep in the starter", async () => {
    cpSync(join(import.meta.dirname, "../../../starter/services"), project, { recursive: true });
    const shop = readFileSync(join(project, "shop.ts"), "utf8");
    writeFileSync(join(project, "shop.ts"), shop.replace("  const left =", `  await ${delay(200)};\n$&`));
    expect((await run(project, ["check", "tickets.ts"])).stdout).toContain("2 tickets are sold for 1 seat");
  });
});
