// The reference pages have an entry for every command, exit code, error code, limit and runtime export.
import { readFileSync } from "node:fs";
import { runInNewContext } from "node:vm";
import { expect, test } from "vitest";
import { EXIT } from "../../src/commands/shared/cli/exit.ts";
import { COMMAND_NAMES } from "../../src/commands/shared/cli/options.ts";
import { entryPoints, exportsOf } from "../package/entry-points.ts";
import { tableOf } from "./generated-blocks.ts";

const read = (path: string) => readFileSync(new URL(`../../${path}`, import.meta.url), "utf8");

function missingFrom(page: string, entries: readonly string[]): string[] {
  expect(entries).not.toEqual([]);
  const text = read(`docs/reference/${page}`);
  return entries.filter((entry) => !text.includes(entry));
}

test("cli.md lists every command and exit code", () => {
  const commands = COMMAND_NAMES.map((name) => `| \`synod ${name}\` |`);
  const rows = Object.values(EXIT).map((code) => `| ${code} |`);
  expect(missingFrom("cli.md", [...commands, ...rows])).toEqual([]);
});

test("errors.md lists every error code with its kind", () => {
  const codes = [...read("src/errors.ts").matchAll(/(\w+): "(SYN\d+)"/g)];
  const rows = codes.map(([, kind, code]) => `| ${code} | \`${kind}\` |`);
  expect(missingFrom("errors.md", rows)).toEqual([]);
});

/** Each limit, with the file and the name of its constant, and the error beyond it. */
const LIMITS = [
  ["Nodes of an actor system", "src/modelling/actors/validation.ts", "MAX_NODES", "SYN015"],
  ["Nodes that a partition splits", "src/modelling/actors/partitions.ts", "MAX_SPLIT_NODES", "SYN015"],
  ["Levels of nesting in a value", "src/modelling/values/value.ts", "MAX_NESTING", "SYN012"],
  ["Fields and items in a value", "src/modelling/values/value.ts", "MAX_PARTS", "SYN015"],
  ["Choices in a step", "src/modelling/actors/environment.ts", "MAX_CHOICES", "SYN006"],
  [
    "Outcomes of a step, in a search or in `recovers`",
    "src/modelling/actors/choice-options.ts",
    "MAX_OUTCOMES",
    "SYN015",
  ],
  ["Options of one `choose`", "src/modelling/actors/choice-options.ts", "MAX_OPTIONS", "SYN015"],
  ["Characters in a trace or a shard", "src/base/limits.ts", "MAX_FILE_LENGTH", "SYN020, SYN026"],
  ["Levels of nesting in a trace or a shard", "src/base/limits.ts", "MAX_FILE_NESTING", "SYN020, SYN026"],
  ["Traces in `traces/`", "src/job/saved/load.ts", "MAX_TRACES", "SYN015"],
  ["Shards", "src/commands/shared/cli/options.ts", "MAX_SHARDS", "SYN004"],
  ["Steps of a run in `synod explore`", "src/commands/explore/explorer.ts", "MAX_STEPS", "SYN022"],
  ["Characters in a line for `synod follow`", "extras/follow/read.ts", "LONGEST_LINE", "SYN024"],
  ["Objects and arrays in such a line", "src/modelling/values/value.ts", "MAX_PARTS", "SYN024"],
  [
    "Characters in a line of the conformance protocol",
    "src/testing/conformance/child-process.ts",
    "MAX_LINE_LENGTH",
    "SYN040",
  ],
] as const;

/** Returns the value of a constant, which need not be exported. */
function readConstant(file: string, name: string): number {
  const [, expression] = new RegExp(`const ${name} = (.*);`).exec(read(file)) ?? [];
  if (expression === undefined) throw new Error(`${file} has no constant ${name}`);
  return runInNewContext(expression);
}

test("errors.md states the limits that the source has", () => {
  const table = tableOf(
    LIMITS,
    {
      What: ([what]) => what,
      "At most": ([, file, name]) => readConstant(file, name).toLocaleString("en"),
      Error: ([, , , code]) => code,
    },
    { alignRight: "At most" },
  );
  expect(/^## Limits\n[^|]*(.*?)\n\n/ms.exec(read("docs/reference/errors.md"))?.[1]).toBe(table);
});

function missingFromApi(heading: string, names: readonly string[]): string[] {
  expect(names).not.toEqual([]);
  const sections = read("docs/reference/api.md").split("\n## ");
  const section = sections.find((each) => each.startsWith(heading)) ?? "";
  return names.filter((name) => !new RegExp(`\`${name}[(<\`]`).test(section));
}

/** The individual properties are documented in properties/. */
const isProperty = (value: unknown) => typeof value === "object" && value !== null && "kind" in value;

const withSections = entryPoints.filter(({ name }) => !name.startsWith("synod/models/"));

test.each(withSections)("api.md lists every runtime export of $name", async ({ name, source }) => {
  const values = await import(source.href);
  const names = exportsOf(source)
    .filter((each) => !each.isType && !isProperty(values[each.name]))
    .map((each) => each.name);
  expect(missingFromApi(`\`${name}\``, names)).toEqual([]);
});
