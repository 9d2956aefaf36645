// The times of a run: how reports show them, and how they are saved and verified.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Ajv2020 } from "ajv/dist/2020.js";
import { beforeAll, describe, expect, test } from "vitest";
import { StatusLine } from "../../../src/commands/shared/cli/status-line.ts";
import { temporaryFolder } from "../../support/folder.ts";
import { run } from "../../support/run-cli.ts";

const folder = temporaryFolder("times");
const FILE = join(import.meta.dirname, "fixtures/faults.ts");
const LEASE = `${FILE}/paused-lease`;
const TRACE = "reports/traces/paused-lease.no-stale-use.json";

const synod = (...args: string[]) => run(folder, args, { env: { COLUMNS: "80" } });
const read = (path: string) => readFileSync(join(folder, path), "utf8");
const timesIn = ({ steps }: { steps: { at?: number }[] }) => steps.map(({ at }) => at);
const flat = (text: string) => text.replaceAll(/\s+/g, " ");

const schema = JSON.parse(readFileSync(join(import.meta.dirname, "../../../schemas/report.schema.json"), "utf8"));
const validate = new Ajv2020({ strict: true, allowUnionTypes: true, allErrors: true }).compile(schema);

async function documentOf(...args: string[]) {
  const document = JSON.parse((await synod(...args, "--reporter", "json")).stdout);
  expect(validate(structuredClone(document)) || validate.errors).toBe(true);
  return document;
}

let report: string;
let saved: { steps: object[] };

beforeAll(async () => {
  report = (await synod("check", `${LEASE}/`)).stdout;
  saved = JSON.parse(read(TRACE));
});

/** Writes the saved trace with other times, and returns its path. */
function withTimes(...times: readonly unknown[]): string {
  const steps = saved.steps.map((step, index) => ({ ...step, at: times[index] }));
  writeFileSync(join(folder, "edited.json"), JSON.stringify({ ...saved, steps }));
  return "edited.json";
}

describe("a counterexample", () => {
  test("shows the time of each step, and the number of zones", () => {
    expect(report).toContain(`
   1  t=0     holder 0            pauses
   2  t=89.1  holder 0            lease is overdue
   3  t=99    rival 0             takeover      holds: false → true; …
   4  t=99    holder 0            resumes
   5  t=99    rival 0 → holder 0  use           hasUsed: false → true
`);
    expect(report).toMatch(/\d+ states \(\d+ zones\) in /);
  });

  test("is saved with its times", () => {
    expect(timesIn(saved)).toEqual([0, 89.1, 99, 99, 99]);
  });

  test("has times for all stages of a staged search", async () => {
    const { models } = await documentOf("check", `${LEASE}/staged`, "--set", "pauses=0", "--set", "lease=110");
    expect(timesIn(JSON.parse(read(models[0].properties[0].trace)))).toEqual([0, 99, 99]);
    expect(models[0].zones).toBeGreaterThanOrEqual(models[0].distinct);
  });

  test("gives a timer that throws the time at which it is due", async () => {
    const { text } = await synod("check", `${LEASE}/`, "--set", "throws=true");
    expect(text).toMatch(/t=99 +rival 0 +takeover +throws: no takeover/);
    const path = "reports/traces/paused-lease.nothing-throws.json";
    expect(timesIn(JSON.parse(read(path)))).toEqual([0, 89.1, 99]);
    const replayed = await synod("replay", path, FILE, "--set", "lease=80");
    expect(flat(replayed.text)).toContain("warning: the saved times are not possible: at step 2");
  });

  test("names the timer that a seeded bug restarts", async () => {
    expect((await synod("check", `${LEASE}/renews`)).stdout).toContain(`
    happened: restarts the timer lease, which takes 89.1 to 90.9
    expected: leaves the timer lease alone
`);
  });
});

