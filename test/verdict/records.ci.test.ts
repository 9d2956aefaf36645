// What the records of a job say, and the gaps that the generated models do not have.
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../support/folder.ts";
import { run } from "../support/run-cli.ts";

const parent = temporaryFolder("records");
const FIXTURE = JSON.stringify(join(import.meta.dirname, "records.fixture.ts"));

/** Returns a project, and a function that runs a command line in one of its folders. */
function projectWith(files: Readonly<Record<string, string>>) {
  const folder = mkdtempSync(join(parent, "project-"));
  mkdirSync(join(folder, "src"));
  writeFileSync(join(folder, "package.json"), '{ "type": "module" }');
  for (const [file, model] of Object.entries(files))
    writeFileSync(join(folder, file), `import * as all from ${FIXTURE};\nexport default all.${model};`);
  const synod = (line: string, within = ".") => run(join(folder, within), [...line.split(" "), "--workers", "1"]);
  return { folder, synod };
}

const checking = (model: string, rest = "") => projectWith({ "m.ts": model }).synod(`check m.ts${rest}`);

async function recordsOf(model: string, rest = "") {
  const { models, simulations = [] } = JSON.parse((await checking(model, `${rest} --reporter json`)).stdout);
  return [...models, ...simulations].map(({ records }) => records);
}

test("each configuration records how far it has checked each property", async () => {
  const [search] = await recordsOf("accepted");
  const [runs] = await recordsOf("configured", "/drawn");
  expect(search).toEqual([
    { name: "natural", of: "property", status: "decided" },
    { name: "within-limit", of: "property", status: "decided" },
    { name: "even", of: "property", status: "skipped", reason: "does-not-apply" },
  ]);
  expect(runs[0]).toEqual({ name: "natural", of: "property", status: "checked", runs: 68, sampledRuns: 0 });
});

test("a property that every configuration skips is an error, unless the model accepts that", async () => {
  expect(await checking("unconfigured")).toMatchObject({ code: 2, stderr: expect.stringContaining("property even") });
  expect((await checking("accepted", " --strict")).code).toBe(0);
});

test("a configuration that names a variant does not keep --set from reaching the runs", async () => {
  for (const model of ["unconfigured", "configured"]) expect((await checking(model, " --set pairs=true")).code).toBe(1);
});

test.for([
  ["conditional", " --set pairs=true", "not checked: small (absent with the values that are set)"],
  ["unconfigured", " --property natural", "not checked: within-limit, even (other properties were selected)"],
] as const)("%s passes with%s, and names what that leaves out", async ([model, rest, sentence]) => {
  const { code, stdout } = await checking(model, `${rest} --strict`);
  expect([code, stdout]).toEqual([0, expect.stringContaining(sentence)]);
});

test("a property that the simulator has given up leaves no verdict", async () => {
  const label = expect.stringMatching(/unconfirmed-run:\s+keeps-first/);
  expect(await checking("identity")).toMatchObject({ code: 3, stdout: label });
  expect(await checking("identity", " --strict")).toMatchObject({ code: 2, stderr: label });
});

test("a guarantee gets no check mark from a search that is too small for it", async () => {
  const { code, stdout } = await checking("solo", "/ --strict");
  expect(code).toBe(0);
  expect(stdout).toMatch(/✓ agreement.*\n {6}in-order-execution +not exercised.*\n {6}gc-safety +not exercised/s);
});

test.for(["where", "list"])("a saved failure whose property is gone with its parameters warns: %s", async (version) => {
  const { folder, synod } = projectWith({ "m.ts": "versions.failing", "later.ts": `versions.${version}` });
  expect((await synod("check m.ts --save")).code).toBe(1);
  rmSync(join(folder, "m.ts"));
  expect(await synod("check later.ts --strict")).toMatchObject({
    code: 2,
    stderr: expect.stringContaining("stale-trace"),
  });
});

test("a failure is saved for its project, wherever the command runs", async () => {
  const { folder, synod } = projectWith({ "m.ts": "conditional" });
  expect((await synod("check ../m.ts --set limit=9 --save", "src")).code).toBe(1);
  expect(readdirSync(join(folder, "traces"))).toHaveLength(1);
  expect((await synod("check m.ts")).code).toBe(1);
  expect((await synod("check ../m.ts", "src")).code).toBe(1);
  expect((await synod(`check ${join(folder, "m.ts")}`, "..")).code).toBe(1);
});

test("a nested package has its own saved failures, and another tool's traces are no error", async () => {
  const { folder, synod } = projectWith({ "m.ts": "conditional", "src/m.ts": "conditional" });
  mkdirSync(join(folder, "traces"));
  writeFileSync(join(folder, "traces/browser.json"), "[]");
  expect((await synod("check m.ts --strict", "src")).code).toBe(0);
  rmSync(join(folder, "traces"), { recursive: true });
  writeFileSync(join(folder, "package.json"), '{ "type": "module", "synod": { "models": "./m.ts" } }');
  expect((await synod("check --set limit=9 --save", "src")).code).toBe(1);
  expect((await synod("check m.ts", "src")).code).toBe(1);
  writeFileSync(join(folder, "src/package.json"), '{ "type": "module" }');
  expect((await synod("check m.ts --strict", "src")).code).toBe(0);
});

test("a shard does not say that the job has passed", async () => {
  const { code, stdout } = await checking("configured", " --shard 1/2");
  expect([code, stdout.includes("PASS"), stdout.includes("SHARD DONE")]).toEqual([0, false, true]);
});

test("an added property that applies nowhere is refused, although a namesake is turned off", async () => {
  const { folder, synod } = projectWith({});
  const property = 'always("gc-safety", () => undefined, { where: ({ servers }) => servers > 9 })';
  writeFileSync(
    join(folder, "added.ts"),
    `import { always } from "synod";\nexport const all = [${property}, always("other", () => undefined)];`,
  );
  const { code, stderr } = await synod("check paxos/burst --with added.ts --strict");
  expect([code, stderr]).toEqual([2, expect.stringContaining("nothing has checked gc-safety")]);
});

test("a property that no configuration triggers is vacuous with --property, and in a named configuration", async () => {
  expect((await checking("untriggered", " --property late")).code).toBe(3);
  expect((await checking("untriggered", "/")).code).toBe(3);
});
