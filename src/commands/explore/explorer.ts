/**
 * The backend of `synod explore`, for both the web page (serve.ts) and the terminal prompt (repl.ts). The user builds a
 * run step by step, and each request names that run by its path (see `ExplorerPath`). `Explorer` returns the data to
 * display for the run, the enabled steps at its end, and the lookahead results: how far each violation or witness (a
 * state that satisfies a `sometimes` property) is from there.
 */

import { dedupeWith, findByName } from "../../base/lists.ts";
import { SynodError } from "../../errors.ts";
import { stripConfiguration } from "../../modelling/define/configuration.ts";
import { toDisplayedEvent } from "../../modelling/define/display.ts";
import { isSameEvent } from "../../modelling/define/event.ts";
import { type Checkable, listAddedNames } from "../../modelling/define/model.ts";
import { describeChanges } from "../../modelling/trace/change-text.ts";
import { showValue, toEventColumns } from "../../modelling/trace/describe.ts";
import { diffStates } from "../../modelling/trace/difference.ts";
import {
  type EnabledTransition,
  getInitialValues,
  listStepsForEvent,
  listStepsWithChoices,
  type StateVector,
} from "../../modelling/trace/interpret.ts";
import {
  describeInitialState,
  evaluateAtEnd,
  type Replay,
  replay,
  type TraceStep,
} from "../../modelling/trace/replay.ts";
import type { MatchingRun } from "../../modelling/trace/replay-to-violation.ts";
import { generateScenarioSource } from "../../modelling/trace/scenario.ts";
import { parseTrace, type Trace } from "../../modelling/trace/trace-file.ts";
import { sameValue } from "../../modelling/values/value.ts";
import { buildRunPageData, listStateParts, toShownValue } from "../../report/page/build-run-page-data.ts";
import { evaluateAlongRun } from "../../report/page/evaluations.ts";
import type { ExploredState, LookaheadResult } from "../../report/page/exploring.ts";
import type { RunPageData } from "../../report/page/run-page-data.ts";
import { formatParameters } from "../../report/parts/trace-text.ts";
import { buildTrace } from "../../report/trace/build-trace.ts";
import { findNearestMatch, Lookahead } from "./lookahead.ts";
import { generatePropertySource } from "./property-source.ts";

/**
 * A run encoded compactly enough for a URL: the index of the initial state, followed by the index of each step among
 * the enabled steps.
 */
export type ExplorerPath = readonly number[];

const MAX_STEPS = 5000;
/** The maximum number of cached runs. */
const MAX_CACHED_RUNS = 10_000;
/** The maximum number of initial states to offer. */
const MAX_INITIAL_STATES = 20;

export class Explorer<State> {
  readonly model: Checkable<State>;
  readonly lookahead: Lookahead<State>;
  /** The description of the model. */
  readonly about: string;
  /** The run to show when the page opens. */
  readonly start: ExplorerPath;
  /** Cached runs, keyed by path. */
  private readonly cachedRuns = new Map<string, MatchingRun>();
  private initialDescriptions: readonly string[] | undefined;

  constructor(model: Checkable<State>, about = "", saved?: Trace) {
    this.model = model;
    this.about = about;
    this.lookahead = new Lookahead(model);
    this.start = saved === undefined ? [0] : this.extendPath([saved.initial], saved.steps);
  }

  buildPageData(path: ExplorerPath): RunPageData {
    const run = this.replayPath(path);
    const { property = { name: "", about: this.about }, evidence } = this.findFinalViolation(run) ?? {};
    const verdict = evidence === undefined ? "holds" : "violated";
    return buildRunPageData({ model: this.model, run, property, verdict, evidence, isExplored: true });
  }

