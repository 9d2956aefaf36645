// The committed reports are complete and current. `npm run reports` regenerates them.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { ROWS } from "../../bench/search/suite.ts";
import { ALL_REPORTS, OF_A_RELEASE } from "../../bench/sections.ts";
import * as published from "../../models/published/index.ts";

const read = (path: string) => readFileSync(join(import.meta.dirname, "../..", path), "utf8");

test("reports/bugs.md has every published bug", () => {
  const report = read("reports/bugs.md");
  const names = Object.values(published).map(({ modelName }) => modelName);
  expect(names.length).toBeGreaterThan(10);
  expect(names.filter((name) => !report.includes(`\n| \`${name}\` `))).toEqual([]);
});

test("reports/bench.md has every benchmark", () => {
  const report = read("reports/bench.md");
  expect(ROWS.map(({ name }) => name).filter((name) => !report.includes(`\n### ${name}: `))).toEqual([]);
});

const ORIGIN = /^Synod ([\d.]+)(?:-dev)?, (?:up to )?commit [\da-f]{8}\b/m;

const sectionsOf = (name: string) => read(`reports/${name}.md`).split(/^## /m).slice(1);

test.each(ALL_REPORTS)("every section of the report $name names its commit, and can be regenerated", (report) => {
  const sections = sectionsOf(report.name);
  expect(sections.map((section) => section.split("\n")[0])).toEqual(report.sections.map(({ title }) => title));
  for (const [at, { command }] of report.sections.entries()) {
    expect(sections[at]).toMatch(ORIGIN);
    expect(sections[at]).toContain(`\n${command}\n`);
  }
});

test.each(OF_A_RELEASE)("every section of reports/%s.md is of the latest release, or newer", (name) => {
  const [, release = "none"] = /^## \[(\d.+)\]/m.exec(read("CHANGELOG.md")) ?? [];
  const present = JSON.parse(read("package.json")).version.replace("-dev", "");
  for (const section of sectionsOf(name)) expect([release, present]).toContain(ORIGIN.exec(section)?.[1]);
});

test.each(ALL_REPORTS)("the report $name was made from committed code", ({ name }) => {
  expect(read(`reports/${name}.md`)).not.toContain("uncommitted changes");
});
