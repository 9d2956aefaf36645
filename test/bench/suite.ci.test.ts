// Validates the benchmark rows: each must name an existing model, valid parameters, and peers that have the model.
import { existsSync } from "node:fs";
import { basename, isAbsolute, join } from "node:path";
import type { Model } from "synod";
import { expect, test } from "vitest";
import { PEERS } from "../../bench/lib/root.ts";
import { ROWS, type Row } from "../../bench/search/suite.ts";
import { models } from "../../models/index.ts";

const sources = { spin: "pml", rumur: "m" } as const;

test.each(ROWS)("$name is a valid instance of a Synod model", async ({ model, size, smallest }) => {
  const all = isAbsolute(model) ? Object.values(await import(model)) : models;
  const known = (all as Model[]).find(({ modelName }) => modelName === basename(model, ".ts"));
  expect(known).toBeDefined();
  expect(() => known?.configured("", size)).not.toThrow();
  expect(() => known?.configured("", smallest)).not.toThrow();
});

// test/bench/spin.full.test.ts and the benchmark itself compare the numbers of states.
test.each(Object.entries(sources))("%s has a source file for each of its models", (peer, extension) => {
  const rows = ROWS.filter(({ against }) => against.some((name) => name === peer));
  expect(rows).not.toEqual([]);
  expect(rows.filter(({ model }) => !existsSync(join(PEERS, `${model}.${extension}`)))).toEqual([]);
});

test("every row has a unique name and a checker to compare with", () => {
  expect(ROWS.filter(({ against }) => against.length === 0)).toEqual([]);
  expect(new Set(ROWS.map(({ name }) => name)).size).toBe(ROWS.length);
});

test("the state counts of two-phase commit match the formula", () => {
  const formula = ({ size }: Row) => [2, 4, 6].reduce((sum, base) => sum + base ** Number(size.rms), 0);
  for (const row of ROWS.filter(({ model }) => model === "two-phase-commit")) expect(row.distinct).toBe(formula(row));
});
