// Pins the state space sizes of the replicated log and each seeded bug's counterexample length, and checks that all
// properties hold.
import { check, sometimes } from "synod";
import type { ObservedMachine } from "synod/properties";
import { expect, test } from "vitest";
import { bugs } from "../../../models/replicated-log/bugs.ts";
import { replicatedLog } from "../../../models/replicated-log/index.ts";
import { testSmallOnes } from "../pinned.ts";
import { searches } from "./five-guarantees.ts";
import { lengths, pinned, spaces, WITH_FACTS } from "./spaces.ts";

testSmallOnes(replicatedLog, pinned);

test("replicated-log/five-guarantees keeps the guarantees of replicatedStateMachine", async () => {
  const result = await check(replicatedLog.configured("five-guarantees"), { strict: true });
  expect(result).toMatchObject({ verdict: "held", distinct: WITH_FACTS["five-guarantees"] });
});

test.each([
  ["executes-over-a-gap", "in-order-execution"],
  ["executes-again", "exactly-once"],
  ["half-is-enough", "agreement"],
  ["numbers-begin-again", "exactly-once"],
])("replicatedStateMachine alone catches %s as a violation of %s", async (bug, guarantee) => {
  const { properties } = await check(replicatedLog.configured(bug, { facts: true }));
  expect(properties.find(({ status }) => status === "violated")?.name).toBe(guarantee);
});

test("the facts show the request of an evicted session as decided and refused", async () => {
  const model = replicatedLog.configured("too-many-sessions", { facts: true, duplications: 0 });
  const isRefused = sometimes<ObservedMachine>("a-request-is-refused", ({ observed: { stateMachine } }) =>
    [...stateMachine.decided].some(([slot, [id = ""]]) => stateMachine.refused?.get(slot)?.includes(id)),
  );
  // "held" implies that every witness was reached.
  const properties = [...model.properties, isRefused as never];
  expect(await check({ ...model, properties })).toMatchObject({ verdict: "held" });
});

test("learns-only-chosen sees a decision that a snapshot replaces at once", async () => {
  const model = replicatedLog.configured("members-loss", { bug: "half-is-enough" });
  const properties = model.properties.filter(({ name }) => name === "learns-only-chosen");
  expect(await check({ ...model, properties })).toMatchObject({ verdict: "violated" });
});

test("every configuration has an expected result, and every bug but one breaks a single rule", () => {
  // test/models/replicated-log/five-guarantees.full.test.ts and
  // test/models/replicated-log/longest-searches.full.test.ts cover these.
  const ofGuarantees = searches.map(({ configuration }) => configuration);
  const searched = replicatedLog.configurations.filter(({ simulateOnly }) => !simulateOnly).map(({ name }) => name);
  expect([...Object.keys(spaces), "served-three", ...Object.keys(WITH_FACTS), ...Object.keys(lengths)]).toEqual(
    searched.filter((name) => !ofGuarantees.includes(name)),
  );
  const withOtherCounts = Object.entries(bugs).filter(([, { breaks }]) => Object.keys(breaks).length !== 1);
  expect(withOtherCounts.map(([name]) => name)).toEqual(["executes-again"]);
});