  /** Returns the enabled steps at the end of a path, with the lookahead result for each. */
  describePosition(path: ExplorerPath): ExploredState {
    const { system } = this.model;
    const end = this.getLastState(path);
    const enabled = this.listEnabledSteps(end);
    const { here, afterStep } = this.lookahead.computeOutlooks(end, enabled);
    return {
      outlook: here,
      ...(path.length === 1 && system.initial.length > 1 && { starts: this.describeInitialStates() }),
      choices: enabled.map(({ event, after }, at) => {
        const shown = toDisplayedEvent(event, system.show);
        const changes = describeChanges(shown, diffStates(system.components, end, after));
        return { kind: event.kind, ...toEventColumns(shown), changes, outlook: afterStep[at] as LookaheadResult };
      }),
    };
  }

  private describeInitialStates(): readonly string[] {
    const { system } = this.model;
    this.initialDescriptions ??= system.initial
      .slice(0, MAX_INITIAL_STATES)
      .map((_, initial) => describeInitialState(system, initial) ?? "no visible difference");
    return this.initialDescriptions;
  }

  /**
   * Returns the shortest path to a named violation or witness, or to a state that satisfies a condition. Throws SYN002
   * if `wanted` is none of these, and SYN022 if no path is found.
   */
  async findPathTo(wanted: string, from: ExplorerPath, signal: AbortSignal): Promise<ExplorerPath> {
    const known = this.followDistances(wanted, from);
    if (known !== undefined) return known;
    const steps = await findNearestMatch(this.model, this.getLastState(from), wanted, signal);
    return this.extendPath(from, steps);
  }

  /**
   * Extends a path by always taking the step that the lookahead puts nearest to the named target. Returns undefined if
   * it knows no way there. Its distances may reach further than an on-demand search would.
   */
  private followDistances(name: string, from: ExplorerPath): ExplorerPath | undefined {
    const getDistance = ({ aims }: LookaheadResult) => findByName(aims, name)?.steps ?? Number.POSITIVE_INFINITY;
    let path = from;
    for (;;) {
      const { outlook, choices } = this.describePosition(path);
      if (getDistance(outlook) === 0) return path;
      const distances = choices.map((choice) => getDistance(choice.outlook));
      const least = Math.min(...distances);
      if (least === Number.POSITIVE_INFINITY) return undefined;
      path = [...path, distances.indexOf(least)];
      // Stop here instead of waiting for a distance of 0. A step property is violated by the step itself, so the state
      // after it need not be at distance 0.
      if (least === 1) return path;
    }
  }

  /** Converts a run to a trace, including the violation at its end if there is one. */
  toTrace(path: ExplorerPath): Trace {
    const run = this.replayPath(path);
    const violated = this.findFinalViolation(run);
    // A trace must name a property, so a run without a violation gets the first one, and is marked `wasFine`.
    const property = violated?.property.name ?? this.model.properties[0]?.name ?? "";
    const evidence = violated?.evidence ?? { message: "holds at the end of this run", details: {} };
    const failure = { ...run, initial: this.followPath(path).initial, property, evidence };
    if (violated === undefined) return { ...buildTrace(this.model, failure), wasFine: true };
    return buildTrace(this.model, failure, { addedNames: listAddedNames(this.model) });
  }

  generateScenario(path: ExplorerPath): string {
    const { initial, steps } = this.followPath(path);
    return generateScenarioSource(this.model, initial, steps);
  }

  /** Returns the parts of the state and their values, under the names that conditions use. */
  describeState(path: ExplorerPath): readonly (readonly [name: string, value: string])[] {
    const { system } = this.model;
    const parts = listStateParts(system.components);
    const end = this.getLastState(path);
    return parts.map(({ name, component }) => [name, showValue(toShownValue(system, component, end[component]))]);
  }

  /** Generates the source code of a property from a condition. Throws SYN002 or SYN030. */
  generateProperty(text: string, path: ExplorerPath): string {
    return generatePropertySource(this.model.system, text, this.followPath(path).states);
  }

