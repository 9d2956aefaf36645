// A pass names what it has not checked, and a command does not pass without a property that was asked for.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../support/folder.ts";
import { run } from "../support/run-cli.ts";

const folder = temporaryFolder("unchecked");
const FIXTURE = JSON.stringify(join(import.meta.dirname, "unchecked.fixture.ts"));

function synod(line: string) {
  writeFileSync(join(folder, "count.ts"), `export { default } from ${FIXTURE};`);
  return run(folder, [...line.split(" "), "--no-color"]);
}

test.each([
  ["check count.ts/fixed --strict", "not checked: ends ("],
  ["check count.ts", "\ndrawn: not checked: ends, overflows ("],
  ["check count.ts --property small --property ends", "fixed, drawn: not checked: ends ("],
  ["simulate count.ts/drawn --runs 8 --seed 1", "not checked: ends, overflows ("],
  ["check count.ts/drawn", "not covered: resets\n"],
  ["check count.ts", "Not covered: resets."],
])("%s passes, and says %j", async (line, sentence) => {
  expect(await synod(line)).toMatchObject({ code: 0, stdout: expect.stringContaining(sentence) });
});

test.each([
  "check count.ts/fixed --property ends",
  "check count.ts/drawn --property overflows",
  "simulate count.ts --runs 8 --property ends",
])("%s is refused, even beside a property that runs can check", async (line) => {
  const ran = await synod(`${line} --property small`);
  expect(ran).toMatchObject({ code: 3, stderr: expect.stringMatching(/SYN025.*cannot check/s) });
});

test("runs with nothing to check are an error", async () => {
  expect((await synod("check count.ts/fixed --property ends")).code).toBe(2);
});

test("a value counts only in a draw that meets all of its needs", async () => {
  const { stdout } = await synod("check count.ts");
  expect(stdout).toContain("Only random runs cover: saving; saves=true; interval=12.\n");
  expect(stdout).toMatch(/\nsaved +not checked +yes\n/);
  expect((await synod("check count.ts --verbose")).stdout).toContain("tried only where it has no effect: interval=3\n");
});

test("every reporter names the omissions", async () => {
  await synod("check count.ts/drawn --reporter junit,github,html");
  for (const file of ["check.junit.xml", "check.summary.md", "check.html"])
    expect(readFileSync(join(folder, "reports", file), "utf8")).toMatch(/overflows.*resets.*has no effect/s);
});

test("merged shards keep the omissions, even if one has no runs", async () => {
  for (const part of [1, 2]) await synod(`simulate count.ts/drawn --runs 8 --seed 1 --shard ${part}/2`);
  const files = [1, 2].map((part) => `reports/simulate-shard-${part}-of-2.json`);
  const { stdout } = await synod(`merge ${files.join(" ")} --reporter json`);
  expect(JSON.parse(stdout).models[0]).toMatchObject({
    unchecked: ["ends", "overflows"].map((name) => ({ name, reason: "needs-search" })),
    leavesOut: ["resets"],
    draws: { effective: { interval: [12], batch: [] } },
  });
});

test("the list has the properties that only some draws have", async () => {
  expect((await synod("list count.ts")).stdout).toMatch(/small.*saved.*ends.*overflows/s);
  const { models } = JSON.parse((await synod("list count.ts --reporter json")).stdout);
  expect(models[0].properties).toMatchObject(["small", "ends", "saved", "overflows"].map((name) => ({ name })));
});
