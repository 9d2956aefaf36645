// A trace shows what the violated property read: recorded events, observers, or the abstract state of a refinement.
import { join } from "node:path";
import * as fc from "fast-check";
import { type Checkable, check, refines, scenario, schedules, stepsText, transitionSystem } from "synod";
import "synod/vitest";
import { describe, expect, test } from "vitest";
import { basicPaxos } from "../../../models/basic-paxos/index.ts";
import { primaryBackup } from "../../../models/primary-backup/index.ts";
import { raft } from "../../../models/raft/index.ts";
import { buildRunPageData } from "../../../src/report/page/build-run-page-data.ts";
import { reads, till } from "../../fixtures/stale.ts";
import { temporaryFolder } from "../../support/folder.ts";
import { run } from "../../support/run-cli.ts";
import { detailsOf, reportOf } from "../../support/run-details.ts";
import { replay } from "../../support/steps.ts";
import { drawn } from "../browser/runs.ts";

const folder = temporaryFolder("history");
const file = join(import.meta.dirname, "../../fixtures/stale.ts");

const printed = async (...args: string[]) => (await run(folder, args, { env: { COLUMNS: "80" } })).stdout;

async function stepsOf<State>(model: Checkable<State>, property: string) {
  const { properties } = await check(model);
  return properties.find(({ name }) => name === property)?.counterexample?.steps ?? [];
}

async function pictureFor<State>(model: Checkable<State>, property: string) {
  return drawn(model, replay(model.system, 0, await stepsOf(model, property)), property);
}

/** Prints a failure of a model with every command that shows traces. */
async function reportsOn(model: string, trace: string): Promise<string[]> {
  const path = `reports/traces/${trace}.json`;
  return [
    await printed("check", `${file}/${model}`),
    await printed("simulate", `${file}/${model}`, "--seed", "1", "--runs", "20"),
    await printed("replay", path, file),
    await printed("shrink", path, file),
  ];
}

describe("recorded events and observers", () => {
  const stale = reads.configured("stale");
  const STEPS = [
    "   2  reader 0  read  returned version 41; observed versions gains 41; reads = 1",
    "▶  3  reader 0  read  returned version 40; observed versions gains 40; reads = 2",
  ].join("\n");

  test("appear at their step in every command, if the property reads them", async () => {
    for (const report of await reportsOn("reads/stale", "reads.stale.no-stale-read")) expect(report).toContain(STEPS);
  });

  test("an event that the observer stores appears once", async () => {
    expect(stepsText(await stepsOf(stale, "no-stale-reply"), 120).split("\n")).toEqual([
      "   1  reader 0  log    lines: 0 → 1",
      "   2  reader 0  read   reads: 0 → 1; observed replies gains (type returned, version 41)",
      "   3  reader 0  read   reads: 1 → 2; observed replies gains (type returned, version 40)",
    ]);
  });

  test("--verbose shows them all", async () => {
    await printed("check", `${file}/reads/stale`);
    const report = await printed("replay", "reports/traces/reads.stale.no-stale-read.json", file, "--verbose");
    expect(report).toContain("records logged line 7");
    expect(report).toContain("observed lines: 0 → 1");
    expect(report).toContain("observed replies gains (type returned, version 40)");
  });

  test("the JSON of a replay lists the events", async () => {
    await printed("check", `${file}/reads/stale`);
    const json = await printed("replay", "reports/traces/reads.stale.no-stale-read.json", file, "--reporter", "json");
    expect(JSON.parse(json).steps[2].recorded).toEqual([
      { node: "reader 0", event: { type: "returned", version: 40 } },
    ]);
  });

  test("are compared with what was expected", async () => {
    expect((await pictureFor(stale, "no-stale-read")).explanation?.cause).toMatchObject({
      step: 3,
      happened: ["records returned version 40", "observed versions gains 40"],
      expected: ["records returned version 42", "observed versions gains 42"],
    });
  });

  test("appear on the page, where the evidence links to the steps that produced its values", async () => {
    const { steps, parts, evidence } = await pictureFor(stale, "no-stale-read");
    expect(steps.map(({ history }) => history.at(-1))).toEqual([
      undefined,
      "observed versions gains 41",
      "observed versions gains 40",
    ]);
    expect(steps[0]?.recorded).toEqual(["records logged line 7"]);
    expect(parts.filter(({ isRead }) => isRead).map(({ name }) => name)).toEqual(["versions"]);
    expect(evidence.filter(({ step }) => step !== undefined)).toEqual([
      { text: "version 40", step: 3 },
      { text: "version 41", step: 2 },
    ]);
  });

  test("a value that several steps produce has no link", async () => {
    const { evidence, steps } = await pictureFor(basicPaxos.configured("skip-prepare"), "agreement");
    expect(evidence).toEqual([{ text: expect.stringContaining("in epoch 0") }]);
    expect(steps.some(({ isCause }) => isCause)).toBe(false);
  });
});

