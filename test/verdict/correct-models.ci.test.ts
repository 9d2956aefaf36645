// A correct model passes, whatever its coding style, or else is told why there is no verdict. Those in `doubted/` look
// just like some slip.
// A model is named after its file, and the name of each added property starts with that of its file.
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, readdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join, parse } from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { temporaryFolder } from "../support/folder.ts";

type Property = { readonly name: string; readonly status: string };
type Result = {
  readonly name: string;
  readonly verdict: string;
  readonly properties: readonly Property[];
  readonly inconclusive?: { readonly kind: string };
};

const REPOSITORY = join(import.meta.dirname, "../..");

/** Runs the built CLI in a process of its own, so that Node loads the files instead of Vitest. */
function check(project: string, args: readonly string[]) {
  const command = [join(REPOSITORY, "dist/cli.cjs"), "check", ...args, "--workers", "1", "--reporter", "json"];
  const { status, stdout, stderr } = spawnSync(process.execPath, command, { cwd: project, encoding: "utf8" });
  const results: readonly Result[] = stdout.startsWith("{") ? (JSON.parse(stdout).models ?? []) : [];
  return { status, results, output: results.length > 0 ? stderr : stderr + stdout };
}

describe.each([
  { directory: "esm", base: "./base.mjs", manifest: { type: "module" } },
  { directory: "commonjs", base: "./base.cjs", manifest: {} },
])("$directory", ({ directory, base, manifest }) => {
  const source = join(import.meta.dirname, "correct-models", directory);
  const project = temporaryFolder(`correct-${directory}`);

  beforeAll(() => {
    cpSync(source, project, { recursive: true });
    writeFileSync(join(project, "package.json"), JSON.stringify(manifest));
    mkdirSync(join(project, "node_modules"));
    symlinkSync(REPOSITORY, join(project, "node_modules/synod"));
  });

  describe("models", () => {
    const files = readdirSync(join(source, "models"));
    let run: ReturnType<typeof check>;
    beforeAll(() => {
      run = check(
        project,
        files.map((file) => `./models/${file}`),
      );
    });

    test("the command exits with 0", () => expect(run.status, run.output).toBe(0));

    test.each(files)("%s holds in every configuration", (file) => {
      const own = run.results.filter(({ name }) => name.split("/")[0] === parse(file).name);
      expect(new Set(own.map(({ verdict }) => verdict)), run.output).toEqual(new Set(["held"]));
    });
  });

  test("a model that looks like a slip has no verdict, only because of a warning", () => {
    const files = readdirSync(join(source, "doubted")).map((file) => `./doubted/${file}`);
    const { status, results, output } = check(project, files);
    expect(status, output).toBe(3);
    const doubted = results.filter(({ verdict }) => verdict !== "held");
    expect(doubted.map(({ inconclusive }) => inconclusive?.kind)).toEqual(files.map(() => "warning"));
  });

  describe("additions", () => {
    const files = readdirSync(join(source, "additions"));
    let run: ReturnType<typeof check>;
    beforeAll(() => {
      run = check(project, [base, ...files.flatMap((file) => ["--with", `./additions/${file}`])]);
    });

    test("the command exits with 0", () => expect(run.status, run.output).toBe(0));

    test.each(files)("the properties of %s are checked and hold", (file) => {
      const own = run.results
        .flatMap(({ properties }) => properties)
        .filter(({ name }) => name.startsWith(parse(file).name));
      expect(new Set(own.map(({ status }) => status)), run.output).toEqual(new Set(["held"]));
    });
  });
});
