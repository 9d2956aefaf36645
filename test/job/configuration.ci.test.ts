// What a job hands on to its configurations: the options of the command, and the saved failures of the project.
import { mkdirSync, mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { IN_REPOSITORY, temporaryFolder } from "../support/folder.ts";
import { run } from "../support/run-cli.ts";

const parent = temporaryFolder("configuration", IN_REPOSITORY);
const fixture = (name: string) => JSON.stringify(join(import.meta.dirname, "../fixtures", name));

function createProject(configuration: object) {
  const folder = mkdtempSync(join(parent, "project-"));
  const model = `import { counting } from ${fixture("counting.ts")};
export default counting(${JSON.stringify(configuration)});`;
  writeFileSync(join(folder, "package.json"), '{ "type": "module", "synod": { "models": "./model.ts" } }');
  writeFileSync(join(folder, "model.ts"), model);
  return folder;
}

test("--depth limits the random runs that a configuration declares", async () => {
  const folder = createProject({ name: "drawn", runs: 4, draw: { limit: [2, 3] } });
  const { stdout } = await run(folder, "check --depth 20 --workers 1 --reporter json".split(" "));
  expect(JSON.parse(stdout)).toMatchObject({ simulations: [{ depth: 20 }] });
});

test("from another directory, a saved failure names the file of its added property", async () => {
  const folder = createProject({ name: "", set: { limit: 3 } });
  const added = `import { always, violation } from ${JSON.stringify(join(import.meta.dirname, "../../src/index.ts"))};
export const tiny = always("tiny", ({ count }) => (count < 2 ? undefined : violation("too high")));`;
  writeFileSync(join(folder, "added.ts"), added);
  expect(await run(folder, "check --with added.ts --save --workers 1".split(" "))).toMatchObject({ code: 1 });
  const inner = join(folder, "inner");
  mkdirSync(inner);
  const { text } = await run(inner, "check ../model.ts --workers 1".split(" "));
  expect(text.replaceAll(/\s+/g, " ")).toContain("--with ../added.ts");
});
