/**
 * Chooses the steps of an in-place run as a simulator would: events happen at steady rates, and some links are slow for
 * a while. The cluster keeps making progress, so one long run meets many takeovers, each with a history.
 */

import { groupedBy } from "../../base/grouped.ts";
import { sum } from "../../base/numbers.ts";
import { roleOf } from "../../define/event.ts";
import type { MessageFault } from "../../define/event-kinds.ts";
import { eventTypeOf } from "../../engine/traits.ts";
import type { Random } from "../../walk/random.ts";
import type { Packet } from "./packets.ts";
import type { InPlaceRun, OwnEvent } from "./run.ts";

const CRASH_RATES = [0.0003, 0.002, 0.01];
/** Each run draws one rate for each type of event. A link that is not slow delivers at the rate 1. */
const RATES: Readonly<Record<OwnEvent["event"]["kind"], readonly number[]>> = {
  timeout: [0.001, 0.003, 0.015, 0.06],
  act: [0.02, 0.1, 0.4],
  restart: CRASH_RATES,
  destroy: CRASH_RATES,
};

/** Once in so many times, a message overtakes others, an ignored one is retried, or a link is slow by itself. */
const ONE_IN = { overtaking: 4, retry: 3, slowLink: 3 };
/** Retries and most duplicates are of this many latest messages. */
const RECENT = 16;
/** After so many attempts without a step, everything is tried in turn. */
const PATIENCE = 50;

/** Each fault of a message has a chance here, and strikes in `step` or in `serve`. */
type Settings = Readonly<Record<"slow" | "unrest" | "change" | MessageFault, number>>;

const drawSettings = (random: Random): Settings => ({
  /** The rate of a slow link. */
  slow: random.pick([0.001, 0.02]),
  /** A factor on the rates of timers and faults. */
  unrest: 1,
  // The chances, in each step, that other links become slow, and that a message is lost or duplicated.
  change: 1 / random.pick([12, 30, 80, 400]),
  lose: 1 / random.pick([10, 40, 1000]),
  duplicate: 1 / random.pick([20, 200, 1000]),
});

/** These keep the budgets until nothing else can happen. */
const SMOOTH: Settings = { slow: 1, unrest: 0.001, change: 0, lose: 0, duplicate: 0 };

/** The scheduler of one run, which has just started. */
export class Steady {
  private readonly run: InPlaceRun<unknown>;
  private readonly settings: Settings;
  private readonly eventTypes: readonly (readonly OwnEvent[])[];
  private readonly rates: number[];
  private readonly ownRate: number;
  /** By sender and then receiver. */
  private readonly links: readonly { readonly queue: Packet[]; rate: number }[];
  private readonly ignored: Packet[] = [];
  private readonly delivered: Packet[] = [];

  constructor(run: InPlaceRun<unknown>, conditions: "drawn" | "smooth" = "drawn") {
    const { random, addresses } = run;
    this.run = run;
    this.settings = conditions === "smooth" ? SMOOTH : drawSettings(random);
    this.eventTypes = groupedBy(
      run.ownEvents,
      ({ actor, event }) => `${roleOf(addresses[actor]!)} ${eventTypeOf(event)}`,
    );
    this.rates = this.eventTypes.map((eventType) => {
      const { kind } = eventType[0]!.event;
      return eventType.length * random.pick(RATES[kind]) * (kind === "act" ? 1 : this.settings.unrest);
    });
    this.ownRate = sum(this.rates);
    this.links = addresses.flatMap(() => addresses.map(() => ({ queue: [], rate: 1 })));
    this.drawSlowLinks();
  }

  /** Takes a step. Returns false if there is none, or the run is not open. */
  step(): boolean {
    const { run, links } = this;
    if (!run.isOpen) return false;
    for (const packet of run.sent.splice(0))
      links[packet.sender * run.addresses.length + packet.actor]!.queue.push(packet);
    if (run.random.chance(this.settings.change)) this.drawSlowLinks();
    if (run.random.chance(this.settings.duplicate) && this.duplicate()) return true;
    for (let attempts = 0; attempts < PATIENCE; attempts++) if (this.attempt()) return true;
    return this.tryEverything();
  }

  /** Slows down either random links, or those between two sides. A node may be on both sides. */
  private drawSlowLinks(): void {
    const { random, addresses } = this.run;
    const nodes = addresses.length;
    const sides = random.oneIn(2) ? addresses.map(() => random.pick([-1, 0, 1])) : undefined;
    for (const [at, link] of this.links.entries()) {
      const isSlow = sides ? sides[at % nodes]! * sides[Math.floor(at / nodes)]! < 0 : random.oneIn(ONE_IN.slowLink);
      link.rate = isSlow ? this.settings.slow : 1;
    }
  }

  private attempt(): boolean {
    const { run, links, ignored, eventTypes } = this;
    const { random } = run;
    let total = this.ownRate;
    for (const { queue, rate } of links) if (queue.length > 0) total += rate;
    let rest = random.fraction() * total;
    for (const { queue, rate } of links) {
      if (queue.length > 0) rest -= rate;
      if (rest < 0) return this.serve(queue);
    }
    if (ignored.length > 0 && random.oneIn(ONE_IN.retry)) return this.retry(this.recentIn(ignored));
    return eventTypes.length > 0 && run.fire(random.pick(eventTypes[random.weighted(this.rates)]!));
  }

  /** Tries to deliver or lose a message of a link. */
  private serve(queue: Packet[]): boolean {
    const { run } = this;
    const { random } = run;
    const isOrdered = run.network === "fifo";
    const at = !isOrdered && random.oneIn(ONE_IN.overtaking) ? random.below(queue.length) : 0;
    const packet = queue[at]!;
    const isStep = (random.chance(this.settings.lose) && run.lose(packet)) || this.deliver(packet);
    if (isStep || !isOrdered) queue.splice(at, 1);
    if (!isStep && !isOrdered) this.ignored.push(packet);
    return isStep;
  }

  private deliver(packet: Packet): boolean {
    const isStep = this.run.deliver(packet);
    if (isStep) this.delivered.push(packet);
    return isStep;
  }

  private retry(at: number): boolean {
    const isStep = this.deliver(this.ignored[at]!);
    if (isStep) this.ignored.splice(at, 1);
    return isStep;
  }

  private duplicate(): boolean {
    const { run, delivered } = this;
    if (delivered.length === 0) return false;
    const packet = run.random.oneIn(2) ? run.random.pick(delivered) : delivered[this.recentIn(delivered)]!;
    // A set keeps its messages.
    return packet.isInFlight ? run.deliver(packet) : run.deliverAgain(packet);
  }

  private recentIn({ length }: readonly Packet[]): number {
    return length - 1 - this.run.random.below(Math.min(length, RECENT));
  }

  /** Low rates must not end a run that could go on. */
  private tryEverything(): boolean {
    const { run, eventTypes } = this;
    this.drawSlowLinks();
    for (const { queue } of this.links)
      for (let left = queue.length; left > 0; left--) if (this.serve(queue)) return true;
    const rates = [...this.rates];
    for (let left = eventTypes.length; left > 0; left--) {
      const eventType = run.random.weighted(rates);
      rates[eventType] = 0;
      for (const events = [...eventTypes[eventType]!]; events.length > 0; )
        if (run.fire(run.random.remove(events))) return true;
    }
    for (let at = this.ignored.length - 1; at >= 0; at--) if (this.retry(at)) return true;
    return false;
  }
}
