/**
 * The leader assigns the requests of all clients to slots. It prepares once for all slots, finishes the slots in which
 * earlier leaders may have got a value chosen, and fills the gaps between them. After that, each request takes one
 * round of voting, and several requests can be in flight at once.
 */
import type { Address } from "synod";
import { type Epoch, nextEpochOf } from "../basic-paxos/epoch.ts";
import { including } from "../basic-paxos/ordered-set.ts";
import { majority } from "../basic-paxos/quorum.ts";
import {
  FIRST_EPOCH,
  freeSlot,
  type LeaderState,
  type Leading,
  leading,
  type Preparing,
  type Promised,
  type Proposal,
  requestsInSlots,
} from "./leader-state.ts";
import { Learner } from "./learner.ts";
import type { MessageOf, SlotVote } from "./messages.ts";
import type { Post } from "./post.ts";
import { replyTo } from "./reply-cache.ts";
import { after, at, type Slot, slotsBetween, withEntry } from "./slot.ts";
import { clientAt, isSameRequest, NOOP, type Request, type RequestId, type Value } from "./value.ts";

export class Leader extends Learner {
  /** No votes can exist before the first epoch, so its leader skips phase 1. */
  begin(self: LeaderState, _post: Post): void {
    self.leadership = leading(FIRST_EPOCH, self.executed, this.setting.acceptors);
  }

  /** Handles a timeout, which can fire even if the leader is alive. */
  timeout(self: LeaderState, post: Post): void {
    const epoch = this.nextEpoch(post.index, self.view);
    if (epoch >= this.setting.epochs) return post.reached("epochs");
    this.prepareEpoch(self, epoch, post);
  }

  /** Returns the next epoch that this server owns. Only an epoch's owner leads in it, and only once. */
  nextEpoch(index: number, after: Epoch): Epoch {
    return nextEpochOf(index, this.setting.leaders.length, after);
  }

  /** Phase 1a: ask all acceptors for their votes in the slots that this server has not executed. */
  prepareEpoch(self: LeaderState, epoch: Epoch, post: Post): void {
    self.view = epoch;
    self.leadership = { phase: "preparing", epoch, from: self.executed, promises: [], asked: 0 };
    this.ask(self, this.prepareFor(epoch, self.executed), post);
  }

  prepareFor(epoch: Epoch, firstSlot: Slot): MessageOf<"prepare"> {
    return { type: "prepare", epoch, from: firstSlot };
  }

  /**
   * Sends a message to all acceptors, or only to the members if the membership can change (see membership/). A variant
   * adds the commit position to proposals (see variants/).
   */
  ask(_self: LeaderState, message: MessageOf<"prepare" | "accept">, post: Post): void {
    post.toAcceptors(message);
  }

  /** Phase 1b: once a quorum has promised, earlier epochs cannot choose anything new in any slot. */
  promise(self: LeaderState, { type: _, epoch, from: firstSlot, ...promise }: MessageOf<"promise">, post: Post): void {
    const { leadership } = self;
    // Otherwise promises for earlier epochs would count, or those for other slots that a predecessor requested.
    if (leadership.phase !== "preparing" || leadership.epoch !== epoch || leadership.from !== firstSlot) return;
    leadership.promises = this.withPromise(leadership.promises, { from: post.from, ...promise });
    if (this.arePromised(self, leadership.promises, firstSlot)) this.lead(self, leadership, post);
  }

  /** Counts distinct acceptors rather than messages. */
  withPromise(promises: readonly Promised[], promised: Promised): Promised[] {
    return including(promises, promised, ({ from }) => from);
  }

  arePromised(_self: LeaderState, promises: readonly Promised[], _firstSlot: Slot): boolean {
    return promises.length >= majority(this.setting.acceptors.length);
  }

  /** Starts phase 2 with the slots that earlier leaders left open, followed by the queued requests. */
  lead(self: LeaderState, preparing: Preparing, post: Post): void {
    const { promises, from: firstSlot } = preparing;
    const open = this.firstOpen(self, promises, firstSlot, post);
    self.leadership = this.leadershipAfter(preparing, open);
    this.finish(self, promises, open, post);
    this.goOn(self, post);
  }

  /** Returns the first slot to finish. It is later if a promise carries a snapshot (see snapshots/truncation.ts). */
  firstOpen(_self: LeaderState, _promises: readonly Promised[], firstSlot: Slot, _post: Post): Slot {
    return firstSlot;
  }

  leadershipAfter({ epoch, promises }: Preparing, open: Slot): Leading {
    const promisers = promises.map(({ from }) => from);
    return leading(epoch, open, promisers);
  }

