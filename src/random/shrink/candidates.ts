/**
 * Generates shrink candidates for callers that decide for themselves which runs fail: the fast-check adapter and
 * conformance tests. Given a run, it proposes simpler runs of the model one by one. The caller picks the first that
 * still fails, and requests the candidates of that one.
 *
 * The candidates of a run are always the same, because the work is limited by counting steps and states, never by time.
 * The caller can check its own time limit only between candidates, so each must take little work. If a search finds
 * nothing new within that work, the empty run is proposed, merely to hand control back to the caller.
 *
 * The *passes* are Synod's own shrinker (passes.ts), which runs here in short *stages* (stages.ts). A *detour* is a
 * part of a run between two equal states.
 */
import { getOrCompute } from "../../base/memo.ts";
import type { Checkable } from "../../modelling/define/model.ts";
import { isEvaluable, type Property } from "../../modelling/define/property.ts";
import { type EventSequence, serialiseEvents } from "../../modelling/trace/replay-to-violation.ts";
import { isRunProperty } from "../simulate/checking/liveness.ts";
import { type CandidateRun, CandidateRunner, type ShrinkableProperty, STEP_WORK } from "./candidate-runner.ts";
import { sortCausally } from "./causal-order.ts";
import { removeDetours, searchShortcut } from "./detours.ts";
import { generateRenamings, generateSimplifications, isLower } from "./lower-numbers.ts";
import { applyRemoval, listRemovals } from "./removals.ts";
import { ignoreException, MAX_SHRINK_STEPS, ShrinkStages, STAGE_WORK } from "./stages.ts";

/** How many steps the search for a shorter run to the same state may take. */
const MAX_SHORTCUT_STEPS = 20_000;

/** A run that ends at its first violation of any property, if it has one. */
export interface ShrinkCandidate<State> extends EventSequence {
  readonly violated: Property<State> | undefined;
  /** Absent for a run that has not been shrunk. */
  readonly history?: ShrinkProgress<State>;
}

/** The work that has led to a candidate. */
interface ShrinkProgress<State> {
  /** The properties for which the passes have already been started. */
  readonly proposed: readonly string[];
  /** If the candidate is the result of a stage, where the passes continue. */
  readonly unfinished?: { readonly stages: ShrinkStages<State>; readonly next: number } | undefined;
  /** The index of the last removal that succeeded. Those before it failed, so they are tried last. */
  readonly removal: number;
  /** Whether the steps are already in causal order. */
  readonly isOrdered: boolean;
  /** The number of steps that have been executed to reach this candidate. */
  readonly steps: number;
}

/** Returns the properties that a single run can violate, in the order in which a random run checks them. */
export function listShrinkableProperties<State>({ properties }: Checkable<State>): ShrinkableProperty<State>[] {
  const invariants = properties.filter(isEvaluable).filter(({ kind }) => kind !== "sometimes");
  return [...properties.filter(isRunProperty), ...invariants];
}

/**
 * Yields runs that are shorter, have lower numbers or are in causal order. If the run violates a property, the first
 * are those that the passes find. Runs in which the model throws are left out, because that is a different failure.
 */
export function* generateCandidates<State>(
  model: Checkable<State>,
  from: ShrinkCandidate<State>,
): Generator<ShrinkCandidate<State>> {
  if (from.steps.length === 0) return;
  const candidates = new CandidateGenerator(model, from);
  yield* candidates.proposeFromPasses();
  yield* candidates.proposeEdits();
  // The passes have already searched for a shorter violation, whatever its last state.
  if (from.violated === undefined) yield* candidates.proposeShortcut();
}

const NO_HISTORY = { proposed: [], removal: 0, isOrdered: false, steps: 0 };

class CandidateGenerator<State> {
  private readonly from: ShrinkCandidate<State>;
  private readonly history: ShrinkProgress<State>;
  private readonly runs: CandidateRunner<State>;
  private readonly seen: Set<string>;

  constructor(model: Checkable<State>, from: ShrinkCandidate<State>) {
    const properties = listShrinkableProperties(model);
    const history: ShrinkProgress<State> = from.history ?? NO_HISTORY;
    // The passes are started at most once for each property, when a run first violates it.
    const target = properties.find((each) => each === from.violated && !history.proposed.includes(each.name));
    this.from = from;
    this.history =
      target === undefined ? history : recordPassesStarted(history, getOrCreateStages(model, target, from));
    this.runs = new CandidateRunner(model.system.fresh("trusting"), properties, from.initial, {
      wants: "any",
      onException: ignoreException,
    });
    this.seen = new Set([serialiseEvents(from)]);
  }

  /** Yields one candidate for each stage of the passes. */
  *proposeFromPasses(): Generator<ShrinkCandidate<State>> {
    if (this.history.unfinished === undefined) return;
    const { stages, next } = this.history.unfinished;
    let shortest = this.from.steps.length;
    for (let index = next; ; index++) {
      const stage = stages.getStage(index);
      if (stage === undefined) return;
      if (stage.isLast) return yield* this.proposePassResult(stage, stages.property);
      const run = stage.steps.length < shortest ? this.runExactly(stage) : undefined;
      shortest = Math.min(shortest, stage.steps.length);
      // Only a shorter run that violates the same property is proposed. If the caller accepted one that violates
      // another property first, the passes would end early.
      if (run?.violated !== stages.property) yield* this.pause();
      else yield this.toCandidate(run, { unfinished: { stages, next: index + 1 } }, stage.initial);
    }
  }

