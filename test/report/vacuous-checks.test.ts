// The report of a vacuous check marks the vacuous properties, and shows the declaration that makes actions idle.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { IN_REPOSITORY, temporaryFolder } from "../support/folder.ts";
import { run } from "../support/run-cli.ts";

const folder = temporaryFolder("idle", IN_REPOSITORY);
const NAMES = ['say "no"', ...Array.from({ length: 5 }, (_, at) => `the acceptor: give up round ${at}`)];

function checked(file: string, declaration: string, command = "check") {
  const source = `
    import { always, defineModel, transitionSystem } from "synod";
    const actions = ${JSON.stringify(NAMES)}.map((name) => ({ name, reads: [], next: () => undefined }));
    const system = transitionSystem({ initial: { n: 0 }, actions });
    export const model = defineModel({ name: "idle", about: "", build: () => ({ system, properties: [always("fine", () => {})], ${declaration} }) });`;
  writeFileSync(join(folder, file), source);
  return run(folder, [command, `./${file}`, "--workers", "1"], { env: { COLUMNS: "80" } });
}

test("the printed declaration fits in 80 columns and makes the check hold", async () => {
  const { code, stdout } = await checked("before.ts", "");
  const [declaration = ""] = /^ +idle: \[[^\]]*\]/m.exec(stdout) ?? [];
  expect(code).toBe(3);
  expect(declaration).toContain('"the acceptor: give up round 4"');
  expect(stdout.split("\n").filter((line) => line.length > 80)).toEqual([]);
  expect((await checked("after.ts", declaration)).code).toBe(0);
});

test.each([
  ["the cause", "[each]"],
  ["not the cause", '[each, always("fine", () => {}), sometimes("never", () => false)]'],
])("a vacuous property that is %s of an inconclusive check is not marked as passed", async (name, properties) => {
  const source = `
    import { always, alwaysEach, defineModel, sometimes, transitionSystem } from "synod";
    const system = transitionSystem({ initial: { list: [] }, actions: [] });
    const each = alwaysEach("each", ({ list }) => list, () => {});
    export const model = defineModel({ name: "empty", about: "", build: () => ({ system, properties: ${properties} }) });`;
  const file = `${name.replaceAll(" ", "-")}.ts`;
  writeFileSync(join(folder, file), source);
  const { code, stdout } = await run(folder, ["check", `./${file}`, "--workers", "1", "--reporter", "text,junit"]);
  expect(code).toBe(3);
  expect(stdout).toMatch(/^ +\? each +vacuous: its list was always empty$/m);
  expect(readFileSync(join(folder, "reports/check.junit.xml"), "utf8")).toMatch(
    /name="each"[^>]*>\s*<(?:failure type="|skipped>)vacuous/,
  );
});
