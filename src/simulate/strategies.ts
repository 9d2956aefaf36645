/**
 * Strategies that choose the next step of a run. Each has its own bias: most bugs need some steps very early or very
 * late, which a uniform choice rarely offers. First come the strategies of the literature, then those for common causes
 * of bugs in protocols, such as slow and cut-off nodes, late messages, and faults at the wrong moment.
 */
import { memoised } from "../define/memo.ts";
import type { KnownEvent } from "../engine/traits.ts";
import { SynodError } from "../errors.ts";
import type { Random } from "./random.ts";
import type { Walk } from "./walk.ts";

/** Returns the scheduler of one round of runs. */
type Strategy = () => Scheduler;

/**
 * Begins a run, and returns the function that chooses its steps. Choices may depend on the random numbers, on this run,
 * and on earlier runs of the round: a round is then the same in every thread.
 */
export type Scheduler = (random: Random) => Choose;

/** Returns the position of the step to take; at least one is enabled. */
export type Choose = (view: SchedulerView) => number;

/** The events of the enabled steps, the run so far, the local states that steps write, and the present state. */
export type SchedulerView = Pick<Walk<unknown>, "events" | "last" | "depth" | "writeAt" | "ids">;

/** The maximum number of change points, and the latest of them, as powers of two. */
const POINTS = 4;
const DEPTH = 8;

/**
 * A few random depths at which a run changes its priorities. The length of the run is unknown, so its order of
 * magnitude is drawn too.
 */
function changePoints(random: Random): readonly number[] {
  const horizon = 2 ** (3 + random.below(DEPTH - 2));
  return Array.from({ length: random.magnitude(POINTS) - 1 }, () => random.below(horizon));
}

/** Returns the position of the step with the highest priority, the first of equal ones. */
function highest(events: readonly KnownEvent[], priorityOf: (event: KnownEvent) => number): number {
  let [best, most] = [0, Number.NEGATIVE_INFINITY];
  for (let position = 0; position < events.length; position++) {
    const priority = priorityOf(events[position]!);
    if (priority > most) [best, most] = [position, priority];
  }
  return best;
}

/**
 * Returns a uniform choice among the steps that pass the first test; if none does, among those that pass the second,
 * and so on; and finally among all: no run ends because of a strategy.
 */
function uniformAmong(events: readonly KnownEvent[], random: Random, ...tests: ((event: KnownEvent) => boolean)[]) {
  for (const passes of tests) {
    let passing = 0;
    let chosen = 0;
    for (let position = 0; position < events.length; position++)
      if (passes(events[position]!) && random.oneIn(++passing)) chosen = position;
    if (passing > 0) return chosen;
  }
  return random.below(events.length);
}

/** Number of different priorities. */
const PRIORITIES = 1 << 30;

/** Every enabled step has the same chance. */
const uniform: Strategy = () => (random) => (view) => random.below(view.events.length);

/**
 * Probabilistic concurrency testing (Burckhardt et al., ASPLOS 2010): nodes have random priorities, the first enabled
 * one acts, and at a few random moments it becomes the last. Finds bugs of few ordering constraints in runs of any
 * length.
 */
const pct: Strategy = () => (random) => {
  const priorities = new Map<number, number>();
  const changes = changePoints(random);
  const draw = () => random.below(PRIORITIES);
  let lowest = 0;
  return ({ events, depth }) => {
    const first = () => events[highest(events, ({ actor }) => memoised(priorities, actor, draw))]!.actor;
    if (changes.includes(depth)) priorities.set(first(), --lowest);
    const acting = first();
    return uniformAmong(events, random, ({ actor }) => actor === acting);
  };
};

/**
 * PCT for message passing (Ozkan et al., OOPSLA 2018): priorities belong to causal chains of events, which are found
 * during the run. The first step that another one enables continues its chain; further ones begin chains.
 */
const pctMessages: Strategy = () => (random) => {
  /** By the next step of a chain, its priority. */
  const chains = new Map<KnownEvent, number>();
  const changes = changePoints(random);
  let lowest = 0;
  /** The priority of the chain of the latest step, until a step continues it. */
  let open: number | undefined;
  const newStep = () => {
    const priority = open ?? random.below(PRIORITIES);
    open = undefined;
    return priority;
  };
  return ({ events, depth }) => {
    const first = () => highest(events, (event) => memoised(chains, event, newStep));
    if (changes.includes(depth)) chains.set(events[first()]!, --lowest);
    const chosen = first();
    const event = events[chosen]!;
    open = chains.get(event);
    // An equal event later in the run is another one.
    chains.delete(event);
    return chosen;
  };
};

