/** Checks a model exhaustively within its bounds. The search and the liveness analysis both run in time slices. */
import { performance } from "node:perf_hooks";
import { setImmediate } from "node:timers";
import { resultOf } from "../analysis/conclusion.ts";
import { thrownIn } from "../analysis/counterexample.ts";
import { coverageOf } from "../analysis/diagram-findings.ts";
import { type Findings, findingsOf, withEarlier } from "../analysis/findings.ts";
import { LongSearch } from "../analysis/growth.ts";
import { ProgressCheck } from "../analysis/liveness/liveness.ts";
import type { CheckResult } from "../analysis/result.ts";
import { validateFields } from "../define/fields.ts";
import { type Checkable, preparedModel, propertyNamed, requireCheckable } from "../define/model.ts";
import { requireKnown } from "../define/names.ts";
import { isEnding, isLiveness } from "../define/property.ts";
import { zoneComponentOf } from "../define/system.ts";
import { isObject } from "../define/value.ts";
import { MAX_STATES } from "../engine/arena.ts";
import type { Evaluator } from "../engine/evaluation/evaluator.ts";
import { limitsFrom } from "../engine/limits.ts";
import { type Part, type Reducible, Reduction } from "../engine/reduce/reduction.ts";
import { Search } from "../engine/search.ts";
import { SharedStore } from "../engine/second-thread/shared-store.ts";
import { SynodError } from "../errors.ts";
import { withTrace } from "../trace/exception.ts";
import type { Companion } from "./companion.ts";
import { type CheckContext, SLICE } from "./context.ts";
import { DiagramRace, DiagramRun, searchWithDiagrams } from "./diagrams.ts";
import { afterFirstStates, FIRST_STATES } from "./first-states.ts";
import { type CheckOptions, ENGINES, type Engine, OPTIONS } from "./options.ts";
import { type Find, searchInStages } from "./stages.ts";

/**
 * How long a search must run, in seconds, before a second thread is started. Startup takes a few tenths of a second.
 */
const SECONDS_ALONE = 0.7;
/** How many states must be found before the second thread is used. A smaller visited set is fast enough without it. */
const STATES_ALONE = 1 << 17;

/** What random runs contribute to the search of a model, or of its last stage. */
interface RandomRuns<State> {
  /** Returns the guided runs that accompany the search. */
  beside(part: Part<State>, goal: Goal, context: CheckContext): Companion;
  /** Shrinks the traces that may not be shortest. */
  shortened(part: Part<State>, findings: Findings, context: CheckContext): Promise<Findings>;
}

/** What a search looks for. `isPart` is set in a staged search. */
interface Goal {
  readonly until: readonly string[] | undefined;
  readonly isPart: boolean;
}

/** Implements `check` (hunt/check.ts), which supplies the random runs. */
export async function checkExhaustively<State>(
  given: Checkable<State>,
  wanted: CheckOptions,
  randomRuns: RandomRuns<State>,
): Promise<CheckResult> {
  // Accept properties of unknown kinds. The verdict will report them as undecided.
  requireCheckable("check", given, isObject);
  const model = preparedModel(given, validateFields("the options argument of check", wanted, OPTIONS));
  for (const name of wanted.until ?? []) propertyNamed(model, name);
  requireKnown("the options argument of check names the engine", wanted.engine ?? "explicit", ENGINES);
  requireDecidable(model);
  const notReduced = wanted.reduce ? whyInFull(model, wanted.engine) : undefined;
  const options = notReduced === undefined ? wanted : { ...wanted, reduce: false };
  const startedAt = performance.now();
  const seconds = () => (performance.now() - startedAt) / 1000;
  const long = new LongSearch();
  const context: CheckContext = {
    seconds,
    limits() {
      const { time = Number.POSITIVE_INFINITY } = options;
      return limitsFrom({ ...options, time: Math.max(time - seconds(), 0) });
    },
    async onTurn(search) {
      const growth = options.onProgress && long.growthIfDue(search, seconds());
      const coverage = search instanceof Search ? search.coverage : coverageOf(search, search.sets.found);
      const guided = options.onProgress && context.companion?.progress;
      options.onProgress?.({ ...coverage, ...(growth && { growth }), ...(guided?.runs && { guided }) }, seconds());
      await new Promise(setImmediate);
      return options.signal?.aborted ?? false;
    },
  };
  try {
    const { stages, expect } = model;
    const { until = expect && [expect.violates] } = options;
    const find: Find<State> = async (part, sought, isLastStage) => {
      const goal = { until: sought, isPart: stages !== undefined };
      // The state at which a stage ends determines the rest of the search, so it must not depend on the method.
      if (!isLastStage) return searchAlone(part, goal, { ...options, engine: "explicit" }, context);
      context.companion = leavesChoice(options) ? randomRuns.beside(part, goal, context) : undefined;
      const earlier: Findings[] = [];
      context.setAside = (findings) => earlier.push(findings);
      const last =
        (await finished(await searchWithSecondThread(part, goal, options, context))) ??
        (await searchAlone(part, goal, options, context));
      const found = earlier.reduce(withEarlier, last);
      return randomRuns.shortened(part, (await context.companion?.completed(found)) ?? found, context);
    };
    const findings = await (stages === undefined ? find(model, until, true) : searchInStages(model, until, find));
    // The stop flag is visible to a thread immediately, but `signal` is not aborted until the next event loop turn.
    if (findings.stoppedBy === "interrupted") await new Promise(setImmediate);
    return resultOf(model, findings, seconds(), notReduced);
  } catch (thrown) {
    throw withTrace(model, thrown);
  } finally {
    await context.companion?.dismiss();
  }
}