  /**
   * Converts a saved trace to a path. Throws SYN001 if it belongs to another model, and SYN020 to SYN022 if it is
   * invalid.
   */
  parseTrace(text: string): ExplorerPath {
    const { model, parameters, initial, steps } = parseTrace("this file", text);
    const { name, parameters: modelParameters } = this.model;
    if (stripConfiguration(model) !== stripConfiguration(name))
      throw new SynodError("unknownModel", `this is a run of ${model}, not of ${name}`);
    const differing = Object.entries(parameters).filter(
      ([each, value]) => each in modelParameters && value !== modelParameters[each],
    );
    if (differing.length === 0) return this.extendPath([initial], steps);
    const settings = formatParameters(Object.fromEntries(differing));
    throw new SynodError("unknownModel", `this is a run with ${settings}: open it with synod explore TRACE`);
  }

  /** Returns the run for a path. Runs with a common prefix share its states. Throws SYN022 for an invalid choice. */
  followPath(path: ExplorerPath): MatchingRun {
    if (path.length > MAX_STEPS)
      throw new SynodError("stepNotEnabled", `the explorer supports runs of at most ${MAX_STEPS} steps`);
    const key = path.join(".");
    const known = this.cachedRuns.get(key);
    if (known !== undefined) return known;
    const lastChoice = path.at(-1) ?? 0;
    const run =
      path.length > 1 ? this.takeStep(this.followPath(path.slice(0, -1)), lastChoice) : this.startRun(lastChoice);
    if (this.cachedRuns.size >= MAX_CACHED_RUNS) this.cachedRuns.clear();
    this.cachedRuns.set(key, run);
    return run;
  }

  private getLastState(path: ExplorerPath): StateVector {
    return this.followPath(path).states.at(-1) ?? [];
  }

  private startRun(initial: number): MatchingRun {
    return { initial, steps: [], states: [getInitialValues(this.model.system, initial)] };
  }

  private takeStep({ initial, steps, states }: MatchingRun, at: number): MatchingRun {
    const taken = this.listEnabledSteps(states.at(-1) ?? [])[at];
    if (taken === undefined)
      throw new SynodError("stepNotEnabled", `this choice is not possible in step ${steps.length + 1}`);
    const { event, choice, after } = taken;
    return { initial, steps: [...steps, { event, choice }], states: [...states, after] };
  }

  /** Returns the enabled steps, with duplicates removed. */
  private listEnabledSteps(values: StateVector) {
    const all = listStepsWithChoices(this.model.system, values);
    return dedupeWith(all, isSameStep);
  }

  /** Extends a path with the given steps. Throws SYN022 if one of them is not enabled. */
  private extendPath(from: ExplorerPath, steps: readonly TraceStep[]): ExplorerPath {
    const path = [...from];
    for (const { event, choice } of steps) {
      const end = this.getLastState(path);
      // A trace numbers a step among those with the same event, whereas a path numbers it among all enabled steps.
      const wanted = listStepsForEvent(this.model.system, end, event)[choice];
      const at = this.listEnabledSteps(end).findIndex((each) => wanted !== undefined && isSameStep(each, wanted));
      if (at < 0) throw new SynodError("stepNotEnabled", `step ${path.length} of the trace is no longer possible`);
      path.push(at);
    }
    return path;
  }

  /** Replays a path. Reuses the states from `followPath`, because property evaluations are cached by state identity. */
  private replayPath(path: ExplorerPath): Replay {
    const { initial, steps, states } = this.followPath(path);
    return { ...replay(this.model.system, initial, steps), states };
  }

  /** Returns the first property that is violated at the end of a run, with its evidence (the violation's message). */
  private findFinalViolation(run: Replay) {
    const { system, properties } = this.model;
    const violated = evaluateAlongRun(this.model, run.states).find(({ statuses }) => statuses.at(-1) === "violated");
    const property = findByName(properties, violated?.name);
    const evidence = property && evaluateAtEnd(system, property, run);
    return property && evidence && { property, evidence };
  }
}

const isSameStep = (a: EnabledTransition, b: EnabledTransition): boolean =>
  isSameEvent(a.event, b.event) && sameValue(a.after, b.after);
