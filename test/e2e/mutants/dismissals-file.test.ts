// Dismissals that are listed in a file beside the model.
import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { expect, test } from "vitest";
import { DISMISSALS_FILE } from "../../../src/mutants/result.ts";
import { dismissalsOf } from "../../../src/mutants/source/dismissals-file.ts";
import { parsed } from "../../../src/mutants/source/syntax.ts";
import { temporaryFolder } from "../../folder.ts";

const parent = temporaryFolder("dismissals");

const MODEL = `function first() {
  reply();
}
function second() {
  // reply(); is only mentioned here.
  if (isLate) {
    reply();
  }
  else count++;
}`;

function dismissalsWith(listed: string, model = MODEL) {
  const folder = mkdtempSync(join(parent, "model-"));
  writeFileSync(join(folder, DISMISSALS_FILE), listed);
  writeFileSync(join(folder, "other.ts"), "");
  return dismissalsOf([parsed(join(folder, "model.ts"), model)]);
}

const listOf = (...entries: object[]) =>
  JSON.stringify(entries.map((entry) => ({ file: "model.ts", reason: "why", ...entry })));

test.each([
  ["a whole function", { code: "function second" }, 4, 10],
  ["only the header of an if", { code: "if (isLate)" }, 6, 6],
  ["an else clause", { code: "else count++" }, 9, 9],
  ["the match within other code", { code: "reply()", within: "function first" }, 2, 2],
  ["code, and not a comment that quotes it", { code: "reply()", within: "function second" }, 7, 7],
])("an entry covers %s, wherever it moves", (_, entry, from, to) => {
  expect(dismissalsWith(listOf(entry))).toMatchObject([{ reason: "why", from, to }]);
  const moved = `\n\n${MODEL}`.replaceAll("\n", "\r\n    ");
  expect(dismissalsWith(listOf(entry), moved)).toMatchObject([{ from: from + 2, to: to + 2 }]);
});

test.each([
  [{ code: "gone()" }, "no line of model.ts begins with `gone()`"],
  [{ code: "reply()" }, "several lines of model.ts begin with `reply()`"],
  [{ code: "reply()", within: "function" }, "several lines of model.ts begin with `function`"],
  [{ code: "reply()", within: "else" }, "no line of model.ts within `else` begins with `reply()`"],
  [{ code: "if (isLate)", within: "function first" }, "no line of model.ts within `function first` begins"],
  [{ code: "reply()", file: "gone.ts" }, "there is no gone.ts"],
])("the stale entry %j covers nothing", (entry, problem) => {
  expect(dismissalsWith(listOf(entry))).toMatchObject([{ from: 0, to: 0, problem: expect.stringContaining(problem) }]);
});

test("an entry about a file that is not being mutated is left alone", () => {
  expect(dismissalsWith(listOf({ file: "other.ts", code: "gone()" }))).toEqual([]);
});

test("entries and comments combine, with inner ones last", () => {
  const listed = listOf({ code: "else", reason: "inner" }, { code: "function second", reason: "outer" });
  const all = dismissalsWith(listed, MODEL.replace("(isLate) {", "(isLate) { // synod-dismiss: comment"));
  expect(all.map(({ reason }) => reason)).toEqual(["outer", "comment", "inner"]);
});

test.each([
  ["[{", "it is not JSON"],
  ["{}", "it must contain an array"],
  ["[\n\nnull]", "the entry on line 3 is not an object"],
  [listOf({}), 'needs a non-empty string as "code"'],
  [listOf({ code: "else", reason: " " }), 'needs a non-empty string as "reason"'],
  [listOf({ code: "else", within: 3 }), 'needs a non-empty string as "within"'],
  [listOf({ code: "else", line: 9 }), 'has the unknown field "line"'],
  [listOf({ code: "else", file: "../model.ts" }), "must name a file in the same directory"],
])("the malformed file %j is refused", (listed, problem) => {
  const refusal = expect.objectContaining({ code: "SYN024", message: expect.stringContaining(problem) });
  expect(() => dismissalsWith(listed)).toThrow(refusal);
});

test("no dismissal of a bundled model is stale", () => {
  const models = join(import.meta.dirname, "../../../models");
  const paths = readdirSync(models, { recursive: true, encoding: "utf8" }).map((path) => join(models, path));
  const folders = paths.filter((path) => path.endsWith(DISMISSALS_FILE)).map((path) => dirname(path));
  const sources = paths
    .filter((path) => path.endsWith(".ts") && folders.includes(dirname(path)))
    .map((path) => parsed(path, readFileSync(path, "utf8")));
  const all = dismissalsOf(sources);
  expect(all).not.toEqual([]);
  expect(all.flatMap(({ problem }) => problem ?? [])).toEqual([]);
});
