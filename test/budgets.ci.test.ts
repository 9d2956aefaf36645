// Each directory of src/ has a budget, so that a new mechanism has to replace an old one, or be argued for. Budgets
// count tokens, which neither comments nor longer names nor line breaks use up.
import { readdirSync, readFileSync } from "node:fs";
import { join, sep } from "node:path";
import { parse } from "@babel/parser";
import { expect, test } from "vitest";
import budgets from "./budgets.json" with { type: "json" };

const source = join(import.meta.dirname, "../src");

function countTokens(path: string): number {
  const plugins = path.endsWith("x") ? (["typescript", "jsx"] as const) : (["typescript"] as const);
  const text = readFileSync(join(source, path), "utf8");
  const { tokens } = parse(text, { sourceType: "module", tokens: true, plugins: [...plugins] });
  // A comment has a string as its type.
  return (tokens ?? []).filter(({ type }) => typeof type !== "string" && type.label !== "eof").length;
}

const sizes: Record<string, number> = {};
for (const path of readdirSync(source, { recursive: true, encoding: "utf8" }).filter((each) => /\.tsx?$/.test(each))) {
  const [directory = ".", ...rest] = path.split(sep);
  const name = rest.length === 0 ? "." : directory;
  sizes[name] = (sizes[name] ?? 0) + countTokens(path);
}

test("every directory of src/ has a budget", () => {
  expect(Object.keys(sizes).sort()).toEqual(Object.keys(budgets).sort());
});

test.each(Object.entries(budgets))("src/%s has at most %i tokens", (name, budget) => {
  const advice = "make room, or raise the budget in test/budgets.json in a commit of its own that says why";
  expect(sizes[name], advice).toBeLessThanOrEqual(budget);
});