/**
 * Searches with a second thread, provided that `keeper` is set and no violation is expected. Returns undefined if a
 * property is violated after all, or if a function throws. With two threads it is nondeterministic which failure is
 * found first, so the search must then be repeated on one thread.
 */
async function searchWithSecondThread<State>(
  part: Part<State>,
  { until, isPart }: Goal,
  options: CheckOptions,
  context: CheckContext,
): Promise<Findings | DiagramRun<State> | undefined> {
  const { keeper: start, reduce = false } = options;
  if (reduce || start === undefined || until !== undefined || isPart) return undefined;
  // The second thread does not compare zones.
  if (options.engine === "diagrams" || hasTime(part)) return undefined;
  let sharedStore = start === "at once" ? new SharedStore() : undefined;
  const search = new Search(part.system, part.properties, { limits: context.limits() });
  const race = leavesChoice(options) ? new DiagramRace(search, part, {}, context) : undefined;
  try {
    return await foundBy(search, context, race, () => {
      if (context.seconds() > SECONDS_ALONE) sharedStore ??= new SharedStore();
      if (sharedStore?.state === "ready" && search.visited.size >= STATES_ALONE) search.useStore(sharedStore);
    });
  } catch (thrown) {
    if (search.threads > 1) return undefined;
    throw thrown;
  } finally {
    await sharedStore?.dismiss();
  }
}

/** Runs a single-threaded search, in rounds if a reduction is used. */
async function searchAlone<State>(
  part: Part<State>,
  goal: Goal,
  options: CheckOptions,
  context: CheckContext,
): Promise<Findings> {
  const { reduce = false } = options;
  // A stage starts partway through a run, where the nodes are no longer symmetric.
  const reducible = (["messages", "nodes"] as const).filter((each) =>
    each === "messages" ? reduce === true : reduce && !goal.isPart,
  );
  const suitsDiagrams = part.system.components.length > 0;
  if (suitsDiagrams && options.engine === "diagrams") return searchAfterFirstStates(part, goal, context);
  const search = (reduction?: Reduction<State>) => {
    const explicit = new Search(part.system, part.properties, { ...goal, limits: context.limits(), reduction });
    // Diagrams do not drop covered zones, so with time they are rarely faster, and cannot tell whether they are ahead.
    const hasRace = suitsDiagrams && !reduce && leavesChoice(options) && !hasTime(part);
    return foundBy(explicit, context, hasRace ? new DiagramRace(explicit, part, goal, context) : undefined).then(
      finished,
    );
  };
  // An unreduced, single-threaded search always returns findings.
  return reducible.length === 0 ? (await search())! : foundInRounds(part, reducible, search);
}

async function searchAfterFirstStates<State>(part: Part<State>, goal: Goal, context: CheckContext): Promise<Findings> {
  const limits = context.limits();
  const few = { ...limits, maxStates: Math.min(limits.maxStates, FIRST_STATES) };
  const properties = part.properties.filter((each) => !isLiveness(each));
  const explicit = new Search(part.system.fresh(), properties, { ...goal, limits: few, isPreliminary: true });
  // An unreduced, single-threaded search always returns findings.
  const first = (await finished(await foundBy(explicit, context, undefined)))!;
  context.setAside?.(first);
  return afterFirstStates(first, part, (rest) => searchWithDiagrams(rest, goal, context));
}

/** Returns whether diagrams and guided runs may join the explicit search. A limit on states or depth rules them out. */
function leavesChoice({ engine, maxDepth = Number.POSITIVE_INFINITY, maxStates = MAX_STATES }: CheckOptions): boolean {
  return engine === undefined && maxDepth === Number.POSITIVE_INFINITY && maxStates >= MAX_STATES;
}

const hasTime = <State>({ system }: Part<State>) => zoneComponentOf(system) >= 0;

/**
 * Throws SYN006 for a `possible` property in a system with time. A zone from which the goal is reachable may contain
 * clock values from which it is not, so the property could wrongly hold.
 */
