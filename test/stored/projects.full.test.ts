// The stored projects pass their checks and their own tests with today's package, after the upgrade steps.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { fixServicesProject, restoreProject, STARTERS, upgradeProject } from "./projects.ts";

const COUNTS = {
  lock: { searches: 2, random: 0, tests: 1 },
  paxos: { searches: 8, random: 2, tests: 6 },
  raft: { searches: 2, random: 3, tests: 2 },
  replication: { searches: 3, random: 1, tests: 1 },
  services: { searches: 1, random: 0, tests: 1 },
} as const;

describe.each(STARTERS)("the stored %s project", (starter) => {
  const { searches, random, tests } = COUNTS[starter];

  async function restoreCorrectProject() {
    const project = await restoreProject(starter);
    upgradeProject(starter, project.folder);
    if (starter === "services") fixServicesProject(project.folder);
    return project;
  }

  test("passes a strict check", async () => {
    const { synod } = await restoreCorrectProject();
    const { status, stdout } = synod("check", "--strict", "--no-statistics", "--reporter", "json");
    const { models, simulations = [] } = JSON.parse(stdout);
    expect({ status, searches: models.length, random: simulations.length }).toEqual({ status: 0, searches, random });
  });

  test("passes its own tests", async () => {
    const { folder, node } = await restoreCorrectProject();
    const { status } = node("vitest/vitest.mjs", "run", "--reporter", "json", "--outputFile", "tests.json");
    const report = JSON.parse(readFileSync(join(folder, "tests.json"), "utf8"));
    expect({ status, report }).toMatchObject({ status: 0, report: { numPassedTests: tests } });
  });
});
