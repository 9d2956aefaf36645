// `--set` with the name of a model that declares runs.
import { mkdtempSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../folder.ts";
import { run } from "../../run-cli.ts";

const root = temporaryFolder("variants");
const FIXTURE = JSON.stringify(join(import.meta.dirname, "../../fixtures/election.ts"));

function project() {
  const folder = mkdtempSync(join(root, "project-"));
  writeFileSync(join(folder, "model.ts"), `export { election } from ${FIXTURE};`);
  const synod = (line: string) => run(folder, `${line} --workers 1`.split(" "));
  const report = async (line: string) => JSON.parse((await synod(`${line} --reporter json`)).stdout);
  return { synod, report };
}

test("a parameter that no configuration mentions applies to the whole job", async () => {
  expect(await project().report("check model.ts --set vote=forgotten")).toMatchObject({
    exitCode: 1,
    models: [{ name: "election", verdict: "held", parameters: { vote: "forgotten" } }],
    simulations: [{ name: "election/drawn", verdict: "violated" }],
  });
});

test("it applies to every configuration of a simulation too", async () => {
  expect(await project().report("simulate model.ts --set vote=forgotten --seed 1 --runs 64")).toMatchObject({
    exitCode: 1,
  });
});

test("a harmless variant passes, despite a seeded bug and a configuration in which it has no effect", async () => {
  const { code, stdout } = await project().synod("check model.ts --set label=2 --strict");
  expect(stdout).toContain("1 held, 1 without a failure");
  expect(stdout).toContain("1 skipped (seeded bugs, to which --set does not apply): election/half");
  expect(code).toBe(0);
});

test.each(["--set servers=3", "--set servers=3 --set restarts=0"])(
  "%s makes one search, and prints a command that makes the skipped runs",
  async (settings) => {
    const { synod, report } = project();
    const { code, stdout } = await synod(`check model.ts ${settings} --strict`);
    expect(code).toBe(0);
    expect(stdout).toContain("1 skipped (declared runs): election/drawn");
    const [, rest] = / check (?:-- )?(model\.ts\/.*)/.exec(stdout) ?? [];
    expect(await report(`check ${rest}`)).toMatchObject({
      models: [],
      simulations: [{ runs: 64, parameters: { servers: 3 } }],
    });
  },
);

test("no command is suggested for runs that exclude the value", async () => {
  const { stdout } = await project().synod("check model.ts --set servers=2");
  expect(stdout).toContain("election/drawn\n    they exclude these values");
});

test("a slash after a file selects the unnamed configuration", async () => {
  const { models, simulations } = await project().report("check model.ts/");
  expect(models).toMatchObject([{ name: "election", verdict: "held" }]);
  expect(simulations).toBeUndefined();
});
