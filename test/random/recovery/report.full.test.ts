// The report of a stall shows why it is stuck, on one screen.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { actorSystem, bag, check, defineNode, recovers, violation } from "synod";
import { assert, expect, test } from "vitest";
import { FILE_LAYOUT } from "../../../src/report/parts/layout.ts";
import { renderTrace } from "../../../src/report/parts/trace-text.ts";
import { IN_REPOSITORY, temporaryFolder } from "../../support/folder.ts";
import { modelOf } from "../../support/model-of.ts";
import { run } from "../../support/run-cli.ts";

type Writer = { writes: number };
const writer = defineNode<Writer, never>({
  name: "writer",
  initial: () => ({ writes: 0 }),
  on: {},
  actions: { write: { enabled: ({ writes }) => writes < 36, run: (self) => void self.writes++ } },
});

/** Returns the report of servers that are stuck in these states after 36 writes, without its line breaks. */
async function reportOf(states: readonly object[], verbose = false): Promise<string> {
  const server = states.map((state) => defineNode<object, never>({ name: "server", initial: () => state, on: {} }));
  const system = actorSystem({ nodes: { writer: [writer], server }, network: bag({ noop: "leave" }) });
  const goal = ({ nodes }: ReturnType<typeof system.state>) => nodes.writer.every(({ writes }) => writes < 36);
  const property = recovers("progress", goal, { missing: () => violation("writer 0 waits") });
  const { counterexample } = (await check(modelOf(system, property))).properties[0] ?? {};
  assert(counterexample);
  const text = renderTrace(
    { ...counterexample, mark: "✗", model: "", ending: "" },
    { ...FILE_LAYOUT, width: 80, verbose },
  );
  const lines = text.split("\n");
  if (!verbose) expect(lines.length).toBeLessThanOrEqual(40);
  expect(lines.filter(({ length }) => length > 80)).toEqual([]);
  return text.replaceAll(/\s+/g, " ");
}

const numbers = [...Array(90).keys()];
const log = numbers.map((at) => ({ term: 1, command: `set ${at}` }));
const holed = new Map([...log.entries()].toSpliced(40, 1));
const sessions = (odd: number) =>
  new Map(numbers.map((at) => [`writer ${at}`, { last: at === odd ? 7 : 1, log: log.slice(0, 4) }]));

test.each([
  ["the end of a log", log, log.with(89, { term: 2, command: "x" }), "89: (term 1", "data[89] (term 2, command x)"],
  ["the length of a log", log, log.slice(0, 50), "50: (term 1", "data has only the first 50 of 90"],
  ["a missing entry", new Map(log.entries()), holed, "40: (term 1", "no data[40]"],
  ["a nested field", sessions(-1), sessions(45), "writer 45: (last 1", "data[writer 45].last 7"],
  ["a member", new Set(numbers), new Set(numbers.toSpliced(20, 1)), " 20,", "data lacks 20"],
  ["the end of a string", `${numbers} good`, `${numbers} bad`, "89 good", "89 bad"],
])("shows both sides of a difference in %s", async (_, usual, odd, ofUsual, ofOdd) => {
  const report = await reportOf([usual, usual, odd, usual, usual].map((data) => ({ same: log, data })));
  const [first, second] = report.split("server 2: like server 0, but");
  expect(first).toContain("server 0, server 1, server 3, server 4: data");
  expect(first).toContain(ofUsual);
  expect(second).toContain(ofOdd);
});

test("shows a hole that all nodes share, and the entry of the node that waits", async () => {
  const report = await reportOf([{ holed, sessions: sessions(0) }]);
  expect(report).toContain("set 39), 41: ");
  expect(report).toContain("writer 0: (last 7, log [(term 1, command set 0), ");
});

test("folds repeated steps, and hides no node", async () => {
  const report = await reportOf(numbers.slice(0, 15).map((term) => ({ term })));
  expect(report).toContain("writes: 0 → 1 … 34 more steps like step 1 36 writer 0 write writes: 35 → 36");
  for (const at of numbers.slice(0, 15)) expect(report).toContain(`server ${at}: term ${at}`);
});

