/**
 * Runs the slowest test files first, so that no worker is left running one alone at the end. Vitest normally orders
 * files by the timings of its last run, but a fresh checkout has none.
 */
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { apart } from "./apart.ts";

export class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rest = await super.sort(files);
    return rest.sort((a, b) => rank(a) - rank(b));
  }
}

/** Files that take many minutes in the full suite. */
const longest = [
  "differential/diagrams",
  "extras/services/calls",
  "simulate/seeded-bugs",
  "models/engines",
  "models/random-schedules",
  "models/small-models",
  "differential/differential",
  "differential/faulty",
  "shrink/seeded-bugs",
  "engine/stopped-anywhere",
  "engine/wide",
].map((name) => `test/${name}.test.ts`);

/** Files that are not listed keep their order and run after those that are. */
function rank({ moduleId }: TestSpecification): number {
  const listed = process.env.SYNOD_FULL ? [...longest, ...apart] : apart;
  const place = listed.findIndex((path) => moduleId.endsWith(`/${path}`));
  return place < 0 ? listed.length : place;
}
