// The traces that release f1964df2 saved for the examples still replay, step by step.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { run } from "../../commands/run.ts";

const root = join(import.meta.dirname, "../../..");
const folder = join(import.meta.dirname, "f1964df2");

test.each(readdirSync(folder))("%s", async (name) => {
  const [model, configuration, property] = name.split(".");
  const path = join(folder, name);
  const { steps } = JSON.parse(readFileSync(path, "utf8"));
  const { code, stdout } = await run(root, ["replay", path, `./services/examples/${model}.ts`]);
  expect(stdout).toMatch(
    new RegExp(`^✗ ${property}  ${model}/${configuration}  violated .*after ${steps.length} steps`),
  );
  expect(code).toBe(1);
});
