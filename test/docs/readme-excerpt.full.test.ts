// The README's first command passes, and prints the lines that the README shows.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { temporaryFolder } from "../support/folder.ts";
import { settled } from "../support/settled.ts";
import { root, synod } from "../support/started.ts";

const readme = readFileSync(join(root, "README.md"), "utf8");
const folder = temporaryFolder("readme-excerpt");
// The columns move with the widths of the names.
const linesOf = (text: string) => settled(text, folder).replaceAll(/ +/g, " ").trim().split("\n");

test("the README's excerpt is from the output of its first command", { timeout: 900_000 }, async () => {
  const [, args = "missing"] = /npm run check -- (.*?) +#/.exec(readme) ?? [];
  const [, excerpt = "missing"] = /```text\n([^`]*)```/.exec(readme) ?? [];
  const shown = linesOf(excerpt).filter((line) => line !== "…");
  const { code, stdout } = await synod("check", ...args.split(" "), "--out", folder);
  expect(code, stdout).toBe(0);
  expect(linesOf(stdout).length, stdout).toBeLessThanOrEqual(35);
  expect(shown.length).toBeGreaterThan(1);
  expect(
    linesOf(stdout).filter((line) => shown.includes(line)),
    stdout,
  ).toEqual(shown);
});
