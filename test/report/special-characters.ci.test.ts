// Hostile strings must stay plain text in machine-readable reports, whatever they contain.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { hostile } from "../fixtures/hostile.ts";
import { temporaryFolder } from "../support/folder.ts";
import { run } from "../support/run-cli.ts";
import { faultsOfJunit } from "./junit.ts";

const file = join(import.meta.dirname, "../fixtures/hostile.ts");
const names = hostile.parameters.name.accepts.split(", ");
const folder = temporaryFolder("hostile-reports");

const env = { GITHUB_ACTIONS: "true", GITHUB_WORKSPACE: join(import.meta.dirname, "../..") };

interface Reported {
  readonly printed: string;
  readonly xml: string;
  readonly summary: string;
}

const known = new Map<string, Reported>();

/** Returns all reports from a single check of a model. */
const reportOn = (name: string) => known.get(name) as Reported;

beforeAll(async () => {
  for (const name of names) known.set(name, await checked(name));
});

async function checked(name: string): Promise<Reported> {
  const args = ["check", file, "--set", `name=${name}`, "--verbose", "--reporter", "text,junit,github"];
  const { stdout, stderr } = await run(folder, args, { env });
  const read = (path: string) => readFileSync(join(folder, "reports", path), "utf8");
  return { printed: `${stdout}${stderr}`, xml: read("check.junit.xml"), summary: read("check.summary.md") };
}

test("the JUnit report is valid for every outcome", async () => {
  expect(await faultsOfJunit(names.map((name) => reportOn(name).xml))).toEqual([]);
});

test("the validator rejects a document with an unescaped name", async () => {
  const xml = reportOn("markup").xml.replaceAll("&lt;", "<");
  expect(await faultsOfJunit([xml])).not.toEqual([]);
});

test.each(names)("%s does not inject elements into the JUnit report", (name) => {
  const { xml } = reportOn(name);
  expect(xml.match(/<[a-z?-]+/g)?.join(" ")).toBe(
    `<?xml <testsuites <testsuite <properties${" <property".repeat(5)} <testcase <failure <testcase${
      xml.includes("<skipped") ? " <skipped" : ""
    } <testcase`,
  );
  expect(xml).not.toMatch(/[\p{Cf}\p{Co}\p{Zl}\p{Zp}\p{Cs}]|(?!\n)\p{Cc}/u);
  expect(xml.length).toBeLessThan(20_000);
});

test("long names remain distinct", () => {
  const labels = names.map((name) => /<testcase name="([^"]*)"/.exec(reportOn(name).xml)?.[1]);
  expect(new Set(labels).size).toBe(names.length);
});

test("names are stable across runs", async () => {
  const labelsIn = (xml: string) => [...xml.matchAll(/<test(?:suite|case) name="[^"]*"/g)].map(([label]) => label);
  expect(labelsIn((await checked("long")).xml)).toEqual(labelsIn(reportOn("long").xml));
});

test.each(names)("%s does not inject workflow commands into the output of a check", (name) => {
  const { printed } = reportOn(name);
  const commands = printed.split("\n").filter((line) => /^\s*::|##\[/.test(line));
  expect(commands).toHaveLength(1);
  expect(commands[0]).toMatch(/^::error file=test\/fixtures\/hostile\.ts,line=\d+,col=\d+,title=[^:,]*::[^\r\n]*$/);
  expect(commands[0]?.length).toBeLessThan(10_000);
  expect(commands[0]).not.toMatch(/%(?!25|0A|0D|3A|2C)/);
});

test("an error message cannot inject a workflow command", async () => {
  const { stderr } = await run(folder, ["check", "::error::over here"], { env });
  expect(stderr).toContain("::error::over here");
  expect(stderr).not.toMatch(/^\s*::/m);
});

test("the JSON output is the same inside and outside a workflow", async () => {
  const args = ["check", file, "--set", "name=old-command", "--reporter", "json"];
  const { stdout } = await run(folder, args, { env });
  expect(stdout).not.toContain("##[");
  const { models } = JSON.parse(stdout);
  expect(models[0].properties[0].name).toBe("at once ##[error]over here");
});

/** Returns the Markdown structure that a name could break: headings, table rows and fences. */
function skeletonOf(markdown: string): string[] {
  const lines = markdown.split("\n");
  const kept: string[] = [];
  let fence = "";
  for (const line of lines) {
    const [, mark = ""] = /^(`{3,})/.exec(line) ?? [];
    if (fence !== "" && line === fence) fence = "";
    else if (fence === "" && mark !== "") {
      fence = mark;
      kept.push(line.replaceAll("`", ""));
    } else if (fence === "" && line !== "") kept.push(line.replace(/ .*/, ""));
  }
  return kept;
}

test.each(names)("%s does not change the structure of the summary", (name) => {
  const { summary } = reportOn(name);
  expect(skeletonOf(summary)).toEqual(["##", "|", "|", "|", "###", "text", "mermaid"]);
  expect(summary).not.toMatch(/[\p{Cf}\p{Co}\p{Zl}\p{Zp}\p{Cs}]|(?!\n)\p{Cc}/u);
  const prose = summary.replaceAll(/^(`{3,})[\s\S]*?^\1$/gm, "");
  expect(prose).not.toMatch(/(?<!\\)[<>&`*[\]@:_~](?! |$)/);
  expect(Buffer.byteLength(summary)).toBeLessThan(256_000);
});
