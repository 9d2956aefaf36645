/**
 * Detects performance regressions by comparing ratios with those in baseline.json. Even ratios vary by 20% on a shared
 * machine, so the tolerance is wide. The check catches a lost optimisation, but not a slowdown of a few percent.
 *
 * A ratio is Synod's CPU time over that of another checker. For start-up, and for models that no other checker runs,
 * the reference is a fixed workload (yardstick-run.ts). Commit a new baseline with the change that explains it.
 */
import type { Ratios } from "./ratios.ts";

export interface Baseline {
  /** The allowed relative increase of a ratio: 0.3 means 30%. */
  readonly tolerance: number;
  readonly ratios: Ratios;
}

export interface Comparison {
  readonly name: string;
  readonly before: number;
  readonly now: number;
  readonly outcome: "slower" | "as before" | "faster";
}

export interface Regression {
  readonly compared: readonly Comparison[];
  /** Baseline ratios that this run did not measure. */
  readonly missing: readonly string[];
  /** Measured ratios that are not in the baseline. */
  readonly unknown: readonly string[];
  /** True if no ratio regressed and at least one was compared, so that the check cannot pass vacuously. */
  readonly passes: boolean;
}

export function compared({ tolerance, ratios: before }: Baseline, now: Ratios): Regression {
  const comparisons = Object.entries(before).flatMap(([name, ratio]) => {
    const current = now[name];
    return current === undefined
      ? []
      : [{ name, before: ratio, now: current, outcome: outcome(current / ratio, tolerance) }];
  });
  return {
    compared: comparisons,
    missing: Object.keys(before).filter((name) => !Object.hasOwn(now, name)),
    unknown: Object.keys(now).filter((name) => !Object.hasOwn(before, name)),
    passes: comparisons.length > 0 && comparisons.every((each) => each.outcome !== "slower"),
  };
}

function outcome(growth: number, tolerance: number): Comparison["outcome"] {
  if (growth > 1 + tolerance) return "slower";
  return growth < 1 / (1 + tolerance) ? "faster" : "as before";
}

export function regressionText({ compared, missing, unknown, passes }: Regression): string {
  const lines = [
    ...compared.map(({ name, before, now, outcome }) => `  ${name}: ${before} before, ${now} now: ${outcome}`),
    ...missing.map((name) => `  ${name}: not measured in this run`),
    ...unknown.map((name) => `  ${name}: not in the baseline`),
  ];
  const verdict = passes ? "No regression." : compared.length === 0 ? "Nothing could be compared." : "Synod is slower.";
  return `Ratios of CPU time\n${lines.join("\n")}\n${verdict}\n`;
}
