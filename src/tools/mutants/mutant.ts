/**
 * Represents one mutant in `synod mutants`: the model's source with one edit applied. It compiles and runs the mutant
 * within a budget. It also predicts where the mutant can differ, from the probe tallies of the unchanged model
 * (source/probes.ts).
 */

import { sum } from "../../base/numbers.ts";
import { summariseError } from "../../errors.ts";
import type { Checkable } from "../../modelling/define/model.ts";
import { ModelError } from "../../modelling/trace/exception.ts";
import { shrink } from "../../random/shrink/index.ts";
import type { SimulationResult } from "../../random/simulate/results/result.ts";
import type { CheckResult } from "../../search/analysis/result.ts";
import type { Counterexample, VerdictBasis } from "../../verdict/result.ts";
import type { CpuBudget } from "./budget.ts";
import { buildTarget, formatTargetName, type MutationTarget, type OriginalProgram } from "./original.ts";
import type { ModelInstantiator } from "./program.ts";
import type { MutantFailure } from "./result.ts";
import { instrumentSource } from "./source/instrument.ts";
import { applyEdit, type SourceEdit } from "./source/mutators.ts";
import { ANY_OUTCOME, ProbeRuntime, type ProbeTally } from "./source/probes.ts";
import { isFunction, type ParsedSource, parseSource, walkSubtree } from "./source/syntax.ts";

/**
 * Returns the text of a file with a probe in every function and loop. These probes count nothing, and only enforce the
 * budget.
 */
function addBudgetProbes(source: ParsedSource): string {
  const functions = [...walkSubtree(source.root)].filter(isFunction);
  return instrumentSource(source, new Map(functions.map((each) => [each, { ran: 0 }])));
}

/** Caches the result of `addBudgetProbes` for the files that a mutant leaves unchanged. */
const guardedFiles = new WeakMap<ParsedSource, string>();

export class SourceMutant {
  readonly edit: SourceEdit;
  /** The number of the probe that observes the edited code in the unchanged model. */
  readonly probe: number;
  /** The run that shows the most recent failure, if there is one. */
  failingRun: MutantTrace | undefined;
  /** The basis of the mutant's result in each configuration that was checked, by its name. */
  readonly bases = new Map<string, VerdictBasis | undefined>();
  private readonly source: ParsedSource;

  private readonly original: OriginalProgram;
  private instantiate: ModelInstantiator | undefined;

  constructor(original: OriginalProgram, source: ParsedSource, edit: SourceEdit) {
    this.original = original;
    this.source = source;
    this.edit = edit;
    this.probe = original.getProbeId(edit.probe.syntax, edit.probe.kind);
  }

  /** Returns how often the edited code would have evaluated differently in a run of the original. */
  countDifferences(tallies: readonly ProbeTally[]): number {
    return sum(tallies.map((tally) => tally.count(this.probe, this.edit.differsOn)));
  }

  /** Returns false only if the mutant would have done exactly the same while these outcomes were counted. */
  mayDifferIn(tallies: readonly ProbeTally[]): boolean {
    const outcomes = this.edit.dropsEffects ? ANY_OUTCOME : this.edit.differsOn;
    return tallies.some((tally) => tally.count(this.probe, outcomes) > 0);
  }

  /** Builds a configuration of the mutant and passes it to `run`. An exception of the model becomes a failure. */
  async run<Result>(
    target: MutationTarget,
    budget: CpuBudget,
    run: (model: Checkable) => Promise<Result> | Result,
  ): Promise<MutantRunOutcome<Result>> {
    this.instantiate ??= await this.original.program.compile((each) =>
      each === this.source
        ? addBudgetProbes(parseSource(each.path, applyEdit(each, this.edit)))
        : guardedFiles.getOrInsertComputed(each, addBudgetProbes),
    );
    const probes = new ProbeRuntime(this.original.longestLoop, () => budget.isOverdue());
    const configuration = formatTargetName(target);
    let outcome: MutantRunOutcome<Result>;
    try {
      // With `sound`, a check would also compare a planted bug with the model without it, which is not needed here.
      const { sound: _, ...model } = buildTarget(await this.instantiate(probes), target);
      outcome = { result: await run(model) };
    } catch (thrown) {
      this.failingRun = thrown instanceof ModelError ? thrown : undefined;
      outcome = { failure: { kind: "error", by: summariseError(thrown), configuration } };
    }
    // The probes stop the model by throwing, and the model may catch that. So their flags override the outcome.
    if (probes.hasEndlessLoop) return { failure: { kind: "endless", by: "a loop does not end", configuration } };
    return probes.wasStopped ? {} : outcome;
  }

  /** Searches or simulates a configuration of the mutant. Returns its exception or violation, if it has one. */
  async findFailure(
    target: MutationTarget,
    budget: CpuBudget,
    check: (model: Checkable) => Promise<EngineResult>,
  ): Promise<MutantFailure | undefined> {
    const { result, failure } = await this.run(target, budget, check);
    return result === undefined ? failure : this.recordViolation(result);
  }

  /** Returns the violation that a search or simulation of this mutant found, and keeps its counterexample. */
  recordViolation(result: EngineResult): MutantFailure | undefined {
    return this.recordCounterexample(findFirstCounterexample(result), result.name);
  }

  recordCounterexample(counterexample: Counterexample | undefined, configuration: string): MutantFailure | undefined {
    this.failingRun = counterexample;
    return counterexample && { kind: "violated", by: counterexample.property, configuration };
  }

  /** Returns `failingRun`, which random runs have found in `target`, after shrinking it. */
  async shrinkFailingRun(target: MutationTarget): Promise<MutantTrace | undefined> {
    const found = this.failingRun;
    if (found === undefined || found instanceof ModelError) return found;
    // The shrinker has a time limit of its own.
    const budget = this.original.createBudget();
    const { signal, maxMemory } = budget.limits;
    const { result } = await this.run(target, budget, (model) => shrink(model, found, { signal, maxMemory }));
    return result ?? found;
  }
}

/** A run that shows a failure. */
export type MutantTrace = Counterexample | ModelError;

export type EngineResult = CheckResult | SimulationResult;

/** A run has a result or a failure, or neither if it was stopped. */
export type MutantRunOutcome<Result> = { readonly result?: Result; readonly failure?: MutantFailure };

export function findFirstCounterexample(result: EngineResult): Counterexample | undefined {
  if ("failures" in result) return result.failures[0]?.counterexample;
  return result.properties.find(({ status }) => status === "violated")?.counterexample;
}
