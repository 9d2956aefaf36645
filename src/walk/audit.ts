/**
 * Audits a sample of what a walk computes. A walk runs each function once, and believes the result. The sample is
 * computed again by the machinery of the exhaustive search, which detects impure code and collects the warnings.
 */
import { warningsOn } from "../analysis/findings.ts";
import type { Evaluable } from "../define/property.ts";
import type { Asked, Effect, System } from "../define/system.ts";
import { Evaluator } from "../engine/evaluation/evaluator.ts";
import { Layout, MAX_WIDTH } from "../engine/layout.ts";
import { Space } from "../engine/space.ts";
import { Sampler, withFullAudits } from "../values/purity/sampling.ts";
import type { Value } from "../values/value.ts";
import { type Cells, valuesOf } from "./step.ts";
import type { Audit } from "./tables.ts";

/**
 * The sample has some `first` computations of any type, which is all of them in a small model. The rate for each type
 * is lower than in a search, because there are many types and a step costs far less. A "sparse" audit is for functions
 * that have been audited with other parameters.
 */
const RATES = {
  sampled: { first: 128, ofEachType: { first: 2, oneIn: 512 } },
  sparse: { first: 0, ofEachType: { first: 1, oneIn: 512 } },
};

export type AuditRate = keyof typeof RATES;

/** The audit begins afresh once it has interned this many values. */
const MOST_VALUES = 20_000;

export class WalkAudit<State> implements Audit {
  private readonly system: System<State>;
  private readonly properties: readonly Evaluable<State>[];
  private space!: Space<State>;
  private evaluator!: Evaluator<State>;
  private readonly sampler: Sampler<string>;
  /** The number of computations that are still audited whatever their type. */
  private unconditional: number;
  private earlierWarnings: readonly string[] = [];

  constructor(system: System<State>, properties: readonly Evaluable<State>[], rate: AuditRate = "sampled") {
    this.sampler = new Sampler(RATES[rate].ofEachType);
    this.unconditional = RATES[rate].first;
    this.system = system;
    this.properties = properties;
    this.begin();
  }

  private begin(): void {
    this.space = new Space(this.system.fresh());
    // With one word per component, the ids of a state are its row.
    this.space.relayout(new Layout(this.space.domains.map(() => 2 ** MAX_WIDTH)));
    this.evaluator = new Evaluator(this.space, this.properties);
  }

  samples(kind: string): boolean {
    const isDue = this.sampler.samples(kind);
    return this.unconditional-- > 0 || isDue;
  }

  expand(group: number, values: readonly Value[], asked: Asked): readonly Effect[] {
    const { domains, system } = this.space;
    const { reads, expand } = system.groups[group]!;
    const interned = reads.map((component, at) => {
      const domain = domains[component]!;
      return domain.at(domain.idOf(values[at]));
    });
    return withFullAudits(() => expand(interned, asked));
  }

  /** Counts an evaluation, and repeats it if it is sampled. Those that create evidence are a type of their own. */
  noteEvaluation(property: Evaluable<State>, before: Cells, after: Cells, hasEvidence: boolean): void {
    if (!this.samples(hasEvidence ? `evidence of ${property.name}` : property.name)) return;
    const { space, evaluator } = this;
    const row = space.idsOf(valuesOf(before));
    const next = after === before ? row : space.idsOf(valuesOf(after));
    const tracked = evaluator.properties[this.properties.indexOf(property)]!;
    withFullAudits(() => evaluator.fails(tracked, row, 0, next, 0));
  }

  /** Recomputes the sampled results of properties in another order. Throws SYN013 if one of them changes. */
  end(): void {
    this.space.audit.end();
  }

  /** Frees the audit's memory if it has grown large. */
  trim(): void {
    if (this.space.stored <= MOST_VALUES) return;
    this.end();
    this.earlierWarnings = this.warnings();
    this.begin();
  }

  /** Returns warnings about likely mistakes in the model that the sample has revealed. */
  warnings(): readonly string[] {
    return [...new Set([...this.earlierWarnings, ...warningsOn(this.space, this.evaluator, false)])];
  }

  /** Returns every value of a component that the sample has. */
  readonly valuesHad = (component: number): readonly Value[] => this.space.valuesHad(component);
}
