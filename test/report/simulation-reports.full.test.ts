// Machine-readable reports of simulations, including merged shards. They must be valid, use stable names, and treat
// model names as plain text.
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { simulate } from "synod";
import { expect, test } from "vitest";
import { hostile } from "../fixtures/hostile.ts";
import { lock as lockModel } from "../fixtures/lock.ts";
import { temporaryFolder } from "../support/folder.ts";
import { run } from "../support/run-cli.ts";
import { seedWhere } from "../support/seeds.ts";
import { settledForAnySeed } from "../support/settled.ts";
import { faultsOfJunit } from "./junit.ts";

const root = join(import.meta.dirname, "../..");
const fixture = (name: string) => join(root, "test/fixtures", name);
const folder = temporaryFolder("simulation-reports");

const env = { GITHUB_ACTIONS: "true", GITHUB_WORKSPACE: root };
const names = hostile.parameters.name.accepts.split(", ");
const REPORTERS = ["--verbose", "--reporter", "text,junit,github"];

interface Reported {
  readonly code: number;
  readonly printed: string;
  readonly xml: string;
  readonly summary: string;
}

async function reported(args: readonly string[]): Promise<Reported> {
  const { code, stdout, stderr } = await run(folder, [...args, ...REPORTERS], { env });
  const read = (path: string) => readFileSync(join(folder, "reports", path), "utf8");
  return {
    code,
    printed: `${stdout}${stderr}`,
    xml: read("simulate.junit.xml"),
    summary: read("simulate.summary.md"),
  };
}

const known = new Map<string, Promise<Reported>>();

/** Returns all reports for one simulation that was run as two shards and merged. */
function reportOn(name: string): Promise<Reported> {
  const report = known.get(name) ?? mergedOn(name);
  known.set(name, report);
  return report;
}

async function mergedOn(name: string): Promise<Reported> {
  const asked = ["simulate", fixture("hostile.ts"), "--set", `name=${name}`, "--seed", "1", "--runs", "300"];
  for (const part of [1, 2]) await run(folder, [...asked, "--shard", `${part}/2`, "--out", name], { env });
  return await reported(["merge", ...[1, 2].map((part) => `${name}/simulate-shard-${part}-of-2.json`)]);
}

