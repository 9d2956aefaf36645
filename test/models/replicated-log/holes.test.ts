// Applies each change in holes.ts to a copy of the model, and expects a default configuration to catch it.
import { cpSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { check } from "synod";
import { expect, test } from "vitest";
import { replicatedLog } from "../../../models/replicated-log/index.ts";
import { IN_REPOSITORY, temporaryFolder } from "../../folder.ts";
import { type Hole, holes } from "./holes.ts";

const root = join(import.meta.dirname, "../../..");
const folder = temporaryFolder("holes", IN_REPOSITORY);
const defaults = replicatedLog.configurations.filter((each) => !each.full && !each.simulateOnly && !each.expect);

async function modelWith({ file, right, wrong }: Hole): Promise<typeof replicatedLog> {
  const copy = mkdtempSync(join(folder, "models-"));
  for (const model of ["basic-paxos", "replicated-log"])
    cpSync(join(root, "models", model), join(copy, model), { recursive: true });
  const path = join(copy, "replicated-log", file);
  const parts = readFileSync(path, "utf8").split(right);
  expect(parts, `${file} must contain the original text once`).toHaveLength(2);
  writeFileSync(path, parts.join(wrong));
  return (await import(join(copy, "replicated-log/index.ts"))).replicatedLog;
}

test.runIf(process.env.SYNOD_FULL).for(holes)("$file: $what", { timeout: 120_000 }, async (hole) => {
  const { configuration, violates } = hole;
  const model = (await modelWith(hole)).configured(configuration);
  // With an expected violation, the search continues past those of other properties.
  const { properties } = await check({ ...model, expect: { violates } }, { engine: "explicit", maxStates: 1_000_000 });
  const violated = properties.filter(({ status }) => status === "violated").map(({ name }) => name);
  expect(violated).toContain(violates);
});

test("every change is caught by a default configuration", () => {
  const names = defaults.map(({ name }) => name);
  expect(holes.filter(({ configuration }) => !names.includes(configuration))).toEqual([]);
});

test("every property is violated by some change", () => {
  const all = replicatedLog.configurations.flatMap(({ name }) => replicatedLog.configured(name).properties);
  const names = new Set(all.filter(({ kind }) => kind !== "sometimes").map(({ name }) => name));
  for (const { violates } of holes) names.delete(violates);
  expect([...names]).toEqual([]);
});
