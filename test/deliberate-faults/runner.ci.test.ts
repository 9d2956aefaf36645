// The runner must not mistake just any failure for a caught fault.

import { beforeAll, describe, expect, test } from "vitest";
import { IN_REPOSITORY, temporaryFolder } from "../support/folder.ts";
import { Copy } from "./copy.ts";
import { TESTS } from "./doubling.ts";
import { expectCaughtByProperty, expectCaughtByTest } from "./runner.ts";

const SUBJECT = "export async function double(n: number) { return 2 * n; }";

describe("an edit that a test must catch", { timeout: 600_000 }, () => {
  const copy = new Copy();
  beforeAll(() => {
    copy.write("test/double.ts", SUBJECT);
    copy.write("test/double.test.ts", TESTS);
  });

  const edit = { what: "", file: "test/double.ts", right: "return 2 * n;", test: "test/double.test.ts" };

  test("is not caught by a timeout", async ({ signal }) => {
    const fault = { ...edit, wrong: "await new Promise(() => {});", name: "in a hurry" };
    await expect(expectCaughtByTest(fault, copy, signal)).rejects.toThrow(/Test timed out/);
  });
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
