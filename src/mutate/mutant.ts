/** A program with one edit applied, and the ways to run it. */
import { type CheckOptions, check } from "../check/check.ts";
import type { CheckResult } from "../check/result.ts";
import { memoised } from "../define/memo.ts";
import type { Checkable } from "../define/model.ts";
import { reasonOf } from "../errors.ts";
import type { SimulationResult } from "../simulate/result.ts";
import { built, nameOfTarget, type Original, type Tallies, type Target } from "./original.ts";
import type { Instantiate, Program } from "./program.ts";
import type { Failure } from "./result.ts";
import { instrumented } from "./source/instrument.ts";
import { type Edit, edited } from "./source/mutators.ts";
import { ANY_OUTCOME, Probes, type Tally } from "./source/outcomes.ts";
import { parsed, type Source } from "./source/syntax.ts";

/** The unchanged files, with only their loops instrumented. */
const guarded = new WeakMap<Source, string>();

export class Mutant {
  readonly edit: Edit;
  readonly probe: number;
  private readonly source: Source;
  private readonly program: Program;
  private readonly original: Original;
  private instantiate: Instantiate | undefined;

  constructor(program: Program, original: Original, source: Source, edit: Edit) {
    this.program = program;
    this.original = original;
    this.source = source;
    this.edit = edit;
    this.probe = original.probeOn(edit.probe.syntax, edit.probe.kind);
  }

  /** Returns how often the edited code would have evaluated differently in a run of the original. */
  differences({ building, steps, elsewhere }: Tallies): number {
    return [building, steps, elsewhere].reduce((sum, tally) => sum + tally.count(this.probe, this.edit.differsOn), 0);
  }

  /** Returns false only if the mutant would have done exactly the same while these outcomes were counted. */
  mayDifferIn(...tallies: readonly Tally[]): boolean {
    const outcomes = this.edit.dropsEffects ? ANY_OUTCOME : this.edit.differsOn;
    return tallies.some((tally) => tally.count(this.probe, outcomes) > 0);
  }

  /** Builds a configuration of the mutant and passes it to `run`. An exception of the model becomes a failure. */
  async run<Result>(target: Target, run: (model: Checkable) => Promise<Result> | Result): Promise<Ran<Result>> {
    const { source, edit } = this;
    this.instantiate ??= await this.program.compile((each) =>
      each === source ? instrumented(parsed(source.path, edited(source, edit))) : memoised(guarded, each, instrumented),
    );
    const probes = new Probes(this.original.longestLoop);
    const configuration = nameOfTarget(target);
    const endless = { failure: { kind: "endless", by: "a loop does not end", configuration } } as const;
    try {
      const { sound: _, ...model } = built(await this.instantiate(probes), target);
      const result = await run(model);
      return probes.hasEndlessLoop ? endless : { result };
    } catch (thrown) {
      return probes.hasEndlessLoop ? endless : { failure: { kind: "error", by: reasonOf(thrown), configuration } };
    }
  }

  async check(target: Target, options: CheckOptions, wrap = (model: Checkable) => model): Promise<Ran<CheckResult>> {
    return await this.run(target, (model) => check(wrap(model), options));
  }
}

export type Ran<Result> = { readonly result: Result; readonly failure?: never } | { readonly failure: Failure };

/** Returns the name of a property that a search or simulation found to be violated. */
export function violatedIn(result: CheckResult | SimulationResult): string | undefined {
  if ("failures" in result) return result.failures[0]?.counterexample.property;
  return result.properties.find(({ status }) => status === "violated")?.name;
}
