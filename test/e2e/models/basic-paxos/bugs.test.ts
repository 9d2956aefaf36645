// Each seeded bug violates the expected property with a shortest counterexample, and harmless variants pass. Replaying
// a counterexample against the correct reducers fails and reports the step that they reject. The exception is a bug
// that makes a learner decide too early: a correct learner receives the same messages and simply does not decide.

import { check } from "synod";
import { expect, test } from "vitest";
import { type BugName, bugs } from "../../../../models/basic-paxos/bugs.ts";
import { basicPaxos } from "../../../../models/basic-paxos/index.ts";
import { soundRules } from "../../../../models/basic-paxos/rules.ts";
import { isFull } from "../../../full.ts";
import { evidenceAtEnd, replay } from "../../../steps.ts";

/** The length of the shortest counterexample for each bug. */
const lengths = {
  "no-promise-guard": 14,
  "promise-not-recorded": 14,
  "accept-not-guarded": 14,
  "accept-no-bump": 20,
  "promise-reports-nothing": 14,
  "ignore-promised-values": 14,
  "proposes-anything": 9,
  "adopt-lowest": 20,
  "adopt-any": 20,
  "single-epoch-variable": 21,
  "quorum-minus-one": 10,
  "count-messages-not-senders": 14,
  "stale-promise": 15,
  "skip-prepare": 6,
  "lose-promise": 15,
  "lose-vote": 15,
  amnesia: 15,
  "reuse-epoch": 17,
  "learn-by-value": 14,
} satisfies Partial<Record<BugName, number>>;

test.each(Object.entries(bugs))("%s breaks exactly one rule", (_, { breaks }) => {
  const rules = Object.keys(breaks);
  expect(rules).toHaveLength(1);
  expect(Object.keys(soundRules)).toContain(rules[0]);
});

/** The default run only checks the bugs with short counterexamples. */
const today = Object.entries(lengths).filter(([, length]) => isFull || length < 14);

test.each(today)("%s is caught after %i steps, and replays only with the bug", async (name, length) => {
  const broken = basicPaxos.configured(name);
  const { asExpected, expected, properties } = await check(broken);
  expect(asExpected).toBe(true);
  const found = properties.find((property) => property.name === expected)?.counterexample;
  const property = broken.properties.find((each) => each.name === expected);
  if (found === undefined || property === undefined) throw new Error("not caught");
  expect(found.steps).toHaveLength(length);

  const again = replay(broken.system.fresh(), found.initial, found.steps);
  expect(evidenceAtEnd(broken.system, property, again)).toEqual(found.evidence);

  const { system } = basicPaxos.configured(name, { bug: "none" });
  const repaired = () => replay(system, found.initial, found.steps);
  if (name === "learn-by-value") expect(evidenceAtEnd(system, property, repaired())).toBe(undefined);
  else expect(repaired).toThrow(/^step \d+ is no longer possible: /);
});

const needs = Object.entries(bugs).flatMap(([name, bug]) => Object.keys(bug.needs).map((need) => ({ name, need })));

test.each(isFull ? needs : needs.slice(0, 2))("$name is not caught with the default $need", async ({ name, need }) => {
  const usual = { epochs: 2, restarts: 0, learners: 0 }[need] ?? 0;
  const { properties } = await check(basicPaxos.configured(name, { [need]: usual }));
  expect(properties.filter(({ status }) => status === "violated").map((property) => property.name)).not.toContain(
    bugs[name as BugName].violates,
  );
});

test("harmless variants pass", async () => {
  const harmless = Object.entries(bugs).filter(([, { violates }]) => violates === null);
  expect(harmless.map(([name]) => name)).toEqual(["promise-only-once"]);
  for (const [name] of harmless) expect(await check(basicPaxos.configured(name))).toMatchObject({ verdict: "held" });
});

test("every bug has an expected counterexample length", () => {
  const harmful = Object.entries(bugs).filter(([, { violates }]) => violates !== null);
  expect(Object.keys(lengths)).toEqual(harmful.map(([name]) => name));
});
