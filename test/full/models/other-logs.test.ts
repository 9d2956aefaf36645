// The whole job of `logModel` passes protocols other than plain Raft.
import { expect, test } from "vitest";
import { checkEdited } from "../../logs/project.ts";

test.each(["vr.ts", "zab.ts", "chain.ts", "members.ts"])("%s passes", (model) => {
  expect(checkEdited(model)).toMatchObject({ status: 0, text: expect.stringContaining("1 held, 2 without a failure") });
});

test("the search of Mencius ends by itself", () => {
  expect(checkEdited("mencius.ts/")).toMatchObject({ status: 3, text: expect.stringContaining("shrink it with") });
});
