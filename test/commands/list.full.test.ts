// `synod list` gives an overview that fits on a screen, and `--set` needs no model name if there is only one model.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { models } from "synod/models";
import { describe, expect, test } from "vitest";
import { measureWidth } from "../../src/report/parts/layout.ts";
import { temporaryFolder } from "../support/folder.ts";
import { run } from "../support/run-cli.ts";

const empty = temporaryFolder("list");
const listed = async (columns: number, ...args: readonly string[]) =>
  (await run(empty, ["list", ...args], { env: { COLUMNS: String(columns) } })).stdout;

const seeded = models
  .filter(({ modelName }) => modelName === "replicated-log")
  .flatMap(({ configurations }) => configurations.filter((each) => each.expect !== undefined));

describe("the overview", () => {
  test("fits in 24 lines, one for each model", async () => {
    const lines = (await listed(80)).trimEnd().split("\n");
    expect(lines.length).toBeLessThan(24);
    const names = lines.slice(1, models.length + 1).map((line) => line.split(" ")[0]);
    expect(names).toEqual(models.map(({ modelName }) => modelName));
  });

  test.each([40, 80])("fits in %i columns", async (columns) => {
    expect(Math.max(...(await listed(columns)).split("\n").map(measureWidth))).toBeLessThanOrEqual(columns);
  });

  test("counts the seeded bugs that need --full", async () => {
    expect(seeded.some(({ full }) => full)).toBe(true);
    expect(await listed(80)).toMatch(new RegExp(`^replicated-log +\\d+ +${seeded.length} `, "m"));
  });
});

describe("the details of a model", () => {
  test("begin with its properties", async () => {
    expect(/\n\n {2}(.*)/.exec(await listed(80, "replicated-log"))?.[1]).toBe("properties");
  });

  test("are only names if there are many", async () => {
    const text = await listed(80, "replicated-log");
    const { configurations } = models.find(({ modelName }) => modelName === "replicated-log") ?? expect.unreachable();
    expect(text.split(/,?\s+/)).toEqual(expect.arrayContaining(configurations.map(({ name }) => name)));
    expect(text.split("\n").length).toBeLessThan(90);
    expect(text).toContain("--verbose");
  });

  test("list the seeded bugs together, even those that need --full", async () => {
    const sections = (await listed(80, "replicated-log", "--verbose")).split("\n\n");
    const names = sections.find((each) => each.startsWith("  planted bugs"))?.match(/(?<=^ {4}replicated-log\/)\S+/gm);
    expect(names).toEqual(seeded.map(({ name }) => name));
  });

  test("are what the hint for an unknown configuration points to", async () => {
    const { stderr } = await run(empty, ["check", "two-phase-commit/eight"]);
    const [, command = ""] = /`synod (.*)`/.exec(stderr) ?? [];
    expect((await run(empty, command.split(" "))).stdout).toContain("two-phase-commit/nine");
  });
});

describe("--set without a model name", () => {
  const project = temporaryFolder("one-model");
  const several = temporaryFolder("several-models");
  const lock = join(import.meta.dirname, "../fixtures/lock.ts");
  writeFileSync(join(project, "lock.ts"), `export * from ${JSON.stringify(lock)};\n`);
  writeFileSync(join(project, "package.json"), JSON.stringify({ type: "module", synod: { models: "./lock.ts" } }));

  test.each(["check", "simulate"])("applies to the only model in synod %s", async (command) => {
    const { code, stdout } = await run(project, [command, "--set", "bug=double-grant", "--workers", "1"]);
    expect(stdout).toContain("mutual-exclusion");
    expect(code).toBe(1);
  });

  test("is refused if there are several, with the example of one that has the parameter", async () => {
    const models = [lock, join(import.meta.dirname, "../../models/two-phase-commit/index.ts")];
    writeFileSync(join(several, "package.json"), JSON.stringify({ synod: { models } }));
    const { code, stderr } = await run(several, ["simulate", "--set", "rms=4"]);
    expect(stderr).toContain("two-phase-commit --set rms=4");
    expect(code).toBe(2);
  });
});
