// `synod follow` on the kinds of files that real systems write.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { PassThrough, Readable } from "node:stream";
import { gzipSync } from "node:zlib";
import { expect, test } from "vitest";
import { IN_REPOSITORY, temporaryFolder } from "../../support/folder.ts";
import { run } from "../../support/run-cli.ts";

const folder = temporaryFolder("files", IN_REPOSITORY);
const definition = (parse: string) => `import { always, defineLog, transitionSystem, violation } from "synod";
const actions = [
  { name: "open", reads: [], next: () => ({ isOpen: true }) },
  { name: "sell", reads: ["isOpen", "left"], next: ({ isOpen, left }) => (isOpen ? { left: left - 1 } : undefined) },
];
const system = transitionSystem({ initial: { isOpen: false, left: 1 }, actions });
const properties = [always("in-stock", ({ left }) => (left < 0 ? violation("oversold") : undefined))];
const model = () => ({ name: "shop", parameters: {}, system, properties });
export default defineLog({ model, tells: (line) => ({ event: { action: line.step } }), ${parse} });
`;
const OPEN = '{"step":"open"}\n';
const SELL = '{"step":"sell"}\n';

function followed(kind: "json" | "text", logs: Record<string, string | Buffer>, args: string[] = [], stdin?: Readable) {
  const parse = kind === "json" ? "" : "parse: (text) => /step=(?<step>\\w+)/.exec(text)?.groups";
  for (const [name, content] of Object.entries({ [`${kind}.ts`]: definition(parse), ...logs }))
    writeFileSync(join(folder, name), content);
  const surroundings = { env: { COLUMNS: "80" }, ...(stdin && { stdin: () => stdin }) };
  return run(folder, ["follow", `${kind}.ts`, ...Object.keys(logs), ...args], surroundings);
}
const result = (code: number, text: string) => ({ code, text: expect.stringContaining(text) });

test("reports the line of a violation in the terminal and in JSON", async () => {
  const logs = { "a.log": `${OPEN}\n${SELL}${SELL}` };
  expect(await followed("json", logs)).toMatchObject(result(1, "in-stock is violated at line 4"));
  const { stdout } = await followed("json", logs, ["--reporter", "json"]);
  expect(JSON.parse(stdout).logs).toMatchObject([
    { verdict: "violated", line: 4, violation: { property: "in-stock", message: "oversold", file: "a.log" } },
  ]);
});

test("treats files as one run with --merge, and as separate runs otherwise", async () => {
  const logs = { "a.log": SELL, "b.log": OPEN };
  expect(await followed("json", logs)).toMatchObject(result(1, "add --merge"));
  expect(await followed("json", logs, ["--merge"])).toMatchObject(result(0, "all 2 lines"));
  const stuck = { "a.log": SELL, "b.log": SELL };
  expect(await followed("json", stuck, ["--merge"])).toMatchObject(result(1, "other files: line 1 of b.log"));
});

test("a custom parser can read plain text and skip lines, which are counted", async () => {
  const logs = { "a.log": "> npm start\r\nshop | step=open\r\nshop | step=sell\r\n" };
  expect(await followed("text", logs)).toMatchObject(result(0, "all 2 lines are steps of shop (1 more skipped)"));
  expect(await followed("json", logs)).toMatchObject(result(2, "add parse(text)"));
  for (const text of ["", "unrelated\n"]) expect((await followed("text", { "a.log": text })).code).toBe(3);
});

test.each([
  ["too deep", () => `{"step":${"[".repeat(100_000)}${"]".repeat(100_000)}}`, "more than 64 levels"],
  ["too long", () => "x".repeat(2 ** 26 + 2 ** 18), "longer than the limit of 64 MB"],
  ["too full of objects", () => `[${"[],".repeat(4_000_000)}0]`, "the limit of 4,000,000 objects"],
])("refuses a line that is %s, and names it and the limit", async (_, createLine, limit) => {
  const { code, text } = await followed("json", { "a.log": `${OPEN}${createLine()}\n` });
  expect(code).toBe(2);
  expect(text.replace(/\s+/g, " ")).toMatch(new RegExp(`line 2 of a.log.* ${limit}`));
});

