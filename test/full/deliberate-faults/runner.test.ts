// The runner must not mistake just any failure for a caught fault.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { copyWithBuild, expectCaughtByProperty, expectCaughtByTest } from "../../deliberate-faults/runner.ts";
import { IN_REPOSITORY, temporaryFolder } from "../../folder.ts";

const SUBJECT = "export async function double(n: number) { return 2 * n; }";

const TESTS = `
import fc from "fast-check";
import { expect, test } from "vitest";
import { double } from "./double.ts";

const doubles = async (n: number) => void expect(await double(n)).toBe(n + n);

test("one (small) number", () => doubles(3));
test("random numbers", () => fc.assert(fc.asyncProperty(fc.nat(), doubles), { seed: 1 }));
test("in a hurry", { timeout: 1 }, () => doubles(3));
`;

type Case = readonly [what: string, wrong: string, name: string, complaint: RegExp];

const CRASH = "return n.missing.field;";

const cases: readonly Case[] = [
  ["a timeout", "await new Promise(() => {});", "in a hurry", /Test timed out/],
  ["a crash", CRASH, "one (small) number", /TypeError/],
  ["a crash in a random case", CRASH, "random numbers", /TypeError/],
  ["a syntax error", "return 2 *;", "one (small) number", /Transform failed.*other failure/s],
  ["a file that fails to load", "} throw new Error('at load'); {", "one (small) number", /at load/],
  ["a process that dies", "process.kill(process.pid, 'SIGKILL');", "one (small) number", /other failure/],
  ["a test that passes", "return n * 2;", "one (small) number", /1 passed/],
  ["a name that matches no test", "return 3 * n;", "no such test", /0 passed/],
];

describe("an edit that a test must catch", { timeout: 600_000 }, () => {
  const copy = temporaryFolder("runner");
  beforeAll(() => {
    copyWithBuild(copy);
    writeFileSync(join(copy, "test/double.ts"), SUBJECT);
    writeFileSync(join(copy, "test/double.test.ts"), TESTS);
  });

  const edit = { what: "", file: "test/double.ts", right: "return 2 * n;", test: "test/double.test.ts" };

  test.for(cases)("is not caught by %s", async ([, wrong, name, complaint], { signal }) => {
    await expect(expectCaughtByTest({ ...edit, wrong, name }, copy, signal)).rejects.toThrow(complaint);
  });

  test.for(["one (small) number", "random numbers"])(
    "is caught by a failed assertion in %s",
    async (name, { signal }) => {
      await expect(
        expectCaughtByTest({ ...edit, wrong: "return 3 * n;", name }, copy, signal),
      ).resolves.toBeUndefined();
    },
  );
});

describe("an edit that a property must catch", () => {
  const parent = temporaryFolder("runner", IN_REPOSITORY);
  const file = "starter/protocols/lock.ts";
  const edit = { what: "", file, right: "isFree = self.holder === null", configuration: "" };

  test.for([
    ["a crash", "isFree = self.missing.field", /Cannot read properties/],
    ["a syntax error", "isFree = =", /Transform failed/],
    ["the violation of another property", "isFree = false", /mutual-exclusion: expected/],
  ] as const)("is not caught by %s", async ([, wrong, complaint]) => {
    const fault = { ...edit, wrong, model: { file, exported: "lock" }, property: "mutual-exclusion" };
    await expect(expectCaughtByProperty(fault, parent)).rejects.toThrow(complaint);
  });

  test("is not caught by a search that stops at a limit", async () => {
    const model = { file, exported: "lock", options: { maxStates: 1 } };
    const fault = { ...edit, wrong: "isFree = true", model, property: "mutual-exclusion" };
    await expect(expectCaughtByProperty(fault, parent)).rejects.toThrow(/mutual-exclusion: expected/);
  });
});
