/**
 * Runs a search with decision diagrams, either alone or in turns with an explicit search that looks too large.
 *
 * The turns depend on time, but the result does not, short of a limit. It is that of the explicit search whenever that
 * can store the states it needs, because only that search knows all figures. The diagrams show whether it can.
 */

import { eventsAlong } from "../analysis/counterexample.ts";
import { diagramFindings } from "../analysis/diagram-findings.ts";
import type { Findings } from "../analysis/findings.ts";
import { isLiveness } from "../define/property.ts";
import { MAX_STATES } from "../engine/arena.ts";
import { boundedWork, type DiagramOptions, DiagramSearch, ThrownOnRun } from "../engine/diagrams/search.ts";
import type { LimitKind } from "../engine/limits.ts";
import type { Part } from "../engine/reduce/reduction.ts";
import type { Search } from "../engine/search.ts";
import { SynodError } from "../errors.ts";
import { ThrownAfter } from "../trace/exception.ts";
import type { Pace } from "./companion.ts";
import { type CheckContext, SLICE } from "./context.ts";
import { ignoringExceptionsIn } from "./first-states.ts";

type Goal = Omit<DiagramOptions, "limits">;

/** The rough cost of one unit of the diagrams' work, in microseconds. */
const PER_OPERATION = 1.5;

/** One search with decision diagrams. */
export class DiagramRun<State> {
  readonly search: DiagramSearch<State>;
  /** Returns the findings or throws the exception. It is set once the search is over. */
  outcome: (() => Findings) | undefined;
  /** The limit that stopped the explicit search, if the diagrams took over for that reason. */
  inheritedLimit: LimitKind | undefined;
  private readonly part: Part<State>;
  private readonly goal: Goal;
  private readonly context: CheckContext;
  private readonly pace: Pace | undefined;

  constructor(part: Part<State>, goal: Goal, context: CheckContext) {
    const limits = context.limits();
    // The default state limit is the capacity of the explicit search, which does not apply here.
    const maxStates = limits.maxStates === MAX_STATES ? Number.POSITIVE_INFINITY : limits.maxStates;
    this.search = new DiagramSearch(part.system, part.properties, { ...goal, limits: { ...limits, maxStates } });
    this.part = part;
    this.goal = goal;
    this.context = context;
    this.pace = context.companion?.paceFor("diagrams");
  }

  /** Whether the search is over, and no limit ended it. */
  get hasAnswer(): boolean {
    return this.outcome !== undefined && this.search.stoppedBy === undefined;
  }

  /** Whether the model has too many levels, and the search has nothing to report. */
  get isUseless(): boolean {
    return this.search.hasOverflowed && !this.search.knowsViolation;
  }

  /** Whether guided runs have found a violation, and the search has had its time to find one too. */
  get isOvertaken(): boolean {
    return this.pace?.isOver === true;
  }

  /** Searches for one time slice. `shown` is the search whose progress is reported afterwards. */
  async step(shown: Search<State> | DiagramSearch<State> = this.search): Promise<void> {
    const { search, pace, context } = this;
    if (this.isOvertaken) search.interrupt();
    try {
      search.run(SLICE, pace && (() => pace.isDue(PER_OPERATION * search.sets.work)));
    } catch (thrown) {
      this.outcome = () => {
        if (!(thrown instanceof ThrownOnRun)) throw thrown;
        throw new ThrownAfter(thrown.cause, eventsAlong(search.space, thrown.run));
      };
      return;
    }
    if (!search.isDone) await pace?.takeTurn(() => context.onTurn(shown));
    if ((await context.onTurn(shown)) && !search.isDone) search.interrupt();
    if (search.isDone) this.outcome = () => diagramFindings(search, this.part.properties, this.goal.isPart ?? false);
  }

  async finish(): Promise<Findings> {
    while (this.outcome === undefined) await this.step();
    if (this.isUseless) throw tooManyLevels(this.search.sets.levels.all.length);
    const findings = this.outcome();
    // Only the explicit search checks liveness, so its limit is the reason why such a property is undecided.
    const lacksLiveness = this.search.isComplete && !this.goal.isPart && this.part.properties.some(isLiveness);
    return lacksLiveness ? { ...findings, stoppedBy: findings.stoppedBy ?? this.inheritedLimit } : findings;
  }
}

/** No stack holds this many levels, and merely preparing them takes quadratic time. */
const FAR_TOO_MANY_LEVELS = 10_000;

/** Runs a search with decision diagrams alone. */
export function searchWithDiagrams<State>(part: Part<State>, goal: Goal, context: CheckContext): Promise<Findings> {
  const { length } = part.system.components;
  if (length > FAR_TOO_MANY_LEVELS) throw tooManyLevels(length);
  return new DiagramRun(part, goal, context).finish();
}

function tooManyLevels(levels: number): SynodError {
  const problem = `the decision diagrams need ${levels.toLocaleString("en")} levels, more than the stack can hold`;
  return new SynodError("tooLarge", problem, { hint: "Use the explicit engine, or combine variables." });
}

