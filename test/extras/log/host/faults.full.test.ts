// How a node handles bad messages, full disks and operator errors.
import { type ChildProcess, spawn } from "node:child_process";
import { existsSync, readFileSync, statSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import type { Address } from "synod";
import { defineProcess, sleep } from "synod/services";
import { afterEach, expect, test } from "vitest";
import { Caller, followJournals, type HostOptions, host, type Letter } from "../../../../extras/log/host/index.ts";
import { bundled } from "../../../support/bundled.ts";
import { temporaryFolder } from "../../../support/folder.ts";
import { freeEndpoints } from "../../../support/ports.ts";
import { counter, type Message } from "./counter.ts";

const folder = temporaryFolder("faults");
const open = new Set<{ close(): unknown }>();
afterEach(async () => {
  for (const each of open) await each.close();
  open.clear();
});

const self: Address = "counter 0";
const journalOf = (options: HostOptions) => join(options.folder, "journal.ndjson");

async function optionsFor(name: string): Promise<HostOptions> {
  const [endpoint = ""] = await freeEndpoints(1);
  return { self, endpoints: { [self]: endpoint }, folder: join(folder, name), isFirstStart: true };
}

function started(options: HostOptions) {
  const running = host(counter, options);
  open.add(running);
  return running;
}

/** Connects to a listening node, sends it messages, and collects the totals in its replies. */
async function callerOf(options: HostOptions) {
  const totals: number[] = [];
  const receive = ({ message }: Letter) => totals.push((message as Message & { total: number }).total);
  const caller = new Caller({ endpoints: options.endpoints }, receive);
  open.add(caller);
  await until(() => existsSync(journalOf(options)));
  const send = (message: Message, from: Address = "user 0") => caller.send({ from, to: self, message, sentIn: 0 });
  return { send, totals };
}

const until = async (isTrue: () => boolean) => {
  while (!isTrue()) await new Promise((resolve) => setTimeout(resolve, 5));
};

const program = await bundled(new URL("./counter.ts", import.meta.url), folder);

/** Runs the node in a process with a file size limit, in blocks. With `closes`, it handles failures itself. */
function processOf(
  options: HostOptions,
  blocks = "unlimited",
  ...more: "closes"[]
): { child: ChildProcess; output: () => string } {
  const command = `ulimit -f ${blocks}; exec "$@"`;
  const child = spawn("sh", ["-c", command, "sh", process.execPath, program, JSON.stringify(options), ...more]);
  let output = "";
  child.stderr.on("data", (text) => {
    output += text;
  });
  open.add({ close: () => child.kill("SIGKILL") });
  return { child, output: () => output };
}

test.each([false, true])("drops a message that the node cannot handle and delivers the others", async (inPlace) => {
  const options = { ...(await optionsFor(`messages-${inPlace}`)), inPlace };
  const running = started(options);
  const warnings: string[] = [];
  const warned = ({ message }: Error) => warnings.push(message);
  process.on("warning", warned);
  const { send, totals } = await callerOf(options);
  const raw = connect(Number(options.endpoints[self]?.split(":")[1]), "127.0.0.1");
  raw.write('synod 1 1\nno JSON\n{}\n{"from":"__proto__","to":"counter 0","message":{"type":"add","amount":100}}\n');
  for (const type of ["fail", "constructor", "toString", "unknown"]) send({ type } as Message);
  send({ type: "add", amount: 10 }, "counter 7");
  send({ type: "add", amount: 1 });
  await until(() => totals.length > 0 && warnings.length > 0);
  process.off("warning", warned);
  raw.destroy();
  expect(warnings).toEqual(["counter 0: fail from user 0 threw: it cannot be handled"]);
  expect(totals).toEqual([1]);
  expect(running.state).toEqual({ total: 1, tasks: 0 });
});

test("delivers a large message", async () => {
  const options = await optionsFor("long");
  started(options);
  const { send, totals } = await callerOf(options);
  send({ type: "add", amount: 1, text: "long ".repeat(3_500_000) });
  await until(() => totals.length > 0);
  expect(totals).toEqual([1]);
});

test("ignores a node that comes back with a replaced disk's old state, but not one that starts fresh", async () => {
  const options = await optionsFor("renewed");
  const [endpoint = ""] = await freeEndpoints(1);
  const lines: string[] = [];
  const endpoints = { ...options.endpoints, "user 0": endpoint };
  const running = started({ ...options, endpoints, log: (line) => void lines.push(line) });
  const caller = new Caller({ endpoints: options.endpoints }, () => undefined);
  open.add(caller);
  const message: Message = { type: "add", amount: 1 };
  const add = (sentIn: number) => caller.send({ from: "user 0", to: self, message, sentIn });
  for (const sentIn of [5e6, 1]) add(sentIn);
  await until(() => (running.state as { total: number }).total === 2);
  for (const sentIn of [1000 * Date.now(), 2]) add(sentIn);
  await until(() => lines.some((line) => line.includes("ignores user 0")));
  expect(running.state).toMatchObject({ total: 3 });
});

test("repeats an action while it is enabled and keeps the journal short", async () => {
  const options = { ...(await optionsFor("actions")), compactAfter: 10_000 };
  const running = started(options);
  const { send } = await callerOf(options);
  const tasks = 2000;
  send({ type: "work", tasks });
  let longest = 0;
  await until(() => {
    longest = Math.max(longest, running.metrics().journalBytes as number);
    return (running.state as { total: number }).total === tasks;
  });
  expect(longest).toBeLessThan(100_000);
  await running.close();
  expect(started(options).state).toEqual({ total: tasks, tasks: 0 });
});

test("a guard that returns undefined counts as false, as in a model", async () => {
  const options = await optionsFor("guard");
  const step = { enabled: () => undefined as never, run: (self: { total: number }) => void self.total++ };
  const running = host({ ...counter, actions: { step } }, options);
  await running.close();
  expect(running.state).toEqual({ total: 0, tasks: 0 });
});

test("a second instance of a node exits without touching the journal", async () => {
  const options = await optionsFor("twice");
  started(options);
  await until(() => existsSync(journalOf(options)) && statSync(journalOf(options)).size > 0);
  const journal = readFileSync(journalOf(options), "utf8");
  const [endpoint = ""] = await freeEndpoints(1);
  const others = [
    processOf({ ...options, folder: join(folder, "another") }),
    processOf({ ...options, endpoints: { [self]: endpoint } }),
  ];
  for (const code of await Promise.all(others.map(({ child }) => new Promise((end) => child.once("exit", end)))))
    expect(code).not.toBe(0);
  // Nothing handles `ready` in that program, so Node reports the rejection and exits.
  expect(others[0]?.output()).toMatch(/SynodError: counter 0 cannot listen on .*: listen EADDRINUSE.*SYN032/s);
  expect(others[1]?.output()).toContain(`SynodError: another process uses the folder ${options.folder}`);
  expect(readFileSync(journalOf(options), "utf8")).toBe(journal);
});

test("a node with a full disk sends nothing that it has not persisted", async () => {
  const options = await optionsFor("full");
  const { child, output } = processOf(options, "2000", "closes");
  const { send, totals } = await callerOf(options);
  for (let sent = 1; child.exitCode === null; sent++) {
    send({ type: "add", amount: 1, text: "text".repeat(30_000) });
    await until(() => totals.length === sent || child.exitCode !== null);
  }
  expect(totals.length).toBeGreaterThan(1);
  expect(output()).toContain(`SynodError: cannot write to the folder ${options.folder}: EFBIG`);
  expect(started(options).state).toMatchObject({ total: totals.length });
});

test("a node refuses to start without an endpoint or with another node's journal", async () => {
  const options = await optionsFor("mistakes");
  expect(() => host(counter, { ...options, self: "counter 1" })).toThrow("counter 1 has no endpoint");
  await started(options).close();
  const endpoints = { "counter 1": options.endpoints[self] as string };
  expect(() => host(counter, { ...options, self: "counter 1", endpoints })).toThrow("belongs to counter 0, not to");
});

test("rejects a process with sequential code", async () => {
  const options = await optionsFor("flows");
  const flows = defineProcess({ name: "counter", loops: { wait: sleep } });
  expect(() => host(flows, options)).toThrow("counter 0 has `sequential` code, which only a model checker can run");
});

test("a restart that changes nothing is not an error", async () => {
  const options = await optionsFor("idle");
  const busy = { ...counter, initial: () => ({ total: 0, tasks: 1 }), durable: ["total", "tasks"] as const };
  for (let round = 0; round < 3; round++) await host(busy, options).close();
  const log = { name: "counter", nodeOf: () => busy };
  // Every shutdown writes the state, and happens before any task has had time to run.
  expect(followJournals(log, [journalOf(options)])).toMatchObject({ verdict: "explained", explained: 3 + 3 });
});
