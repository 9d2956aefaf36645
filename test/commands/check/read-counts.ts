/** Reads the state counts of a model from the CLI's JSON output. */
import { join } from "node:path";
import { expect } from "vitest";
import { run } from "../../support/run-cli.ts";

const root = join(import.meta.dirname, "../../..");

export async function counted(model: string, set: Readonly<Record<string, string | number>>): Promise<object> {
  const args = Object.entries(set).flatMap(([name, value]) => ["--set", `${name}=${value}`]);
  const { code, stdout } = await run(root, ["check", model, ...args, "--reporter", "json"]);
  expect(code).toBe(0);
  const { models } = JSON.parse(stdout) as { models: object[] };
  expect(models).toHaveLength(1);
  return models[0] ?? {};
}
