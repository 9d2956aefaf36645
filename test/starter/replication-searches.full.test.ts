// The larger searches of the replication starter, and its marked lines with the other engines.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { check } from "synod";
import { describe, expect, test } from "vitest";
import { log } from "../../starter/replication/log.ts";
import { IN_REPOSITORY, temporaryFolder } from "../support/folder.ts";
import { copyWith, marks, STARTER, violatedIn } from "./marked-lines.ts";

const parent = temporaryFolder("replication", IN_REPOSITORY);

test.each(["", "rivals"])("its configuration %j passes without a warning", async (name) => {
  expect((await check(log.configured(name), { strict: true })).verdict).toBe("held");
});

test.each(["promised", "votes"])("a replica that loses its field %s in a crash violates agreement", async (field) => {
  const text = readFileSync(join(STARTER, "replica.ts"), "utf8").replace(`"${field}", `, "");
  const forgetful = await copyWith(parent, field, "replica.ts", text);
  const { properties } = await check(forgetful.configured("rivals"));
  expect(properties).toContainEqual(expect.objectContaining({ name: "agreement", status: "violated" }));
});

describe.each(marks)("the line for $guarantee", ({ guarantee, file, text }) => {
  const broken = copyWith(parent, guarantee, file, text);

  test.each([{ engine: "diagrams" }, { reduce: true }] as const)("breaks it in a search with %j", async (options) => {
    expect(await violatedIn(await broken, options)).toBe(guarantee);
  });
});
