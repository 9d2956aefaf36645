// The timers and unsynced writes in the data behind the page of a run.
import { scenario } from "synod";
import { expect, test } from "vitest";
import { lease } from "../../modelling/trace/fixtures/faults.ts";
import { replay } from "../../support/steps.ts";
import { overlappingLeases } from "../browser/late-lease.ts";
import { drawn } from "../browser/runs.ts";

test("each timer has its lane, its steps, its due time and its end", () => {
  const late = { due: "due t=18810 to 18990", shortDue: "due ≥18810" };
  expect(overlappingLeases().timers).toMatchObject([
    { lane: 0, name: "expires", since: 2, until: 3, end: "ran out", due: "due t=9900 to 10100" },
    { lane: 1, name: "lease", since: 4, end: "running", ...late },
    { lane: 0, name: "expires", since: 6, end: "running" },
    { lane: 2, name: "lease", since: 7, end: "running", ...late },
  ]);
});

test("a timer that runs from the start is listed once, and again when it is restarted", () => {
  const model = lease({ bug: "renews" });
  const run = replay(model.system, 0, scenario(model.system, "rival 0 -> holder 0 ping").steps);
  expect(drawn(model, run).timers).toMatchObject([
    { name: "lease", since: 0, until: 1, end: "restarted" },
    { name: "takeover", since: 0, end: "running" },
    { name: "lease", since: 1, end: "running" },
  ]);
});

test("a write is unsynced from the step that makes it to the step that syncs it", () => {
  const { unsynced, steps } = overlappingLeases();
  expect(unsynced).toEqual([{ lane: 0, fields: ["holder"], since: 3, until: 6 }]);
  expect(steps[2]?.internal).toEqual(["not synced: holder"]);
});
