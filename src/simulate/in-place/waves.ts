/**
 * Chooses the steps of an in-place run in waves: any timer, action or fault, and then some deliveries within a quorum.
 * As in swarm testing, each run draws its own probabilities, since no one setting suits all bugs.
 */

import { groupedBy } from "../../base/grouped.ts";
import { roleOf } from "../../define/event.ts";
import { eventTypeOf } from "../../engine/traits.ts";
import type { Random } from "../../walk/random.ts";
import { majorityOf } from "../majority.ts";
import type { DeliveryPolicy } from "./delivery-policy.ts";
import type { Packet } from "./packets.ts";
import { Quorum } from "./quorum.ts";
import type { InPlaceRun, OwnEvent } from "./run.ts";

/** A run ends after so many waves in a row without a timeout, an action or a fault. */
const IDLE = 3;
/** The number of times that old messages revive a wave that has fallen silent. */
const REVIVALS = 2;
/** The probabilities that the quorum stays, that a new one has a bare majority, and that a delivery is repeated. */
const CHANCE = { sameQuorum: 0.35, majority: 0.7, duplicate: 1 / 32 };

const drawSettings = (random: Random, eventTypes: readonly (readonly OwnEvent[])[], nodes: number) => ({
  /** For each type of own event. One that many nodes have is likelier. */
  weights: eventTypes.map(({ length }) => length * length * random.pick([1, 4, 16])),
  /** The probabilities that a message is held back, and that an old one joins a wave. */
  delay: random.pick([0.05, 0.15, 0.3]),
  old: random.pick([0.1, 0.2, 0.5]),
  /** The most deliveries in a wave. */
  length: nodes * random.pick([2, 4, 8]),
});

export class InPlaceWaves {
  private readonly run: InPlaceRun<unknown>;
  private readonly deliveries: DeliveryPolicy;
  private readonly quorum: Quorum;
  private readonly eventTypes: readonly (readonly OwnEvent[])[];
  private settings!: ReturnType<typeof drawSettings>;
  private delivered: Packet[] = [];

  constructor(run: InPlaceRun<unknown>, deliveries: DeliveryPolicy) {
    this.run = run;
    this.deliveries = deliveries;
    this.quorum = new Quorum(run.addresses);
    this.eventTypes = groupedBy(
      run.ownEvents,
      ({ actor, event }) => `${roleOf(run.addresses[actor]!)} ${eventTypeOf(event)}`,
    );
  }

  /** Plays a run that has just started. */
  play(): void {
    const { run, quorum } = this;
    const { random } = run;
    this.settings = drawSettings(random, this.eventTypes, run.addresses.length);
    this.delivered = [];
    const { length } = this.settings;
    this.drawQuorum(run.sent[0]?.sender);
    this.spread(random.below(length));
    for (let idle = 0; idle < IDLE && run.isOpen; ) {
      run.sent = [];
      const actor = this.fireAny();
      idle = actor === undefined ? idle + 1 : 0;
      if (actor === undefined || !quorum.has(actor) || !random.chance(CHANCE.sameQuorum)) this.drawQuorum(actor);
      this.spread(actor === undefined ? 2 * length : random.below(length));
    }
  }

  /** Returns the node that has taken a step, if any. */
  private fireAny(): number | undefined {
    const { run, eventTypes, settings } = this;
    for (let tries = 2 * run.ownEvents.length; tries > 0; tries--) {
      const own = run.random.pick(eventTypes[run.random.weighted(settings.weights)]!);
      if (run.fire(own)) return own.actor;
    }
    return undefined;
  }

  private drawQuorum(centre: number | undefined): void {
    const { random } = this.run;
    const sizeOf = ({ length }: readonly number[]) =>
      random.chance(CHANCE.majority) ? majorityOf(length) : 1 + random.below(length);
    this.quorum.draw(random, { sizeOf, centre });
  }

  private spread(steps: number): void {
    const { run, deliveries, delivered } = this;
    const { random } = run;
    const end = run.events.length + steps;
    if (random.oneIn(2)) this.addOldPackets();
    for (let revivals = REVIVALS; run.events.length < end && run.isOpen; ) {
      if (run.sent.length === 0) {
        if (revivals-- === 0) return;
        this.addOldPackets();
      } else if (delivered.length > 0 && random.chance(CHANCE.duplicate)) deliveries.deliver(random.pick(delivered));
      else this.offer(random.remove(run.sent));
    }
  }

  private offer(packet: Packet): void {
    if (!packet.isInFlight || !this.quorum.has(packet.actor) || this.run.random.chance(this.settings.delay)) return;
    if (this.deliveries.deliver(packet)) this.delivered.push(packet);
  }

  private addOldPackets(): void {
    const { run } = this;
    for (let actor = 0; actor < run.addresses.length; actor++) {
      if (!this.quorum.has(actor)) continue;
      for (const packet of run.packetsTo(actor)) {
        if (run.isIgnored(packet) || !run.random.chance(this.settings.old)) continue;
        if (packet.ignoredIn === 0 || this.deliveries.deservesRetry(packet)) run.sent.push(packet);
      }
    }
  }
}
