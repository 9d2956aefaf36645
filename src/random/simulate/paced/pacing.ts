/**
 * Picks the events of a *paced* random run, which spreads timeouts, faults and the actions of nodes over its length.
 * These *spontaneous* events are pending from the start and limited by budgets, so a uniform choice among them and the
 * deliveries spends the budgets before there is any state to damage.
 *
 * A paced run usually picks a delivery. Now and then, and whenever there is none, it draws a spontaneous event instead.
 * Some bugs need early faults as well as a late one, so an *eager* run picks the first spontaneous event of each type
 * like a delivery, and only the repetitions wait to be drawn.
 *
 * Pacing adds two coincidences that independent draws rarely produce: a timer fires at two nodes at once, and a node
 * crashes right after it has reacted.
 */

import type { InternedEvent } from "../../walk/interned-event.ts";
import type { Random } from "../../walk/random.ts";
import type { RandomWalk } from "../../walk/walk.ts";

/** The share of the runs that are eager. */
const EAGER_SHARE = 3 / 5;
/** One step in this many is spontaneous. Each run draws one of these. */
const INTERVALS = [4, 6, 10];
/** The weight of losing a message, where any other type has 1. A delay usually does as well, and costs no budget. */
const WEIGHT_OF_LOSS = 1 / 8;
/** The share of the runs that aim their crashes at a node that has just reacted. */
const AIMING_SHARE = 3 / 4;
/** The base-2 logarithm of the most reactions before an aimed crash. */
const CRASH_DELAY_BITS = 4;

type MovePredicate = (move: InternedEvent) => boolean;

/** The actions in question are those of a transition system. */
const isDeliveryOrAction: MovePredicate = (move) => !move.isSpontaneous;
const isCrash: MovePredicate = ({ traits }) => traits.fault === "crash";
const isLoss: MovePredicate = ({ event }) => event.kind === "lose";
/** Returns whether two events are of one type. All losses count as one, whatever the message. */
const isSameType = (one: InternedEvent, other: InternedEvent) =>
  isLoss(one) ? isLoss(other) : one.typeHash === other.typeHash;

/** The pacing of one run. */
export class RunPacing {
  private readonly random: Random;
  private readonly interval: number;
  private readonly isEager: boolean;
  private readonly aimsCrashes: boolean;
  /** Counts down the deliveries and actions until the next aimed crash. */
  private reactionsBeforeCrash: number;
  /** The first spontaneous step of each type, in an eager run. */
  private readonly firstOfEachType: InternedEvent[] = [];
  /** The depth of the last call, and what was decided for it. There are several calls if chosen events do nothing. */
  private depth = -1;
  /** Matches the events that should follow the last step at once. */
  private coincidence: MovePredicate | undefined;
  private wantsSpontaneous = false;

  constructor(random: Random) {
    this.random = random;
    this.interval = random.pick(INTERVALS);
    this.isEager = random.chance(EAGER_SHARE);
    this.aimsCrashes = random.chance(AIMING_SHARE);
    this.reactionsBeforeCrash = random.magnitude(CRASH_DELAY_BITS);
  }

  /** Returns the index of the pending event to try next. If that does nothing, the next call comes without it. */
  choose(events: readonly InternedEvent[], { last, depth }: Pick<RandomWalk<unknown>, "last" | "depth">): number {
    // The events among which an ordinary step picks.
    const isOffered: MovePredicate = (move) => isDeliveryOrAction(move) || this.isEagerFor(move);
    if (depth > this.depth) {
      this.depth = depth;
      if (last?.isSpontaneous && this.isEagerFor(last)) this.firstOfEachType.push(last);
      this.coincidence = last && this.drawCoincidence(last);
      this.wantsSpontaneous = this.random.oneIn(this.interval);
    }
    if (this.coincidence !== undefined && events.some(this.coincidence))
      return this.pickMatching(events, this.coincidence);
    const hasOffered = events.some(isOffered);
    if (this.wantsSpontaneous || !hasOffered) {
      const position = this.pickSpontaneous(events);
      if (position !== undefined) return position;
    }
    return this.pickMatching(events, hasOffered ? isOffered : () => true);
  }

  /** Returns whether a spontaneous event is picked like a delivery. */
  private isEagerFor(move: InternedEvent): boolean {
    return this.isEager && !this.firstOfEachType.some((first) => isSameType(first, move));
  }

  /** Returns a test for the events that should follow a step at once, if there are any. */
  private drawCoincidence(last: InternedEvent): MovePredicate | undefined {
    const { random } = this;
    // `coincidence` is still that of the last step. A timeout that followed one does not start another.
    const isFirstTimeout = last.event.kind === "timeout" && this.coincidence === undefined;
    if (isFirstTimeout && random.oneIn(2))
      return (move) => move.typeHash === last.typeHash && move.actor !== last.actor;
    const isReaction = last.event.kind === "deliver" || last.event.kind === "act";
    if (!this.aimsCrashes || !isReaction) return undefined;
    this.reactionsBeforeCrash--;
    if (this.reactionsBeforeCrash > 0) return undefined;
    this.reactionsBeforeCrash = random.magnitude(CRASH_DELAY_BITS);
    return (move) => isCrash(move) && move.actor === last.actor;
  }

  /** Draws a type before an event of that type, so that a fault is not favoured for having many possible victims. */
  private pickSpontaneous(events: readonly InternedEvent[]): number | undefined {
    // One event of each type. A run that aims its crashes leaves them to `drawCoincidence`.
    const examples: InternedEvent[] = [];
    for (const move of events) {
      if (isDeliveryOrAction(move) || (this.aimsCrashes && isCrash(move))) continue;
      if (!examples.some((example) => isSameType(example, move))) examples.push(move);
    }
    if (examples.length === 0) return undefined;
    const example =
      examples[this.random.pickWeightedIndex(examples.map((move) => (isLoss(move) ? WEIGHT_OF_LOSS : 1)))]!;
    return this.pickMatching(events, (move) => move.isSpontaneous && isSameType(example, move));
  }

  private pickMatching(events: readonly InternedEvent[], passes: MovePredicate): number {
    return events.indexOf(this.random.pick(events.filter(passes)));
  }
}
