/** Reads and updates the baseline ratios in bench/search/baseline.json. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { BenchFailure } from "../lib/failure.ts";
import type { Ratios } from "./ratios.ts";
import type { Baseline } from "./regression.ts";

const FILE = join(import.meta.dirname, "baseline.json");

export function readBaseline(): Baseline {
  try {
    return JSON.parse(readFileSync(FILE, "utf8")) as Baseline;
  } catch (failure) {
    throw new BenchFailure(`cannot read bench/search/baseline.json: ${(failure as Error).message}`);
  }
}

/** Updates the ratios that were measured and keeps the others. */
export function saveBaseline(ratios: Ratios): void {
  const before = readBaseline();
  writeFileSync(FILE, `${JSON.stringify({ ...before, ratios: { ...before.ratios, ...ratios } }, undefined, 2)}\n`);
}
