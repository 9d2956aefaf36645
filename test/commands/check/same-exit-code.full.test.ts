// The exit code of a check is the same with every reporter and with one or two workers, even under a memory limit.
import { join } from "node:path";
import { expect, test } from "vitest";
import { FLAWS } from "../../fixtures/flawed-counters.ts";
import { temporaryFolder } from "../../support/folder.ts";
import { synod } from "../../support/started.ts";
import { expectSameExitCode } from "./same-exit-code.ts";

const out = temporaryFolder("same-exit-code");

/** Within each group, the reporters make the same search: only those of the second one wait for statistics. */
const GROUPS = [
  ["--reporter", "text,junit,github,html"],
  ["--reporter", "json,costs", "--shard", "1/1"],
];

const REPORTS = [
  ...["text", "json", "junit", "github", "html", "costs"].map((reporter) => ["--reporter", reporter]),
  ["--shard", "1/1"],
];

/** Alternates between one and two workers. */
const withWorkers = (reports: readonly string[][], first: 1 | 2) =>
  reports.map((report, at) => [...report, "--workers", String(at % 2 === 0 ? first : 3 - first)]);

test.each(FLAWS)("a small check with the flaw %s has the same exit code with every reporter", async (flaw) => {
  const check = { counters: 4, top: 4, flaw, at: 9 };
  await expectSameExitCode({ ...check, isStrict: false }, withWorkers(REPORTS, 1), out);
  await expectSameExitCode({ ...check, isStrict: true }, withWorkers(REPORTS, 2), out);
});

test("a text report and JSON have the same exit code under a memory limit", async () => {
  const check = { counters: 8, top: 8, flaw: "misspelt", at: 11, memory: "220M", isStrict: true } as const;
  const variants = [
    ["--reporter", "text", "--workers", "2"],
    ["--reporter", "json", "--workers", "1"],
  ];
  await expectSameExitCode(check, variants, out);
});

test.each([
  { flaw: "none", top: 8, at: 10, memory: "220M", workers: 1 },
  { flaw: "overflow", top: 8, at: 14, memory: "300M", workers: 2 },
  { flaw: "discarded", top: 7, at: 10, memory: "220M", workers: 2 },
  { flaw: "excused", top: 7, at: 5, memory: "260M", workers: 1 },
] as const)("a large check with the flaw $flaw in $memory has the same exit code too", ({ workers, ...check }) =>
  expectSameExitCode({ ...check, counters: 8, isStrict: true }, withWorkers(GROUPS, workers), out),
);

test("the explicit search holds 16.8 million states in 310 MB more than a tiny search needs", async () => {
  const model = join(import.meta.dirname, "../../fixtures/flawed-counters.ts");
  const check = (options: string) => synod("check", model, ...`--engine explicit --workers 1 ${options}`.split(" "));
  const [tiny] = JSON.parse((await check("--reporter json")).stdout).models;
  const megabytes = Math.round(tiny.memory / 1e6) + 310;
  expect(await check(`--set counters=8 --set top=7 --max-memory ${megabytes}M`)).toMatchObject({
    code: 0,
    stdout: expect.stringContaining("16,777,216"),
  });
});
