/** Clones of a repository, and comparisons with their revisions. */
import { expect } from "vitest";
import { gitProject } from "../../../support/git-project.ts";
import { CHECK, expectPlainTrace, MODEL, RIGHT, stampsIn, WRONG } from "./broken-counter.ts";

type Clone = ReturnType<ReturnType<typeof gitProject>["clone"]>;

export const against = (revision: string) => [...CHECK, "--against", revision];

/** Returns a project whose current branch, `topic`, adds a bug. `main` has moved on since `base`, the merge base. */
export function branched() {
  const project = gitProject({ "counter.js": MODEL, "next.js": RIGHT, "other/notes.txt": "first" });
  const base = project.commit();
  project.write({ "other/notes.txt": "second" });
  const tip = project.commit();
  project.git("checkout", "--quiet", "-b", "topic", base);
  project.write({ "next.js": WRONG });
  project.commit();
  return { ...project, base, tip };
}

/** Expects a warning that names a git command, runs that command, and returns the output of a second check. */
export async function afterAdvice({ folder, git, synod }: Clone, revision: string, problem: string) {
  const before = stampsIn(folder);
  const ran = await synod(against(revision));
  const [hint = "", place = ".", command = ""] = /^ {6}.*?(?:in (\S+))?: git (.*)$/m.exec(ran.stderr) ?? [];
  expectPlainTrace(ran, `${revision}: ${problem}\n${hint}`);
  expect(stampsIn(folder)).toEqual(before);
  git("-C", place, ...command.split(" "));
  return (await synod(against(revision))).stdout;
}
