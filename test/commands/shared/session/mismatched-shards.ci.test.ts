// `synod merge` gives no pass to shards that do not belong together, or that did not pass on their own machines.
import { createHash } from "node:crypto";
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterEach, expect, test, vi } from "vitest";
import { formatWarning, type Warning } from "../../../../src/base/warning.ts";
import { temporaryFolder } from "../../../support/folder.ts";
import { run } from "../../../support/run-cli.ts";

const temp = temporaryFolder("mismatched-shards");

const EDITED = join(import.meta.dirname, "../../../fixtures/edited.ts");
const RUNS = ["--seed", "1", "--runs", "512", "--depth", "5"];
const SHARDED = {
  check: { args: ["check", EDITED], prefix: "" },
  simulate: { args: ["simulate", `${EDITED}/edited/`, ...RUNS], prefix: "simulate-" },
  mutants: {
    args: ["mutants", "primary-backup/", "primary-backup/all-backups", "--only", "seeded", "--workers", "1"],
    prefix: "mutants-",
  },
};

afterEach(() => vi.unstubAllEnvs());

/** Runs two shards in a new project. `between` changes the project before the second one. */
async function twoShards(command: keyof typeof SHARDED, between = (_folder: string) => {}) {
  const folder = mkdtempSync(join(temp, "project-"));
  const { args, prefix } = SHARDED[command];
  await run(folder, [...args, "--shard", "1/2"]);
  between(folder);
  const second = await run(folder, [...args, "--shard", "2/2"]);
  const files = [`reports/${prefix}shard-1-of-2.json`, `reports/${prefix}shard-2-of-2.json`] as const;
  const merge = (...options: readonly string[]) => run(folder, ["merge", ...files, ...options]);
  return { folder, files, second, merge };
}

/** Rewrites a shard file as a release of Synod that recorded no build would have written it. */
function backdate(path: string, tool: string, revive?: (key: string, value: unknown) => unknown): void {
  const { digest: _, build: __, ...contents } = JSON.parse(readFileSync(path, "utf8"), revive);
  const shard = { ...contents, tool };
  const digest = createHash("sha256").update(JSON.stringify(shard)).digest("hex");
  writeFileSync(path, JSON.stringify({ ...shard, digest }));
}

const OTHER_BUILD = { code: 2, stderr: expect.stringContaining("were written by different builds of Synod") };

test.each(["check", "simulate", "mutants"] as const)(
  "released shards of %s merge with each other, but not with those of another build or version",
  async (command) => {
    const { folder, files, merge } = await twoShards(command);
    const [first, second] = [join(folder, files[0]), join(folder, files[1])];
    const { tool } = JSON.parse(readFileSync(first, "utf8"));
    backdate(first, tool);
    expect(await merge()).toMatchObject(OTHER_BUILD);
    expect(await merge("--partial")).toMatchObject(OTHER_BUILD);
    backdate(second, tool);
    expect(await merge()).toMatchObject({ code: 0, stderr: "" });
    backdate(second, "synod 0.1.0");
    expect(await merge()).toMatchObject(OTHER_BUILD);
  },
);

test("gives the same verdict to released shards, whose tentative warnings are text", async () => {
  const folder = mkdtempSync(join(temp, "project-"));
  const model = join(import.meta.dirname, "../../../fixtures/empty-log.ts");
  for (const shard of ["1/2", "2/2"]) await run(folder, ["check", model, "--shard", shard]);
  const files = ["reports/shard-1-of-2.json", "reports/shard-2-of-2.json"];
  const inDoubt = { code: 3, stdout: expect.stringMatching(/\[empty-field:\s+p:\s+nodes.store\[\].log\]/) };
  expect(await run(folder, ["merge", ...files])).toMatchObject(inDoubt);
  const toText = (key: string, value: unknown) => (key === "warning" ? formatWarning(value as Warning) : value);
  for (const file of files) backdate(join(folder, file), "synod 0.13.0", toText);
  expect(await run(folder, ["merge", ...files])).toMatchObject(inDoubt);
});

test.each(["parameters", "properties", "witnesses", "actions", "expected violations"])(
  "rejects a simulation whose model had other %s in one shard",
  async (edit) => {
    const { merge } = await twoShards("simulate", () => vi.stubEnv("EDIT", edit));
    for (const options of [[], ["--partial"]])
      expect(await merge(...options)).toMatchObject({
        code: 2,
        stderr: expect.stringContaining(`simulated different versions of edited: the ${edit} differ`),
      });
  },
);

test("rejects a simulation whose model had another delay in one shard", async () => {
  const folder = mkdtempSync(join(temp, "project-"));
  const model = join(import.meta.dirname, "../../../fixtures/edited-delay.ts");
  for (const part of [1, 2]) {
    vi.stubEnv("DELAY", `${part}`);
    await run(folder, ["simulate", model, ...RUNS, "--shard", `${part}/2`]);
  }
  const files = ["reports/simulate-shard-1-of-2.json", "reports/simulate-shard-2-of-2.json"];
  expect(await run(folder, ["merge", ...files])).toMatchObject({
    code: 2,
    stderr: expect.stringMatching(/the\s+timing\s+assumptions\s+differ/),
  });
});

test.each([
  ["check", []],
  ["simulate", []],
  ["simulate", ["--partial"]],
] as const)("reports a shard's error that belongs to no configuration: %s %j", async (command, options) => {
  const { folder, second, merge } = await twoShards(command, (project) => {
    mkdirSync(join(project, "traces"));
    writeFileSync(join(project, "traces/damaged.json"), "{");
  });
  expect(second.code).toBe(2);
  const { code, stderr } = await merge(...options, "--reporter", "text,json");
  expect(stderr).toBe(second.stderr.replace(":", " in shard 2/2:"));
  expect(code).toBe(2);
  expect(JSON.parse(readFileSync(join(folder, `reports/${command}.json`), "utf8")).verdict).toBe("error");
});
