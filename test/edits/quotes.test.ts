// The quoted edits still fit the code. The full suite and the benchmark of the job run them.

import { cpSync, mkdtempSync, readFileSync } from "node:fs";
import { basename, join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../support/folder.ts";
import { root } from "../support/started.ts";
import { blindPaxosMistakes, blindRaftMistakes } from "./blind-mistakes.ts";
import { blindLogStalls, blindPaxosStalls, blindRaftStalls } from "./blind-stalls.ts";
import { membersMistakes } from "./members-mistakes.ts";
import { blindBugs, knownBugs } from "./paxos-bugs.ts";
import { applyEdits, edits, named } from "./paxos-edits.ts";
import { aimedBugs, lectureBugs } from "./paxos-gap-bugs.ts";
import { EDITS, edited } from "./protocol-edits.ts";
import { paxosMistakes, raftMistakes } from "./public-mistakes.ts";
import { raftBugs } from "./raft-bugs.ts";
import { paxosStalls, raftStalls } from "./stalls.ts";

const parent = temporaryFolder("quotes");

const ofPaxos = [
  ...[
    ...knownBugs,
    ...blindBugs,
    ...lectureBugs,
    ...aimedBugs,
    ...paxosStalls,
    ...paxosMistakes,
    ...blindPaxosMistakes,
    ...blindPaxosStalls,
  ].map(({ changes }) => changes),
  ...[...edits, ...Object.values(named)].map((edit) => [edit]),
];

test("every edit of the Paxos project applies", () => {
  for (const changes of ofPaxos) {
    const project = mkdtempSync(join(parent, "project-"));
    for (const source of ["models/basic-paxos/epoch.ts", "starter/paxos/model.test.ts"])
      cpSync(join(root, source), join(project, "paxos", basename(source)));
    cpSync(join(root, "models/paxos"), join(project, "paxos"), { recursive: true });
    expect(() => applyEdits(project, changes)).not.toThrow();
  }
});

test("every edit of the Raft example applies", () => {
  for (const { changes } of [...raftBugs, ...raftStalls, ...raftMistakes, ...blindRaftMistakes, ...blindRaftStalls]) {
    const project = mkdtempSync(join(parent, "project-"));
    cpSync(join(root, "starter/raft"), join(project, "raft"), { recursive: true });
    expect(() => applyEdits(project, changes, "raft")).not.toThrow();
  }
});

test.each([...membersMistakes, ...blindLogStalls])(
  "$name applies to its protocol in test/properties/logs",
  ({ changes }) => {
    const project = mkdtempSync(join(parent, "project-"));
    cpSync(join(root, "test/properties/logs"), join(project, "logs"), { recursive: true });
    expect(() => applyEdits(project, changes, "logs")).not.toThrow();
  },
);

test.each(EDITS)("the edit of $quote applies", (edit) => {
  expect(edited(edit)).not.toBe(readFileSync(join(root, edit.file), "utf8"));
});
