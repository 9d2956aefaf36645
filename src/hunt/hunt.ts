/**
 * Guided runs beside an exhaustive search. They can add a violation or an exception, and end the search for that
 * reason. Everything else in a result comes from the search. If that finds a violation in time too, its trace is
 * reported, because it is a shortest one.
 */

import { reproduced } from "../analysis/counterexample.ts";
import type { Findings } from "../analysis/findings.ts";
import type { PropertyResult } from "../analysis/result.ts";
import { isAskedToEnd } from "../base/running.ts";
import type { Companion, Pace, Paced } from "../check/companion.ts";
import type { CheckContext } from "../check/context.ts";
import { type Checkable, propertyNamed } from "../define/model.ts";
import { isEvaluable } from "../define/property.ts";
import { resolved } from "../simulate/runner.ts";
import type { WorkerOptions } from "../threads/worker-options.ts";
import { Allowance } from "./allowance.ts";
import { CountedPace, type Runs } from "./pace.ts";
import { revised } from "./revised.ts";
import { SEED } from "./round.ts";
import { Rounds } from "./rounds.ts";

/** The memory that a worker may need, in bytes. */
const MEMORY = 500e6;
/** The guided runs stop before they could cost the search its memory: with that much left, or this share of it. */
const RESERVE = 1 / 4;
/** Workers take a second or two to load, so they start only once the guided runs have been granted this much work. */
const WORTH_WORKERS = 2e6;

export interface HuntOptions {
  readonly until: readonly string[] | undefined;
  /** Whether the model is one stage of a staged search, whose runs may continue in the full model. */
  readonly isPart: boolean;
  readonly crew: WorkerOptions | undefined;
  readonly signal: AbortSignal | undefined;
}

export class Hunt<State> implements Companion, Runs {
  private readonly model: Checkable<State>;
  private readonly options: HuntOptions;
  private readonly context: CheckContext;
  private readonly rounds: Rounds<State>;
  private readonly maxMemory: number;
  private isResting = false;
  private ofExplicit: Allowance | undefined;

  constructor(model: Checkable<State>, options: HuntOptions, context: CheckContext) {
    const { system, properties } = model;
    const subject = { system, properties: options.isPart ? properties.filter(isEvaluable) : properties };
    this.model = model;
    this.options = options;
    this.context = context;
    this.maxMemory = context.limits().maxMemory;
    this.rounds = new Rounds(subject, options.until, () => this.isAtLimit());
  }

  get progress() {
    return { ...this.rounds.extent, hasFound: this.rounds.hasFound };
  }

  get endedAt(): number | undefined {
    return this.rounds.endedAt;
  }

  paceFor(search: Paced): Pace {
    if (search === "diagrams") return new CountedPace(search, new Allowance(this.ofExplicit), this);
    this.ofExplicit = new Allowance();
    return new CountedPace(search, this.ofExplicit, this);
  }

  rest(): void {
    this.isResting = true;
    void this.rounds.end();
  }

  dismiss(): Promise<void> {
    return this.rounds.end();
  }

  isBehind({ granted }: Allowance): boolean {
    return !this.isResting && this.rounds.endedAt === undefined && this.rounds.work < granted;
  }

  private isAtLimit(): boolean {
    return isAskedToEnd() || this.options.signal?.aborted === true || this.context.limits().time === 0;
  }

  async catchUp(allowance: Allowance, onTurn: () => Promise<boolean>): Promise<void> {
    const { rounds } = this;
    const { crew } = this.options;
    while (this.isBehind(allowance) && !this.isAtLimit()) {
      const room = this.maxMemory - process.memoryUsage.rss();
      if (room < Math.min(MEMORY, RESERVE * this.maxMemory)) return this.rest();
      if (crew !== undefined && allowance.granted >= WORTH_WORKERS && room > (2 * crew.members + 1) * MEMORY)
        rounds.startWorkers(crew, this.context.limits().time);
      await rounds.advance(allowance.granted);
      if (await onTurn()) return;
    }
    if (rounds.endedAt !== undefined) await rounds.end();
  }

  async completed(findings: Findings): Promise<Findings> {
    const { rounds } = this;
    await rounds.end();
    const isStopped = findings.stoppedBy !== undefined;
    // Nothing is added to an answer, because how far the guided runs have got by then is a matter of time.
    if (!isStopped && this.hasAnswer(findings.properties)) return findings;
    const properties = findings.properties.map((each) => this.withFailure(each));
    if (isStopped && rounds.exception !== undefined && !this.hasAnswer(properties)) throw rounds.exception.thrown;
    const { runs, steps } = rounds.extent;
    return { ...findings, properties, ...(isStopped && runs > 0 && { guided: { seed: SEED, runs, steps } }) };
  }

  /** Returns whether the violations that are looked for are among the results. */
  private hasAnswer(properties: readonly PropertyResult[]): boolean {
    const { until = [] } = this.options;
    const violated = properties.filter(({ status }) => status === "violated").map(({ name }) => name);
    return violated.length > 0 && until.every((name) => violated.includes(name));
  }

  private withFailure(result: PropertyResult): PropertyResult {
    const failure = this.rounds.known.find(({ property }) => property === result.name);
    if (failure === undefined || result.status !== "unknown") return result;
    const { system } = this.model;
    const events = { ...resolved(system.fresh(), failure.schedule), loop: failure.loop };
    const counterexample = reproduced(system.fresh(), propertyNamed(this.model, result.name), events);
    return revised(result, { status: "violated", counterexample, isShortest: false });
  }
}
