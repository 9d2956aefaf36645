// The faults that `synod torture` injects, and that it detects servers that cannot tolerate them.
import { closeSync, fsyncSync, openSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { createServer, connect as dial } from "node:net";
import { join } from "node:path";
import { expect, test } from "vitest";
import { followJournals, type Torturable } from "../../src/host/index.ts";
import { Journal, textOf } from "../../src/host/journal.ts";
import { Random } from "../../src/simulate/random.ts";
import { losePower, recordSyncs } from "../../src/torture/disk.ts";
import { type Fault, faultsFrom } from "../../src/torture/faults.ts";
import { freePorts, linksAmong } from "../../src/torture/links.ts";
import { torture } from "../../src/torture/torture.ts";
import { bundled } from "../bundled.ts";
import { temporaryFolder } from "../folder.ts";
import raft from "./raft.ts";
import tickets from "./tickets.ts";

const folder = temporaryFolder("torture");
recordSyncs(folder, () => undefined);

function planOf(seed: number): Fault[] {
  return faultsFrom(seed, 3).flatMap((faults) => {
    const planned = faults[Symbol.iterator]();
    return Array.from({ length: 50 }, () => planned.next().value as Fault);
  });
}

test("a seed determines the plan, which includes every kind of fault", () => {
  expect(planOf(1)).toEqual(planOf(1));
  expect(planOf(2)).not.toEqual(planOf(1));
  const kinds = ["kill", "one-way partition", "partition", "pause", "power failure"];
  expect([...new Set(planOf(1).map(({ kind }) => kind))].sort()).toEqual(kinds);
  expect(planOf(1).every(({ servers }) => servers.length > 0)).toBe(true);
});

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

test("a power failure can undo a journal replacement if the directory is not synced", () => {
  const journal = join(folder, "journal.ndjson");
  const write = (path: string, text: string) => {
    writeFileSync(path, text);
    sync(path);
  };
  const left = (isSynced: boolean, seed: number) => {
    write(journal, "old");
    write(`${journal}.new`, "new");
    renameSync(`${journal}.new`, journal);
    if (isSynced) sync(folder);
    losePower(folder, new Random(seed));
    return readFileSync(journal, "utf8");
  };
  const seeds = Array.from({ length: 10 }, (_, seed) => seed);
  expect(new Set(seeds.map((seed) => left(false, seed)))).toEqual(new Set(["old", "new"]));
  expect(new Set(seeds.map((seed) => left(true, seed)))).toEqual(new Set(["new"]));
});

function sync(path: string): void {
  const file = openSync(path, "r");
  fsyncSync(file);
  closeSync(file);
}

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

const systems: Readonly<Record<string, Torturable>> = { raft, tickets };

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
  const journals = Array.from({ length: servers }, (_, self) => join(place, `${self}/journal.ndjson`));
  return { ...result, followed: () => followJournals(system, journals) };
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

// Server 0 is the first leader, at the latest after requests have waited for a second.
const kill: Fault = { kind: "kill", servers: [0], after: 2000, lasts: 1 };
/** After the outage, a leader must recover the chosen values from the votes. */
const outage: Fault = { ...kill, servers: [0, 1, 2] };
const silence: Fault = { kind: "one-way partition", servers: [0], after: 2000, lasts: 1400 };

test.runIf(process.env.SYNOD_FULL).each([
  ["none", "explained", [outage, silence]],
  ["votes-not-on-disk", "not explained", [outage, outage]],
  ["reports-nothing", "not explained", [outage, outage]],
  ["noop-over-a-vote", "not explained", [outage, outage]],
  ["epochs-without-owners", "not explained", [outage, outage, outage]],
] as const)("the journals of servers with the bug %s are %s", { timeout: LONG }, async (bug, verdict, faults) => {
  const { followed } = await tortured("tickets", bug, 3, 3, ...faults);
  expect(followed()).toMatchObject({ verdict });
});

// Another server must take over before the silence ends, which happens in more than half of the runs.
test.runIf(process.env.SYNOD_FULL)(
  "detects a server that votes in violation of its promise",
  { timeout: LONG },
  async () => {
    const verdicts: string[] = [];
    while (verdicts.length < 12 && !verdicts.includes("not explained"))
      verdicts.push((await tortured("tickets", "votes-not-guarded", 3, 3, silence)).followed().verdict);
    expect(verdicts).toContain("not explained");
  },
);

test.runIf(process.env.SYNOD_FULL)("Raft running on hosts conforms to its model", { timeout: LONG }, async () => {
  const { followed } = await tortured("raft", "none", 3, 3, kill, silence, outage);
  const { verdict, explained } = followed();
  expect(verdict).toBe("explained");
  expect(explained).toBeGreaterThan(100);
});
