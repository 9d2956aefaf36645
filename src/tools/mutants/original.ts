/**
 * Runs the unchanged model for mutation testing, to learn which of its code runs, when, and with what outcomes.
 * Mutation probes count those (source/probes.ts). The steps of a run are recorded too (recording.ts), so that those of
 * a mutant can be compared with them.
 */

import { createNoModelsError } from "../../errors.ts";
import { formatConfigurationName } from "../../modelling/define/configuration.ts";
import type { Checkable, Model } from "../../modelling/define/model.ts";
import type { ParameterValues } from "../../modelling/define/parameters.ts";
import { isProbing } from "../../modelling/values/purity/probe.ts";
import type { CheckResult } from "../../search/analysis/result.ts";
import { type CommandLimits, CpuBudget, readCpuSeconds } from "./budget.ts";
import type { ExportedModels, ModelInstantiator, ModelProgram } from "./program.ts";
import { CallRecording, type CallWatcher, watchModel } from "./recording.ts";
import { instrumentSource } from "./source/instrument.ts";
import { listEdits, type SourceEdit } from "./source/mutators.ts";
import { type ProbeKind, ProbeRuntime, ProbeTally } from "./source/probes.ts";
import { isFunction, type ParsedSource, type SyntaxNode, walkSubtree } from "./source/syntax.ts";

/** A configuration of one of the program's models, with any parameters that override it. */
export interface MutationTarget {
  /** The index of the entry file that exports the model. */
  readonly entry: number;
  readonly model: string;
  readonly configuration: string;
  readonly set: ParameterValues;
  /** The command-line argument for the file, or undefined if the model is selected by name. */
  readonly file: string | undefined;
  /** The files of `--with`, if any. */
  readonly with?: readonly string[];
}

export const formatTargetName = ({ model, configuration }: MutationTarget): string =>
  formatConfigurationName(model, configuration);

export function getTargetModel(
  models: ExportedModels,
  { entry, model }: Pick<MutationTarget, "entry" | "model">,
): Model {
  const found = models[entry]?.find(({ modelName }) => modelName === model);
  if (found === undefined) throw createNoModelsError(`the source does not export the model ${model}`);
  return found;
}

export const buildTarget = (models: ExportedModels, target: MutationTarget): Checkable =>
  getTargetModel(models, target).configured(target.configuration, target.set);

/** A search or simulation of the unchanged model, with its recorded steps. */
export interface ProbedRun<Result = unknown> {
  /** The outcomes of the probes while the modules load, including those of other models. */
  readonly loading: ProbeTally;
  /** Those while the configuration is built. */
  readonly building: ProbeTally;
  /** Those while steps are computed. */
  readonly steps: ProbeTally;
  /** Those at any other time, which is mostly in properties and observers. */
  readonly elsewhere: ProbeTally;
  /** All four of them. */
  readonly tallies: readonly ProbeTally[];
  readonly target: MutationTarget;
  readonly model: Checkable;
  readonly result: Result;
  readonly recording: CallRecording;
  readonly seconds: number;
}

/** Work whose steps were not recorded. All of its phases share one tally. */
export interface TalliedRun<Result> {
  readonly result: Result;
  readonly tally: ProbeTally;
  readonly seconds: number;
}

/** A search that `synod check` makes, with the unchanged model. */
export type BaselineSearch = ProbedRun<CheckResult>;

export class OriginalProgram {
  /** All possible edits, by file. */
  readonly edits = new Map<ParsedSource, readonly SourceEdit[]>();
  /** The most iterations that any loop of the unchanged model has made. */
  longestLoop = 0;
  readonly program: ModelProgram;
  readonly limits: CommandLimits;
  private readonly placedProbes = new Map<SyntaxNode, Partial<Record<ProbeKind, number>>>();
  private probeCount = 0;
  private readonly instantiate: Promise<ModelInstantiator>;

