// The project that `synod init --paxos` created in a released commit passes unchanged with the current version.

import { join } from "node:path";
import { expect, test } from "vitest";
import { paxosProject } from "../models/paxos/project.ts";
import { typeErrorsIn } from "../support/installed.ts";
import { passesIn } from "../support/passes.ts";
import { root } from "../support/started.ts";

const releases = ["8647db45", "106f809a", "182baf4b", "e1926203", "031d9908", "023ea128"];

test.each(releases)("that of %s has no type errors", async (release) => {
  const { folder } = await paxosProject(release);
  const options = { module: "nodenext", typeRoots: [join(root, "node_modules/@types")] };
  expect(typeErrorsIn(folder, options, ["paxos"])).toBe("");
});

test.each([
  ["8647db45", { searched: 4, random: 0 }],
  ["106f809a", { searched: 6, random: 0 }],
  ["182baf4b", { searched: 7, random: 2 }],
  ["e1926203", { searched: 8, random: 2 }],
  ["031d9908", { searched: 8, random: 2 }],
  ["023ea128", { searched: 8, random: 2 }],
])("that of %s passes a strict check", async (release, summary) => {
  const { synod } = await paxosProject(release);
  const { status, stdout } = synod("check", "--strict");
  expect([status, passesIn(stdout)]).toEqual([0, summary]);
});

test("that of 106f809a passes the random runs of its job", async () => {
  const { synod } = await paxosProject("106f809a");
  const ran = synod("simulate", "paxos/drawn", "--seed", "1", "--runs", "128", "--strict", "--verbose");
  expect(ran).toMatchObject({ status: 0, stdout: expect.stringMatching(/no failure in .* --runs 128 gave /s) });
});

test.each([
  ["8647db45", "4 passed"],
  ["106f809a", "5 passed"],
  ["182baf4b", "4 passed"],
  ["e1926203", "6 passed"],
  ["031d9908", "6 passed"],
  ["023ea128", "6 passed"],
])("that of %s passes its own tests", async (release, summary) => {
  const { node } = await paxosProject(release);
  expect(node("vitest/vitest.mjs", "run")).toMatchObject({ status: 0, stdout: expect.stringContaining(summary) });
});
