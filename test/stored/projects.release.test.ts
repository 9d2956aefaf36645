// The stored projects pass their checks and their own tests with today's package, without any upgrade step.
import { describe, expect, test } from "vitest";
import { fixServicesProject, restoreProject, STARTERS } from "./projects.ts";

const COUNTS = {
  lock: { configurations: 2, tests: 1 },
  paxos: { configurations: 10, tests: 6 },
  raft: { configurations: 4, tests: 2 },
  replication: { configurations: 4, tests: 1 },
  services: { configurations: 1, tests: 1 },
} as const;

describe.each(STARTERS)("the stored %s project", (starter) => {
  const { configurations, tests } = COUNTS[starter];

  async function restoreCorrectProject() {
    const project = await restoreProject(starter);
    if (starter === "services") fixServicesProject(project.folder);
    return project;
  }

  test("passes a strict check", async () => {
    const { synod } = await restoreCorrectProject();
    const { status, stdout } = synod("check", "--strict", "--reporter", "json");
    const { verdict, models } = JSON.parse(stdout);
    expect({ status, verdict, configurations: models.length }).toEqual({ status: 0, verdict: "held", configurations });
  });

  test("passes its own tests", async () => {
    const { node } = await restoreCorrectProject();
    const { status, stdout } = node("vitest/vitest.mjs", "run", "--reporter", "json");
    expect({ status, report: JSON.parse(stdout) }).toMatchObject({ status: 0, report: { numPassedTests: tests } });
  });
});
