// Which commands select a configuration that is marked `simulateOnly`.
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../../support/folder.ts";
import { run } from "../../../support/run-cli.ts";

const folder = temporaryFolder("simulate-only");
const file = join(import.meta.dirname, "../../../fixtures/sizes.ts");

test.each<[command: string, part: string, selected: readonly string[]]>([
  ["simulate --seed 1 --runs 5", "", ["small", "large"]],
  ["check", "", ["small", "small-bug"]],
  ["check --full", "", ["small", "small-bug"]],
  ["check", "/large", ["large"]],
  ["mutants", "", ["small-bug"]],
  ["mutants", "/large-bug", ["large-bug"]],
])("synod %s sizes.ts%s selects %j", async (command, part, selected) => {
  const { code, stdout } = await run(folder, [...command.split(" "), file + part, "--reporter", "json"]);
  expect(code).toBe(0);
  const { models, rows } = JSON.parse(stdout);
  expect(rows ?? models).toMatchObject(selected.map((name) => ({ name: `sizes/${name}` })));
});

test("synod list marks it", async () => {
  expect((await run(folder, ["list", file])).stdout).toMatch(/sizes\/large +to eight \(only for synod simulate\)/);
});