  constructor(program: ModelProgram, limits: CommandLimits) {
    this.program = program;
    this.limits = limits;
    this.instantiate = program.compile((source) => this.addProbes(source));
  }

  /** Returns a budget of CPU seconds that also ends at the limits of the command. */
  createBudget(seconds = Number.POSITIVE_INFINITY): CpuBudget {
    return new CpuBudget(seconds, this.limits);
  }

  /** Returns the number of the probe of a kind on a syntax node, and assigns one if there is none. */
  getProbeId(syntax: SyntaxNode, kind: ProbeKind = "ran"): number {
    const probes = this.placedProbes.getOrInsert(syntax, {});
    probes[kind] ??= this.probeCount++;
    return probes[kind];
  }

  async loadModels(): Promise<ExportedModels> {
    return await (await this.instantiate)(new ProbeRuntime());
  }

  /** Runs a search or a simulation. The modules are run afresh, so that no cache of the model hides a call. */
  async runProbed<Result>(
    target: MutationTarget,
    run: (model: Checkable, recording: CallRecording) => Promise<Result>,
  ): Promise<ProbedRun<Result>> {
    const instantiate = await this.instantiate;
    const startedAt = readCpuSeconds();
    const createTally = () => new ProbeTally(this.probeCount);
    const tallies = [createTally(), createTally(), createTally(), createTally()] as const;
    const [loading, building, steps, elsewhere] = tallies;
    // The probes count into `probes.tally`, which is switched as each phase begins.
    const probes = new ProbeRuntime();
    probes.tally = loading;
    const models = await instantiate(probes);
    probes.tally = building;
    // With `sound`, a check would also compare a planted bug with the model without it. That does not affect the
    // verdict, so it is dropped.
    const { sound: _, ...model } = buildTarget(models, target);
    const recording = new CallRecording(model);
    let previousTotal = 0;
    const watcher: CallWatcher = {
      around(compute) {
        const outer = probes.tally;
        // `isProbing` is about another kind of probe: a speculative call of a handler by a random run. That is not a
        // step of the model, so it is not counted.
        probes.tally = isProbing() ? undefined : steps;
        try {
          return compute();
        } finally {
          probes.tally = outer;
        }
      },
      after(call) {
        const hasRunModel = steps.total > previousTotal;
        recording.add(call, hasRunModel);
        previousTotal = steps.total;
      },
    };
    probes.tally = elsewhere;
    const result = await run(watchModel(model, watcher), recording);
    probes.tally = undefined;
    this.longestLoop = Math.max(this.longestLoop, probes.longestLoop);
    return {
      target,
      model,
      result,
      recording,
      loading,
      building,
      steps,
      elsewhere,
      tallies,
      seconds: readCpuSeconds() - startedAt,
    };
  }

  /**
   * Like `runProbed`, but records no steps. It leaves the model unwrapped, so that it can draw parameters and use the
   * simulator.
   */
  async runTallied<Result>(
    target: MutationTarget,
    run: (model: Checkable) => Promise<Result> | Result,
  ): Promise<TalliedRun<Result>> {
    const instantiate = await this.instantiate;
    const startedAt = readCpuSeconds();
    const probes = new ProbeRuntime();
    const tally = new ProbeTally(this.probeCount);
    probes.tally = tally;
    const result = await run(buildTarget(await instantiate(probes), target));
    this.longestLoop = Math.max(this.longestLoop, probes.longestLoop);
    return { result, tally, seconds: readCpuSeconds() - startedAt };
  }

  /** Returns the text of a file with its probes. It also fills in `edits`, as each file is compiled. */
  private addProbes(source: ParsedSource): string {
    const edits = listEdits(source);
    this.edits.set(source, edits);
    for (const { probe } of edits) this.getProbeId(probe.syntax, probe.kind);
    for (const syntax of walkSubtree(source.root)) if (isFunction(syntax)) this.getProbeId(syntax);
    return instrumentSource(source, this.placedProbes);
  }
}
