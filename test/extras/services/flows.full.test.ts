// The features of sequential code, each checked over all runs of a small service.
import { actorSystem, bag, type Checkable, check, eventually, type Faults, sometimes } from "synod";
import { at, defineProcess, load, retrying, within } from "synod/services";
import { expect, test } from "vitest";
import type * as Flows from "./loaded/flows.ts";
import type { Code, Local } from "./loaded/flows.ts";
import { server } from "./talker.fixture.ts";

const flows = load<typeof Flows>(new URL("./loaded/flows.ts", import.meta.url));
const remote = at<typeof server>("server 0");

/** A process that runs some code once and stores the result. */
function running(code: Code, { durable = [] as string[] } = {}) {
  return defineProcess({
    name: "client",
    initial: (): Local => ({ results: [], count: 0 }),
    durable: ["results", ...durable],
    once: { main: (scope) => flows.storeResult(scope, code) },
  });
}

interface Seen {
  readonly nodes: {
    readonly client: readonly Local[];
    readonly server: readonly { readonly said: readonly string[]; readonly failures: number }[];
  };
}

function serviceOf(code: Code, faults: Faults = {}, options = {}): Pick<Checkable<Seen>, "system"> {
  const nodes = { server: [server], client: [running(code, options)] };
  return { system: actorSystem({ nodes, network: bag({ noop: "leave" }), faults }) as Checkable<Seen>["system"] };
}

/** Returns every result that a client can get, and whether it always gets one. */
async function resultsOf(
  code: Code,
  faults?: Faults,
  options?: object,
): Promise<{ found: unknown[]; isSure: boolean }> {
  const found = new Set<string>();
  const look = ({ nodes }: Seen) => {
    for (const result of nodes.client[0]?.results ?? []) found.add(JSON.stringify(result));
    return false;
  };
  const hasEnded = ({ nodes }: Seen) => nodes.client[0]?.results.length === 1;
  const properties = [sometimes("looked at", look), eventually("ends", hasEnded, { upTo: ["timeout budget"] })];
  const result = await check({ name: "flows", parameters: {}, ...serviceOf(code, faults, options), properties });
  const isSure = result.properties.find(({ name }) => name === "ends")?.status === "held";
  return { found: [...found].sort().map((text) => JSON.parse(text)), isSure };
}

test("a call returns what the handler returns", async () => {
  expect(await resultsOf(() => flows.sayBoth("a", "b"))).toEqual({ found: ["ab"], isSure: true });
});

test("`Promise.all` runs calls concurrently and returns their results in order", async () => {
  expect(await resultsOf(flows.runConcurrently)).toEqual({ found: [["ab", "c", "open", null]], isSure: true });
});

test("`Promise.race` returns the first result, and the last call may still take effect", async () => {
  expect(await resultsOf(flows.continueAfterRace)).toEqual({
    found: [
      ["a", "c"],
      ["b", "c"],
    ],
    isSure: true,
  });
});

test("a failure can be caught, and `finally` blocks run", async () => {
  expect(await resultsOf(flows.catchAndCleanUp)).toEqual({ found: [["busy", "at last"]], isSure: true });
});

test.each<[how: string, code: Code, warnings: string[]]>([
  ["from a call", () => remote.fail(), ['client: main ends with the failure "busy", which it does not catch']],
  ["that it throws itself", flows.failAtOnce, []],
  ["after catching another", flows.replaceFailure, []],
])("reports the right warnings for a flow that ends with a failure %s", async (_, code, warnings) => {
  const result = await check({ name: "failing", parameters: {}, ...serviceOf(code), properties: [] });
  expect(result.warnings).toEqual(warnings);
});

test("`retrying` reruns code for the listed failure reasons", async () => {
  expect((await resultsOf(() => retrying(["busy"], () => remote.fail()))).found).toEqual([3]);
});

test("a call with a timeout either returns or fails, and timeouts stay within the budget", async () => {
  expect(await resultsOf(flows.retryAfterTimeout, { timeout: 1 })).toEqual({ found: ["a", "b"], isSure: true });
  expect(await resultsOf(flows.retryAfterTimeout, { timeout: 0 })).toEqual({ found: ["a"], isSure: true });
});