/**
 * Partial order sampling (Yuan, Yang, Gu, CAV 2018): every step has a random priority, and when one is taken, those
 * that race with it (the other steps of its node) draw theirs anew. That samples the orders of racing steps more evenly
 * than a uniform choice among all steps.
 */
const pos: Strategy = () => (random) => {
  const priorities = new Map<KnownEvent, number>();
  const draw = () => random.below(PRIORITIES);
  return ({ events }) => {
    const chosen = highest(events, (event) => memoised(priorities, event, draw));
    for (const event of events) if (event.actor === events[chosen]!.actor) priorities.delete(event);
    return chosen;
  };
};

/** Events that are enabled at the start have no age: these are in a random order. */
const SHUFFLED = 1 << 20;

/**
 * Delay-bounded scheduling (Emmi, Qadeer, Rakamarić, POPL 2011): a queue, and a few random moments at which its head is
 * moved to its end.
 */
const delays: Strategy = () => (random) => {
  const arrivals = new Map<KnownEvent, number>();
  const changes = changePoints(random);
  let arrived = SHUFFLED;
  return ({ events, depth }) => {
    const arrive = () => (depth === 0 ? random.below(SHUFFLED) : arrived++);
    const oldest = () => highest(events, (event) => -memoised(arrivals, event, arrive));
    if (changes.includes(depth)) arrivals.set(events[oldest()]!, arrived++);
    const chosen = oldest();
    arrivals.delete(events[chosen]!);
    return chosen;
  };
};

/** Weights are powers of four: 1 to 256. */
const WEIGHTS = 5;
/** One sort of step in N is left out of a run. */
const OMITTED = 4;

/**
 * Swarm testing (Groce et al., ISSTA 2012) for schedules: each run draws a weight for every sort of step and every
 * node, and leaves some sorts out as long as anything else can happen. So in some run accepts overtake prepares, in
 * another there are no aborts, and in another one node is slow from beginning to end.
 */
const swarm: Strategy = () => (random) => {
  const ofSort = new Map<string, number>();
  const ofActor = new Map<number, number>();
  const draw = () => 1 << (2 * random.below(WEIGHTS));
  const drawOrOmit = () => (random.oneIn(OMITTED) ? 0 : draw());
  return ({ events }) => {
    const weights = events.map(
      ({ sort, actor }) => memoised(ofSort, sort, drawOrOmit) * memoised(ofActor, actor, draw),
    );
    const total = weights.reduce((sum, weight) => sum + weight, 0);
    if (total === 0) return random.below(events.length);
    let left = random.below(total);
    let position = 0;
    while (left >= weights[position]!) left -= weights[position++]!;
    return position;
  };
};

/** Steps that are compared. */
const DRAWN = 6;
/** Pairs that are remembered; later ones stay new. */
const MOST_PAIRS = 1 << 20;
/** Values of one component, and components, that are distinguished; others may be taken for one of these. */
const VALUES = 1 << 20;
const COMPONENTS = 1 << 5;

/**
 * Guided by novelty: of a few random steps, the one that leads to the most new pairs of local states. A pair is the
 * state of a node with that of another node, or with itself, and is new if no run of this round has had it.
 */
const novelty: Strategy = () => {
  const seen = new Set<number>();
  const components: number[] = [];
  /** Returns the number of new pairs after a step. Adds them if the step is taken. */
  const newPairs = (view: SchedulerView, position: number, isTaken: boolean) => {
    const write = view.writeAt(position);
    if (write === undefined) return 0;
    const [component, value] = write;
    const isKnown = components.includes(component);
    let count = 0;
    for (let at = 0; at < components.length + (isKnown ? 0 : 1); at++) {
      const other = components[at] ?? component;
      const pair = pairOf(component, value, other, other === component ? value : view.ids[other]!);
      if (seen.has(pair)) continue;
      count++;
      if (isTaken && seen.size < MOST_PAIRS) seen.add(pair);
    }
    if (isTaken && !isKnown) components.push(component);
    return count;
  };
  return (random) => (view) => {
    let best = 0;
    let most = -1;
    for (let drawn = 0; drawn < DRAWN && drawn < view.events.length; drawn++) {
      const position = random.below(view.events.length);
      const pairs = newPairs(view, position, false);
      if (pairs > most) [best, most] = [position, pairs];
    }
    newPairs(view, best, true);
    return best;
  };
};

function pairOf(component: number, value: number, other: number, otherValue: number): number {
  const nodes = (component % COMPONENTS) * COMPONENTS + (other % COMPONENTS);
  return (nodes * VALUES + (value % VALUES)) * VALUES + (otherValue % VALUES);
}

/** Steps for which a node is cut off, and between two such times, as powers of two. */
const CUT_OFF = 6;
const WELL = 5;