/**
 * Diagrams start when the explicit search has many states and its levels still grow steeply, or else when it has
 * very many. Any earlier, they would delay the discovery of bugs that lie only a few seconds away. This is an object so
 * that tests can lower the numbers.
 */
export const START = { manyStates: 3_000_000, steep: 2, veryManyStates: 2 ** 25 };
/** The time for the diagrams as a multiple of that for the explicit search, while they have more states, and fewer. */
const SHARE_IF_AHEAD = 12;
const SHARE_IF_BEHIND = 1 / 2;
/** Beyond this share of the memory limit, only one of the searches continues. */
const SHARED_MEMORY = 1 / 2;

/** Brings in decision diagrams beside an explicit search. */
export class DiagramRace<State> {
  /** The seconds in which the diagrams reached an answer, if they did. */
  answeredIn: number | undefined;
  private run: DiagramRun<State> | undefined;
  private start: "not yet" | "due" | "done" = "not yet";
  private readonly explicit: Search<State>;
  private readonly part: Part<State>;
  private readonly goal: Goal;
  private readonly context: CheckContext;
  private readonly maxMemory: number;

  constructor(explicit: Search<State>, { system, properties }: Part<State>, goal: Goal, context: CheckContext) {
    this.explicit = explicit;
    this.maxMemory = context.limits().maxMemory;
    this.part = { system, properties };
    this.goal = { ...goal, workForShortest: boundedWork };
    this.context = context;
  }

  /** The search that has found more states. */
  get leader(): Search<State> | DiagramSearch<State> {
    const { run, explicit } = this;
    return run !== undefined && run.outcome === undefined && this.isAhead(run) ? run.search : explicit;
  }

  /** Called at the checkpoints of the explicit search. Returns whether that must pause, so that the diagrams start. */
  mustStart(): boolean {
    if (this.start === "not yet" && this.looksTooLarge()) this.start = "due";
    return this.start === "due";
  }

  /** Gives the diagrams their share of time. Returns their search if the explicit one should be abandoned. */
  async takeTurn(): Promise<DiagramRun<State> | undefined> {
    if (this.start === "due") {
      this.start = "done";
      this.run = this.newRun();
    }
    const { run } = this;
    if (run === undefined) return undefined;
    while (run.outcome === undefined && this.isDue(run)) await run.step(this.leader);
    const { needed, sets } = run.search;
    if (run.isUseless) this.run = undefined;
    if (run.isOvertaken || run.isUseless) return undefined;
    if (run.hasAnswer && run.search.isComplete && !run.search.knowsViolation) this.context.companion?.rest();
    if (run.hasAnswer) return this.isTooMany(needed) ? run : undefined;
    if (process.memoryUsage.rss() < SHARED_MEMORY * this.maxMemory) return undefined;
    if (this.isTooMany(sets.found)) return run;
    this.run = undefined;
    if (!run.search.knowsViolation) return undefined;
    run.search.stop("memory");
    this.context.setAside?.(await run.finish());
    return undefined;
  }

  /**
   * Ends the turns. Returns what the diagrams have if the explicit search stopped at a limit with less to report. If
   * guided runs have stopped it, the diagrams still get their due, because the turns must not affect the trace.
   */
  leave(isOvertaken: boolean): DiagramRun<State> | undefined {
    const { run, explicit } = this;
    this.run = undefined;
    const { stoppedBy } = explicit;
    if (run === undefined) return undefined;
    if (run.hasAnswer) this.answeredIn = run.search.seconds;
    run.inheritedLimit = stoppedBy;
    const knowsMore = run.hasAnswer || run.search.knowsViolation || run.search.checked > explicit.visited.size;
    return (knowsMore || (isOvertaken && !run.isOvertaken)) && stoppedBy !== undefined ? run : undefined;
  }

  private newRun(): DiagramRun<State> {
    const { part, explicit } = this;
    const decided = explicit.evaluator.properties.filter(({ decidedAt }) => decidedAt >= 0);
    const names = decided.map(({ property }) => property.name);
    // A system records the bounds that were reached, and how far the diagrams got must not show in the other result.
    const own = { system: part.system.fresh(), properties: ignoringExceptionsIn(names, part.properties) };
    return new DiagramRun(own, this.goal, this.context);
  }

  private looksTooLarge(): boolean {
    const { visited, widths } = this.explicit;
    return visited.size >= (widths.last >= START.steep * widths.previous ? START.manyStates : START.veryManyStates);
  }

  private isAhead(run: DiagramRun<State>): boolean {
    return run.search.sets.found > this.explicit.visited.size;
  }

  private isDue(run: DiagramRun<State>): boolean {
    const share = this.isAhead(run) ? SHARE_IF_AHEAD : SHARE_IF_BEHIND;
    const { seconds } = run.search;
    return seconds < share * this.explicit.seconds;
  }

  private isTooMany(states: bigint): boolean {
    const { visited } = this.explicit;
    const more = Number(states) - visited.size;
    return more > 0 && (!visited.hasRoomFor(more) || visited.bytesAfter(more) > this.maxMemory);
  }
}
