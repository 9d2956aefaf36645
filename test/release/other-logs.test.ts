// The whole job of `logModel` passes protocols other than plain Raft, and catches mistakes in them.
import { expect, test } from "vitest";
import { membersMistakes } from "../edits/members-mistakes.ts";
import { checkEdited } from "../logs/project.ts";

test.each(["vr.ts", "zab.ts", "chain.ts", "members.ts"])("%s passes", (model) => {
  expect(checkEdited(model)).toMatchObject({ status: 0, text: expect.stringContaining("1 held, 2 without a failure") });
});

test("the search of Mencius ends by itself", () => {
  expect(checkEdited("mencius.ts/")).toMatchObject({ status: 3, text: expect.stringContaining("shrink it with") });
});

test.each(membersMistakes)("the job fails on $name", ({ changes }) => {
  expect(checkEdited("members.ts", changes, "--shrink-time", "0")).toMatchObject({ status: 1 });
});
