// The project that `synod init --paxos` created in a released commit passes unchanged with the current version.
import { join } from "node:path";
import { expect, test } from "vitest";
import { paxosProject } from "../e2e/commands/paxos-project.ts";
import { typeErrorsIn } from "../e2e/installed.ts";
import { root } from "../started.ts";

const releases = ["8647db45", "106f809a", "182baf4b", "e1926203", "031d9908"];

test.each(releases)("that of %s has no type errors", async (release) => {
  const { folder } = await paxosProject(release);
  const options = { module: "nodenext", typeRoots: [join(root, "node_modules/@types")] };
  expect(typeErrorsIn(folder, options, ["paxos"])).toBe("");
});

test.each([
  ["8647db45", "4 held"],
  ["106f809a", "6 held"],
  ["182baf4b", "7 held, 2 without a failure"],
  ["e1926203", "8 held, 2 without a failure"],
  ["031d9908", "8 held, 2 without a failure"],
])("that of %s passes a strict check", async (release, summary) => {
  const { synod } = await paxosProject(release);
  expect(synod("check", "--strict")).toMatchObject({ status: 0, stdout: expect.stringContaining(summary) });
});

test("that of 106f809a passes the random runs of its job", async () => {
  const { synod } = await paxosProject("106f809a");
  const ran = synod("simulate", "paxos/drawn", "--seed", "1", "--runs", "128", "--strict");
  expect(ran).toMatchObject({ status: 0, stdout: expect.stringMatching(/no failure in .* 128 batches: /s) });
});

test.each([
  ["8647db45", "4 passed"],
  ["106f809a", "5 passed"],
  ["182baf4b", "4 passed"],
  ["e1926203", "6 passed"],
  ["031d9908", "6 passed"],
])("that of %s passes its own tests", async (release, summary) => {
  const { node } = await paxosProject(release);
  expect(node("vitest/vitest.mjs", "run")).toMatchObject({ status: 0, stdout: expect.stringContaining(summary) });
});
