// Reproduces the section on new bugs in reports/libraries.md.
import { execFileSync } from "node:child_process";
import { copyFileSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { Scratch } from "../testing/scratch.ts";

const LIBRARIES = import.meta.dirname;

const project = new Scratch({});
afterAll(() => project.remove());
symlinkSync(join(LIBRARIES, "node_modules"), join(project.folder, "node_modules"));
for (const name of ["collabs", "json-joy", "tinybase", "tldraw", "yjs-text"])
  copyFileSync(join(LIBRARIES, `${name}.ts`), join(project.folder, `${name}.ts`));

const BUGS = [
  { model: "tldraw.ts/drawn", code: 1, report: /✗ converges/ },
  { model: "tldraw.ts/", code: 1, report: /✗ a-lone-editor-loses-nothing/ },
  { model: "tinybase.ts", code: 1, report: /✗ converges/ },
  { model: "collabs.ts/collabs", code: expect.toBeOneOf([1, 2]), report: /is reopened/ },
  { model: "collabs.ts/collabs-in-order", code: 1, report: /✗ converges.*snapshot/s },
  { model: "json-joy.ts", code: 1, report: /✗ converges.*reads/s },
];

test.each(BUGS.flatMap((bug) => [1, 2].map((seed) => ({ ...bug, seed }))))(
  "$model fails with seed $seed",
  async ({ model, code, report, seed }) => {
    // A failure that an earlier test has saved would be replayed.
    const command = `check ${model} --seed ${seed} --bail --out seed-${seed}`;
    expect(await project.synod(...command.split(" "))).toMatchObject({ code, text: expect.stringMatching(report) });
  },
);

test("Yjs passes the whole job in causal order", async () => {
  expect(await project.synod("check", "yjs-text.ts/yjs-in-order", "--seed", "1", "--strict")).toMatchObject({
    code: 0,
  });
});

test.each([
  ["tldraw-stale", "a red, b blue, server blue"],
  ["tldraw-offline", 'typed "Hello, world"; client "Hello", server "Hello"'],
  ["tinybase", 'a {"todos":{"1":{"title":"oat milk","done":false}}} b {}'],
  ["collabs-causal", 'reopened "", b "A"'],
  ["collabs-merge", /after every further merge: a "[-x]+", b "[-x]+", c "-*xy-*"/],
  ["json-joy-quill", 'a [{"insert":"RA"}] b [{"insert":"Rb"}]'],
  ["yjs-pending", 'in causal order "CBGANM", in another order "ANM"'],
])("%s occurs without Synod", (name, line) => {
  // Under a test runner, tldraw sends each change at once.
  const env = { ...process.env, NODE_ENV: "production" };
  const script = join(LIBRARIES, "without-synod", `${name}.mjs`);
  expect(execFileSync(process.execPath, [script], { encoding: "utf8", stdio: "pipe", env })).toMatch(line);
});