test("does not count the brackets in a string as objects", async () => {
  const line = JSON.stringify({ step: "open", note: `"${"[".repeat(4_000_001)}` });
  expect((await followed("json", { "a.log": `${line}\n` })).code).toBe(0);
});

test("reads gzip from files and standard input, and rejects truncated input", async () => {
  const bytes = gzipSync(OPEN + SELL);
  expect(await followed("json", { "a.log.gz": bytes })).toMatchObject(result(0, "all 2 lines"));
  const bytewise = Readable.from([...bytes].map((byte) => Buffer.of(byte)));
  expect(await followed("json", {}, ["-"], bytewise)).toMatchObject(result(0, "all 2 lines"));
  expect(await followed("json", { "a.log.gz": bytes.subarray(0, -9) })).toMatchObject(result(2, "SYN024"));
});

test("stops waiting for standard input at the time limit", async () => {
  expect(await followed("json", {}, ["-", "--time", "0.1"], new PassThrough())).toMatchObject(result(3, "time limit"));
});

test("tolerates a partial line only at the end of the file", async () => {
  expect(await followed("json", { "a.log": `${OPEN}{"st` })).toMatchObject(result(0, "line 2 of a.log is incomplete"));
  expect((await followed("json", { "a.log": `{"st\n${OPEN}` })).code).toBe(2);
  expect((await followed("text", { "a.log": "step=open\nstep=se" })).code).toBe(3);
  expect((await followed("text", { "a.log": "step=open\nstep=se\n" })).code).toBe(1);
});

test("reports the function, log line and source location of an exception", async () => {
  const { code, stderr } = await followed("json", { "a.log": `${OPEN}null\n` });
  expect(code).toBe(2);
  expect(stderr).toMatch(/SYN010: line 2 of a.log: tells threw: .*json\.ts:\d+/);
});

test("strips byte order marks and NULs from the start of a line", async () => {
  for (const text of [`${OPEN}\uFEFF${SELL}`, `${OPEN}\0\0\0${SELL}\0\0`, `\0\0\0${OPEN}${SELL}`])
    expect(await followed("json", { "a.log": text })).toMatchObject(result(0, "all 2 lines"));
});

test("lists the properties of an accepted log, and line counts per file with --verbose", async () => {
  const { text } = await followed("text", { "a.log": "banner\nstep=open\n" }, ["--verbose"]);
  expect(text).toContain("the only line is a step of shop");
  expect(text).toContain("checked along every matching run: in-stock");
  expect(text).toContain("a.log: 1 line, 1 more skipped");
});

test("the help describes the options as they apply to follow", async () => {
  const { text } = await run(folder, ["follow", "--help"]);
  expect(text).not.toMatch(/junit|configuration|default: 3M\)/);
});

test.each(["60", "70", "80"])("does not wrap a suggested step at %s columns", async (COLUMNS) => {
  writeFileSync(
    join(folder, "commit.ts"),
    `import { twoPhaseCommit } from "synod/models/two-phase-commit";
export default { model: () => twoPhaseCommit({ rms: 3 }), tells: (action) => ({ event: { action } }) };`,
  );
  writeFileSync(join(folder, "commit.log"), '"RMPrepare"\n"TMCommit"\n');
  const { text } = await run(folder, ["follow", "commit.ts", "commit.log"], { env: { COLUMNS } });
  const lines = text.slice(text.indexOf("possible here:"), text.indexOf("run:")).trim().split("\n");
  expect(lines.length).toBeGreaterThan(1);
  expect(lines.slice(0, -1).filter((line) => !line.endsWith(";"))).toEqual([]);
});