function requireDecidable<State>(model: Part<State>): void {
  const found = hasTime(model) ? model.properties.find(({ kind }) => kind === "possible") : undefined;
  if (found === undefined) return;
  throw new SynodError(
    "badDefinition",
    `${found.name} is a \`possible\` property, which cannot be decided with \`time\``,
    {
      hint: "Use `eventually`, `leadsTo` or `sometimes` instead.",
    },
  );
}

/** Returns the reason, if any, why reduction cannot be used, such as a property that depends on runs it might omit. */
function whyInFull<State>({ system, properties }: Part<State>, engine: Engine | undefined): string | undefined {
  if (engine === "diagrams") return "decision diagrams hold the full state space";
  if (system.components.some(({ internal }) => internal !== undefined))
    return "the reductions do not cover time, unsynced writes, partitions or disconnections";
  const found = properties.find((each) => isLiveness(each) || isEnding(each));
  return found && `${found.name} ${isLiveness(found) ? "is a liveness property" : "checks terminal states"}`;
}

/**
 * Repeats a reduced search until a round finishes with all of its assumptions intact, and returns that round's
 * findings. An invalid round may return undefined. Few rounds are needed, because node reactions are remembered between
 * rounds and message types that are repeatedly removed too early are kept from then on.
 */
export async function foundInRounds<State, Found>(
  part: Part<State>,
  reducible: readonly Reducible[],
  round: (reduction: Reduction<State>) => Promise<Found | undefined>,
): Promise<Found> {
  const differences = new Map<string, string>();
  let reduction = new Reduction(part, reducible, differences);
  for (;;) {
    const known = differences.size;
    try {
      reduction.beginRound();
      const found = await round(reduction);
      if (found !== undefined && !reduction.isWrong) return found;
    } catch (thrown) {
      // The property may have thrown only because a message was wrongly removed.
      if (!reduction.isWrong) throw thrown;
    }
    // Some nodes proved to be asymmetric, so start a new reduction that does not pair them.
    if (differences.size > known) reduction = new Reduction(part, reducible, differences);
  }
}

/**
 * Runs a search, decides its progress properties, and releases its memory for reuse. If diagrams take over, returns
 * its search. Returns undefined if the result must be discarded, because the reduction was invalid or a two-threaded
 * search found a violation.
 */
async function foundBy<State>(
  search: Search<State>,
  context: CheckContext,
  race: DiagramRace<State> | undefined,
  beforeSlice = () => {},
): Promise<Findings | DiagramRun<State> | undefined> {
  const pace = context.companion?.paceFor(search);
  const { widths } = search;
  const isPaceDue = () => pace?.isDue(search.work, widths.last / Math.max(1, widths.previous)) ?? false;
  // Both must be asked at every checkpoint.
  const mustPause = () => [isPaceDue(), race?.mustStart()].includes(true);
  const onTurn = () => context.onTurn(race?.leader ?? search);

  /** Works for one time slice. If that throws, one of the `evaluators` may know in which state. */
  async function step(
    work: Search<State> | ProgressCheck<State>,
    evaluators: readonly { evaluator: Evaluator<State> }[],
  ) {
    try {
      work.run(SLICE, mustPause);
    } catch (thrown) {
      throw thrownIn(search, evaluators.find(({ evaluator }) => evaluator.unanswered)?.evaluator.unanswered, thrown);
    }
    if ((await onTurn()) && !work.isDone) work.interrupt();
  }

  /** Ends the search in favour of another one, without losing its violations. */
  function replacedBy<Successor>(successor: Successor): Successor {
    if (search.knowsViolation) context.setAside?.(findingsOf(search, new ProgressCheck(search, context.limits())));
    return successor;
  }

  try {
    while (!search.isDone) {
      beforeSlice();
      await step(search, [search, ...search.ends]);
      if (!search.isDone) await pace?.takeTurn(onTurn);
      if (pace?.isOver && !search.isDone) search.interrupt();
      const successor = search.isDone ? undefined : await race?.takeTurn();
      if (successor !== undefined) return replacedBy(successor);
    }
    if (search.reduction?.isWrong) return undefined;
    if (search.threads > 1 && search.isViolated) return replacedBy(undefined);
    const successor = race?.leave(pace?.isOver === true);
    if (successor !== undefined) return replacedBy(successor);
    const progress = new ProgressCheck(search, context.limits());
    while (!progress.isDone) await step(progress, progress.all);
    const findings = findingsOf(search, progress);
    const diagrams = race?.answeredIn;
    return diagrams === undefined ? findings : { ...findings, delays: { ...findings.delays, diagrams } };
  } finally {
    search.leave();
  }
}

/** Completes a search with diagrams. Its caller must not refer to the explicit search, whose memory is needed. */
function finished<State, Found>(found: Found | DiagramRun<State>): Found | Promise<Findings> {
  return found instanceof DiagramRun ? found.finish() : found;
}
