// The reference pages have an entry for every command, exit code, error code and runtime export.
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { EXIT } from "../../../src/commands/cli/exit.ts";
import { COMMAND_NAMES } from "../../../src/commands/cli/options.ts";

const read = (path: string) => readFileSync(new URL(`../../../${path}`, import.meta.url), "utf8");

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

const { exports: entryPoints } = JSON.parse(read("package.json")) as {
  readonly exports: Readonly<Record<string, { readonly "synod-source"?: string }>>;
};
const sources = Object.entries(entryPoints).flatMap(([entry, { "synod-source": source }]) =>
  source === undefined || entry === "./properties" || entry.includes("*")
    ? []
    : [{ name: `synod${entry.slice(1)}`, source }],
);

test.each(sources)("api.md lists every runtime export of $name", async ({ name, source }) => {
  const names = Object.keys(await import(new URL(`../../../${source}`, import.meta.url).href));
  const sections = read("docs/reference/api.md").split("\n## ");
  const section = sections.find((each) => each.startsWith(`\`${name}\``)) ?? "";
  expect(names).not.toEqual([]);
  expect(names.filter((each) => !new RegExp(`\`${each}[(<\`]`).test(section))).toEqual([]);
});
