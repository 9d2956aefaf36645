/**
 * Scheduling strategies, which choose the next step of a run. Each has a different bias, because most bugs require
 * certain steps to happen very early or very late, which uniform sampling rarely produces. Strategies from the
 * literature come first. The rest target common causes of protocol bugs, such as slow or isolated nodes, delayed
 * messages and badly timed faults.
 */
import { memoised } from "../../base/memo.ts";
import { SynodError } from "../../errors.ts";
import type { InternedEvent } from "../../walk/interned-event.ts";
import type { Random } from "../../walk/random.ts";
import { novelty } from "./novelty.ts";
import { withPacing } from "./pacing.ts";
import { isAnswer, type Strategy } from "./scheduler.ts";

/** Base-2 logarithms of the maximum number of change points and of their maximum depth. */
const POINTS = 4;
const DEPTH = 8;

/**
 * Picks a few random depths at which a run changes its priorities, and returns a test that passes once at each of them.
 * The length of the run is not known in advance, so its order of magnitude is chosen at random too.
 */
function changePoints(random: Random): (depth: number) => boolean {
  const horizon = 2 ** (3 + random.below(DEPTH - 2));
  const points = Array.from({ length: random.magnitude(POINTS) - 1 }, () => random.below(horizon));
  points.sort((a, b) => b - a);
  // In a paced run, the strategy is not asked at every depth.
  return (depth) => points.length > 0 && points.at(-1)! <= depth && points.pop() !== undefined;
}

/** Returns the index of the step with the highest priority. Ties go to the first. */
function highest(events: readonly InternedEvent[], priorityOf: (event: InternedEvent) => number): number {
  let best = 0;
  let most = Number.NEGATIVE_INFINITY;
  for (let position = 0; position < events.length; position++) {
    const priority = priorityOf(events[position]!);
    if (priority > most) {
      best = position;
      most = priority;
    }
  }
  return best;
}

/**
 * Chooses uniformly among the steps that pass the first test, falling back to the next test if none does. The final
 * fallback is all pending events, so a strategy can never cause a run to end.
 */
function uniformAmong(
  events: readonly InternedEvent[],
  random: Random,
  ...tests: ((event: InternedEvent) => boolean)[]
) {
  for (const passes of tests) {
    let passing = 0;
    for (const event of events) if (passes(event)) passing++;
    if (passing === 0) continue;
    let left = random.below(passing);
    for (let position = 0; ; position++) if (passes(events[position]!) && left-- === 0) return position;
  }
  return random.below(events.length);
}

/** The number of distinct priorities. */
const PRIORITIES = 1 << 30;

/** Every pending event is equally likely. */
const uniform: Strategy = () => (random) => (view) => random.below(view.events.length);

/**
 * Probabilistic concurrency testing (Burckhardt et al., ASPLOS 2010). Nodes get random priorities and the enabled node
 * with the highest priority acts. At a few random points, that node drops to the lowest priority. This finds bugs that
 * depend on few ordering constraints, regardless of the length of the run.
 */
const pct: Strategy = () => (random) => {
  const priorities = new Map<number, number>();
  const changesAt = changePoints(random);
  const draw = () => random.below(PRIORITIES);
  let lowest = 0;
  return ({ events, depth }) => {
    const first = () => events[highest(events, ({ actor }) => memoised(priorities, actor, draw))]!.actor;
    if (changesAt(depth)) priorities.set(first(), --lowest);
    const acting = first();
    return uniformAmong(events, random, ({ actor }) => actor === acting);
  };
};

/**
 * PCT for message passing (Ozkan et al., OOPSLA 2018). Priorities are assigned to causal chains of events, which are
 * discovered during the run. The first step enabled by an event continues its chain, and any others start new chains.
 */
const pctMessages: Strategy = () => (random) => {
  /** The priority of each chain, keyed by its next step. */
  const chains = new Map<InternedEvent, number>();
  const changesAt = changePoints(random);
  let lowest = 0;
  /** The priority of the last step's chain, held until a newly enabled step continues that chain. */
  let open: number | undefined;
  const newStep = () => {
    const priority = open ?? random.below(PRIORITIES);
    open = undefined;
    return priority;
  };
  return ({ events, depth }) => {
    const first = () => highest(events, (event) => memoised(chains, event, newStep));
    if (changesAt(depth)) chains.set(events[first()]!, --lowest);
    const chosen = first();
    const event = events[chosen]!;
    open = chains.get(event);
    // If an equal event is enabled later, it counts as a new event.
    chains.delete(event);
    return chosen;
  };
};

