// Runs a model's nodes as real processes, kills them, and checks that their behaviour is a run of the model.
import { type ChildProcess, spawn } from "node:child_process";
import { existsSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { crc32 } from "node:zlib";
import { type Address, defineNode } from "synod";
import { afterAll, expect, test } from "vitest";
import { Caller, followJournals, host, toJson } from "../../../../extras/log/host/index.ts";
import { bundled } from "../../../support/bundled.ts";
import { temporaryFolder } from "../../../support/folder.ts";
import { freeEndpoints } from "../../../support/ports.ts";
import { nodes, REQUESTS } from "./replicated.ts";

const folder = temporaryFolder("host");
const children = new Set<ChildProcess>();
afterAll(() => {
  for (const each of children) each.kill("SIGKILL");
});

const folderOf = (address: Address) => join(folder, address.replace(" ", "-"));
const journalOf = (address: Address) => join(folderOf(address), "journal.ndjson");

const pause = (milliseconds: number) => new Promise((resolve) => setTimeout(resolve, milliseconds));

test("three servers and two clients conform to the model while servers are killed", async () => {
  const addresses: Address[] = ["server 0", "server 1", "server 2", "client 0", "client 1"];
  const found = await freeEndpoints(addresses.length);
  const endpoints = Object.fromEntries(addresses.map((address, at) => [address, found[at]]));
  const member = await bundled(new URL("./member.ts", import.meta.url), folder);
  const start = (self: Address, isFirstStart: boolean) => {
    const options = { self, endpoints, folder: folderOf(self), isFirstStart, requests: REQUESTS };
    const child = spawn(process.execPath, [member, JSON.stringify(options)], { stdio: ["ignore", "pipe", "inherit"] });
    children.add(child);
    return child;
  };
  const servers = addresses.slice(0, 3).map((address) => start(address, true));
  const clients = addresses.slice(3).map((address) => start(address, true));
  const answered = Promise.all(clients.map((child) => new Promise((resolve) => child.stdout?.once("data", resolve))));
  // Wait for the first start, so that no server is killed before it has run.
  for (const address of addresses.slice(0, 3))
    while (!existsSync(journalOf(address)) || statSync(journalOf(address)).size === 0) await pause(20);
  let restarts = 0;
  let isOver = false;
  const killing = (async () => {
    for (const victim of [1, 0, 2, 0]) {
      await pause(1200);
      if (isOver) return;
      servers[victim]?.kill("SIGKILL");
      servers[victim] = start(addresses[victim] as Address, false);
      restarts++;
    }
  })();
  await answered;
  isOver = true;
  await killing;
  for (const child of [...clients, ...servers]) child.kill("SIGTERM");
  await Promise.all([...clients, ...servers].map((child) => new Promise((resolve) => child.once("exit", resolve))));
  const nodeOf = (self: Address) => (self.startsWith("server") ? nodes.server : nodes.client);
  const result = followJournals({ name: "replicated-log", nodeOf }, addresses.map(journalOf));
  expect(result.unexplained).toBeUndefined();
  expect(result.explained).toBeGreaterThan(2 * REQUESTS * 5 + restarts);
});

test("compacts a large journal into a snapshot, which a later version can start from", async () => {
  const self: Address = "server 0";
  const [endpoint = ""] = await freeEndpoints(1);
  const options = { self, endpoints: { [self]: endpoint }, folder: join(folder, "grown"), compactAfter: 1 };
  const first = host(nodes.server, { ...options, isFirstStart: true });
  await first.close();
  expect(first.state).toMatchObject({ promised: 0, leadership: { phase: "preparing" } });
  const journal = readFileSync(join(options.folder, "journal.ndjson"), "utf8");
  expect(journal).not.toContain("start");
  const changed = { ...nodes.server, start: () => undefined };
  const later = host(changed, options);
  expect(later.state).toMatchObject({ promised: 0, leadership: null });
  await later.close();
});

test("rejects a journal from a newer version, and reports the journal size in the metrics", async () => {
  const self: Address = "server 0";
  const [endpoint = ""] = await freeEndpoints(1);
  const lines: string[] = [];
  const log = (line: string) => lines.push(line);
  const options = { self, endpoints: { [self]: endpoint }, folder: join(folder, "later"), log };
  const first = host(nodes.server, { ...options, isFirstStart: true });
  await first.close();
  const path = join(options.folder, "journal.ndjson");
  const journal = readFileSync(path, "utf8");
  expect(first.metrics()).toMatchObject({ journalBytes: journal.length, connections: 0 });
  expect(lines).toEqual(["server 0 starts for the first time", "server 0 has stopped"]);
  const later = toJson({ n: 9, node: self, state: {}, version: 99 });
  writeFileSync(path, `${journal}{"sum":${crc32(later)},${later.slice(1)}\n`);
  expect(() => host(nodes.server, options)).toThrow("has a newer format version (99)");
});

test("rejects a journal that is corrupt or belongs to another application", async () => {
  const self: Address = "server 0";
  const [one, other, third] = await freeEndpoints(3);
  const endpoints = { "server 0": one, "server 1": other, "server 2": third } as Record<Address, string>;
  const options = { self, endpoints, folder: join(folder, "alone") };
  const path = join(options.folder, "journal.ndjson");
  expect(() => host(nodes.server, options)).toThrow("there is no journal of server 0");
  await host(nodes.server, { ...options, isFirstStart: true }).close();
  const whole = readFileSync(path, "utf8");
  writeFileSync(path, whole + whole.slice(0, 20));
  await host(nodes.server, options).close();
  expect(readFileSync(path, "utf8")).toContain(whole);
  const changed = { ...nodes.server, start: () => undefined };
  const [start = ""] = whole.split("\n");
  writeFileSync(path, `${start}\n`);
  expect(() => host(changed, options)).toThrow("event 1 in the journal of server 0 has a different result now");
  writeFileSync(path, readFileSync(path, "utf8").replace("start", "strat"));
  expect(() => host(nodes.server, options)).toThrow("line 1 of");
});

test("a heartbeat stops a timer even if it does not change the state", async () => {
  const self: Address = "follower 0";
  const [endpoint = ""] = await freeEndpoints(1);
  const follower = defineNode<{ elections: number }, { readonly type: "request" | "heartbeat" }>({
    name: "follower",
    initial: () => ({ elections: 0 }),
    on: { heartbeat: () => undefined, request: () => undefined },
    timers: { election: { run: (state) => void state.elections++ } },
  });
  const timers = { election: { after: 50, from: ["request"], until: ["heartbeat"] } };
  const endpoints = { [self]: endpoint };
  const running = host(follower, { self, endpoints, folder: join(folder, "follower"), isFirstStart: true, timers });
  const caller = new Caller({ endpoints }, () => undefined);
  const elections = () => (running.state as { elections: number }).elections;
  const hear = (type: string) => caller.send({ from: "user 0", to: self, message: { type }, sentIn: 0 });
  await pause(50);
  for (const type of ["request", "heartbeat"]) hear(type);
  await pause(200);
  expect(elections()).toBe(0);
  hear("request");
  while (elections() === 0) await pause(10);
  caller.close();
  await running.close();
});
