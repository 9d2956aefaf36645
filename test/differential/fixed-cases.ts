/**
 * A fixed case is a generated case that once failed, stored in cases/. It stays the same when a generator changes, and
 * spares every run of the tests the long series that found it.
 */
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import { decodeJson, toJson } from "../../src/modelling/trace/encoding.ts";

export const CASES = join(import.meta.dirname, "cases");

export interface FixedCase {
  /** The name of a comparison in kinds.ts. */
  readonly kind: string;
  readonly arguments: unknown;
}

export function fixedCaseNames(): string[] {
  return readdirSync(CASES)
    .filter((file) => file.endsWith(".json"))
    .map((file) => basename(file, ".json"));
}

export function readFixedCase(name: string, directory = CASES): FixedCase {
  return decodeJson(JSON.parse(readFileSync(join(directory, `${name}.json`), "utf8"))) as FixedCase;
}

/** Returns the path of the new file. */
export function writeFixedCase(name: string, fixedCase: FixedCase, directory = CASES): string {
  const path = join(directory, `${name}.json`);
  writeFileSync(path, `${toJson(fixedCase)}\n`);
  return path;
}
