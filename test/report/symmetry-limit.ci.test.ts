// `--reduce` names the nodes that its limit on permutations leaves out. Otherwise they would seem to be asymmetric.
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../support/folder.ts";
import { run } from "../support/run-cli.ts";

const folder = temporaryFolder("symmetry-limit");
const LAMPS = join(import.meta.dirname, "../fixtures/lamps.ts");

async function checkLamps(count: number, ...args: string[]): Promise<string> {
  const { code, stdout } = await run(folder, ["check", LAMPS, "--reduce", "--set", `lamps=${count}`, ...args]);
  expect(code).toBe(0);
  return stdout.replace(/\s+/g, " ");
}

test("seven symmetric nodes are within the limit", async () => {
  const text = await checkLamps(7, "--verbose");
  expect(text).toContain("lamp 0, 1, 2, 3, 4, 5 and 6 are symmetric");
  expect(text).not.toContain("left out");
});

test("the report names the eighth, even without --verbose", async () => {
  expect(await checkLamps(8)).toContain("the symmetry reduction reached its size limit, and left out lamp 7");
});

test("JSON lists the nodes that were left out, and the search still covers every state", async () => {
  const [{ reduction }] = JSON.parse(await checkLamps(9, "--reporter", "json")).models;
  expect(reduction).toMatchObject({ leftOut: ["lamp 7", "lamp 8"], notAlike: [], standsFor: 2 ** 9 });
});
