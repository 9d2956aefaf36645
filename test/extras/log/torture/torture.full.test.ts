// Torture runs of real servers, and the faults that need real timers.
import { readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer, connect as dial } from "node:net";
import { join } from "node:path";
import { expect, test } from "vitest";
import { followJournals, type Torturable } from "../../../../extras/log/host/index.ts";
import { Journal, textOf } from "../../../../extras/log/host/journal.ts";
import { losePower, recordSyncs } from "../../../../extras/log/torture/disk.ts";
import type { Fault } from "../../../../extras/log/torture/faults.ts";
import { freePorts, linksAmong } from "../../../../extras/log/torture/links.ts";
import { journalsAtLoss, journalsIn, lossFolder } from "../../../../extras/log/torture/lost-journals.ts";
import { torture } from "../../../../extras/log/torture/torture.ts";
import { Random } from "../../../../src/random/walk/random.ts";
import { bundled } from "../../../support/bundled.ts";
import { temporaryFolder } from "../../../support/folder.ts";
import ballasted from "./ballasted.ts";
import raft from "./raft.ts";
import tickets from "./tickets.ts";

const folder = temporaryFolder("torture");
recordSyncs(folder, () => undefined);

test("a power failure keeps synced data and parts of the unsynced data", async () => {
  const left = new Set<number>();
  const path = join(folder, "journal.ndjson");
  for (let seed = 0; seed < 20; seed++) {
    rmSync(path, { force: true });
    const journal = new Journal(path);
    expect([...journal.read()]).toEqual([]);
    journal.open();
    journal.append([textOf({ n: 1 })]);
    await new Promise((resolve) => journal.sync(resolve));
    journal.append(Array.from({ length: 100 }, (_, at) => textOf({ n: at + 2 })));
    losePower(folder, new Random(seed));
    const later = new Journal(path);
    const lines = [...later.read()];
    expect(lines).toEqual(lines.map((_, at) => ({ n: at + 1 })));
    expect(lines.length).toBeGreaterThan(0);
    left.add(lines.length);
    // Writing resumes at the gap.
    later.open();
    later.append([textOf({ n: lines.length + 1 })]);
    later.close();
    expect([...new Journal(path).read()].length).toBe(lines.length + 1);
  }
  expect(left.size).toBeGreaterThan(10);
});

test("a server behind a one-way partition receives messages, but its own are delayed", async () => {
  const ports = await freePorts(2);
  const links = await linksAmong(ports);
  const heard: string[] = [];
  const servers = ports.map((port, self) =>
    createServer((socket) => socket.on("data", (text) => heard.push(`${self} hears ${text}`))).listen(
      port,
      "127.0.0.1",
    ),
  );
  const callers = [0, 1].map((self) => {
    const [, port] = (links.endpointsFor(self)[1 - self] as string).split(":");
    return dial(Number(port), "127.0.0.1");
  });
  const until = async (count: number) => {
    while (heard.length < count) await new Promise((resolve) => setTimeout(resolve, 5));
  };
  const say = (text: string) => callers.forEach((caller) => void caller.write(text));
  say("one");
  await until(2);
  const heal = links.part([0], true);
  say("two");
  await until(3);
  await new Promise((resolve) => setTimeout(resolve, 50));
  expect(heard.slice(2)).toEqual(["0 hears two"]);
  heal();
  await until(4);
  expect(heard.slice(2)).toEqual(["0 hears two", "1 hears two"]);
  for (const caller of callers) caller.destroy();
  links.close();
  for (const server of servers) server.close();
});

test("a cut link separates two servers only from each other", async () => {
  const ports = await freePorts(3);
  const links = await linksAmong(ports);
  const heard: string[] = [];
  const servers = ports.map((port) =>
    createServer((socket) => socket.on("data", (text) => heard.push(`${text}`))).listen(port, "127.0.0.1"),
  );
  const heal = links.cut([2, 0]);
  for (const pair of ["01", "02", "10", "12", "20", "21"]) {
    const [, port] = (links.endpointsFor(Number(pair[0]))[Number(pair[1])] as string).split(":");
    dial(Number(port), "127.0.0.1")
      .on("error", () => undefined)
      .write(pair);
  }
  await expect.poll(() => heard.length).toBeGreaterThanOrEqual(4);
  await new Promise((resolve) => setTimeout(resolve, 50));
  expect(heard.toSorted()).toEqual(["01", "10", "12", "21"]);
  heal();
  links.close();
  for (const server of servers) server.close();
});

const systems: Readonly<Record<string, Torturable>> = { ballasted, raft, tickets };

/** Tortures a file's servers, optionally with a seeded bug, until a few seconds after the last fault. */
async function tortured(name: string, bug: string, servers: number, rest: number, ...faults: readonly Fault[]) {
  process.env.SYNOD_BUG = bug;
  const place = join(folder, `${name}-${bug}`);
  rmSync(place, { recursive: true, force: true });
  const system = systems[name] as Torturable;
  const file = await bundled(new URL(`./${name}.ts`, import.meta.url), folder);
  const over = new AbortController();
  function* plan() {
    yield* faults;
    setTimeout(() => over.abort(), 1000 * rest);
  }
  const result = await torture(system, {
    file,
    folder: place,
    servers,
    clients: 2,
    seed: 1,
    time: 60,
    signal: over.signal,
    faults: [plan()],
  });
  expect(result.faults).toEqual(faults);
  return {
    ...result,
    place,
    followed: (within = place) => followJournals(system, journalsIn(within, servers), { replayTime: 0 }),
  };
}