/**
 * One node is cut off for a while, then perhaps another. It takes no step; in half of the runs its messages wait too.
 */
const starve: Strategy = () => (random) => {
  let victim = -1;
  const isSilent = random.oneIn(2);
  let until = random.oneIn(2) ? 0 : random.magnitude(WELL);
  return ({ events, depth }) => {
    if (depth >= until) {
      const wasCutOff = victim >= 0;
      victim = wasCutOff ? -1 : events[random.below(events.length)]!.actor;
      until = depth + random.magnitude(wasCutOff ? WELL : CUT_OFF);
    }
    // Without a victim, a silent run prefers deliveries: all other events have the sender -1.
    return uniformAmong(events, random, ({ actor, sender }) => actor !== victim && !(isSilent && sender === victim));
  };
};

const isSpontaneous = (event: KnownEvent) => event.isSpontaneous;
const isAnswer = (event: KnownEvent) => !event.isSpontaneous;

/** Steps of a calm time and of a burst, as powers of two. */
const CALM = 5;
const BURST = 2;

/**
 * Spontaneous steps (timers, crashes, losses, a node's own actions) come in bursts, and between these messages are
 * delivered. A burst prefers the node that has just acted: a timeout right after a vote, a crash right after a promise.
 */
const bursts: Strategy = () => (random) => {
  let isCalm = random.oneIn(2);
  let until = 0;
  return ({ events, depth, last }) => {
    if (depth >= until) {
      isCalm = !isCalm;
      until = depth + random.magnitude(isCalm ? CALM : BURST);
    }
    if (isCalm) return uniformAmong(events, random, isAnswer);
    if (last === undefined || random.oneIn(4)) return uniformAmong(events, random, isSpontaneous);
    return uniformAmong(events, random, (event) => event.isSpontaneous && event.actor === last.actor, isSpontaneous);
  };
};

const MOST_HELD = 3;
/** The latest step to be held back, in the order in which steps appear, and for how many steps, as powers of two. */
const APPEARS = 6;
const HELD = 8;

/** One to three steps, usually messages, are held back, until nothing else can happen or their time is over. */
const hold: Strategy = () => (random) => {
  /** By event, the depth until which it is held back. */
  const until = new Map<KnownEvent, number>();
  let appeared = 0;
  const held = Array.from({ length: 1 + random.below(MOST_HELD) }, () => random.magnitude(APPEARS));
  return ({ events, depth }) => {
    const appear = () => (held.includes(++appeared) ? depth + random.magnitude(HELD) : 0);
    for (const event of events) memoised(until, event, appear);
    return uniformAmong(events, random, (event) => memoised(until, event, appear) <= depth);
  };
};

/** The maximum number of nodes that take spontaneous steps of one sort. */
const ENOUGH_ACTORS = 2;

/**
 * Spontaneous steps of one sort are taken by at most two nodes, so that two leaders compete to the end instead of many
 * for a moment; and they are rarer than in a uniform run.
 */
const few: Strategy = () => (random) => {
  /** By sort of spontaneous step, the nodes that have taken one. */
  const actors = new Map<string, Set<number>>();
  const actorsOf = ({ sort }: KnownEvent) => memoised(actors, sort, () => new Set());
  const isAdmitted = (event: KnownEvent) =>
    isAnswer(event) || actorsOf(event).size < ENOUGH_ACTORS || actorsOf(event).has(event.actor);
  const rarity = 1 + random.below(8);
  return ({ events, last }) => {
    if (last?.isSpontaneous) actorsOf(last).add(last.actor);
    return uniformAmong(events, random, ...(random.oneIn(rarity) ? [] : [isAnswer]), isAdmitted);
  };
};

/** All strategies but the portfolio, by name. */
export const STRATEGIES: Readonly<Record<string, Strategy>> = {
  uniform,
  pct,
  "pct-messages": pctMessages,
  pos,
  delays,
  hold,
  starve,
  bursts,
  few,
  swarm,
  novelty,
};

/**
 * The name for all strategies in turn, one a run. The best strategy for a bug is known only afterwards, and N
 * strategies in turn need at worst N times as many runs.
 */
export const PORTFOLIO = "portfolio";

/** Returns the names that a name stands for: itself, or all. Throws SYN004. */
export function strategiesNamed(name: string): readonly string[] {
  const all = Object.keys(STRATEGIES);
  if (name === PORTFOLIO) return all;
  if (all.includes(name)) return [name];
  const hint = `There are ${[PORTFOLIO, ...all].join(", ")}.`;
  throw new SynodError("badParameter", `there is no strategy ${JSON.stringify(name)}`, { hint });
}
