/**
 * Estimates the time that passes in a random run of a model with timers, so that strategies can let a fault outlast a
 * timeout. The estimate only steers the choice of steps.
 *
 * A state has no current time. It has a zone, with bounds on the time that each running clock has left. The time of a
 * step is taken to be the amount by which the upper bounds shrink. A *heartbeat* is a timer that starts again when it
 * fires, and its period is its duration.
 */

import {
  type ClockName,
  getMaxRemainingTime,
  parseClockName,
  toTimerClock,
  type Zone,
} from "../../../modelling/define/clocks.ts";
import { UNBOUNDED } from "../../../modelling/define/durations.ts";
import { findZoneComponent } from "../../../modelling/define/system.ts";
import type { Random } from "../../walk/random.ts";
import type { RandomWalk } from "../../walk/walk.ts";

/** A duration is drawn between one and two times a timeout, and then halved fewer than this many times. */
const HALVINGS = 3;
/** A timer is a timeout if it lasts this many times as long as a periodic one. */
const TIMEOUT_PERIODS = 2;
/** A model may also count the ticks of a periodic timer. This many ticks stand in for a timeout. */
const COUNTED_TICKS = 32;
/**
 * The most messages with deadlines before time stops passing. Messages pile up at a paused node, and the cost of
 * computing a step grows with the square of the number of clocks.
 */
const MAX_MESSAGES = 32;

const isMessageClock = (clock: ClockName) => parseClockName(clock).kind === "message";

export class ModelTime {
  /** Whether the last step fired a heartbeat, or another timer that left its node as it was. */
  wasHeartbeat = false;
  private readonly walk: RandomWalk<unknown>;
  /** The index of the component that holds the zone, or -1 if the system has no time. */
  private readonly zone: number;
  /**
   * What this round of runs has seen: the longest duration by the name of the timer, the longest of all, and the
   * shortest period.
   */
  private readonly durations = new Map<string, number>();
  private longest = 0;
  private period = UNBOUNDED;

  constructor(walk: RandomWalk<unknown>) {
    this.walk = walk;
    this.zone = findZoneComponent(walk.system);
  }

  /**
   * Whether some timer starts again when it fires. Without such heartbeats, a timeout is only a step or two away, and
   * runs that know nothing of time find more in fewer steps.
   */
  get hasHeartbeats(): boolean {
    return this.period < UNBOUNDED;
  }

  /** Whether so many messages have a deadline that no more time should pass. */
  get isCrowded(): boolean {
    const { clocks } = this.walk.cells[this.zone]!.value as Zone;
    return clocks.length > MAX_MESSAGES && clocks.filter(isMessageClock).length > MAX_MESSAGES;
  }

  /** Forgets the durations, so that a round does not depend on earlier ones. */
  reset(): void {
    this.durations.clear();
    this.longest = 0;
    this.period = UNBOUNDED;
  }

  /** Learns the durations of timers from the last step, and sets `wasHeartbeat`. Call it after every step. */
  recordStep(): void {
    const { last, cells, changed, system } = this.walk;
    const { event } = last!;
    this.wasHeartbeat = false;
    if (this.zone < 0 || event.kind !== "timeout") return;
    const zone = cells[this.zone]!.value as Zone;
    for (const clock of zone.clocks) {
      const remaining = getMaxRemainingTime(zone, clock);
      const { kind, name } = parseClockName(clock);
      if (kind !== "timer" || remaining === UNBOUNDED || remaining <= (this.durations.get(name) ?? 0)) continue;
      this.durations.set(name, remaining);
      this.longest = Math.max(this.longest, remaining);
    }
    // If the timer that has just fired is running again, its duration is a period.
    const period = getMaxRemainingTime(zone, toTimerClock(event.node, event.timer));
    this.period = Math.min(this.period, period);
    // A periodic timer that is about as long as the longest timer is a timeout, and not a heartbeat.
    const hasShortPeriod = this.longest / TIMEOUT_PERIODS >= period;
    // The component with a node's state is named after the node.
    this.wasHeartbeat =
      hasShortPeriod || changed.every((component) => system.components[component]!.name !== event.node);
  }

  /** Returns a duration on the scale of one of the model's own timeouts. */
  drawDuration(random: Random): number {
    const timeouts = [...this.durations.values()].filter((duration) => duration >= TIMEOUT_PERIODS * this.period);
    const timeout = random.pick([...timeouts, COUNTED_TICKS * this.period]);
    const stretched = timeout * (1 + random.fraction());
    return stretched / (1 << random.below(HALVINGS));
  }

  /** The time that the last step took. Only a timer makes time pass. */
  get lastStepDuration(): number {
    const { cells, cellsBefore, last } = this.walk;
    if (last?.event.kind !== "timeout" && last?.event.kind !== "expire") return 0;
    const [before, after] = [cellsBefore[this.zone]!.value as Zone, cells[this.zone]!.value as Zone];
    // The most by which the upper bound of any clock has shrunk, and the lowest upper bound before the step.
    let shrunk = 0;
    let soonest = UNBOUNDED;
    for (const clock of before.clocks) {
      const remaining = getMaxRemainingTime(before, clock);
      if (remaining === UNBOUNDED) continue;
      soonest = Math.min(soonest, remaining);
      // A clock that has stopped counts as unbounded, and so has not shrunk.
      shrunk = Math.max(shrunk, remaining - getMaxRemainingTime(after, clock));
    }
    if (shrunk > 0) return shrunk;
    // If no other clock shows the time, the timer counts as having fired as late as it could.
    return soonest === UNBOUNDED ? 0 : soonest;
  }
}
