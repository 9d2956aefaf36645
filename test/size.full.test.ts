// A release has a budget for src/, so that a new mechanism has to replace an old one. Work in between may exceed it.
// The budget counts tokens, which neither comments nor longer names nor line breaks use up.
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { parse } from "@babel/parser";
import { expect, test } from "vitest";
import manifest from "../package.json" with { type: "json" };

const source = join(import.meta.dirname, "../src");

function countTokens(path: string): number {
  const plugins = path.endsWith("x") ? (["typescript", "jsx"] as const) : (["typescript"] as const);
  const text = readFileSync(join(source, path), "utf8");
  const { tokens } = parse(text, { sourceType: "module", tokens: true, plugins: [...plugins] });
  // A comment has a string as its type.
  return (tokens ?? []).filter(({ type }) => typeof type !== "string" && type.label !== "eof").length;
}

test.skipIf(manifest.version.endsWith("-dev"))("a release has at most 850,000 tokens in src/", () => {
  const tokens = globSync("**/*.{ts,tsx}", { cwd: source }).reduce((sum, path) => sum + countTokens(path), 0);
  expect(tokens).toBeGreaterThan(0);
  expect(tokens).toBeLessThanOrEqual(850_000);
});
