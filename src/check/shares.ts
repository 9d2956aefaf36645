/**
 * Decides how the methods of a check share the work. The one that is most likely to answer gets most of it, and the
 * others get enough to prove that forecast wrong. Everything here depends on counts, and never on time.
 */
import { sum } from "../base/numbers.ts";
import { SECOND } from "../engine/costs.ts";
import { forecast, growthOf } from "../engine/forecast.ts";

export const METHODS = ["explicit", "diagrams", "random"] as const;
export type MethodName = (typeof METHODS)[number];

/** Relative amounts of work. */
export type Shares = Readonly<Record<MethodName, number>>;

/** How far a search has come. */
interface Progress {
  readonly work: number;
  readonly states: number;
}

export interface Outlook {
  readonly explicit: Progress & {
    /** The part of the work that went into the user's functions. */
    readonly workOfModel: number;
    /** The numbers of states in the levels so far. */
    readonly widths: readonly number[];
    /** The new states per expanded state in the current level. */
    readonly branching: number;
  };
  /** Undefined if diagrams cannot be used, or have ended. */
  readonly diagrams: Progress | undefined;
  /** Undefined if the random runs have ended. `depth` is the length of the longest one. */
  readonly random: { readonly work: number; readonly depth: number } | undefined;
}

/** A search that ends within this much work is small, and runs alone. */
const SMALL = 0.5 * SECOND;
/**
 * Diagrams need a few seconds to get going, so they pay off from a few million states on. The fewer states a forecast
 * rests on, the higher it must be: their product must reach this. It must reach far more if the explicit search is
 * needed anyway, because then the diagrams help only with states that do not fit in memory.
 */
const LARGE_SPACE = 3e12;
const HUGE_SPACE = 1e15;
/** Diagrams also get a small share from the first number of states on if the levels still widen, or from the second. */
const MANY_STATES = 2e6;
const VERY_MANY_STATES = 2 ** 25;
/** Changing the engine is worthwhile only while the states that remain are this many times those that were found. */
const EARLY_ENOUGH = 4;
/** The work for which diagrams lead in a large space, whatever they find. Their first seconds go into an order. */
const TRIAL = 4 * SECOND;
/**
 * Diagrams may finish even a space that explodes. They are far ahead once they would have found this many states with
 * the work of the random runs. The faster they are, the sooner they therefore take the lead from those runs.
 */
const FAR_AHEAD = 5e7;

/** The first levels of every space grow fast, so no forecast is trusted that rests on fewer states. */
const ENOUGH_STATES = 10_000;
/** A space explodes if its levels then still grow by this factor. Few such searches finish. */
const EXPLOSIVE_GROWTH = 2.6;
/** The explicit search is not expected to finish if it has done the first amount of work and needs the second. */
const ENOUGH_WORK = 2 * SECOND;
const OUT_OF_REACH = 500 * SECOND;

/** Random runs find many bugs within this much work, so they get it as soon as the search proves to be long. */
const FIRST_RUNS = 0.2 * SECOND;
/** A search is long after this much work, or after more if it seems to have found most of its states. */
const LONG = 3 * SECOND;
const LONG_IF_ENDING = 8 * SECOND;
/** The longer a search has taken, the longer it is likely to take. The share of the random runs grows on this scale. */
const PATIENCE = 60 * SECOND;
const PATIENCE_IF_FAR_AHEAD = 480 * SECOND;

type Role = "none" | "beside" | "leading";

export class Sharing {
  private readonly needsExplicit: boolean;
  /** Whether the space has ever looked large. Forecasts waver, and changing back would waste the diagrams' start. */
  private isLarge = false;
  /** Whether the diagrams have ever been far ahead. After a restart, they find nothing new for a while. */
  private wasFarAhead = false;

  /** Set `needsExplicit` if an answer of the diagrams would not end a check whose states fit in memory. */
  constructor(needsExplicit: boolean) {
    this.needsExplicit = needsExplicit;
  }

