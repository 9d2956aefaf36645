// The exit code and the reports must reflect how a run ended, including late exceptions, pending timers and signals.
import { spawn } from "node:child_process";
import { cpSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { ended, root, start, synod } from "../../support/started.ts";
import { careless, expectOneError, folder, read, reports } from "./misbehaving-model.ts";

test.each(["check", "simulate"])(
  "%s: a late exception fails one model and keeps the results of the others",
  async (command) => {
    const { code, stdout, stderr } = await synod(command, careless, "--reporter", "text,json", "--out", folder);
    expect(code).toBe(2);
    expect(stderr).toMatch(
      /^error SYN018 in b-rejects: thrown after the call had returned: Error: nobody awaits this\n/,
    );
    expect(stdout).toMatch(/a-fine .*c-fine .*1 ended by an error: b-rejects; 2 /s);
    const { models } = JSON.parse(read(`${command}.json`));
    expect(models.map(({ verdict }: { verdict: string }) => verdict === "error")).toEqual([false, true, false]);
  },
);

test("reports a function that exits the process and keeps the results of the other models", async () => {
  await expectOneError("exits", [], /^error SYN035 in b-exits: a function or module called process.exit\n/);
});

test("a killed run does not leave the previous run's verdict behind", async () => {
  await synod("check", "two-phase-commit", "--set", "rms=3", ...reports());
  expect(JSON.parse(read("check.json"))).toMatchObject({ verdict: "held" });
  const child = start(["check", "test/fixtures/endless.mjs", ...reports()]);
  while (read("check.junit.xml").includes('errors="0"')) await new Promise((resolve) => setTimeout(resolve, 20));
  child.kill("SIGKILL");
  await ended(child);
  expect(JSON.parse(read("check.json"))).toMatchObject({ verdict: "error", error: { code: "SYN033" } });
  expect(read("check.junit.xml")).toContain('errors="1"');
});

test("replaces earlier reports with the error when a model fails to load", async () => {
  const all = reports("text,json,junit,github,html");
  const pages = ["check.junit.xml", "check.html", "check.summary.md"];
  await synod("check", careless, ...all);
  for (const page of pages) expect(read(page)).toContain("a-fine");
  expect((await synod("check", "./nowhere.ts", ...all)).code).toBe(2);
  expect(JSON.parse(read("check.json"))).toMatchObject({ verdict: "error", error: { code: "SYN005" } });
  for (const page of pages) expect(read(page)).toMatch(/^(?!.*a-fine).*there is no file/s);
});

test("SIGTERM stops a check with partial results and exit code 143, even if sent twice", async () => {
  const child = start(["check", careless, "test/fixtures/endless.mjs", "--workers", "1", ...reports()]);
  // `timeout` sends the signal twice: to its child and to the child's process group.
  const end = () => void (child.kill("SIGTERM") && setTimeout(() => child.kill("SIGTERM"), 20));
  child.stderr?.on("data", (text) => String(text).includes("search has started") && end());
  const { code, stdout } = await ended(child);
  expect(code).toBe(143);
  expect(stdout).toContain("1 inconclusive: endless\n");
  expect(JSON.parse(read("check.json"))).toMatchObject({ verdict: "inconclusive", exitCode: 143 });
});

test("prints only the name of a missing dependency", async () => {
  const copy = join(folder, "copy");
  cpSync(join(root, "dist"), join(copy, "dist"), { recursive: true });
  writeFileSync(join(copy, "package.json"), '{ "type": "module" }');
  // With this flag, Node would exit with 0 by default.
  const args = ["--unhandled-rejections=none", join(copy, "dist/cli.cjs"), "check"];
  const { code, stderr } = await ended(spawn(process.execPath, args));
  expect(code).toBe(2);
  expect(stderr).toMatch(/^error SYN036: synod cannot continue: Cannot find package '.+' imported from .+\n$/);
});

const inShell = (line: string, file = careless) =>
  ended(spawn("sh", ["-c", line, process.execPath, "dist/cli.cjs", "check", file, "--out", folder], { cwd: root }));

test("treats a full disk on stdout as an error, not a violation", async () => {
  const { code, stderr } = await inShell('"$0" "$@" > /dev/full');
  expect(code).toBe(2);
  expect(stderr).toMatch(/^error SYN036: synod cannot continue: ENOSPC: .+\n$/);
});

describe.runIf(process.platform === "linux")("under an address space limit", () => {
  // WebAssembly reserves 10 GB for each memory.
  const limited = (file: string) => inShell('ulimit -v 8388608; "$0" "$@" --workers 1', file);

  test("a TypeScript model loads", async () => {
    expect(await limited("test/fixtures/lock.ts/three")).toMatchObject({ code: 0, stderr: "" });
  });

  test("a failure to reserve memory is not blamed on the model, and the hint names a remedy", async () => {
    const file = join(folder, "refused.mjs");
    const model = JSON.stringify(join(root, "dist/models/two-phase-commit.js"));
    // Whether Node really refuses depends on its version.
    const refusal = 'Promise.reject(new RangeError("WebAssembly.instantiate(): Out of memory"));';
    writeFileSync(file, `export * from ${model};\n${refusal}\n`);
    const { stderr } = await limited(`${file}/two-phase-commit/`);
    expect(stderr).toMatch(/^error SYN018.*: Node could not reserve memory: /);
    expect(stderr).toContain("ulimit -v allows 9 GB of address space");
    expect(stderr).toContain("NODE_OPTIONS=--disable-wasm-trap-handler");
  });
});
