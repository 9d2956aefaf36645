import { join } from "node:path";
import { expect, test } from "vitest";
import { measureWidth } from "../../src/report/parts/layout.ts";
import { hostile } from "../fixtures/hostile.ts";
import { temporaryFolder } from "../support/folder.ts";
import { type Ran, run } from "../support/run-cli.ts";

const file = join(import.meta.dirname, "../fixtures/hostile.ts");
const names = hostile.parameters.name.accepts.split(", ");
const folder = temporaryFolder("hostile");

const synod = (...args: readonly string[]) => run(folder, args, { env: { COLUMNS: "80" } });

const violations = new Map<string, Ran>();

/** Returns the cached check that violates the named property, along with its trace. */
async function violated(name: string) {
  const ran = violations.get(name) ?? (await synod("check", file, "--set", `name=${name}`));
  violations.set(name, ran);
  return { ...ran, trace: /synod replay (\S+) /.exec(ran.text)?.[1] ?? "" };
}

/** Returns the lines of the output, except for commands meant to be pasted. */
function linesOf(text: string): string[] {
  return text.split("\n").filter((line) => !/^(?:synod (?:replay|check) |reports\/traces\/)/.test(line));
}

test.each(names)("safely prints a property, an action and evidence named %s", async (name) => {
  const { code, text } = await violated(name);
  expect(code).toBe(1);
  expect(text).not.toMatch(/[\p{Cf}\p{Co}\p{Zl}\p{Zp}\p{Cs}]|(?!\n)\p{Cc}/u);
  expect(linesOf(text).length).toBeLessThan(50);
  expect(Math.max(...linesOf(text).map(measureWidth))).toBeLessThanOrEqual(80);
});

test.each(names)("safely prints a passing run with a witness named %s", async (name) => {
  const { code, text } = await synod("check", file, "--set", `name=${name}`, "--set", "ends=well", "--verbose");
  expect(code).toBe(0);
  expect(text).not.toMatch(/[\p{Cf}\p{Co}\p{Zl}\p{Zp}\p{Cs}]|(?!\n)\p{Cc}/u);
  expect(Math.max(...linesOf(text).map(measureWidth))).toBeLessThanOrEqual(80);
});

test.each(names)("the trace for %s gets its own file name and can be replayed", async (name) => {
  const { trace } = await violated(name);
  expect(trace).toMatch(/^reports\/traces\/hostile\.[\w.-]{1,100}\.json$/);
  expect(await synod("replay", trace, file)).toMatchObject({
    code: 1,
    text: expect.stringContaining("violated after 1 step"),
  });
});

test("different names never share a trace file", async () => {
  const traces = new Set<string>();
  for (const name of names) traces.add((await violated(name)).trace);
  expect(traces.size).toBe(names.length);
});

test.each(["list", "check"])("%s safely prints the names of missing files and models", async (command) => {
  for (const word of ["\u001b[2Jno", "no\u202e.ts", "x".repeat(10_000), "../../etc/passwd"]) {
    const { code, text } = await synod(command, word);
    expect(code).toBe(2);
    expect(text).not.toMatch(/[\p{Cf}]|(?!\n)\p{Cc}/u);
    expect(text.length).toBeLessThan(2_000);
  }
});