  /** Phase 2a for the slots in which a value may have been chosen, and for the gaps between them. */
  finish(self: LeaderState, promises: readonly Promised[], open: Slot, post: Post): void {
    const { leadership } = self;
    const reported = promises.flatMap(({ votes }) => votes);
    const last = this.lastToFinish(reported);
    // The server is always leading here, and no last slot means no work, so it would behave the same without it.
    if (leadership.phase !== "leading" || last === undefined) return;
    // Otherwise a leader that prepares a few slots at a time might propose twice in one slot.
    if (last >= leadership.next) leadership.next = after(last);
    // Otherwise the leader would also finish slots whose values it already knows.
    for (const slot of slotsBetween(open, last).filter((each) => this.hasToFinish(self, each))) {
      const value = this.adopt(reported, slot)?.value ?? this.fillGap(self);
      // The value is undefined only with a seeded bug, so the correct protocol would behave the same without it.
      if (value !== undefined) this.propose(self, slot, value, post);
    }
  }

  lastToFinish(reported: readonly SlotVote[]): Slot | undefined {
    return reported.toSorted((a, b) => b.slot - a.slot)[0]?.slot;
  }

  hasToFinish({ chosen }: LeaderState, slot: Slot): boolean {
    // Otherwise a chosen slot whose votes have been deleted would look like a gap, and get a noop.
    return at(chosen, slot) === undefined;
  }

  /** If a value has already been chosen in this slot, the latest vote in any quorum is for that value. */
  adopt(reported: readonly SlotVote[], slot: Slot): SlotVote | undefined {
    return reported.filter((vote) => vote.slot === slot).sort((a, b) => b.epoch - a.epoch)[0];
  }

  /** Nothing was chosen in this slot, so a noop unblocks the slots after it. */
  fillGap(_self: LeaderState): Value | undefined {
    return NOOP;
  }

  /**
   * A leader distinguishes three cases. If the reply is cached, it is resent, which any server may do. If the request
   * already has a slot, the reply will follow when that slot is executed. A new request gets a slot. A server that is
   * still preparing queues the request, and a follower ignores it, since the client will try another server.
   */
  request(self: LeaderState, { seq, op, ack }: MessageOf<"request">, post: Post): void {
    const request = { client: clientAt(post.from), seq, op, ack };
    if (replyTo(self.cache, request) !== undefined) return this.answer(self, request, post);
    // Otherwise a follower would look for a slot and find none.
    if (self.leadership.phase === "leading") this.consider(self, self.leadership, request, post);
    // Otherwise the client would have to retransmit, or followers would queue requests.
    if (self.leadership.phase === "preparing") this.setAside(self, request);
  }

  consider(self: LeaderState, leadership: Leading, request: Request, post: Post): void {
    // Otherwise a request that already has a slot would get a second one.
    if (this.mayPropose(request, requestsInSlots(self), self)) this.proposeNext(self, leadership, request, post);
  }

  /**
   * Never proposes a request twice. It matches the exact number, because a later request may have overtaken this one.
   */
  mayPropose(request: Request, placed: readonly RequestId[], _self: LeaderState): boolean {
    return !placed.some((other) => isSameRequest(request, other));
  }

  /** Proposes the request in the next slot if the window has room, and otherwise queues it. */
  proposeNext(self: LeaderState, leadership: Leading, request: Request, post: Post): void {
    const slot = freeSlot(leadership, self);
    if (slot >= this.setting.slots) return post.reached("slots");
    if (!this.hasRoom(self, leadership, slot)) return this.setAside(self, request);
    leadership.next = after(slot);
    this.propose(self, slot, request, post);
  }

  /** Limits how far proposals can run ahead of execution, so that learners buffer a bounded number of slots. */
  hasRoom({ executed }: LeaderState, _leadership: Leading, slot: Slot): boolean {
    return slot - executed < this.setting.window;
  }

  /**
   * Queues a request. If the backlog is full, the state does not change, so the message stays in the network and is
   * delivered later.
   */
  setAside(self: LeaderState, request: Request): void {
    if (self.backlog.length >= this.setting.backlog) return;
    // Otherwise a request might be queued twice, or displace another one.
    if (!self.backlog.some((other) => isSameRequest(request, other))) self.backlog = [...self.backlog, request];
  }

  /** Phase 2a: request votes in one slot. */
  propose(self: LeaderState, slot: Slot, value: Value, post: Post): void {
    const { leadership } = self;
    // The server is always leading here, so it would behave the same without it.
    if (leadership.phase !== "leading") return;
    const { epoch } = leadership;
    leadership.proposals = withEntry(leadership.proposals, { slot, value, voters: [] });
    post.record({ type: "proposed", epoch, slot, value });
    this.ask(self, { type: "accept", epoch, slot, value }, post);
  }

