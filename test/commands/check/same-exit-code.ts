/** The exit code of a check depends on neither the reporter nor the number of workers, whatever the memory limit. */
import { join } from "node:path";
import { expect } from "vitest";
import type { FLAWS } from "../../fixtures/flawed-counters.ts";
import { run } from "../../support/run-cli.ts";
import { root, synod } from "../../support/started.ts";

const MODEL = join(import.meta.dirname, "../../fixtures/flawed-counters.ts");

export interface Check {
  /** Eight counters up to 8 have 43 million states, which the explicit search cannot store in 300 MB. */
  readonly counters: number;
  readonly top: number;
  readonly flaw: (typeof FLAWS)[number];
  readonly at: number;
  readonly memory?: string;
  readonly isStrict: boolean;
}

function expectedOf({ flaw, isStrict }: Check): number {
  const withWarning = isStrict ? 2 : 3;
  return { none: 0, "throwing-witness": 0, overflow: 1, misspelt: withWarning, excused: withWarning, discarded: 3 }[
    flaw
  ];
}

/** Each variant has the options that must not matter. */
export async function expectSameExitCode(check: Check, variants: readonly string[][], out: string): Promise<void> {
  const { memory, isStrict, ...parameters } = check;
  const settings = Object.entries(parameters).flatMap(([name, value]) => ["--set", `${name}=${value}`]);
  const command = ["check", MODEL, ...settings, "--out", out, ...(isStrict ? ["--strict"] : [])];
  for (const variant of variants) {
    const args = [...command, ...variant];
    // Memory is measured per process, so a check with a limit gets its own.
    const { code, stderr } = await (memory === undefined ? run(root, args) : synod(...args, "--max-memory", memory));
    expect(code, `${variant.join(" ")}\n${stderr}`).toBe(expectedOf(check));
  }
}
