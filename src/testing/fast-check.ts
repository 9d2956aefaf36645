/**
 * `synod/fast-check`: exposes random runs as a fast-check arbitrary. fast-check only draws the number that identifies a
 * run, and does not shrink it (docs/decisions/0010-fast-check-does-not-shrink-schedules.md).
 */
import { createRequire } from "node:module";
// biome-ignore lint/suspicious/noTsIgnore: the import is an error only if fast-check is not installed.
/** @ts-ignore `synod` re-exports `schedules`, so these types must compile without fast-check. */
import type * as fc from "fast-check";
import { plural } from "../base/numbers.ts";
import { reproduced } from "../check/counterexample.ts";
import type { Counterexample } from "../check/result.ts";
import type { Event } from "../define/event.ts";
import { emitWarnings, validateFields } from "../define/fields.ts";
import { type Checkable, isSystem, requireCheckable } from "../define/model.ts";
import type { System } from "../define/system.ts";
import { exceptionText } from "../report/parts/failure.ts";
import { PAGE } from "../report/parts/layout.ts";
import { briefSettings, type TraceView, traceText } from "../report/parts/trace-text.ts";
import { errorData } from "../report/run.ts";
import { exceptionTraceOf, traceOf } from "../report/trace/trace-of.ts";
import { SEEDS } from "../simulate/random.ts";
import { Runner, resolved } from "../simulate/runner.ts";
import { ModelError, withTrace } from "../trace/exception.ts";
import { stateOf } from "../trace/interpret.ts";
import { type Replay, replay } from "../trace/replay.ts";
import { followUpOf } from "./follow-up.ts";

export interface ScheduleOptions {
  /** The name of a scheduling strategy, or `portfolio` to use all of them. */
  readonly strategy?: string;
  /** The maximum number of steps in a run. */
  readonly depth?: number;
}

/** A run of a model. fast-check prints it as a readable trace. */
export interface Run<State> {
  readonly events: readonly Event[];
  /**
   * The states as properties see them, starting with the initial state. There is one more state than there are events.
   */
  readonly states: readonly State[];
  /** Whether the run satisfies all of the model's properties. A run stops at its first violation. */
  readonly holds: boolean;
  /** The counterexample, if any, confirmed by replaying it through the reducers. */
  readonly failure: Counterexample | undefined;
}

/**
 * Returns an arbitrary that generates runs of a model, or of a bare system with no properties. For example:
 * `fc.property(schedules(raft()), ({ holds }) => holds)`.
 *
 * Throws SYN004 for an unknown strategy. If model code throws while a run is being generated, the exception propagates
 * together with the trace that led to it.
 */
export function schedules<State>(
  model: Checkable<State> | System<State>,
  options: ScheduleOptions = {},
): fc.Arbitrary<Run<State>> {
  const checkable = (
    isSystem(model) ? { name: "a system", parameters: {}, system: model, properties: [] } : model
  ) as Checkable<State>;
  requireCheckable("schedules", checkable);
  const fields = { optional: { strategy: "a string", depth: "a value" } } as const;
  emitWarnings(validateFields("the options argument of schedules", options, fields));
  emitWarnings([...(checkable.warnings ?? []), ...(checkable.system.oversights ?? [])]);
  const { strategy, depth } = options;
  const runner = new Runner(checkable, { strategy, depth });
  // Load lazily, because applications that import `synod` may not have fast-check installed.
  const { integer, noBias, noShrink }: typeof fc = createRequire(import.meta.url)("fast-check");
  let runs = 0;
  const generate = (seed: number) => {
    const run = runOf(checkable, runner, seed);
    if (++runs === RUNS_BEFORE_WARNINGS) emitWarnings(warningsAfterRuns(checkable.name, runner));
    return run;
  };
  return noShrink(noBias(integer({ min: 0, max: SEEDS - 1 })).map(generate));
}

/**
 * An arbitrary cannot tell which run is the last, so warnings are emitted after fast-check's default number of runs.
 */
const RUNS_BEFORE_WARNINGS = 100;

function warningsAfterRuns<State>(model: string, runner: Runner<State>): string[] {
  const { evaluator } = runner.walks.current;
  const empty = evaluator.properties.filter(({ isEmpty }) => isEmpty).map(({ property }) => property.name);
  return [
    ...runner.walks.warnings(),
    ...empty.map((name) => `${model}: ${name} is vacuous: its list was empty in ${RUNS_BEFORE_WARNINGS} runs`),
  ];
}

function runOf<State>(model: Checkable<State>, runner: Runner<State>, seed: number): Run<State> {
  const { system } = model;
  try {
    runner.playAlone(seed);
    const [found] = runner.failures;
    const { schedule } = runner;
    const { initial } = schedule;
    let replayed: Replay | undefined;
    // Most tests read only `holds`, which needs no replay.
    const made = () => (replayed ??= replay(system.fresh(), initial, resolved(system.fresh(), schedule).steps));
    const failure = found && reproduced(system.fresh(), found.property, { ...made(), initial, loop: found.loop });
    return {
      failure,
      holds: failure === undefined,
      get events() {
        return made().steps.map(({ event }) => event);
      },
      get states() {
        return made().states.map((values) => stateOf(system, values));
      },
      // fast-check calls this to print the value. A trace is saved only for runs that get printed.
      [Symbol.for("fast-check/toStringMethod")]: () => `\n${runText(model, failure, failure ?? made())}\n`,
    };
  } catch (thrown) {
    const error = withTrace(model, thrown);
    if (error instanceof ModelError) {
      const trace = exceptionTraceOf(model.name, errorData(error), error.run);
      // fast-check prints only the error's message, so append the trace to it.
      error.message += `\n${exceptionText(error.run, error.message, PAGE, followUpOf(model, trace))}`;
    }
    throw error;
  }
}

function runText<State>(
  model: Checkable<State>,
  failure: Counterexample | undefined,
  { start, steps }: Pick<Replay, "start" | "steps">,
): string {
  const length = plural(steps.length, "step");
  const { notes = [], commands = {} } = failure === undefined ? {} : followUpOf(model, traceOf(model, failure));
  const view: TraceView = {
    mark: "✗",
    model: model.name,
    property: failure?.property ?? "a run",
    ending: failure === undefined ? `of ${length}` : `violated after ${length}`,
    evidence: failure?.evidence,
    start,
    steps,
    notes: [briefSettings(model), ...notes],
    commands,
  };
  return traceText(view, PAGE);
}