describe("replay", () => {
  test("keeps times that are possible, even if they are not the earliest", async () => {
    const replayed = await documentOf("replay", withTimes(5, 90, 101, 500, 500), FILE);
    expect(timesIn(replayed)).toEqual([5, 90, 101, 500, 500]);
    expect(replayed.retimed).toBeUndefined();
  });

  test.each([
    [[0, 89, 99, 99, 99], "at step 2, the timer lease of holder 0 has taken 89, but it takes at least 89.1"],
    [[0, 90, 102, 102, 102], "at step 3, the timer takeover of rival 0 has taken 102, but it takes at most 101"],
    [[0, 90, 100, 99, 100], "step 4 happens before step 3"],
    [
      [0, 90, 100, 100, 105],
      "at step 5, the timer lease of holder 0 is overdue, so it must fire at the time of step 4",
    ],
  ])("replaces the times %j, and still reports the violation", async (times, retimed) => {
    const replayed = await documentOf("replay", withTimes(...times), FILE);
    expect(replayed).toMatchObject({ exitCode: 1, retimed });
    expect(timesIn(replayed)).toEqual([0, 89.1, 99, 99, 99]);
    const warning = `warning: the saved times are not possible: ${retimed}.`;
    expect(flat((await synod("replay", "edited.json", FILE)).stdout)).toContain(warning);
    expect((await synod("explain", "edited.json", FILE, "--format", "itf")).stderr).toContain(warning);
  });

  test("names the constraint if a step is not possible at any time", async () => {
    const { code, stdout, stderr } = await synod("explain", withTimes(0, 90, 99, 99, 99), FILE, "--set", "lease=200");
    expect(code).toBe(2);
    expect(flat(stderr)).toContain("the timer lease of holder 0 has taken 90, but it takes at least 198");
    expect(stdout).toMatch(/t=90 +holder 0 +lease is overdue/);
  });

  test.each([
    [[0, "90", 99, 99, 99], "step 2 has an `at` that is not a time"],
    [[-1, 90, 99, 99, 99], "step 1 has an `at` that is not a time"],
    [[0, 90], "step 3 has no time, but step 1 has one"],
    [[undefined, 90], "step 2 has a time, but step 1 has none"],
  ])("refuses the times %j", async (times, problem) => {
    const { code, stderr } = await synod("replay", withTimes(...times), FILE);
    expect([code, flat(stderr)]).toEqual([2, expect.stringContaining(problem)]);
  });
});

test("shrinking computes new times", async () => {
  const [pause, expire, ...rest] = saved.steps;
  const ping = { event: { kind: "deliver", node: "holder 0", from: "rival 0", message: { type: "ping" } }, choice: 0 };
  const steps = [ping, pause, expire, ...rest].map((step, index) => ({
    ...step,
    at: [9, 9, 90, 100, 700, 700][index],
  }));
  writeFileSync(join(folder, "long.json"), JSON.stringify({ ...saved, steps }));
  const shrunk = await documentOf("shrink", "long.json", FILE);
  expect(timesIn(shrunk)).toEqual([0, 89.1, 99, 99, 99]);
  expect(timesIn(JSON.parse(read(shrunk.trace)))).toEqual(timesIn(shrunk));
});

describe("a result", () => {
  const ASSUMES = "assumes clock drift up to 1 %, message delays up to 20, no pauses";

  test("has its zones and assumptions in every report, also after a merge", async () => {
    await synod("check", `${LEASE}/safe`, "--shard", "1/1");
    const { stdout } = await synod("merge", "reports/shard-1-of-1.json", "--reporter", "text,json,junit,github,html");
    expect(stdout).toContain("5 states, 5 zones");
    expect(stdout).toContain(ASSUMES);
    const document = JSON.parse(read("reports/check.json"));
    expect(document.models[0]).toMatchObject({ zones: 5, assumptions: { drift: 0.01, delay: 20, pause: 0 } });
    expect(read("reports/check.junit.xml")).toContain('<property name="zones" value="5"/>');
    expect(read("reports/check.summary.md")).toContain("| 5 (5 zones) |");
    expect(read("reports/check.html")).toContain('"zones":5');
  });

  test("of random runs has its assumptions too, also after a merge", async () => {
    const simulate = ["simulate", `${LEASE}/safe`, "--seed", "1", "--runs", "512"];
    expect((await synod(...simulate)).stdout).toContain(ASSUMES);
    for (const shard of ["1/2", "2/2"]) await synod(...simulate, "--shard", shard);
    const merge = ["merge", "reports/simulate-shard-1-of-2.json", "reports/simulate-shard-2-of-2.json"];
    expect((await synod(...merge)).stdout).toContain(ASSUMES);
    expect((await documentOf(...merge)).models[0].assumptions).toEqual({ drift: 0.01, delay: 20, pause: 0 });
  });

  test("explains the state limit and why there is no reduction", async () => {
    const text = flat((await synod("check", `${LEASE}/safe`, "--max-states", "3", "--reduce")).stdout);
    expect(text).toContain("(--max-states), which counts zones");
    expect(text).toContain("not reduced");
    expect(text).not.toContain("--property");
    expect(text).not.toContain("assumes");
  });
});

test("the status line shows the zones", () => {
  const lines: string[] = [];
  const stderr = { write: (text: string) => void lines.push(text) };
  const terminal = {
    stdout: stderr,
    stderr,
    env: {},
    folder,
    formatInvocation: () => "",
    signal: new AbortController().signal,
  };
  const covered = { distinct: 1200, zones: 45_000, generated: 90_000, depth: 9, frontier: 300, terminal: 0 };
  const status = new StatusLine(terminal, false);
  for (const seconds of [0, 10]) status.showProgress("lease", covered, seconds);
  expect(lines).toEqual([expect.stringContaining("1,200 states  45.0k zones  300 queued  depth 9")]);
});