test("omits nothing if it is verbose", async () => {
  expect(await reportOf([{ log }], true)).not.toContain("…");
});

const folder = temporaryFolder("undecided", IN_REPOSITORY);

test.each(["replay", "explain"])("%s shows an undecided run", async (command) => {
  writeFileSync(
    join(folder, "retries.ts"),
    `import { defineModel, recovers } from "synod";
    import { isDone, service } from "../../test/random/recovery/clusters.ts";
    const build = () => ({ system: service({ resends: "on a timer", attempts: 0 }), properties: [recovers("done", isDone)] });
    export default defineModel({ name: "retries", about: "bounded retries", build });`,
  );
  const [, printed = ""] = /synod replay (.*)/.exec((await run(folder, ["check", "retries.ts"])).stdout) ?? [];
  const { code, stdout } = await run(folder, [command, ...printed.split(" ")]);
  expect(stdout).toMatch(/^\? done .* undecided after.* is lost/s);
  expect(code).toBe(3);
});

test.each([
  ["goes round in circles", 4, false],
  ["keeps reaching new states", 10_000, true],
])("`within` is suggested only if it can help a cluster that %s", async (_, length, isSuggested) => {
  const node = defineNode<{ turn: number; isDone: boolean }, never>({
    name: "node",
    initial: () => ({ turn: 0, isDone: false }),
    on: {},
    timers: {
      tick: { after: 10, run: (self) => void Object.assign(self, { turn: (self.turn + 1) % length }) },
      // It always comes at the wrong moment. Another order of the timers would recover, so no search proves it stuck.
      finish: { after: 40, run: (self) => void Object.assign(self, { isDone: self.turn % 4 === 2 }) },
    },
  });
  const system = actorSystem({ nodes: { node: [node] }, network: bag({ noop: "leave" }), faults: { timeout: 0 } });
  const done = recovers<ReturnType<typeof system.state>>("done", ({ nodes }) => nodes.node[0]?.isDone === true);
  const { message } = (await check(modelOf(system, done))).properties[0]?.counterexample?.evidence ?? {};
  expect(message).toContain("change only `turn`");
  expect(message?.includes("raise `within`")).toBe(isSuggested);
});

type Batcher = { isQueued: boolean; term: number; isDone: boolean };

/** Each election empties the queue. A resent request refills it until the next one. */
async function messageWith(flush: object) {
  const node = defineNode<Batcher, never>({
    name: "node",
    initial: () => ({ isQueued: false, term: 0, isDone: false }),
    on: {},
    timers: {
      elect: { after: 10, run: (self) => void Object.assign(self, { term: self.term + 1, isQueued: false }) },
      resend: { after: 10, run: (self) => void Object.assign(self, { isQueued: true }) },
      longest: { after: 100, run: () => {} },
      flush: {
        enabled: ({ isQueued }) => isQueued,
        run: (self) => void Object.assign(self, { isDone: true }),
        ...flush,
      },
    },
  });
  const system = actorSystem({ nodes: { node: [node] }, network: bag({ noop: "leave" }), faults: { timeout: 0 } });
  const done = recovers<ReturnType<typeof system.state>>("done", ({ nodes }) => nodes.node[0]?.isDone === true);
  return (await check(modelOf(system, done))).properties[0]?.counterexample?.evidence?.message;
}

test("`after` is suggested for a timer that is always disabled too early, and then helps", async () => {
  expect(await messageWith({})).toMatch(/would recover if `flush` fired sooner.*give each timer an `after`/);
  expect(await messageWith({ after: 1 })).toBeUndefined();
});

test.each([
  ["has a duration", { after: 50 }],
  ["would not help", { run: () => {} }],
])("`after` is not suggested for a timer that %s", async (_, flush) => {
  expect(await messageWith(flush)).toMatch(/^no recovery(?!.*`after`)/);
});
