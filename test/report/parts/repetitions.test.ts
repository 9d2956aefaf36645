// A trace says each thing once.
import { check } from "synod";
import { expect, test } from "vitest";
import { replicatedLog } from "../../../models/replicated-log/index.ts";
import { describeChanges, describeStepOutcome } from "../../../src/modelling/trace/change-text.ts";
import { isMirrored } from "../../../src/modelling/trace/mirrored.ts";
import { wrapText } from "../../../src/report/parts/layout.ts";
import { diffStates } from "../../support/steps.ts";

const changesOf = (before: unknown, after: unknown) =>
  describeChanges(
    { kind: "restart", node: "server 0" },
    diffStates([{ name: "server 0" }], [before], [after]),
    "brief",
  );

test("a vote is shown as a change of its node, and only `verbose` repeats it as history", async () => {
  const model = replicatedLog.configured("two-slots", { bug: "reports-nothing" });
  const properties = model.properties.filter(({ name }) => name === "agreement");
  const { counterexample } = (await check({ ...model, properties })).properties[0] ?? {};
  const vote = counterexample?.steps[3];
  expect(vote && describeStepOutcome(vote)).toEqual(["votes[0] (epoch 0, value a1)", "sends accepted to server 0"]);
  expect(vote && describeStepOutcome(vote, { verbose: true })).toHaveLength(4);
  expect(counterexample?.evidence.message).toContain("a1 was chosen by server 0 and server 1 in epoch 0");
});

test.each([
  [{ by: "server 0", slot: 3, value: "a" }, true],
  [{ by: "server 1", slot: 3, value: "a" }, false],
  [{ by: "server 0", slot: 4, value: "a" }, false],
  [{ by: "server 0", slot: 3, value: "b" }, false],
  [{ by: "server 0", slot: 3 }, false],
])("whether the item %j repeats what a node has stored: %s", (item, isRepeated) => {
  const after = { votes: new Map([[3, { value: "a" }]]) };
  expect(isMirrored(item, "server 0", { votes: new Map() }, after)).toBe(isRepeated);
});

test("an item repeats nothing if the step has left one of its fields as it was", () => {
  const [before, after] = ["candidate", "leader"].map((role) => ({ role, term: 2 }));
  expect(isMirrored({ leader: "server 0", term: 2 }, "server 0", before, after)).toBe(false);
});

test("the fields of the old variant are left out, but other removed fields are not", () => {
  expect(changesOf({ lead: { phase: "asking", votes: [] } }, { lead: { phase: "leading", next: 0 } })).toEqual([
    "lead: phase asking → leading, next 0",
  ]);
  expect(changesOf({ job: { status: "open", owner: "a" } }, { job: { status: "closed" } })).toEqual([
    "job: status open → closed, no owner",
  ]);
});

test("a large object that is discarded is shown by its first field", () => {
  const lead = { phase: "leading", open: ["a first command", "a second command"] };
  expect(changesOf({ lead }, { lead: null })).toEqual(["lead: (phase leading, …) → –"]);
});

test("a line does not break between a name and its number", () => {
  expect(wrapText("chosen by server 1", 17)).toEqual(["chosen by", "server 1"]);
});
