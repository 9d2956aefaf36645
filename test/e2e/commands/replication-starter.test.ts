// The starter of `synod init --replication` holds, and each of its marked lines breaks the guarantee that it names.
import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import fc from "fast-check";
import { check, type Model, simulate } from "synod";
import { schedules } from "synod/fast-check";
import { describe, expect, test } from "vitest";
import { log } from "../../../starter/replication/log.ts";
import { IN_REPOSITORY, temporaryFolder } from "../../folder.ts";
import { isFull } from "../../full.ts";
import { run } from "../../run-cli.ts";

const parent = temporaryFolder("replication", IN_REPOSITORY);
const STARTER = join(import.meta.dirname, "../../../starter/replication");

const MARK =
  /\/\/ To break ([a-z-]+), (?:replace `(.+)` with `(.+)`|delete `(.+)`|add `(.+)`) in the next line\.\n(.*)/g;

const marks = ["client.ts", "leader.ts", "replica.ts"].flatMap((file) => {
  const text = readFileSync(join(STARTER, file), "utf8");
  return [...text.matchAll(MARK)].map(([whole, guarantee = "", old, replacement = "", deleted, added, line = ""]) => {
    const wanted = old ?? deleted;
    const changed = wanted === undefined ? line.replace(/;$/, ` ${added};`) : line.replace(wanted, replacement);
    return { guarantee, file, text: text.replace(whole, changed) };
  });
});

async function copyWith(name: string, file: string, text: string): Promise<Model> {
  cpSync(STARTER, join(parent, name), { recursive: true });
  writeFileSync(join(parent, name, file), text);
  return (await import(join(parent, name, "log.ts"))).log;
}

test("init writes it, and its check passes without a warning", async () => {
  const folder = temporaryFolder("replication-init", IN_REPOSITORY);
  expect((await run(folder, ["init", "--replication"])).stdout).toContain("replication/replica.ts");
  expect(readFileSync(join(folder, "replication/log.ts"), "utf8")).toBe(readFileSync(join(STARTER, "log.ts"), "utf8"));
  for (const name of isFull ? ["", "crash"] : ["crash"])
    expect((await check(log.configured(name), { strict: true })).verdict).toBe("held");
  expect((await simulate(log.configured("large"), { seed: 1, runs: 100, strict: true })).verdict).toBe("no-failure");
});

test("it marks one line for each guarantee", () => {
  const all = ["agreement", "exactly-once", "gc-safety", "in-order-execution", "integrity"];
  expect(marks.map(({ guarantee }) => guarantee).sort()).toEqual(all);
});

describe.each(marks)("the line for $guarantee", ({ guarantee, file, text }) => {
  const broken = copyWith(guarantee, file, text);

  test.each(isFull ? ([{}, { engine: "diagrams" }, { reduce: true }] as const) : [{}])(
    "breaks it in a search with %j",
    async (options) => {
      const model = (await broken)();
      const safety = { ...model, properties: model.properties.filter(({ kind }) => kind === "always") };
      const { properties } = await check(safety, options);
      expect(properties.find(({ status }) => status === "violated")?.name).toBe(guarantee);
    },
  );

  test("breaks it in random runs", async () => {
    const model = (await broken)();
    const { failures } = await simulate(model, { seed: 1, runs: 2_000 });
    expect(failures.length).toBeGreaterThan(0);
    const holds = fc.property(schedules(model), (each) => each.holds);
    expect((await fc.check(holds, { seed: 1, numRuns: 2_000, endOnFailure: true })).failed).toBe(true);
  });
});

test("a client whose retry is not fair may never be answered", async () => {
  const text = readFileSync(join(STARTER, "client.ts"), "utf8").replace("retry: {", "retry: { fair: false,");
  const { properties } = await check((await copyWith("unfair", "client.ts", text))({ requests: 1 }));
  expect(properties.filter(({ status }) => status === "violated").map(({ name }) => name)).toEqual([
    "every-request-is-answered",
  ]);
});
