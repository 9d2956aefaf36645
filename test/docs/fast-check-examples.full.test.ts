// Every fast-check example in the docs works with both supported versions, and fails if the model has a bug.
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { describe, expect, test } from "vitest";
import { temporaryFolder } from "../support/folder.ts";
import { examples, sources } from "./fast-check-examples.ts";

const root = join(import.meta.dirname, "../..");

const BROKEN = "paxos({ quorum: 1, clients: 3, timeouts: 6, lossy: true })";

/** For each page, the edit that gives its example a model with a seeded bug. */
const BUGS: Readonly<Record<string, readonly [right: string, wrong: string]>> = {
  "README.md": ['paxos.configured("duel")', BROKEN],
  "docs/guides/testing.md": ['paxos.configured("drawn")', BROKEN],
};

test("every example has a seeded bug to find", () => {
  expect(examples.map(({ page }) => page).sort()).toEqual(Object.keys(BUGS).sort());
  for (const { page, code } of examples) expect(code).toContain(BUGS[page]?.[0]);
});

test.each([
  ["imports the default export, which version 5 lacks", /import \w+.* from "fast-check"/],
  ["drops the Promise that fc.assert returns in version 5", /^[\s*/]*fc\.assert\(/m],
])("no example %s", (_what, mistake) => {
  const wrong = [...examples, ...sources].filter(({ code }) => mistake.test(code.replaceAll("import type", "")));
  expect(wrong.map(({ page }) => page)).toEqual([]);
});

describe("in a project", () => {
  const temp = temporaryFolder("fast-check-examples");

  /** Installs fast-check and this build of Synod. */
  function install(folder: string, version: string): void {
    const modules = join(folder, "node_modules");
    const quietly = ["--prefer-offline", "--no-audit", "--no-fund"];
    const npm = spawnSync("npm", ["install", `fast-check@${version}`, "--prefix", folder, ...quietly], {
      encoding: "utf8",
    });
    expect(npm.status, npm.stderr).toBe(0);
    // A link would make Synod load the fast-check of this repository.
    for (const path of ["dist", "package.json"])
      cpSync(join(root, path), join(modules, "synod", path), { recursive: true });
    for (const name of ["immer", "vitest"]) symlinkSync(join(root, "node_modules", name), join(modules, name));
  }

  // Every other test uses version 5, but existing projects may keep 4.
  test.each(["4", "5"])("with fast-check %s, each example passes, and fails with a seeded bug", (version) => {
    const cwd = join(temp, version);
    install(cwd, version);
    const write = (path: string, text: string) => {
      mkdirSync(dirname(join(cwd, path)), { recursive: true });
      writeFileSync(join(cwd, path), text);
    };
    write("package.json", '{ "type": "module" }');
    for (const { page, code, files } of examples) {
      const [right = "", wrong = ""] = BUGS[page] ?? [];
      for (const [name, text] of Object.entries(files)) if (!name.includes(".test.")) write(join(page, name), text);
      write(join(page, "paxos/model.js"), 'export * from "synod/models/paxos";');
      write(join(page, "sound.test.ts"), code);
      write(join(page, "seeded.test.ts"), code.replace(right, wrong));
    }
    const vitest = [join(root, "node_modules/vitest/vitest.mjs"), "run", "--testTimeout=600000", "--maxWorkers=1"];
    spawnSync(process.execPath, [...vitest, "--reporter=json", "--outputFile=results.json"], { cwd });
    const { testResults } = JSON.parse(readFileSync(join(cwd, "results.json"), "utf8")) as {
      testResults: { name: string; status: string; assertionResults: { failureMessages: string[] }[] }[];
    };
    const resultOf = (page: string, file: string) => testResults.find(({ name }) => name.endsWith(`${page}/${file}`));
    for (const { page } of examples) {
      expect(resultOf(page, "sound.test.ts"), page).toMatchObject({ status: "passed" });
      const failures = resultOf(page, "seeded.test.ts")?.assertionResults.flatMap((each) => each.failureMessages);
      expect(failures, page).toEqual([expect.stringMatching(/Property failed after.* violated /s)]);
    }
  });
});
