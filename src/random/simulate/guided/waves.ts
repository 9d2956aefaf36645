/**
 * Chooses the steps of guided runs (campaign.ts). A *wave* takes one step, and then delivers the messages that the step
 * has sent, then the messages that those send, and so on, hop by hop (propagation.ts). It delivers them only within a
 * random group of nodes. Most protocols make progress in just this way, with a bare majority, whereas independent
 * choices of single steps hardly ever do. The other messages stay in flight for later waves.
 */

import type { InternedEvent, PendingMove } from "../../walk/interned-event.ts";
import { drawNodeGroup, getMajoritySize } from "../majority.ts";
import type { Propagation } from "./propagation.ts";
import { shouldWait, wait } from "./waiting.ts";

/** The most draws for the first step of a wave. */
const MAX_TRIES = 24;

/** The probabilities of the choices in a wave. */
const CHANCE = {
  /** The first step is a delivery, and not a timeout, action or fault. */
  delivery: 0.35,
  /** That delivery repeats an earlier one. */
  repetition: 0.15,
  /** The group stays as it is. */
  sameGroup: 0.35,
  /** A new group has a bare majority of a role. */
  majority: 0.7,
  /** The node that took the first step receives its old messages too. */
  oldMessages: 0.5,
  /** A hop ends the wave. */
  end: 1 / 16,
};

export class Waves {
  private readonly propagation: Propagation;

  /** The nodes that may receive messages. */
  private members: boolean[] = [];

  constructor(propagation: Propagation) {
    this.propagation = propagation;
  }

  /** Prepares for a new run. */
  begin(): void {
    this.members = [];
  }

  /** Plays one wave. Returns false if it has found no step to begin with. */
  play(): boolean {
    const { propagation } = this;
    propagation.nextHop = [];
    // Some waves let time pass instead (waiting.ts). If no timer fires meanwhile, an ordinary wave follows.
    const hasFired = shouldWait(propagation) && wait(propagation);
    return hasFired || this.playOrdinary();
  }

  private playOrdinary(): boolean {
    const { random, run, roles } = this.propagation;
    const first = this.takeFirst();
    if (first === undefined) return false;
    // A partition sends nothing. The next wave shows its effect.
    if (first.isOfNetwork) return true;
    const { actor, sender } = first;
    // The group must include the node that took the step or, for a delivery, either that or the sender.
    const origin = sender < 0 || random.chance(0.5) ? actor : sender;
    if (!this.members[origin] || !random.chance(CHANCE.sameGroup)) this.members = this.drawGroupAround(origin);
    // A transition system has no roles, and no nodes.
    if (roles.length > 0) {
      this.members[actor] = true;
      if (run.isOpen && random.chance(CHANCE.oldMessages)) this.addOldMessagesTo(actor);
    }
    this.propagation.settle(roles.length === 0 ? undefined : this.members, () => !random.chance(CHANCE.end));
    return true;
  }

  /**
   * Adds a node's older messages to the next hop. A stale answer does harm between a new request and its answers, and a
   * wave would otherwise leave no such gap.
   */
  private addOldMessagesTo(node: number): void {
    const { nextHop } = this.propagation;
    const isOld = (move: InternedEvent) => move.actor === node && !nextHop.some((pending) => pending.move === move);
    nextHop.push(...this.propagation.listInFlight(isOld));
  }

  /** Draws a group that includes a node: usually a bare majority of each role, or else any number. */
  private drawGroupAround(origin: number): boolean[] {
    const { random, roles } = this.propagation;
    const drawSize = (nodes: readonly number[]) => {
      const { length } = nodes;
      // A small role is often one of clients.
      if (!nodes.includes(origin) && length < 4 && random.chance(0.5)) return length;
      if (random.chance(CHANCE.majority)) return getMajoritySize(length);
      return 1 + Math.max(random.below(length), random.below(length));
    };
    return drawNodeGroup(random, roles, { sizeOf: drawSize, centre: origin });
  }

  /** Takes the first step of a wave, and returns its move. A type is drawn first, so rare types get their share. */
  private takeFirst(): InternedEvent | undefined {
    const { propagation } = this;
    const { random, run } = propagation;
    let eventTypes = this.groupPendingByType();
    for (let tries = 0; tries < MAX_TRIES && run.isOpen; tries++) {
      const { spontaneous, others } = eventTypes;
      if (spontaneous.length + others.length === 0) return undefined;
      const isDelivery = spontaneous.length === 0 || (others.length > 0 && random.chance(CHANCE.delivery));
      const { trail } = run.walk;
      const pending =
        isDelivery && random.chance(CHANCE.repetition)
          ? run.duplicateLate(random)
          : this.drawPendingMove(isDelivery ? others : spontaneous);
      if (pending !== undefined) {
        const hasFaultInstead = isDelivery && propagation.tryMessageFault(pending.move);
        if (!hasFaultInstead && propagation.take(pending)) return pending.move;
      }
      // A loss or a duplication has added a step to the run (its `trail`), so other moves are pending now.
      if (run.walk.trail !== trail) eventTypes = this.groupPendingByType();
    }
    return undefined;
  }

  /** Picks a random type of event, and removes and returns a random move of that type. */
  private drawPendingMove(eventTypes: PendingMove[][]): PendingMove {
    const { random } = this.propagation;
    const eventType = random.below(eventTypes.length);
    const alike = eventTypes[eventType]!;
    const pending = random.remove(alike);
    if (alike.length === 0) eventTypes.splice(eventType, 1);
    return pending;
  }

  /**
   * Lists the pending moves, with one array for each type. Timeouts, faults and the actions of nodes are spontaneous.
   */
  private groupPendingByType(): { spontaneous: PendingMove[][]; others: PendingMove[][] } {
    const spontaneous: PendingMove[][] = [];
    const others: PendingMove[][] = [];
    for (const group of this.propagation.groups)
      for (const move of this.propagation.run.walk.listMoves(group)) {
        const eventTypes = move.isSpontaneous ? spontaneous : others;
        let at = 0;
        while (at < eventTypes.length && eventTypes[at]![0]!.move.typeHash !== move.typeHash) at++;
        if (at === eventTypes.length) eventTypes.push([{ group, move }]);
        else eventTypes[at]!.push({ group, move });
      }
    return { spontaneous, others };
  }
}
