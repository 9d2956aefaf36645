/**
 * Chooses the steps of an in-place run in episodes: one node times out, leads a bare majority, and is cut short. The
 * messages that are left over come late, in a later episode of their sender or their receiver. As in swarm testing,
 * each run draws its own probabilities.
 */

import { type EventKind, isNodeFault } from "../../define/event-kinds.ts";
import type { Random } from "../../walk/random.ts";
import { majorityOf } from "../majority.ts";
import type { DeliveryPolicy } from "./delivery-policy.ts";
import type { Packet } from "./packets.ts";
import { Quorum } from "./quorum.ts";
import type { InPlaceRun, OwnEvent } from "./run.ts";

/** The most held messages that are tried for one late delivery. */
const LATE_TRIES = 3;

/** These happen once in so many times, in every run. */
const ONE_IN = {
  /** An episode keeps its leader, may begin with a timer that is no election, or begins with none. */
  sameLeader: 8,
  anyTimer: 8,
  noTimer: 16,
  /** Its quorum has any size. */
  anySize: 8,
  /** A silent quorum goes on with an action, or ends the episode. */
  actionInSilence: 3,
  endInSilence: 3,
};

const drawSettings = (random: Random) => ({
  episodes: random.pick([6, 8, 12]),
  /** The most deliveries in an episode, for each node of the largest role. */
  length: random.pick([2, 4, 8]),
  /** Whether a leader receives only from its quorum, which omits the previous leader. Neither of them steps down. */
  isSplitBrain: random.chance(0.8),
  // The following happen once in so many times.
  /** Before an episode, a node crashes, or an earlier leader returns without a timeout. */
  crash: random.pick([2, 2, 6]),
  comeback: random.pick([3, 4, 16]),
  /** Before a delivery, the quorum changes, any node takes an action, or a held message comes first. */
  regroup: random.pick([8, 100, 1000, 1000]),
  action: random.pick([4, 16, 100]),
  late: random.pick([4, 16, 16, 100]),
  /** A message within the quorum is held back, or is delivered twice. */
  delay: random.pick([4, 12, 100, 100]),
  duplicate: random.pick([4, 16, 1000]),
  /** A silent quorum goes on with a timer that is no election. */
  heartbeat: random.pick([3, 24, 1000]),
});

export class Episodes {
  private readonly run: InPlaceRun<unknown>;
  private readonly deliveries: DeliveryPolicy;
  private readonly quorum: Quorum;
  private readonly timers: readonly OwnEvent[];
  private readonly actions: readonly OwnEvent[];
  /** In these two, an event occurs once for each node of its role, which favours servers over clients. */
  private readonly crashes: readonly OwnEvent[];
  private readonly openings: readonly OwnEvent[];
  /** The timers that have made a node leave its initial state and send several messages, which no heartbeat does. */
  private readonly elections = new Set<OwnEvent>();
  private settings!: ReturnType<typeof drawSettings>;
  private leader = 0;
  /** The other nodes that have led in this run, the latest last. */
  private rivals: number[] = [];
  private held: Packet[] = [];

  constructor(run: InPlaceRun<unknown>, deliveries: DeliveryPolicy) {
    const quorum = new Quorum(run.addresses);
    const ofKind = (kind: EventKind) => run.ownEvents.filter(({ event }) => event.kind === kind);
    const weighted = (events: readonly OwnEvent[]) =>
      events.flatMap((own) => quorum.roles.find((nodes) => nodes.includes(own.actor))!.map(() => own));
    this.run = run;
    this.deliveries = deliveries;
    this.quorum = quorum;
    this.timers = ofKind("timeout");
    this.actions = ofKind("act");
    this.crashes = weighted(run.ownEvents.filter(({ event }) => isNodeFault(event.kind)));
    this.openings = weighted(this.timers.length > 0 ? this.timers : this.actions);
  }

  /** Plays a run that has just started. */
  play(): void {
    const { run } = this;
    const { random } = run;
    const { largest } = this.quorum;
    this.settings = drawSettings(random);
    this.held = [];
    this.rivals = [];
    this.leader = random.below(run.addresses.length);
    for (let episode = 0; episode < this.settings.episodes && run.isOpen; episode++) {
      if (episode > 0 && random.oneIn(this.settings.crash)) this.crash();
      const previous = episode === 0 ? [] : [this.leader];
      // A node that sends when it starts or restarts needs no timeout.
      this.leader = run.sent[0]?.sender ?? this.elect();
      this.rivals = [...this.rivals, ...previous].filter((node) => node !== this.leader);
      if (run.sent.length === 0) this.resume();
      this.drawQuorum(random.oneIn(ONE_IN.anySize) ? 1 + random.below(largest) : majorityOf(largest));
      this.lead(largest + random.below(largest * this.settings.length));
      this.held.push(...run.sent.splice(0));
    }
  }

