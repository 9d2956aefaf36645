// Reproduces reports/libraries.md.
import { execFileSync, spawnSync } from "node:child_process";
import { readFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { buildSync } from "esbuild";
import { afterAll, describe, expect, test } from "vitest";
import { Scratch } from "../testing/scratch.ts";

const OLD = {
  yjs: "old-yjs",
  "@codemirror/state": "old-codemirror-state",
  "@codemirror/collab": "old-codemirror-collab",
  "prosemirror-transform": "old-prosemirror-transform",
};

const project = new Scratch({});
afterAll(() => project.remove());
symlinkSync(join(import.meta.dirname, "node_modules"), join(project.folder, "node_modules"));

// A bundle replaces a package for the packages that depend on it too.
for (const name of ["yjs", "codemirror", "prosemirror"]) {
  const file = join(import.meta.dirname, `${name}.ts`);
  const outfile = join(project.folder, `old-${name}.mjs`);
  buildSync({
    entryPoints: [file],
    outfile,
    alias: OLD,
    absWorkingDir: import.meta.dirname,
    external: ["synod"],
    bundle: true,
    format: "esm",
    platform: "node",
    logLevel: "error",
  });
  project.write(`${name}.ts`, readFileSync(file, "utf8"));
}

const synod = (command: string) => project.synod(...command.split(" "));

async function expectResult(command: string, code: number, text: RegExp): Promise<void> {
  expect(await synod(command)).toMatchObject({ code, text: expect.stringMatching(text) });
}

test("the models have no type errors", () => {
  const tsc = join(import.meta.dirname, "../../node_modules/typescript/bin/tsc");
  const result = spawnSync(process.execPath, [tsc, "-p", import.meta.dirname], { encoding: "utf8" });
  expect(result).toMatchObject({ status: 0, stdout: "" });
});

describe.each([
  { name: "yjs", set: "--set faults=0", violates: /✗ converges .* after 4 steps/, states: /750 states/ },
  { name: "codemirror", set: "--set faults=0", violates: /✗ nothing-lost .* after 8 steps/, states: /7,137 states/ },
  { name: "prosemirror", set: "--set edits=3", violates: /✗ same-doc .* after 11 steps/, states: /608,742 states/ },
])("$name", ({ name, set, violates, states }) => {
  test("has its known bug in the old version", () => expectResult(`check old-${name}.mjs ${set}`, 1, violates));
  test("holds in the new version", () => expectResult(`check ${name}.ts ${set} --strict`, 0, states));
});

test.each([
  { name: "automerge", states: /1,332 states/ },
  { name: "loro", states: /4,343 states/ },
])("$name holds with a crash", ({ name, states }) =>
  expectResult(`check ${join(import.meta.dirname, name)}.ts --strict`, 0, states),
);

describe("the divergence of @codemirror/collab 6.1.1", () => {
  const simulate = "simulate codemirror.ts --set edits=3 --set rebases=true --runs 5000";

  test.each([1, 2, 3])("is found with seed %i", (seed) => expectResult(`${simulate} --seed ${seed}`, 1, /✗ same-doc/));

  test("occurs without Synod", () => {
    const output = execFileSync(process.execPath, [join(import.meta.dirname, "without-synod/codemirror.mjs")]);
    expect(String(output)).toBe("server XV, client VX, unconfirmed 0\n");
  });
});

describe.each(["nothing", "state-vector"])("a view of Yjs with the text and %s", (shows) => {
  const cases = ["converges", "no-repeated-letter"].flatMap((checks) =>
    ["check", "check --engine diagrams", "simulate --seed 1"].map((command) => ({ command, checks })),
  );

  test.each(cases)("is refused by $command, with $checks", ({ command, checks }) =>
    expectResult(`${command} yjs.ts --set edits=1 --set shows=${shows} --set checks=${checks}`, 2, /SYN042/),
  );
});
