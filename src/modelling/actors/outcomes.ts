/**
 * Computes and caches the results of one event at a node, for node-steps.ts. A handler that calls `choose` has several
 * outcomes, one for each choice path (the options taken in its calls). A search needs all of them. Random runs and
 * replays pass a selection instead, which asks for any one outcome, a random one, or the one with given options. The
 * results of a selection are always among the complete results, and do not depend on what is cached.
 *
 * A random run asks twice. With "any", it learns whether the event is enabled: the handler runs until one outcome has
 * an effect. With a seed, the handler then runs once with drawn options, and if a bound of the model cuts that step
 * off, the run draws again. The handler runs for all options only where the answer depends on all of them, for example
 * to show that an event does nothing.
 */
import { type Cache, SingleEntryCache } from "../../base/memo.ts";
import { isFault } from "../define/event-kinds.ts";
import { drawOptionIndex, type OutcomeSelection, type WantedOutcomes } from "../define/outcome-selection.ts";
import { canonicalText, sameValue, type Value } from "../values/value.ts";
import { type ChoicePath, type HandlerChoice, runChoicePaths } from "./environment.ts";
import type { EventResult } from "./results.ts";

/** The handler of one event in one state of its node, ready to run. `what` names it in errors. */
export interface PreparedHandler {
  readonly what: string;
  /** Whether the event must happen by some time, in a system with `time`. */
  readonly hasDeadline?: boolean;
  /** Runs the handler once. */
  run(path: ChoicePath): EventResult;
}

/** Results by local state and then by cause (a message, timer, action or fault). They do not depend on the inbox. */
type ResultCache = Cache<object, Map<object, readonly EventResult[]>>;

interface EventOccurrence {
  readonly local: Value;
  readonly cause: object;
  readonly prepare: () => PreparedHandler;
}

export class HandlerOutcomes {
  private readonly component: number;
  private readonly stoppingTime: Set<string>;
  /** Caches all results of an event. */
  private readonly complete: ResultCache;
  /** Caches the answers to the selection "any". */
  private readonly examples: ResultCache;
  /**
   * Caches the latest selected results. A group is asked for its effects and then for its enabled actions, with the
   * same selection.
   */
  private last:
    | (EventOccurrence & { readonly selection: OutcomeSelection; readonly results: readonly EventResult[] })
    | undefined;

  /** `component` holds the node's state, and `stoppingTime` receives the bounds that stop time. */
  constructor(component: number, stoppingTime: Set<string>, isCached: boolean) {
    this.component = component;
    this.stoppingTime = stoppingTime;
    this.complete = isCached ? new WeakMap() : new SingleEntryCache();
    this.examples = isCached ? new WeakMap() : new SingleEntryCache();
  }

  /** Returns the results of an event: all of them, or only those of a selection. */
  getResults(
    local: Value,
    cause: object,
    prepare: () => PreparedHandler,
    selection?: OutcomeSelection,
  ): readonly EventResult[] {
    const cached = this.complete.get(local as object)?.get(cause);
    // If the handler makes no choices, its complete results also answer every selection.
    if (cached !== undefined && (selection === undefined || !cached.some(hasChosen))) return cached;
    const occurrence = { local, cause, prepare };
    if (selection === undefined) return this.computeAll(occurrence);
    if (selection.wanted === "any") {
      const results = this.computeAny(occurrence);
      const example = results.find(hasEffect);
      // `counts` is an output. It tells the caller that outcomes were left out, and how many options each choice has.
      if (example !== undefined && hasChosen(example)) selection.counts = listOptionCounts(example);
      return results;
    }
    const { last } = this;
    if (last?.selection === selection && last.local === local && last.cause === cause) return last.results;
    this.last = { ...occurrence, selection, results: this.computeSelected(occurrence, selection.wanted, selection) };
    return this.last.results;
  }

  private computeAll({ local, cause, prepare }: EventOccurrence): readonly EventResult[] {
    return getResultsByCause(this.complete, local).getOrInsertComputed(cause, () => {
      const handler = prepare();
      return this.finaliseResults(local, handler, runChoicePaths(handler.what, handler.run));
    });
  }

