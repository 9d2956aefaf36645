/** Records one thread's runs of a model with drawn parameters. It keeps only the instance of the current draw. */

import { threadId } from "node:worker_threads";
import { unknownIdle } from "../../analysis/idle.ts";
import { DistinctWarnings } from "../../base/warning.ts";
import type { Domain } from "../../define/draws.ts";
import { instanceOf, setToIn } from "../../define/instances.ts";
import { type Checkable, preparedModel } from "../../define/model.ts";
import type { Settings } from "../../define/parameters.ts";
import { Recorder, type Recording, type RoundPlace, type Statistics } from "../recorder.ts";
import type { RoundCoverage } from "../results/coverage.ts";
import { inventoryOf, unionOf } from "../results/inventory.ts";
import { joinedParts, type ThreadPart } from "../results/part.ts";
import { addedTallies, tallyOf } from "../results/tally.ts";
import type { RunEnd, Runner, RunnerOptions } from "../runner.ts";
import { refutedBy } from "./refuted.ts";
import { DrawSequence } from "./sequence.ts";

interface CurrentDraw<State> {
  readonly combination: Settings;
  readonly instance: Checkable<State>;
  readonly recorder: Recorder<State>;
  runs: number;
}

export class DrawRecorder<State> implements Recording<State> {
  private readonly model: Checkable<State>;
  private readonly domain: Domain;
  private readonly options: RunnerOptions;
  private readonly sequence: DrawSequence;
  private current: CurrentDraw<State> | undefined;
  /** What all finished draws have found, and what those of this round have. */
  private part: ThreadPart = joinedParts([]);
  private round: ReturnType<typeof newRound>;

  constructor(model: Checkable<State>, domain: Domain, options: RunnerOptions & { readonly seed: number }) {
    this.model = model;
    this.domain = domain;
    this.options = { ...options, isOfDraw: true };
    this.sequence = new DrawSequence(domain, options.seed);
    this.round = newRound(domain);
  }

  /** Throws if the model refuses the run's combination. */
  runnerFor(run: number, place: RoundPlace): Runner<State> {
    const combination = this.sequence.combinationFor(run);
    if (this.current?.combination !== combination) {
      this.current?.recorder.runner.checked.finishAudit();
      this.endDraw(place);
      const instance = preparedModel(instanceOf(this.model, combination), []);
      const recorder = new Recorder(instance, this.options, setToIn(instance));
      this.current = { combination, instance, recorder, runs: 0 };
    }
    const { runner } = this.current.recorder;
    // Otherwise a witness would be evaluated only until its first run.
    for (const status of runner.checked.evaluator.properties)
      if (status.property.kind === "sometimes") status.isDecided = false;
    return runner;
  }

  endRun(run: number, end: RunEnd): void {
    this.current!.recorder.endRun(run, end);
    if (end !== "left") this.current!.runs++;
  }

  endRound(place: RoundPlace): Statistics {
    this.endDraw(place);
    const { coverages, warnings, tally, inventory, refuted } = this.round;
    this.round = newRound(this.domain);
    const coverage = {
      runs: coverages.flatMap(({ runs }) => runs),
      localStates: coverages.flatMap(({ localStates }) => localStates),
      exercised: coverages.flatMap(({ exercised }) => exercised),
    };
    return {
      coverage,
      warnings: [...warnings.values()],
      thread: threadId,
      part: this.part,
      drawn: { tally, inventory, refuted: [...refuted] },
    };
  }

  private endDraw(place: RoundPlace): void {
    const { current, round } = this;
    this.current = undefined;
    if (current === undefined || current.runs === 0) return;
    const { combination, instance, recorder, runs } = current;
    // Each draw is another model, and has a recorder for which this is the first round.
    const { coverage, warnings, part } = recorder.endRound({ ...place, nth: 0 });
    this.part = joinedParts([this.part, part]);
    round.coverages.push(coverage);
    round.tally = addedTallies(round.tally, tallyOf(this.domain, combination, runs, instance));
    round.inventory = unionOf([round.inventory, inventoryOf(instance)]);
    for (const label of refutedBy(instance)) round.refuted.add(label);
    const ofIdle = unknownIdle(instance.idle ?? [], instance.system.actions);
    for (const each of [...(instance.warnings ?? []), ...warnings, ...ofIdle]) round.warnings.add(each);
  }
}

const newRound = (domain: Domain) => ({
  coverages: [] as RoundCoverage[],
  warnings: new DistinctWarnings(),
  refuted: new Set<string>(),
  tally: tallyOf(domain),
  inventory: unionOf([]),
});