  sharesFor(outlook: Outlook): Shares {
    const { explicit, diagrams, random } = outlook;
    if (explicit.work < SMALL) return { explicit: 1, diagrams: 0, random: 0 };
    this.isLarge ||= looksLarge(explicit, this.needsExplicit ? HUGE_SPACE : LARGE_SPACE);
    const role = this.roleOfDiagrams(outlook);
    const beside = role === "none" ? 0 : 1 / 8;
    this.wasFarAhead ||= looksFarAhead(outlook);
    const isFarAhead = this.wasFarAhead && role === "leading";
    if (random !== undefined && isHopeless(explicit, random, role) && !isFarAhead)
      return { explicit: 1 / 4, diagrams: random.work < FIRST_RUNS ? 0 : beside, random: 1 };
    const age = explicit.work + (diagrams?.work ?? 0);
    const isEnding = forecast(explicit.widths) < explicit.states;
    if (!this.isLarge && age < (isEnding ? LONG_IF_ENDING : LONG)) return { explicit: 1, diagrams: beside, random: 0 };
    if (random !== undefined && random.work < FIRST_RUNS) return { explicit: 0, diagrams: 0, random: 1 };
    const patience = isFarAhead ? PATIENCE_IF_FAR_AHEAD : PATIENCE;
    const share = random === undefined ? 0 : Math.min(1 / 20 + (age / patience) ** 2, 1 / 3);
    if (role === "leading") return { explicit: 1 / 64, diagrams: 1, random: share };
    return { explicit: 1, diagrams: beside, random: share };
  }

  private roleOfDiagrams({ explicit, diagrams, random }: Outlook): Role {
    if (diagrams === undefined) return "none";
    const { needsExplicit } = this;
    const isLarge = this.isLarge && levelsLeft(explicit, random) > 1;
    const { states, widths } = explicit;
    // This is the work that the explicit search would need for the states that the diagrams have found.
    const worth = (diagrams.states * explicit.work) / states;
    if (diagrams.work < (isLarge ? TRIAL : 0) + worth) return "leading";
    const isWidening = !needsExplicit && states >= MANY_STATES && growthOf(widths) >= 1;
    return isLarge || isWidening || states >= VERY_MANY_STATES ? "beside" : "none";
  }
}

function looksLarge({ states, widths }: Outlook["explicit"], threshold: number): boolean {
  const left = forecast(widths);
  return states >= ENOUGH_STATES && left >= EARLY_ENOUGH * states && left * states >= threshold;
}

function looksFarAhead({ diagrams, random }: Outlook): boolean {
  return diagrams !== undefined && random !== undefined && diagrams.states * random.work > FAR_AHEAD * diagrams.work;
}

/** However fast the levels grow, there are hardly more of them than the longest random run has steps. */
function levelsLeft({ widths }: Outlook["explicit"], random: Outlook["random"]): number {
  return random === undefined || random.work === 0 ? Number.POSITIVE_INFINITY : random.depth + 1 - widths.length;
}

/** Returns whether neither exhaustive search is likely to finish. */
function isHopeless(explicit: Outlook["explicit"], random: Outlook["random"], role: Role): boolean {
  const { states, widths, work, branching } = explicit;
  const workLeft = (forecast(widths, levelsLeft(explicit, random)) * work) / states;
  const explodes = states >= ENOUGH_STATES && Math.min(growthOf(widths), branching) >= EXPLOSIVE_GROWTH;
  if (explodes) return workLeft >= PATIENCE;
  return role !== "leading" && work >= ENOUGH_WORK && branching >= 1 && workLeft >= OUT_OF_REACH;
}

/** Returns the number of states that a search is expected to store before it begins the level at a depth. */
export function statesBefore({ states, widths }: Outlook["explicit"], depth: number): number {
  return Math.max(states, sum(widths) + forecast(widths, depth - widths.length));
}

/**
 * The work that the explicit search may do in all, once a trace is known that may be longer than its own would be. It
 * gets more if its levels grow slowly, because the same work then takes it through more of them.
 */
const FOR_SHORTEST_IF_SLOW = 16 * SECOND;
const FOR_SHORTEST_IF_FAST = 6 * SECOND;
const SLOW_GROWTH = 1.7;
/** The user's functions may be far cheaper than is assumed, and that must not cost a shortest trace. */
const DISCOUNT = 3 / 4;

/** Returns whether an explicit search is expected to reach a depth within its allowance. */
export function canReach(explicit: Outlook["explicit"], depth: number): boolean {
  const { work, workOfModel, states, widths } = explicit;
  const speed = Math.max(0, Math.min(1, (growthOf(widths) - SLOW_GROWTH) / (EXPLOSIVE_GROWTH - SLOW_GROWTH)));
  const allowance = FOR_SHORTEST_IF_SLOW + speed * (FOR_SHORTEST_IF_FAST - FOR_SHORTEST_IF_SLOW);
  return (statesBefore(explicit, depth) / states) * (work - DISCOUNT * workOfModel) < allowance;
}