  /** Half of the crashes strike a follower of the last episode, which has just made its promises. */
  private crash(): void {
    const isAimed = this.run.random.oneIn(2);
    this.fireAny(this.crashes.filter(({ actor }) => !isAimed || (this.quorum.has(actor) && actor !== this.leader)));
  }

  /** A leader that has nothing new to send goes on with the messages that it has sent before. */
  private resume(): void {
    const isUntried = ({ sender, ignoredIn }: Packet) => sender === this.leader && ignoredIn === 0;
    this.run.sent = this.held.filter(isUntried);
    this.held = this.held.filter((packet) => !isUntried(packet));
  }

  /** Returns the next leader, which usually times out. */
  private elect(): number {
    const { random, addresses } = this.run;
    if (this.rivals.length > 0 && random.oneIn(this.settings.comeback)) return random.pick(this.rivals.slice(-2));
    const stays = random.oneIn(ONE_IN.sameLeader);
    const isAny = random.oneIn(ONE_IN.anyTimer) || this.elections.size === 0;
    const fits = (own: OwnEvent) => (!stays || own.actor === this.leader) && (isAny || this.elections.has(own));
    const actor = random.oneIn(ONE_IN.noTimer) ? undefined : this.fireAny(this.openings.filter(fits));
    return stays ? this.leader : (actor ?? random.below(addresses.length));
  }

  /** Draws so many nodes of the largest role, and a majority of each other one. */
  private drawQuorum(size: number): void {
    const { quorum, run, leader } = this;
    const rival = this.settings.isSplitBrain ? this.rivals.at(-1) : undefined;
    const sizeOf = ({ length }: readonly number[]) => (length === quorum.largest ? size : majorityOf(length));
    quorum.draw(run.random, { sizeOf, centre: leader, rival });
  }

  private lead(steps: number): void {
    const { run, settings, quorum, actions } = this;
    const { random } = run;
    const majority = majorityOf(quorum.largest);
    for (let left = steps; left > 0 && run.isOpen; ) {
      if (random.oneIn(settings.regroup)) this.drawQuorum(random.oneIn(2) ? majority : 1 + random.below(majority));
      if (actions.length > 0 && random.oneIn(settings.action)) run.fire(random.pick(actions));
      if (run.sent.length === 0) {
        left--;
        if (!this.breakSilence() && !this.deliverLate() && random.oneIn(ONE_IN.endInSilence)) return;
      } else if (!random.oneIn(settings.late) || !this.deliverLate()) {
        const packet = random.remove(run.sent);
        const isHeld = !quorum.has(packet.actor) || !quorum.has(packet.sender) || random.oneIn(settings.delay);
        if (isHeld) this.held.push(packet);
        else if (this.deliver(packet)) left--;
      }
    }
  }

  /** Returns whether the quorum has gone on with an action or a heartbeat. */
  private breakSilence(): boolean {
    const { random } = this.run;
    const fits = (own: OwnEvent) => this.quorum.has(own.actor) && !this.elections.has(own);
    if (random.oneIn(ONE_IN.actionInSilence)) return this.fireAny(this.actions.filter(fits)) !== undefined;
    return random.oneIn(this.settings.heartbeat) && this.fireAny(this.timers.filter(fits)) !== undefined;
  }

  /** Removes events in a random order until one has a step, and returns its node. */
  private fireAny(candidates: OwnEvent[]): number | undefined {
    const { run } = this;
    while (candidates.length > 0) {
      const own = run.random.remove(candidates);
      const [hadChanged, sent] = [run.hasChanged(own.actor), run.sent.length];
      if (!run.fire(own)) continue;
      const isFirstChange = !hadChanged && run.hasChanged(own.actor);
      if (own.event.kind === "timeout" && isFirstChange && run.sent.length > sent + 1) this.elections.add(own);
      return own.actor;
    }
    return undefined;
  }

  /** Tries held messages to the leader, or from the leader to its quorum. Returns whether there were any. */
  private deliverLate(): boolean {
    const { run, held } = this;
    const late = held.filter(this.mayComeLate);
    if (late.length === 0) return false;
    for (let tries = 0; tries < LATE_TRIES && late.length > 0; tries++) {
      const packet = run.random.remove(late);
      held[held.indexOf(packet)] = held.at(-1)!;
      held.pop();
      if (this.deliver(packet)) break;
    }
    return true;
  }

  private readonly mayComeLate = (packet: Packet): boolean => {
    const { leader, quorum } = this;
    if (packet.actor !== leader && packet.sender !== leader) return false;
    const isReachable =
      packet.actor === leader ? !this.settings.isSplitBrain || quorum.has(packet.sender) : quorum.has(packet.actor);
    return isReachable && !this.run.isIgnored(packet);
  };

  private deliver(packet: Packet): boolean {
    const { run, deliveries } = this;
    const isTaken = deliveries.deliver(packet);
    if (isTaken && run.random.oneIn(this.settings.duplicate)) run.sent.push(packet);
    if (!isTaken && packet.isInFlight && deliveries.deservesRetry(packet)) this.held.push(packet);
    return isTaken;
  }
}
