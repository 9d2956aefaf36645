// In the project of `synod init --paxos`, the job catches the subtle bugs, with the seed that users get.

import { expect, test } from "vitest";
import { blindBugs, knownBugs } from "../../edits/paxos-bugs.ts";
import { applyEdits, named } from "../../edits/paxos-edits.ts";
import { aimedWithinLimits, lectureBugs } from "../../edits/paxos-gap-bugs.ts";
import { paxosMistakes } from "../../edits/public-mistakes.ts";
import { paxosStalls } from "../../edits/stalls.ts";
import { paxosProject } from "./project.ts";

const FOR_A_TEST = "asks-only-about-single-gaps";

/** This mistake does no harm here, because every restart loads the snapshot. */
const HARMLESS = "durable-state-replayed";

const plainBugs = (["inventsRequest", "adoptsOutdatedVote"] as const).map((name) => ({
  name,
  changes: [named[name]],
}));

const bugs = [
  ...knownBugs,
  ...blindBugs,
  ...lectureBugs,
  ...aimedWithinLimits,
  ...plainBugs,
  ...paxosMistakes,
  ...paxosStalls,
];
const ofCheck = bugs.map(({ name }) => name).filter((name) => name !== HARMLESS);

/** Naming the part of the job that catches a bug saves the runs and searches before it. */
const CAUGHT_BY: Readonly<Record<string, string>> = {
  "promise-not-recovered": "paxos/replacement",
};

const VIOLATED = { status: 1, stdout: expect.stringMatching(/✗ .* violated/) };

/** These bugs also make a handler depend on the order of a Map, which the audit may notice first. */
const ORDER_DEPENDENT: Readonly<Record<string, RegExp>> = {
  "reply-cache-evicts-by-size": /SYN013.*sessions/,
  "restart-replays-unchosen-votes": /SYN013.*votes/,
};

async function projectWith(bug: string) {
  const project = await paxosProject();
  applyEdits(project.folder, bugs.find(({ name }) => name === bug)?.changes ?? []);
  return project;
}

test.each(ofCheck)("synod check fails on %s", async (bug) => {
  const { synod } = await projectWith(bug);
  const ran = synod("check", CAUGHT_BY[bug] ?? "paxos", "--bail", "--shrink-time", "0");
  const error = ORDER_DEPENDENT[bug];
  if (error !== undefined && ran.status === 2) expect(ran.stdout + ran.stderr).toMatch(error);
  else expect(ran).toMatchObject(VIOLATED);
});

test(`a test of the project fails on ${FOR_A_TEST}`, async () => {
  const { node } = await projectWith(FOR_A_TEST);
  const failed = { status: 1, stderr: expect.stringContaining("Property failed") };
  expect(node("vitest/vitest.mjs", "run", "-t", "one question")).toMatchObject(failed);
});