describe("a violated refinement", () => {
  const REPORT = [
    "   1  open    isOpen = true",
    "   2  scan    abstract items gains a; abstract total: 0 → 1; scanned gains a",
    "   3  scan    abstract items gains b; abstract total: 1 → 3; scanned gains b, b",
    "",
    "    abstract state before step 3: items {a}; total 1",
    "    possible abstract steps, closest first:",
    "      add b (items gains b; total: 1 → 2)",
    "      add g (items gains g; total: 1 → 2)",
    "      add f (items gains f; total: 1 → 2)",
    "      add e (items gains e; total: 1 → 2)",
    "      … 2 more (see replay --verbose)",
  ].join("\n");

  test("shows the abstract state and the possible steps in every command", async () => {
    for (const report of await reportsOn("till", "till.basket")) expect(report).toContain(REPORT);
  });

  test("shows them in the matchers and in fast-check", async () => {
    await expect(expect(till()).toHold()).rejects.toThrow(REPORT);
    const property = fc.property(schedules(till()), ({ holds }) => holds);
    expect(await reportOf(await detailsOf(property, { seed: 1 }))).toContain(REPORT);
  });

  test("--verbose lists all possible steps", async () => {
    const report = await printed("check", `${file}/till`, "--verbose");
    expect(report.match(/^ {6}add \w /gm)).toHaveLength(6);
    expect(report).not.toContain("2 more");
  });

  test("says so if no step was possible", async () => {
    const report = await printed("check", `${file}/till`, "--set", "kinds=1");
    expect(report).toContain("total 1\n    the specification allows no change in that state\n");
  });

  test("shows the abstract state and the possible steps on the page", async () => {
    const { steps, parts, states, pool, abstractSteps } = await pictureFor(till(), "basket");
    expect(steps[2]?.history).toEqual(["abstract items gains b", "abstract total: 1 → 3"]);
    const total = parts.findIndex(({ name }) => name === "abstract total");
    expect(states.map((state) => pool[state[total] ?? -1])).toEqual([0, 0, 1, 3]);
    expect([abstractSteps?.count, abstractSteps?.listed[0]]).toEqual([6, "add b (items gains b; total: 1 → 2)"]);
  });

  const counter = transitionSystem<{ n: number }>({
    initial: { n: 0 },
    actions: [{ name: "count", reads: ["n"], next: ({ n }) => (n < 3 ? [{ n: n + 1 }] : []) }],
  });
  const hopper = transitionSystem<{ at: number }>({
    initial: { at: 0 },
    actions: [{ name: "hop", reads: ["at"], next: ({ at }) => (at < 3 ? [{ at: at + 1 }, { at: at + 2 }] : []) }],
  });
  const hopping = (mapping: (state: { at: number }) => { n: number }) => {
    const properties = [refines("counts", counter, mapping)];
    return { name: "hopping", parameters: {}, system: hopper, properties };
  };

  test("can be pasted as a scenario, even if only its changes identify a step", async () => {
    const steps = await stepsOf(
      hopping(({ at }) => ({ n: at })),
      "counts",
    );
    expect(stepsText(steps)).toContain("abstract n: 0 → 2");
    expect(scenario(hopper, stepsText(steps)).end).toEqual({ at: 2 });
  });

  test("leaves out the abstract state where the mapping throws", async () => {
    const model = hopping(({ at }) => {
      if (at === 2) throw new Error("no image");
      return { n: Math.min(at, 1) };
    });
    const { steps } = scenario(hopper, "hop at: 0 → 1\nhop at: 1 → 2\nhop at: 2 → 3\n");
    const run = replay(hopper, 0, steps);
    const picture = buildRunPageData({
      model,
      run,
      property: { name: "counts", about: "" },
      verdict: "threw",
      evidence: undefined,
    });
    expect(picture.steps.map(({ history }) => history)).toEqual([["abstract n: 0 → 1"], [], []]);
  });
});

test.each([
  ["basic Paxos", () => stepsOf(basicPaxos.configured("quorum-minus-one"), "agreement")],
  ["Raft", () => stepsOf(raft.configured("vote-not-durable"), "one-leader-per-epoch")],
  ["primary-backup", () => stepsOf(primaryBackup({ backups: 1 }), "agreement")],
])("in a trace of %s, all changes start in one column at any width", async (_, found) => {
  const steps = await found();
  // Mark the changes, so that they can be told from the events.
  const marked = steps.map((step, at) => ({ ...step, changed: [`@${"x ".repeat(3 * at + 1)}x`] }));
  for (const width of [60, 80, 100, 160]) {
    const lines = stepsText(marked, width).split("\n");
    expect(new Set(lines.filter((line) => line.includes("@")).map((line) => line.indexOf("@"))).size).toBe(1);
    expect(Math.max(...lines.map(({ length }) => length))).toBeLessThanOrEqual(width);
  }
});
