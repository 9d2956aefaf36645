// Each seeded bug breaks one rule and needs the settings that it asks for, and harmless variants pass.

import { check } from "synod";
import { expect, test } from "vitest";
import { bugs } from "../../../models/basic-paxos/bugs.ts";
import { basicPaxos } from "../../../models/basic-paxos/index.ts";
import { soundRules } from "../../../models/basic-paxos/rules.ts";
import { expectNotCaughtWithDefault, needs } from "./needs.ts";
import { lengths } from "./spaces.ts";

test.each(Object.entries(bugs))("%s breaks exactly one rule", (_, { breaks }) => {
  const rules = Object.keys(breaks);
  expect(rules).toHaveLength(1);
  expect(Object.keys(soundRules)).toContain(rules[0]);
});

test.each(needs.slice(0, 2))("$name is not caught with the default $need", expectNotCaughtWithDefault);

test("harmless variants pass", async () => {
  const harmless = Object.entries(bugs).filter(([, { violates }]) => violates === null);
  expect(harmless.map(([name]) => name)).toEqual(["promise-only-once"]);
  for (const [name] of harmless) expect(await check(basicPaxos.configured(name))).toMatchObject({ verdict: "held" });
});

test("every bug has an expected counterexample length", () => {
  const harmful = Object.entries(bugs).filter(([, { violates }]) => violates !== null);
  expect(Object.keys(lengths)).toEqual(harmful.map(([name]) => name));
});
