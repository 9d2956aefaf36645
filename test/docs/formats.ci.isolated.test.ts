// Runs the examples in docs/reference/formats.md and docs/guides/testing.md.
import { execFile } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { expect, test } from "vitest";
import { paxos } from "../../models/paxos/index.ts";
import { scenario } from "../../src/index.ts";
import { temporaryFolder } from "../support/folder.ts";
import { run } from "../support/run-cli.ts";

const folder = temporaryFolder("docs");

const pageOf = (name: string) => readFileSync(join(import.meta.dirname, `../../docs/${name}.md`), "utf8");
const docs = pageOf("reference/formats");

test("the custom reporter example works", async () => {
  const code = docs.split("```ts file=slowest.ts\n")[1]?.split("```")[0] ?? "";
  writeFileSync(join(folder, "slowest.ts"), code);
  const { stdout } = await run(folder, ["check", "two-phase-commit", "--set", "rms=2", "--reporter", "./slowest.ts"]);
  expect(stdout).toBe("slowest: two-phase-commit\n");
  const [first] = JSON.parse(readFileSync(join(folder, "reports/slowest.json"), "utf8"));
  expect(first).toEqual({ name: "two-phase-commit", seconds: expect.any(Number) });
});

test("the example script runs a check and prints the results", async () => {
  const code = pageOf("guides/testing").split("```ts file=search.ts\n")[1]?.split("```")[0] ?? "";
  // Created inside the repository so that `synod` resolves.
  const inside = mkdtempSync(join(import.meta.dirname, "../../reports/search-"));
  try {
    writeFileSync(join(inside, "search.ts"), code);
    const args = ["--import", "tsx", join(inside, "search.ts")];
    const { stdout } = await promisify(execFile)(process.execPath, args);
    const [first, ...lines] = stdout.trimEnd().split("\n");
    expect(first).toMatch(/^violated in \d+ states$/);
    expect(lines.filter((line) => /^ *\d+ /.test(line))).toHaveLength(6);
    expect(lines.at(-1)).toMatch(/^run \d+ of seed 7: primary \d decided \w, but primary \d decided \w$/);
  } finally {
    rmSync(inside, { recursive: true, force: true });
  }
});

test("the example of a scenario runs", () => {
  const [, text = ""] = /paxos\(\), `([^`]*)`\);/.exec(pageOf("guides/testing")) ?? [];
  const { steps, violated } = scenario(paxos(), text);
  expect([steps.length, violated]).toEqual([4, []]);
});

test("the counterexample in the guide is the one that Synod prints", async () => {
  const blocks = [
    ...pageOf("guides/reading-a-counterexample").matchAll(/^```console\n\$ npx synod (.*?)\n(.*?)^```/gms),
  ];
  expect(blocks).toHaveLength(2);
  for (const [, command = "", shown = ""] of blocks) {
    const { stdout, stderr } = await run(folder, command.split(" "));
    for (const part of shown.replaceAll("npx ", "").split(/^ *…\n/m)) expect(stdout + stderr).toContain(part);
  }
});

test("every reporter and format is documented", () => {
  for (const name of ["text", "json", "junit", "github", "mermaid", "shiviz", "itf"])
    expect(docs).toContain(`| \`${name}\` |`);
});

test("every symbol in the text output is documented", () => {
  const transcripts = ["check", "failure", "limits"].map((name) =>
    readFileSync(join(import.meta.dirname, `../commands/transcripts/${name}.md`), "utf8"),
  );
  const printed = transcripts.flatMap((text) =>
    [...text.matchAll(/^```console\n(.*?)^```/gms)].map(([, shown]) => shown),
  );
  const signs = new Set(printed.join("").match(/[^\x20-\x7e\n]/g));
  const guide = pageOf("guides/reading-a-counterexample");
  const legend = guide.split("| symbol | meaning |")[1]?.split("\n\n")[0] ?? "";
  expect(signs.size).toBeGreaterThan(5);
  expect([...signs].filter((sign) => !legend.includes(`\`${sign}\``))).toEqual([]);
});
