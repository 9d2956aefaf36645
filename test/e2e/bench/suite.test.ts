// Validates the benchmark rows: each must name an existing model, valid parameters, and peers that implement the model.
import { existsSync } from "node:fs";
import { join } from "node:path";
import { check, type Model } from "synod";
import { expect, test } from "vitest";
import { odometer } from "../../../bench/odometer.ts";
import { PEERS } from "../../../bench/root.ts";
import { GROWTH, ROWS, type Row } from "../../../bench/suite.ts";
import { models } from "../../../models/index.ts";

const rows = [...ROWS, ...GROWTH];
const sources = { spin: "pml", rumur: "m" } as const;

/** Benchmark-only models are identified by their file. */
const modelAt = (model: string) =>
  model === "bench/odometer.ts" ? odometer : models.find(({ modelName }) => modelName === model.split("/")[0]);

test.each(rows)("$name is a valid instance of a Synod model", ({ model, size, smallest }) => {
  const configuration = (model.endsWith(".ts") ? undefined : model.split("/")[1]) ?? "";
  const known = modelAt(model) as Model | undefined;
  expect(known).toBeDefined();
  expect(() => known?.configured(configuration, size)).not.toThrow();
  expect(() => known?.configured(configuration, smallest)).not.toThrow();
});

test.each(rows)("every peer of $name implements its model", ({ model, against }) => {
  for (const [peer, extension] of Object.entries(sources)) {
    if (against.some((name) => name === peer)) expect(existsSync(join(PEERS, `${model}.${extension}`))).toBe(true);
  }
});

test("every row has a unique name and a checker to compare with", () => {
  expect(ROWS.filter(({ against }) => against.length === 0)).toEqual([]);
  expect(new Set(ROWS.map(({ name }) => name)).size).toBe(ROWS.length);
});

test("the state counts of two-phase commit match the formula", () => {
  const formula = ({ size }: Row) => [2, 4, 6].reduce((sum, base) => sum + base ** Number(size.rms), 0);
  for (const row of rows.filter(({ model }) => model === "two-phase-commit")) expect(row.distinct).toBe(formula(row));
});

test("an odometer with n digits has 10^n states", async () => {
  expect(await check(odometer({ digits: 3 }))).toMatchObject({ verdict: "held", distinct: 1000, generated: 2701 });
});
