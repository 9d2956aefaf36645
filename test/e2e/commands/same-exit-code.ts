/** The exit code of a check depends on neither the reporter nor the number of workers, whatever the memory limit. */
import { join } from "node:path";
import fc from "fast-check";
import { expect } from "vitest";
import { FLAWS } from "../../fixtures/flawed-counters.ts";
import { synod } from "../../started.ts";

const MODEL = join(import.meta.dirname, "../../fixtures/flawed-counters.ts");

export const REPORTS = [
  ...["text", "json", "junit", "github", "html", "costs"].map((reporter) => ["--reporter", reporter]),
  ["--shard", "1/1"],
];

/** The largest have 43 million states, which the explicit search cannot store within these limits. */
export const checks = fc.noBias(
  fc.record({
    counters: fc.constantFrom(4, 8, 8),
    top: fc.integer({ min: 6, max: 8 }),
    flaw: fc.constantFrom(...FLAWS),
    at: fc.integer({ min: 0, max: 18 }),
    memory: fc.constantFrom("220M", "260M", "300M"),
    isStrict: fc.boolean(),
  }),
);

export type Check = typeof checks extends fc.Arbitrary<infer Value> ? Value : never;

function expectedOf({ flaw, isStrict }: Check): number {
  const withWarning = isStrict ? 2 : 0;
  return { none: 0, "throwing-witness": 0, overflow: 1, misspelt: withWarning, excused: withWarning, discarded: 3 }[
    flaw
  ];
}

/** Each variant has the options that must not matter. Memory is measured per process, so each gets its own. */
export async function expectSameExitCode(check: Check, variants: readonly string[][], out: string): Promise<void> {
  const { memory, isStrict, ...parameters } = check;
  const settings = Object.entries(parameters).flatMap(([name, value]) => ["--set", `${name}=${value}`]);
  const command = [
    "check",
    MODEL,
    ...settings,
    "--max-memory",
    memory,
    "--out",
    out,
    ...(isStrict ? ["--strict"] : []),
  ];
  for (const variant of variants) {
    const { code, stderr } = await synod(...command, ...variant);
    expect(code, `${variant.join(" ")}\n${stderr}`).toBe(expectedOf(check));
  }
}
