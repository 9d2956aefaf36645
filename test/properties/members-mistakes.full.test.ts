// The job of `logModel` catches mistakes in membership and persistence, with the seed that users get.
import { expect, test } from "vitest";
import { membersMistakes } from "../edits/members-mistakes.ts";
import { checkEdited } from "./logs/project.ts";

test.each(membersMistakes)("synod check fails on $name", ({ changes }) => {
  expect(checkEdited("members.ts", changes, "--shrink-time", "0")).toMatchObject({ status: 1 });
});
