// The traces that earlier releases saved still replay, step by step.
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { run } from "../../support/run-cli.ts";

const root = join(import.meta.dirname, "../../..");
const folder = join(import.meta.dirname, "f1964df2");

test.each(readdirSync(folder))("%s", async (name) => {
  const [model, configuration, property] = name.split(".");
  const path = join(folder, name);
  const { steps } = JSON.parse(readFileSync(path, "utf8"));
  const { code, stdout } = await run(root, ["replay", path, `./extras/services/examples/${model}.ts`]);
  expect(stdout).toMatch(
    new RegExp(`^✗ ${property}  ${model}/${configuration}  violated .*after ${steps.length} steps`),
  );
  expect(code).toBe(1);
});

// These releases had no delayed responses, although the flow has other work open during its calls. The flow was a
// generator then, whose connections had other names.
const concurrent = join(import.meta.dirname, "concurrent");

test.each(readdirSync(concurrent))("concurrent calls: %s", async (name) => {
  const [, property] = name.split(".");
  const { steps } = JSON.parse(readFileSync(join(concurrent, name), "utf8"));
  const { code, stdout } = await run(root, ["replay", join(concurrent, name), `${concurrent}.fixture.ts`]);
  expect(stdout).toMatch(new RegExp(`^✗ ${property}  concurrent  violated .*after ${steps.length} steps`));
  expect(code).toBe(1);
});