  /** Phase 2b: once a quorum has voted in this epoch, the value is chosen in this slot. */
  accepted(self: LeaderState, message: MessageOf<"accepted">, post: Post): void {
    const { leadership } = self;
    // Otherwise votes in an earlier epoch would count.
    if (leadership.phase !== "leading" || leadership.epoch !== message.epoch) return;
    const proposal = at(leadership.proposals, message.slot);
    if (proposal === undefined) return;
    const voted = this.withVote(proposal, message, post.from);
    leadership.proposals = withEntry(leadership.proposals, voted);
    if (!this.isVoted(self, voted)) return;
    this.noteChosen(self, voted, post);
    // Otherwise queued requests would keep waiting for room.
    this.goOn(self, post);
  }

  withVote(proposal: Proposal, _accepted: MessageOf<"accepted">, voter: Address): Proposal {
    return { ...proposal, voters: including(proposal.voters, voter, (each) => each) };
  }

  isVoted(_self: LeaderState, { voters }: Proposal): boolean {
    return voters.length >= majority(this.setting.acceptors.length);
  }

  noteChosen(self: LeaderState, { slot, value }: Proposal, post: Post): void {
    this.decide(self, slot, value, post);
    this.tellChosen({ type: "learn", slot, value }, post);
  }

  tellChosen(learn: MessageOf<"learn">, post: Post): void {
    post.toOtherLearners(learn);
  }

  /** Replies with the result of the request. Every learner executes it, but one reply is enough. */
  override execute(self: LeaderState, slot: Slot, request: Request, post: Post): void {
    super.execute(self, slot, request, post);
    // See `mayAnswer` for what happens without it.
    if (this.mayAnswer(self)) this.answer(self, request, post);
  }

  mayAnswer({ leadership }: LeaderState): boolean {
    // Otherwise all servers would answer.
    return leadership.phase === "leading";
  }

  override learn(self: LeaderState, message: MessageOf<"learn">, post: Post): void {
    super.learn(self, message, post);
    // Otherwise queued requests would keep waiting for room.
    this.goOn(self, post);
  }

  /**
   * Closes the proposals for learned slots and uses the room for queued requests. The backlog is emptied first, because
   * a server that votes for itself in the same step can re-enter this function. If no slot is left, a request stays
   * queued, because reporting the bound would undo what was just learned.
   */
  goOn(self: LeaderState, post: Post): void {
    const { leadership } = self;
    if (leadership.phase !== "leading") return;
    // Otherwise the leader would keep requesting votes in slots that it knows to be decided.
    const isOpen = ({ slot }: Proposal) => slot >= self.executed && at(self.chosen, slot) === undefined;
    // The same would happen without it.
    if (!leadership.proposals.every(isOpen)) leadership.proposals = leadership.proposals.filter(isOpen);
    const waiting = self.backlog;
    // Otherwise a request would stay queued after it got a slot.
    if (waiting.length > 0) self.backlog = [];
    for (const request of waiting) {
      // Without it, the bound would be reported (see above).
      if (this.hasSlot(self, leadership)) this.consider(self, leadership, request, post);
      // Otherwise a request would be dropped, or stay queued although it has a slot.
      else if (this.mayPropose(request, requestsInSlots(self), self)) this.setAside(self, request);
    }
  }

  hasSlot(self: LeaderState, leadership: Leading): boolean {
    // See `goOn` for what happens without it.
    return freeSlot(leadership, self) < this.setting.slots;
  }

  /**
   * A server that sees a later epoch follows its owner. Safety does not depend on this, because acceptors reject stale
   * leaders.
   */
  notice(self: LeaderState, epoch: Epoch): void {
    if (epoch <= self.view) return;
    // Otherwise the server might take over with an epoch that is too low.
    self.view = epoch;
    self.leadership = { phase: "following" };
  }

  /** Whether there is anything to retransmit; variants/retransmissions.ts decides when. */
  awaitsAnswer({ leadership }: LeaderState): boolean {
    return leadership.phase === "preparing" || (leadership.phase === "leading" && leadership.proposals.length > 0);
  }

  /** Retransmits possibly lost messages to the acceptors that have not promised or voted yet. */
  retransmit({ leadership }: LeaderState, post: Post): void {
    if (leadership.phase === "preparing") {
      const promisers = leadership.promises.map(({ from }) => from);
      this.askAgain(this.prepareFor(leadership.epoch, leadership.from), promisers, post);
    }
    if (leadership.phase !== "leading") return;
    for (const { slot, value, voters } of leadership.proposals)
      this.askAgain({ type: "accept", epoch: leadership.epoch, slot, value }, voters, post);
  }

  askAgain(message: MessageOf<"prepare" | "accept">, answered: readonly Address[], post: Post): void {
    // Otherwise acceptors that have already answered would receive the message again.
    for (const each of this.setting.acceptors) if (!answered.includes(each)) post.send(each, message);
  }
}