/**
 * Partial order sampling (Yuan, Yang and Gu, CAV 2018). Every step gets a random priority. When a step is taken, the
 * steps that race with it (the other steps of the same node) get new priorities. This samples the orderings of racing
 * steps more evenly than a uniform choice does.
 */
const pos: Strategy = () => (random) => {
  const priorities = new Map<InternedEvent, number>();
  const draw = () => random.below(PRIORITIES);
  return ({ events }) => {
    const chosen = highest(events, (event) => memoised(priorities, event, draw));
    for (const event of events) if (event.actor === events[chosen]!.actor) priorities.delete(event);
    return chosen;
  };
};

/** Events enabled in the initial state have no arrival order, so they are shuffled. */
const SHUFFLED = 1 << 20;

/**
 * Delay-bounded scheduling (Emmi, Qadeer and Rakamarić, POPL 2011). Events are taken in FIFO order, except at a few
 * random points where the head of the queue is moved to the back.
 */
const delays: Strategy = () => (random) => {
  const arrivals = new Map<InternedEvent, number>();
  const changesAt = changePoints(random);
  let arrived = SHUFFLED;
  return ({ events, depth }) => {
    const arrive = () => (depth === 0 ? random.below(SHUFFLED) : arrived++);
    const oldest = () => highest(events, (event) => -memoised(arrivals, event, arrive));
    if (changesAt(depth)) arrivals.set(events[oldest()]!, arrived++);
    const chosen = oldest();
    arrivals.delete(events[chosen]!);
    return chosen;
  };
};

/** Weights are powers of four, from 1 to 256. */
const WEIGHTS = 5;
/** Each step type is omitted from a run with probability 1 / `OMITTED`. */
const OMITTED = 4;

/**
 * Swarm testing (Groce et al., ISSTA 2012) applied to schedules. Each run draws a weight for every step type and every
 * node, and omits some step types for as long as anything else is enabled. As a result, accepts overtake prepares in
 * one run, another has no aborts, and in a third one node is slow throughout.
 */
const swarm: Strategy = () => (random) => {
  const ofType = new Map<string, number>();
  const ofActor = new Map<number, number>();
  const draw = () => 1 << (2 * random.below(WEIGHTS));
  const drawOrOmit = () => (random.oneIn(OMITTED) ? 0 : draw());
  return ({ events }) => {
    const weights = events.map(
      ({ eventType, actor }) => memoised(ofType, eventType, drawOrOmit) * memoised(ofActor, actor, draw),
    );
    const total = weights.reduce((sum, weight) => sum + weight, 0);
    if (total === 0) return random.below(events.length);
    let left = random.below(total);
    let position = 0;
    while (left >= weights[position]!) left -= weights[position++]!;
    return position;
  };
};

/** Base-2 logarithms of the maximum number of steps that an isolation lasts, and of the gap between isolations. */
const CUT_OFF = 6;
const CONNECTED = 5;

/**
 * Isolates one node for a while, and later perhaps another. The isolated node takes no steps, and in half of the runs
 * its outgoing messages are delayed too.
 */
const starve: Strategy = () => (random) => {
  let victim = -1;
  const isSilent = random.oneIn(2);
  let until = random.oneIn(2) ? 0 : random.magnitude(CONNECTED);
  return ({ events, depth }) => {
    if (depth >= until) {
      const wasCutOff = victim >= 0;
      victim = wasCutOff ? -1 : events[random.below(events.length)]!.actor;
      until = depth + random.magnitude(wasCutOff ? CONNECTED : CUT_OFF);
    }
    // While there is no victim, a silent run favors deliveries, because all other events have sender -1.
    return uniformAmong(events, random, ({ actor, sender }) => actor !== victim && !(isSilent && sender === victim));
  };
};

const isSpontaneous = (event: InternedEvent) => event.isSpontaneous;

/** Base-2 logarithms of the maximum number of steps in a quiet period and in a burst. */
const QUIET = 5;
const BURST = 2;

/**
 * Alternates between bursts of spontaneous steps (timeouts, crashes, message losses and node actions) and periods of
 * message delivery. A burst favors the node that just acted, producing a timeout right after a vote or a crash right
 * after a promise.
 */