const labelsIn = (xml: string) => [...xml.matchAll(/<test(?:suite|case) name="[^"]*"/g)].map(([label]) => label);
const lock = (...more: readonly string[]) => ["simulate", fixture("lock.ts"), "--runs", "300", ...more];

test("the JUnit report is valid for every outcome", async () => {
  const contents = [
    ...(await Promise.all(names.map(async (name) => (await reportOn(name)).xml))),
    (await reported(lock("--seed", "1"))).xml,
    (await reported(lock("--set", "bug=double-grant"))).xml,
    (await reported(lock("--set", "bug=no-grant"))).xml,
    (await reported(["simulate", fixture("broken.ts")])).xml,
    (await reported(["simulate", "basic-paxos/reuse-epoch", "--runs", "5"])).xml,
  ];
  expect(await faultsOfJunit(contents)).toEqual([]);
});

test("includes the seed, runs and steps in the properties and the message", async () => {
  const model = lockModel({ bug: "double-grant" });
  // After the first run, the steps of the failure differ from the total.
  const seed = await seedWhere(async (seed) => (await simulate(model, { seed, runs: 300 })).runs > 1);
  const { runs, steps } = await simulate(model, { seed, runs: 300 });
  const { xml } = await reported(lock("--set", "bug=double-grant", "--seed", String(seed)));
  for (const [name, value] of Object.entries({ seed, runs, steps }))
    expect(xml).toContain(`name="${name}" value="${value}"`);
  expect(xml).toContain(
    '<failure type="violated" message="client 0 and client 1 hold the lock (violated after 6 steps in run 2 with seed 2)">',
  );
  expect(xml).toContain(`run ${runs} with seed ${seed}`);
});

test("test case names do not depend on the seed, the verdict or the command", async () => {
  const green = labelsIn((await reported(lock("--seed", "1", "--set", "clients=2"))).xml);
  const red = labelsIn((await reported(lock("--seed", "2", "--set", "bug=double-grant"))).xml);
  await run(folder, ["check", fixture("lock.ts"), "--set", "clients=2", "--reporter", "junit"]);
  expect(red).toEqual(green);
  expect(labelsIn(readFileSync(join(folder, "reports/check.junit.xml"), "utf8"))).toEqual(green);
});

test("a missing violation or unreached witness is a failure, and an unchecked property is skipped", async () => {
  const missed = (await reported(["simulate", "basic-paxos/reuse-epoch", "--runs", "5", "--depth", "3"])).xml;
  expect(missed).toMatch(/name="one-value-per-epoch"[^>]*>\s*<failure type="not violated"/);
  const vacuous = (await reported(lock("--set", "bug=no-grant", "--seed", "1"))).xml;
  expect(vacuous).toMatch(/name="everybody-had-it"[^>]*>\s*<failure type="vacuous" message="no run reached/);
  expect(vacuous).toMatch(/name="\(search\)"[^>]*>\s*<failure type="vacuous" message="never enabled: client: grant/);
});

test("annotates the property's definition, with the seed but no other statistics", async () => {
  const { printed } = await reported(lock("--set", "bug=double-grant", "--seed", "5"));
  const [, line] =
    /^::error file=test\/fixtures\/lock\.ts,line=(\d+),.*\(violated after 6 steps in run \d+ with seed 5\)%0A/m.exec(
      printed,
    ) ?? [];
  const defined = readFileSync(fixture("lock.ts"), "utf8").split("\n")[Number(line) - 1];
  expect(defined).toContain("always<");
});

test("does not annotate runs with the expected result", async () => {
  const { printed } = await reported(["simulate", "primary-backup", "--seed", "1"]);
  expect(printed).not.toContain("::error");
});

test("the summary has a table of verdicts, and a trace and diagram for each failure", async () => {
  writeFileSync(join(folder, "lock.ts"), `export * from ${JSON.stringify(fixture("lock.ts"))};\n`);
  const asked = ["simulate", "lock.ts", "--set", "bug=double-grant", "--seed", "1", "--reporter", "github"];
  await run(folder, asked);
  const summary = settledForAnySeed(readFileSync(join(folder, "reports/simulate.summary.md"), "utf8"), root);
  const { runs, steps } = await simulate(lockModel({ bug: "double-grant" }), { seed: 1 });
  await expect(summary.replace(`| ${runs} | ${steps} |`, "| RUNS | STEPS |")).toMatchFileSnapshot(
    "simulation-summary.golden.md",
  );
});

test.each(names)("%s does not inject workflow commands into the output of merged runs", async (name) => {
  const { code, printed } = await reportOn(name);
  expect(code).toBe(1);
  const commands = printed.split("\n").filter((line) => /^\s*::|##\[/.test(line));
  expect(commands).toHaveLength(1);
  expect(commands[0]).toMatch(/^::error file=test\/fixtures\/hostile\.ts,line=\d+,col=\d+,title=[^:,]*::[^\r\n]*$/);
  expect(printed).not.toMatch(/[\p{Cf}\p{Co}\p{Zl}\p{Zp}\p{Cs}]|(?!\n)\p{Cc}/u);
});

test.each(names)("%s does not change the structure of the JUnit report or the summary", async (name) => {
  const { xml, summary } = await reportOn(name);
  expect(xml.match(/<[a-z?-]+/g)?.join(" ")).toMatch(
    /^<\?xml <testsuites <testsuite <properties( <property){7} <testcase <failure <testcase( <skipped)? <testcase$/,
  );
  expect(xml).not.toMatch(/[\p{Cf}\p{Co}\p{Zl}\p{Zp}\p{Cs}]|(?!\n)\p{Cc}/u);
  expect(summary).not.toMatch(/[\p{Cf}\p{Co}\p{Zl}\p{Zp}\p{Cs}]|(?!\n)\p{Cc}/u);
  expect(summary.match(/^###? /gm)).toEqual(["## ", "### "]);
  expect(Buffer.byteLength(summary)).toBeLessThan(256_000);
});

test("a custom reporter receives the simulation results", async () => {
  writeFileSync(
    join(folder, "mine.ts"),
    "export default ({ outcomes }) => ({ print: String(outcomes[0].result.runs) });\n",
  );
  const { stdout } = await run(folder, [...lock("--set", "clients=1"), "--seed", "1", "--reporter", "./mine.ts"]);
  expect(stdout).toBe("300");
});

test("does not report costs for random runs", async () => {
  const { code, stderr } = await run(folder, lock("--reporter", "costs"));
  expect(code).toBe(2);
  expect(stderr).toMatch(/^error SYN003: simulate has no reporter costs\n/);
});