test("`sleep` can end at any point", async () => {
  expect(await resultsOf(flows.sleepDuringCall)).toEqual({ found: ["a"], isSure: true });
});

test("explores every reply of a nondeterministic handler", async () => {
  expect((await resultsOf(() => remote.toss())).found).toEqual(["heads", "tails"]);
});

test("a crash ends a flow, and its last request may or may not arrive", async () => {
  const said: string[] = [];
  const look = ({ nodes }: Seen) => {
    if (nodes.client[0]?.results.length === 1) said.push(nodes.server[0]?.said.join("") ?? "");
    return false;
  };
  const service = serviceOf(() => flows.sayBoth("a", "b"), { restart: 1 });
  await check({ name: "crash", parameters: {}, ...service, properties: [sometimes("looked at", look)] });
  expect([...new Set(said)].sort()).toEqual(["aab", "aabb", "ab"]);
});

test("a durable flow resumes after a crash and repeats only its last call", async () => {
  const said: string[] = [];
  const look = ({ nodes }: Seen) => {
    if (nodes.client[0]?.results.length === 1) said.push(nodes.server[0]?.said.join("") ?? "");
    return false;
  };
  const service = serviceOf(() => flows.sayBoth("a", "b"), { restart: 1 }, { durable: ["main"] });
  await check({ name: "durable", parameters: {}, ...service, properties: [sometimes("looked at", look)] });
  expect([...new Set(said)].sort()).toEqual(["aab", "ab", "abb"]);
});

test("a process can call another's flow and gets the reply when that flow ends", async () => {
  const middle = defineProcess({
    name: "middle",
    durable: [],
    flows: { both: (_, { word }: { word: string }) => flows.sayBoth(word, word) },
  });
  const found = async (faults: Faults) => {
    const results = new Set<string>();
    const nodes = { server: [server], client: [running(flows.callMiddle)], middle: [middle] };
    const look = sometimes<Seen>("looked at", (view) => {
      for (const result of view.nodes.client[0]?.results ?? []) results.add(String(result));
      return false;
    });
    const system = actorSystem({ nodes, network: bag({ noop: "leave" }), faults }) as Checkable<Seen>["system"];
    await check({ name: "nested", parameters: {}, system, properties: [look] });
    return [...results].sort();
  };
  expect(await found({})).toEqual(["aa"]);
  expect(await found({ restart: { times: 1, only: ["middle 0"] } })).toEqual(["aa", "connection lost"]);
});

test.each<[mistake: string, code: Code, sentence: RegExp]>([
  [
    "a flow that retains the memory of its process",
    flows.keepClosure,
    /client 0: main: result of `here`.ok.count is a function, which cannot be part of a state/,
  ],
  [
    "a flow that retains part of the memory of its process",
    flows.keepState,
    /client 0: main accesses the state of its process outside `here`/,
  ],
  [
    "a flow that leaks a value from `here` other than its result",
    flows.leakCount,
    /client 0: main is not deterministic: it behaves differently when replayed/,
  ],
  [
    "a call to a process that does not exist",
    () => at<typeof server>("sever 0").open(),
    /client 0 calls sever 0, which does not exist/,
  ],
  [
    "a call to a handler that does not exist",
    () => (remote as unknown as { close: typeof remote.open }).close(),
    /client 0 calls close of server 0, which has no such handler/,
  ],
])("reports %s in one sentence", async (_, code, sentence) => {
  const checked = async () => check({ name: "mistake", parameters: {}, ...serviceOf(code), properties: [] });
  await expect(checked()).rejects.toThrow(sentence);
});

function* sayAsGenerator() {
  yield remote.say({ word: "a" });
}

