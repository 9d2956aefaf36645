// The larger searches of the replication starter, and its marked lines with the other engines.
import { check } from "synod";
import { describe, expect, test } from "vitest";
import { log } from "../../../starter/replication/log.ts";
import { copyWith, marks, violatedIn } from "../../e2e/commands/marked-lines.ts";
import { IN_REPOSITORY, temporaryFolder } from "../../folder.ts";

const parent = temporaryFolder("replication", IN_REPOSITORY);

test("its default configuration passes without a warning", async () => {
  expect((await check(log.configured(""), { strict: true })).verdict).toBe("held");
});

describe.each(marks)("the line for $guarantee", ({ guarantee, file, text }) => {
  const broken = copyWith(parent, guarantee, file, text);

  test.each([{ engine: "diagrams" }, { reduce: true }] as const)("breaks it in a search with %j", async (options) => {
    expect(await violatedIn(await broken, options)).toBe(guarantee);
  });
});