const LONG = 300_000;

// The loss is detectable only if a later line survives it, and the length of the journal depends on real processes.
test("a power failure exposes a server that sends before syncing", { timeout: LONG }, async () => {
  const fault: Fault = { kind: "power failure", servers: [0], after: 2000, lasts: 1 };
  let failure: string | undefined;
  for (let attempt = 0; attempt < 12 && failure === undefined; attempt++)
    ({ failure } = await tortured("tickets", "sends-before-sync", 3, 1, fault));
  expect(failure).toMatch(/^server 0 failed: line \d+ of .*journal.ndjson is damaged/);
});

const loss = (kind: Fault["kind"], server: number, after = 0): Fault => ({ kind, servers: [server], after, lasts: 1 });

test("lost journals are validated", { timeout: LONG }, async () => {
  const losers = [1, 2, 1];
  const faults = losers.map((server) => loss("lost folder", server, 300));
  const { failure, used, place, followed } = await tortured("tickets", "none", 3, 0, ...faults);
  expect(failure).toBeUndefined();
  expect(used).toMatchObject({ verdict: "holds", unanswered: 0 });
  expect(followed().verdict).toBe("explained");
  for (const at of losers.keys()) {
    expect(journalsAtLoss(place, 3, losers, at)).toBeGreaterThan(0);
    expect(followed(lossFolder(place, at)).verdict).toBe("explained");
  }
  // Without one of its steps, a lost journal is rejected.
  const [, lost = ""] = journalsIn(lossFolder(place, 2), 3);
  const lines = readFileSync(lost, "utf8").split("\n");
  const step = lines.findIndex((line) => line.includes('"kind":"deliver"'));
  writeFileSync(lost, lines.toSpliced(step, 1).join("\n"));
  expect(followed(lossFolder(place, 2)).verdict).toBe("not explained");
});

test("with ballast, a large snapshot is sent", { timeout: LONG }, async () => {
  // The second loss waits until server 1 has recovered.
  const after = (milliseconds: number) =>
    tortured("ballasted", "none", 3, 0, loss("lost folder", 1, milliseconds), loss("lost folder", 2));
  let result = await after(2000);
  // The first snapshot is taken after 100 slots, which takes longer on a busy machine.
  if ((result.used?.requests ?? 0) < 300) result = await after(20_000);
  const { failure, used, place, followed } = result;
  expect(failure).toBeUndefined();
  expect(used).toMatchObject({ verdict: "holds", unanswered: 0 });
  expect(followed().verdict).toBe("explained");
  const [, replaced = ""] = journalsIn(place, 3);
  const lines = readFileSync(replaced, "utf8").split("\n");
  expect(lines.some((line) => line.includes('"kind":"deliver"') && line.length > 1_000_000)).toBe(true);
});

test("a server that starts with a damaged folder is a violation", { timeout: LONG }, async () => {
  const { failure } = await tortured("tickets", "starts-over", 3, 0, loss("zeroed tail", 1, 300));
  expect(failure).toBe("server 1 started despite a zeroed tail");
});

test("a server refuses a damaged folder, and rejoins with an empty one", { timeout: LONG }, async () => {
  const faults = [loss("truncated journal", 1, 1000), loss("zeroed tail", 0)];
  const { failure, used, followed } = await tortured("tickets", "none", 3, 0, ...faults);
  expect(failure).toBeUndefined();
  expect(used).toMatchObject({ verdict: "holds", unanswered: 0 });
  expect(followed().verdict).toBe("explained");
});

// Server 0 is the first leader, at the latest after requests have waited for a second.
const kill: Fault = { kind: "kill", servers: [0], after: 2000, lasts: 1 };
/** After the outage, a leader must recover the chosen values from the votes. */
const outage: Fault = { ...kill, servers: [0, 1, 2] };
const silence: Fault = { kind: "one-way partition", servers: [0], after: 2000, lasts: 1400 };

test.each([
  ["none", "explained", [outage, silence]],
  ["votes-not-on-disk", "not explained", [outage, outage]],
  ["reports-nothing", "not explained", [outage, outage]],
  ["noop-over-a-vote", "not explained", [outage, outage]],
] as const)("the journals of servers with the bug %s are %s", { timeout: LONG }, async (bug, verdict, faults) => {
  const { followed } = await tortured("tickets", bug, 3, 3, ...faults);
  expect(followed()).toMatchObject({ verdict });
});

// These bugs do not change every run of real processes, and a run that they leave unchanged is rightly explained.
test.each([
  // Another server must take over before the silence ends, which happens in more than half of the runs.
  ["votes in violation of its promise", "votes-not-guarded", [silence]],
  // An election must be started by a server that does not own the next epoch.
  ["uses another server's epoch", "epochs-without-owners", [outage, outage, outage]],
] as const)("detects a server that %s", { timeout: LONG }, async (_, bug, faults) => {
  const verdicts: string[] = [];
  while (verdicts.length < 12 && !verdicts.includes("not explained"))
    verdicts.push((await tortured("tickets", bug, 3, 3, ...faults)).followed().verdict);
  expect(verdicts).toContain("not explained");
});

test("Raft running on hosts conforms to its model", { timeout: LONG }, async () => {
  const { followed } = await tortured("raft", "none", 3, 3, kill, silence, outage);
  const { verdict, explained } = followed();
  expect(verdict).toBe("explained");
  expect(explained).toBeGreaterThan(100);
});
