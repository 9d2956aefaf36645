// `replicatedStateMachine` agrees with a naive judge on generated histories, with every option.
import type { Address } from "synod";
import { type MachineHistory, replicatedStateMachine } from "synod/properties";
import { expect, test } from "vitest";
import { type Options, type Recorded, violatedBy } from "../oracle/guarantees.ts";
import { GUARANTEES, historyFrom } from "./generated-histories.ts";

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

/** Returns the guarantees that are violated after each step, without stopping at the first. */
function listViolations(steps: readonly Recorded[][], options: Options): string[][] {
  const { observers, properties } = replicatedStateMachine(options);
  let stateMachine: MachineHistory = observers.stateMachine.initial;
  return steps.map((facts) => {
    for (const { node, ...fact } of facts)
      stateMachine = observers.stateMachine.observe(stateMachine, fact, node as Address);
    const failed = properties.filter((each) => each.kind === "always" && each.check({ observed: { stateMachine } }));
    return failed.map(({ name }) => name);
  });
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

/** The guarantees that may report a mistake in place of one that is left out, because it breaks them too. */
const SUBSTITUTES: Readonly<Record<string, readonly string[]>> = {
  agreement: ["gc-safety"],
  "exactly-once": ["in-order-execution"],
  "gc-safety": ["agreement", "in-order-execution"],
};

test.each(GUARANTEES)("leaving out %s changes no other verdict, except to report its mistakes", (hidden) => {
  const changes: object[] = [];
  for (let seed = 0; seed < 1_000; seed++) {
    const { options, steps } = historyFrom(seed);
    if (hidden === "exactly-once" && options.reads) continue;
    const all = listViolations(steps, { ...options, without: [] });
    // Leaving out integrity also allows requests that nobody has submitted, so a late decision can explain more.
    if (hidden === "integrity" && (options.lateDecisions || all.flat().includes(hidden))) continue;
    const rest = listViolations(steps, { ...options, without: [hidden] });
    for (const [step, before] of all.entries()) {
      const after = rest[step] ?? [];
      const substitutes = before.includes(hidden) ? (SUBSTITUTES[hidden] ?? []) : [];
      const lost = before.filter((name) => name !== hidden && !after.includes(name));
      const added = after.filter((name) => !before.includes(name) && !substitutes.includes(name));
      if (lost.length + added.length > 0 || after.includes(hidden)) changes.push({ seed, step, before, after });
    }
  }
  expect(changes.slice(0, 5)).toEqual([]);
});
