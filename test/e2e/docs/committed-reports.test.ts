// The committed reports are complete and current. `npm run reports` regenerates them.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROWS } from "../../../bench/suite.ts";
import { models } from "../../../models/index.ts";
import * as published from "../../../models/published/index.ts";
import { mutantsOf } from "../../../src/mutants/seeded/seeded.ts";

const read = (path: string) => readFileSync(join(import.meta.dirname, "../../..", path), "utf8");

test("reports/mutants.md has every seeded bug and control", () => {
  const report = read("reports/mutants.md");
  const names = models.flatMap(mutantsOf).map(({ name }) => name);
  expect(names.length).toBeGreaterThan(100);
  expect(names.filter((name) => !report.includes(`\n| \`${name}\` |`))).toEqual([]);
});

test("reports/random-runs.md has every published bug", () => {
  const report = read("reports/random-runs.md");
  const names = Object.values(published).map(({ modelName }) => modelName);
  expect(names.length).toBeGreaterThan(10);
  expect(names.filter((name) => !report.includes(`\n| \`${name}\` `))).toEqual([]);
});

test("reports/bench.md has every benchmark", () => {
  const report = read("reports/bench.md");
  expect(ROWS.map(({ name }) => name).filter((name) => !report.includes(`\n## ${name}: `))).toEqual([]);
});

const packaged: readonly string[] = JSON.parse(read("package.json")).files;
// The embedded log gets no features, so a release of the checker does not outdate its report.
const reports = packaged.filter((path) => path.startsWith("reports/") && path !== "reports/log.md");

test.each(reports)("%s is of the latest release, or names a commit of its development", (path) => {
  const [, release = "none"] = /^## \[(\d.+)\]/m.exec(read("CHANGELOG.md")) ?? [];
  const [, version] = /^Synod ([\d.]+)(?:-dev \(up to commit \w+\))?, /m.exec(read(path)) ?? [];
  expect(version).toBe(release);
});