const bursts: Strategy = () => (random) => {
  let isQuiet = random.oneIn(2);
  let until = 0;
  return ({ events, depth, last }) => {
    if (depth >= until) {
      isQuiet = !isQuiet;
      until = depth + random.magnitude(isQuiet ? QUIET : BURST);
    }
    if (isQuiet) return uniformAmong(events, random, isAnswer);
    if (last === undefined || random.oneIn(4)) return uniformAmong(events, random, isSpontaneous);
    return uniformAmong(events, random, (event) => event.isSpontaneous && event.actor === last.actor, isSpontaneous);
  };
};

const MOST_HELD = 3;
/** Base-2 logarithms of the latest position (in order of appearance) of a delayed step, and of its maximum delay. */
const APPEARS = 6;
const HELD = 8;

/** Delays one to three steps, usually deliveries, until their delay expires or nothing else can be chosen. */
const hold: Strategy = () => (random) => {
  /** The depth until which each event is delayed. */
  const until = new Map<InternedEvent, number>();
  let appeared = 0;
  const held = Array.from({ length: 1 + random.below(MOST_HELD) }, () => random.magnitude(APPEARS));
  return ({ events, depth }) => {
    const appear = () => (held.includes(++appeared) ? depth + random.magnitude(HELD) : 0);
    for (const event of events) memoised(until, event, appear);
    return uniformAmong(events, random, (event) => memoised(until, event, appear) <= depth);
  };
};

/** The maximum number of nodes that take spontaneous steps of the same type. */
const ENOUGH_ACTORS = 2;

/**
 * Lets at most two nodes take spontaneous steps of each type, and makes such steps rarer than in a uniform run. This
 * produces a sustained duel between two leaders instead of brief attempts by many.
 */
const few: Strategy = () => (random) => {
  /** The nodes that have taken each type of spontaneous step. */
  const actors = new Map<string, Set<number>>();
  const actorsOf = ({ eventType }: InternedEvent) => memoised(actors, eventType, () => new Set());
  const isAdmitted = (event: InternedEvent) =>
    isAnswer(event) || actorsOf(event).size < ENOUGH_ACTORS || actorsOf(event).has(event.actor);
  const rarity = 1 + random.below(8);
  return ({ events, last }) => {
    if (last?.isSpontaneous) actorsOf(last).add(last.actor);
    return uniformAmong(events, random, ...(random.oneIn(rarity) ? [] : [isAnswer]), isAdmitted);
  };
};

/** All strategies except the portfolio, keyed by name. Those that are not paced have their own way with faults. */
export const STRATEGIES: Readonly<Record<string, Strategy>> = {
  uniform,
  paced: withPacing(uniform),
  pct: withPacing(pct),
  "pct-messages": withPacing(pctMessages),
  pos,
  delays,
  hold: withPacing(hold),
  starve: withPacing(starve),
  bursts,
  few,
  swarm: withPacing(swarm),
  novelty,
};

/** The name of guided runs (guided/campaign.ts), which need no scheduler. */
export const GUIDED = "guided";

/** The name of the simulator's runs. A model that cannot have them gets the portfolio instead. */
export const IN_PLACE = "in-place";

/**
 * The pseudo-strategy that alternates between guided runs and the other strategies in turn. The best strategy for a bug
 * is not known in advance, and cycling through N strategies takes at most N times as many runs as the best one. The
 * runner adds those of the simulator.
 */
export const PORTFOLIO = "portfolio";

/** These are left out of the portfolio, because the others find the same seeded bugs sooner. */
const RETIRED = ["delays"];

/** Returns the strategies that successive runs cycle through. Throws SYN004 for an unknown name. */
export function strategiesNamed(name: string): readonly string[] {
  const scheduled = Object.keys(STRATEGIES);
  const current = scheduled.filter((each) => !RETIRED.includes(each));
  if (name === PORTFOLIO) return current.flatMap((each) => [each, GUIDED]);
  // The simulator leaves out partitions, so alone it would be vacuous.
  if (name === IN_PLACE) return current.flatMap((each) => [IN_PLACE, each]);
  const all = [GUIDED, IN_PLACE, ...scheduled];
  if (all.includes(name)) return [name];
  const hint = `The strategies are ${[PORTFOLIO, ...all].join(", ")}.`;
  throw new SynodError("badParameter", `there is no strategy ${JSON.stringify(name)}`, { hint });
}