  /** Yields the run without detours, without groups of events, with lower numbers, and in causal order. */
  *proposeEdits(): Generator<ShrinkCandidate<State>> {
    const { runs, history } = this;
    const isSpent = () => history.steps + runs.stepsTried > MAX_SHRINK_STEPS;
    const steps = runs.internSteps(this.from.steps);
    yield* this.proposeIfNew(runs.runGuarded(() => runs.run(removeDetours(runs, steps), "exact")));
    const removals = [...listRemovals(steps).entries()];
    const fromLastSuccess = [...removals.slice(history.removal), ...removals.slice(0, history.removal)];
    for (const [removal, group] of fromLastSuccess) {
      if (isSpent()) return;
      yield* this.proposeIfNew(runs.tryCandidate(applyRemoval(steps, group)), { removal });
    }
    for (const generateVariants of [generateSimplifications, generateRenamings])
      for (const variant of generateVariants(runs, steps)) {
        if (isSpent()) return;
        const run = runs.tryCandidate(variant);
        if (run !== undefined && isLower(run.steps, steps)) yield* this.proposeIfNew(run);
      }
    if (!history.isOrdered)
      yield* this.proposeIfNew(runs.tryCandidate(sortCausally(runs, steps, isSpent), "exact"), { isOrdered: true });
  }

  /** Yields a shortest run to the same last state. It comes last, when that state is as simple as edits can make it. */
  *proposeShortcut(): Generator<ShrinkCandidate<State>> {
    const { runs } = this;
    const search = searchShortcut(runs, runs.internSteps(this.from.steps));
    let pausedAt = 0;
    for (let taken = 0; taken < MAX_SHORTCUT_STEPS;) {
      const next = search.next();
      if (next.done) return yield* this.proposeIfNew(next.value && runs.tryCandidate(next.value, "exact"));
      taken += next.value;
      if (STEP_WORK * (taken - pausedAt) < STAGE_WORK) continue;
      pausedAt = taken;
      yield* this.pause();
    }
  }

  /** Yields the final result of the passes. */
  private *proposePassResult(
    shrunk: EventSequence,
    property: ShrinkableProperty<State>,
  ): Generator<ShrinkCandidate<State>> {
    // The passes have checked only one property. This replay checks all, since another may be violated earlier.
    const run = this.runExactly(shrunk);
    // If it finds no violation, the passes' verdict stands: their search finds some lassos (runs that end in a cycle)
    // that a single run does not recognise.
    const isUnrecognised = run !== undefined && run.violated === undefined;
    const result = isUnrecognised ? { ...run, violated: property, loop: shrunk.loop } : run;
    yield* this.proposeIfNew(result, { isOrdered: true }, shrunk.initial);
  }

  /** Executes a run, which may begin in another initial state. */
  private runExactly({ initial, steps }: EventSequence): CandidateRun<State> | undefined {
    const { runs } = this;
    runs.initial = initial;
    const run = runs.tryCandidate(runs.internSteps(steps), "exact");
    runs.initial = this.from.initial;
    return run;
  }

  /** Lets the caller check its time limit, by yielding the run that is cheapest to test. */
  private *pause(): Generator<ShrinkCandidate<State>> {
    const empty = this.runs.tryCandidate([]);
    if (empty !== undefined) yield this.toCandidate(empty);
  }

  private *proposeIfNew(
    run?: CandidateRun<State>,
    changes?: Partial<ShrinkProgress<State>>,
    initial?: number,
  ): Generator<ShrinkCandidate<State>> {
    if (run === undefined) return;
    const candidate = this.toCandidate(run, changes, initial);
    const text = serialiseEvents(candidate);
    if (this.seen.has(text)) return;
    this.seen.add(text);
    yield candidate;
  }

  private toCandidate(
    run: CandidateRun<State>,
    changes?: Partial<ShrinkProgress<State>>,
    initial = this.from.initial,
  ): ShrinkCandidate<State> {
    const steps = this.history.steps + this.runs.stepsTried;
    const history = { ...this.history, steps, isOrdered: false, unfinished: undefined, ...changes };
    return { initial, steps: run.steps, loop: run.loop, violated: run.violated, history };
  }
}

function recordPassesStarted<State>(
  history: ShrinkProgress<State>,
  stages: ShrinkStages<State> | undefined,
): ShrinkProgress<State> {
  if (stages === undefined) return history;
  return { ...history, proposed: [...history.proposed, stages.property.name], unfinished: { stages, next: 0 } };
}

/** The stages of each run for which the passes have been started, so that they are not repeated. */
const stagesByRun = new WeakMap<EventSequence, unknown>();

function getOrCreateStages<State>(
  model: Checkable<State>,
  property: ShrinkableProperty<State>,
  from: EventSequence,
): ShrinkStages<State> | undefined {
  return getOrCompute(stagesByRun, from, () => ShrinkStages.create(model, property, from)) as
    | ShrinkStages<State>
    | undefined;
}