  /** Returns one result that has an effect. If there is none, it returns all results. */
  private computeAny({ local, cause, prepare }: EventOccurrence): readonly EventResult[] {
    const cached = this.examples.get(local as object)?.get(cause);
    if (cached !== undefined) return cached;
    const handler = prepare();
    const tried = this.finaliseResults(local, handler, runChoicePaths(handler.what, handler.run, hasEffect));
    const example = tried.findLast(hasEffect);
    const results = example === undefined ? tried : [example];
    // Without choices, these are all the results that there are.
    const cache = tried.some(hasChosen) ? this.examples : this.complete;
    getResultsByCause(cache, local).set(cause, results);
    return results;
  }

  /** Returns the results for random or given options, usually by running the handler only once. */
  private computeSelected(
    occurrence: EventOccurrence,
    wanted: Exclude<WantedOutcomes, "any">,
    selection: OutcomeSelection,
  ): readonly EventResult[] {
    const result = occurrence.prepare().run({ optionIndices: [], pick: createPicker(wanted) });
    const choices = getChoices(result);
    selection.counts = listOptionCounts(result);
    // If options are equal but distinct objects, each may lead to another outcome under the same event.
    if (choices.some(({ copies }) => copies === undefined))
      return this.computeAll(occurrence).filter(({ event }) => sameValue(event.chose, result.event.chose));
    // A seed is passed only for an event that is known to have an effect, so even an idle outcome of it is a step.
    if ("seed" in wanted) return [this.toStutteringStep(occurrence.local, result)];
    const isStep = isIdle(result) && this.computeAny(occurrence).some(hasEffect);
    const outcome = isStep ? this.toStutteringStep(occurrence.local, result) : result;
    // An option that occurs twice, as in `choose([1, 1])`, gives two equal results, as it does in the complete list.
    const copyCount = multiplyAll(choices.map(({ copies = 1 }) => copies));
    return new Array<EventResult>(copyCount).fill(outcome);
  }

  /** Applies the rules that depend on all results of an event. One result with an effect is enough to decide them. */
  private finaliseResults(local: Value, { hasDeadline }: PreparedHandler, results: EventResult[]): EventResult[] {
    // If bounds cut off every outcome of an event that has a deadline, time cannot pass that deadline.
    if (hasDeadline && results.every(({ bounds }) => bounds.length > 0))
      for (const bound of results.flatMap(({ bounds }) => bounds)) this.stoppingTime.add(bound);
    if (results.length === 1 || results.every(isIdle)) return results;
    return results.map((result) => this.toStutteringStep(local, result));
  }

  /**
   * Turns an outcome that changes nothing into a step, for an event whose other outcomes do change something. Otherwise
   * fairness would force the handler to choose one of the other outcomes. Faults are never fair.
   */
  private toStutteringStep(local: Value, result: EventResult): EventResult {
    const { event } = result;
    if (!isIdle(result) || isFault(event.kind)) return result;
    return { ...result, effect: { event, action: null, writes: [[this.component, local]], updates: [] } };
  }
}

/**
 * Returns a function that picks the random or given option for each choice. If a wanted option is not offered, the
 * first is taken, and the event of the result shows that.
 */
function createPicker(wanted: Exclude<WantedOutcomes, "any">): ChoicePath["pick"] {
  if ("seed" in wanted) return (nth, { length }) => drawOptionIndex(wanted.seed, nth, length);
  return (nth, ranking) => {
    const chosen = canonicalText(wanted.chose[nth]);
    const index = ranking.findIndex(({ text }) => text === chosen);
    return Math.max(0, index);
  };
}

const getResultsByCause = (cache: ResultCache, local: Value) =>
  cache.getOrInsertComputed(local as object, () => new Map());
const getChoices = ({ requests }: EventResult): readonly HandlerChoice[] => requests?.choices ?? [];
const listOptionCounts = (result: EventResult) => getChoices(result).map(({ count }) => count);
const multiplyAll = (numbers: readonly number[]) => numbers.reduce((product, each) => product * each, 1);
const hasChosen = ({ event }: EventResult) => event.chose !== undefined;
const hasEffect = ({ effect }: EventResult) => effect !== undefined;
/** Whether an outcome changes nothing, although no bound has cut it off. */
const isIdle = ({ effect, bounds }: EventResult) => effect === undefined && bounds.length === 0;
