// Generates the table of bugs in models/published/README.md. Run with `-u` to update the page.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { type Model, scenario } from "synod";
import * as published from "synod/models/published";
import { expect, test } from "vitest";
import { livelocks, shortestRuns } from "../models/published/shortest-runs.ts";
import { tableOf, withBlocks } from "./generated-blocks.ts";
import { descriptions } from "./published-bugs.ts";

const path = join(import.meta.dirname, "../../models/published/README.md");

function shortestRunOf(model: Model): string {
  if (livelocks.includes(model)) return "a livelock";
  const run = shortestRuns.find((each) => each.model === model);
  if (run === undefined) throw new Error(`${model.modelName} has no shortest known run`);
  return `${scenario(model.configured("natural").system, run.script).steps.length} steps`;
}

test("the page on published bugs lists every model, with the length of its shortest known run", async () => {
  const bugs = tableOf(
    descriptions,
    {
      Model: ({ model: { modelName } }) => `[\`${modelName}\`](${modelName}.ts)`,
      System: ({ system }) => system,
      Bug: ({ bug }) => bug,
      Source: ({ sources }) => sources.map(({ title, url }) => `[${title}](${url})`).join(", and "),
      "Natural bounds": ({ bounds }) => bounds,
      "Shortest known run": ({ model }) => shortestRunOf(model),
    },
    { alignRight: "Shortest known run" },
  );
  expect(new Set(descriptions.map(({ model }) => model))).toEqual(new Set(Object.values(published)));
  await expect(withBlocks(readFileSync(path, "utf8"), { bugs })).toMatchFileSnapshot(path);
});
