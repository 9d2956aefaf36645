// `replicatedStateMachine` agrees with a naive judge on generated histories, with every option.
import type { Address } from "synod";
import { type MachineHistory, replicatedStateMachine } from "synod/properties";
import { expect, test } from "vitest";
import { type Options, type Recorded, violatedBy } from "../oracle/guarantees.ts";
import { historyFrom } from "./generated-histories.ts";

const HISTORIES = 3_000;

/** The first step after which guarantees are violated, and which. */
type Verdict = { readonly step: number | "end"; readonly violated: readonly string[] } | "held";

function verdictOfHistory(steps: readonly Recorded[][], options: Options): Verdict {
  const { observers, properties } = replicatedStateMachine(options);
  let stateMachine: MachineHistory = observers.stateMachine.initial;
  for (const [step, facts] of steps.entries()) {
    for (const { node, ...fact } of facts)
      stateMachine = observers.stateMachine.observe(stateMachine, fact, node as Address);
    const failed = properties.filter((each) => each.kind === "always" && each.check({ observed: { stateMachine } }));
    if (failed.length > 0) return { step, violated: failed.map(({ name }) => name).sort() };
  }
  const mayEnd = properties.every((each) => !("goal" in each) || each.goal({ observed: { stateMachine } }));
  return mayEnd ? "held" : { step: "end", violated: ["exactly-once"] };
}

function verdictOfJudge(steps: readonly Recorded[][], options: Options): Verdict {
  for (const step of steps.keys()) {
    const violated = violatedBy(steps.slice(0, step + 1).flat(), options);
    if (violated.length > 0) return { step, violated };
  }
  const violated = violatedBy(steps.flat(), options, true);
  return violated.length === 0 ? "held" : { step: "end", violated };
}

/**
 * Both must name the same step and guarantees, with two exceptions. A forged request keeps the history from running the
 * program, so only the step is compared. And with late decisions, the judge leaves the reads to the end of the run.
 */
function comparable(verdict: Verdict, { lateDecisions, reads }: Options) {
  if (verdict === "held") return verdict;
  if (lateDecisions && reads) return "violated";
  return verdict.violated.includes("integrity") ? verdict.step : verdict;
}

test(`the history and the naive judge agree on ${HISTORIES} histories`, () => {
  const counts = new Map<string, number>();
  const disagreements: object[] = [];
  for (let seed = 0; seed < HISTORIES; seed++) {
    const { options, steps } = historyFrom(seed);
    const [own, naive] = [verdictOfHistory(steps, options), verdictOfJudge(steps, options)];
    if (JSON.stringify(comparable(own, options)) !== JSON.stringify(comparable(naive, options)))
      disagreements.push({ seed, own, naive });
    for (const name of own === "held" ? [own] : own.violated) counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  expect(disagreements.slice(0, 5)).toEqual([]);
  expect(counts.size).toBe(6);
  expect(Math.min(...counts.values())).toBeGreaterThan(HISTORIES / 50);
});