test.each<[place: string, main: () => unknown]>([
  ["a flow", sayAsGenerator],
  ["a callback", () => retrying([], sayAsGenerator as never).catch(() => "caught")],
  ["the operation of `within`", () => within(sayAsGenerator() as never)],
])("rejects a generator as %s, whose code would never run", async (_, main) => {
  const nodes = { server: [server], client: [defineProcess({ name: "client", once: { main: main as never } })] };
  const checked = async () => {
    const system = actorSystem({ nodes, network: bag({ noop: "leave" }) });
    return check({ name: "generator", parameters: {}, system, properties: [] });
  };
  await expect(checked()).rejects.toThrow("client 0: main uses a generator where a promise is needed");
});

test("an endless loop around a call reaches a reported bound", async () => {
  const { bounds, warnings } = await check({
    name: "endless",
    parameters: {},
    ...serviceOf(flows.callForever),
    properties: [],
  });
  expect(bounds).toContainEqual(expect.objectContaining({ name: "flow length", limit: 200, reached: true }));
  expect(warnings).toContainEqual(expect.stringContaining("client: main is cut off after 200 results"));
});

test("a function that loses a race keeps running", async () => {
  const goesOn = sometimes<Seen>("goes on", ({ nodes }) => nodes.server[0]?.failures === 1);
  const { verdict } = await check({
    name: "loser",
    parameters: {},
    ...serviceOf(flows.outliveRace),
    properties: [goesOn],
  });
  expect(verdict).toBe("held");
});

test("`connected` keeps the variables that its callback sets and the errors that it throws", async () => {
  expect((await resultsOf(flows.throwWhileConnected)).found).toEqual([["a", true]]);
});

test("a sender that retries delivers a webhook although its receiver crashes", async () => {
  const api = defineProcess({ name: "api", durable: [], flows: { webhook: () => remote.say({ word: "paid" }) } });
  const statusOf = async (reasons: string[]) => {
    const pay = () => retrying(reasons, () => at<typeof api>("api 0").webhook());
    const nodes = { server: [server], api: [api], provider: [defineProcess({ name: "provider", once: { pay } })] };
    const system = actorSystem({ nodes, network: bag({ noop: "leave" }), faults: { restart: 1 } });
    const paid = eventually<ReturnType<typeof system.state>>(
      "paid",
      (seen) => seen.nodes.server[0]?.said[0] === "paid",
    );
    return (await check({ name: "webhook", parameters: {}, system, properties: [paid] })).properties[0]?.status;
  };
  expect([await statusOf([]), await statusOf(["connection lost"])]).toEqual(["violated", "held"]);
});

test("operations can be nested", async () => {
  expect(await resultsOf(flows.nestOperations, { timeout: 0 })).toEqual({ found: [["a", "b"]], isSure: true });
});

test("rejects a failure caused by a value leaked from `here` instead of ending the flow", async () => {
  await expect(resultsOf(flows.failWithoutLeak)).rejects.toThrow(
    "is not deterministic: it behaves differently when replayed",
  );
});

test("a durable flow resumes with the reply from another flow", async () => {
  const relay = defineProcess({
    name: "relay",
    flows: { pass: (_scope, { word }: { word: string }) => remote.say({ word }) },
  });
  const client = running(() => at<typeof relay>("relay 0").pass({ word: "a" }), { durable: ["main"] });
  const nodes = { server: [server], relay: [relay], client: [client] };
  const system = actorSystem({ nodes, network: bag({ noop: "leave" }) }) as Checkable<Seen>["system"];
  const hasEnded = ({ nodes: seen }: Seen) => seen.client[0]?.results[0] === "a";
  const result = await check({ name: "relay", parameters: {}, system, properties: [eventually("ends", hasEnded)] });
  expect(result.properties).toMatchObject([{ status: "held" }]);
});

test("a process cannot use the field names reserved for its flows", () => {
  const initial = () => ({ lost: [] });
  const process = defineProcess({ name: "shop", initial, loops: { main: () => remote.open() } });
  expect(() => process.initial(0)).toThrow("the process shop cannot have a field lost");
});

test("a call returns an infinite number", async () => {
  expect(await resultsOf(flows.echoInfinity)).toEqual({ found: ["-Infinity"], isSure: true });
});
