/**
 * Takes the steps of a guided run (campaign.ts), and keeps track of their *consequences*: the deliveries of the
 * messages that they have just sent. One *hop* delivers the current consequences, which produces the next ones. To
 * *settle* is to repeat that until none are left. The strategies in this directory are built from these operations.
 */

import { exclude } from "../../../base/lists.ts";
import type { Event } from "../../../modelling/define/event.ts";
import type { GroupWiring } from "../../../modelling/define/system.ts";
import type { InternedEvent, PendingMove } from "../../walk/interned-event.ts";
import type { WalkMailbox } from "../../walk/mailbox.ts";
import type { Random } from "../../walk/random.ts";
import { groupNodesByRole } from "./participants.ts";
import type { GuidedRun } from "./run.ts";

/** The most hops by which the consequences of a step are followed. */
const MAX_HOPS = 12;

/**
 * The probability that a message is lost or duplicated. On an unordered network it is low, because a delay or a
 * repetition usually has the same effect.
 */
const ORDERED_FAULT_CHANCE = 0.2;
const UNORDERED_FAULT_CHANCE = 0.005;

export class Propagation {
  readonly run: GuidedRun;
  /** The groups other than those that lose and duplicate messages. */
  readonly groups: readonly number[];
  /** The nodes of each role. A transition system has none. */
  readonly roles: readonly (readonly number[])[];
  /** The campaign sets this before each run. */
  random!: Random;
  /** The moves that the next hop will take. `take` adds to them, and callers may clear or replace them. */
  nextHop: PendingMove[] = [];
  private readonly inboxes: GroupWiring["inboxes"];
  private readonly isOrdered: boolean;
  /** The groups whose new moves do not follow from the sent messages, and must be found by listing them again. */
  private readonly opaqueGroups: readonly number[];

  constructor(run: GuidedRun) {
    const { system, tables } = run.walk;
    const inboxes = tables.wiring?.inboxes ?? [];
    const faults = inboxes.flatMap((inbox) => inbox.faults.map(({ group }) => group));
    // Without built-in inboxes, all groups are opaque. With sequential code (`requests`), all but the deliveries are.
    const isOpaque = (group: number) =>
      inboxes.length === 0 ||
      (inboxes.every(({ deliveries }) => deliveries !== group) && system.requests !== undefined);
    this.run = run;
    this.roles = groupNodesByRole(run.participants);
    this.inboxes = inboxes;
    this.isOrdered = inboxes[0]?.network === "fifo";
    this.groups = exclude([...system.groups.keys()], faults);
    this.opaqueGroups = this.groups.filter(isOpaque);
  }

  /** Returns the pending moves that pass a test. */
  listPending(passes: (move: InternedEvent) => boolean): PendingMove[] {
    const found: PendingMove[] = [];
    for (const group of this.groups)
      for (const move of this.run.walk.listMoves(group)) if (passes(move)) found.push({ group, move });
    return found;
  }

  /** Returns the pending deliveries, or the enabled actions of a transition system, that pass a test. */
  listInFlight(passes: (move: InternedEvent) => boolean): PendingMove[] {
    return this.listPending((move) => !move.isSpontaneous && passes(move));
  }

  /** Takes the step of a move, if it is pending and has one, and adds its consequences to the next hop. */
  take({ group, move }: PendingMove): boolean {
    const { run, opaqueGroups, random } = this;
    const { walk } = run;
    if (!run.isOpen) return false;
    const moves = walk.listMoves(group);
    let index = moves.indexOf(move);
    if (index < 0) return false;
    // A nondeterministic action may be listed several times in a row, once for each outcome. Any may be taken.
    while (moves[index + 1] === move && random.chance(0.5)) index++;
    // The moves of each opaque group before the step. Usually there are none, and the empty array is reused.
    const before = opaqueGroups.length === 0 ? opaqueGroups : opaqueGroups.map((each) => walk.listMoves(each));
    if (!run.tryMove(group, index, random)) return false;
    for (const arrival of walk.sent)
      this.nextHop.push({ group: this.inboxes[arrival.actor]!.deliveries, move: arrival });
    for (let at = 0; at < opaqueGroups.length && run.isOpen; at++)
      this.addNewMoves(opaqueGroups[at]!, before[at] as readonly InternedEvent[]);
    return true;
  }

  /** Takes the step of a random pending move that passes a test, and returns that move. */
  takeAny(passes: (move: InternedEvent) => boolean): InternedEvent | undefined {
    const candidates = this.listPending(passes);
    while (candidates.length > 0) {
      const pending = this.random.remove(candidates);
      if (this.take(pending)) return pending.move;
    }
    return undefined;
  }

  /** Delivers the consequences of the current hop in a random order, to all nodes or to the given ones. */
  private deliverHop(members?: readonly boolean[]): void {
    const { nextHop } = this;
    this.nextHop = [];
    while (nextHop.length > 0) {
      const pending = this.random.remove(nextHop);
      if (members === undefined || members[pending.move.actor]) this.deliver(pending);
    }
  }

  /** Delivers all consequences, and theirs in turn, for as long as `goesOn` returns true before each hop. */
  settle(members?: readonly boolean[], goesOn = () => true): void {
    for (let hop = 0; hop < MAX_HOPS && this.nextHop.length > 0 && this.run.isOpen && goesOn(); hop++)
      this.deliverHop(members);
  }

  /** Delivers the messages in flight, old and new, with all that follows from them. */
  deliverAll(): void {
    this.nextHop = this.listInFlight(() => true);
    this.settle();
  }

  /** Delivers a message, if it is still in flight. On an ordered network, the messages before it go first. */
  private deliver(pending: PendingMove): void {
    const { group, move } = pending;
    const inbox = this.inboxes[move.actor];
    if (!this.isOrdered || inbox?.deliveries !== group) return void this.take(pending);
    const { walk } = this.run;
    while (this.run.isOpen && (walk.cells[inbox.component] as WalkMailbox).arrivals.includes(move)) {
      // A paused node has no pending deliveries.
      const head = walk.listMoves(group).find(({ sender }) => sender === move.sender);
      if (head === undefined) return;
      if (head !== move && this.tryMessageFault(head)) continue;
      if (!this.take({ group, move: head }) || head === move) return;
    }
  }

  /** Sometimes loses or duplicates a message, and returns whether it did. */
  tryMessageFault({ actor, message, event: delivery }: InternedEvent): boolean {
    const { random, run } = this;
    const faults = this.inboxes[actor]?.faults ?? [];
    if (faults.length === 0 || !random.chance(this.isOrdered ? ORDERED_FAULT_CHANCE : UNORDERED_FAULT_CHANCE))
      return false;
    const { group } = random.pick(faults);
    const getSender = (event: Event) => ("from" in event ? event.from : undefined);
    // Finds the move that applies this kind of fault to this message.
    const index = run.walk
      .listMoves(group)
      .findIndex((move) => move.message === message && getSender(move.event) === getSender(delivery));
    return index >= 0 && run.tryMove(group, index, random);
  }

  private addNewMoves(group: number, before: readonly InternedEvent[]): void {
    const moves = this.run.walk.listMoves(group);
    if (moves === before) return;
    for (const move of moves) if (!move.isSpontaneous && !before.includes(move)) this.nextHop.push({ group, move });
  }
}
