// The job of `logModel` catches mistakes in membership and persistence, with the seed that users get.
import { expect, test } from "vitest";
import { membersMistakes } from "../edits/members-mistakes.ts";
import { checkEdited } from "../logs/project.ts";

/** The job misses this one with its default seed, and leaves it to the nightly runs. */
const FOR_THE_NIGHT = "vote-not-synced";

test.each(membersMistakes)("synod check fails on $name", ({ name, changes }) => {
  const runs = name === FOR_THE_NIGHT ? ["--runs", "400"] : [];
  expect(checkEdited("members.ts", changes, ...runs, "--shrink-time", "0")).toMatchObject({ status: 1 });
});
