/**
 * Log truncation determines when a server may delete its votes in a slot, and how other servers manage without them.
 * The slot must be decided and covered by a persisted snapshot, so the only question is whether other servers may still
 * need it. If the server's own snapshot is sufficient, it must send them that snapshot. If every server needs its own,
 * all logs grow while any server is down.
 */
import type { Address } from "synod";
import { including } from "../../basic-paxos/ordered-set.ts";
import { majority } from "../../basic-paxos/quorum.ts";
import type { ClassOf } from "../layer.ts";
import type { Promised } from "../leader-state.ts";
import type { MessageOf } from "../messages.ts";
import type { Post } from "../post.ts";
import { cacheOf } from "../reply-cache.ts";
import type { Step } from "../server.ts";
import { FIRST_SLOT, later, type Slot } from "../slot.ts";
import type { Request, RequestId } from "../value.ts";
import type { Ask } from "./catch-up.ts";
import type { Snapshot, Snapshotting, SnapshottingServer } from "./snapshot.ts";

export interface Truncating extends Snapshotting {
  /** The first slot that has not been deleted. All earlier slots are decided, and their votes are gone. */
  base: Slot;
  /** The known positions of other servers' snapshots, sorted by server. */
  covered: Covered[];
}

/** The position of a server's snapshot, which covers all slots before it. */
export interface Covered {
  readonly by: Address;
  readonly position: Slot;
}

/** An acceptor's report on its deleted slots, which distinguishes them from slots without votes. */
export interface Truncated {
  /** The first slot that has not been deleted. */
  readonly base: Slot;
  /** A snapshot that covers all slots before the base. */
  readonly snapshot: Snapshot;
}

/** An optional field of promises and of answers to a recovering server. */
export interface WithTruncated {
  readonly truncated?: Truncated;
}

/** Acceptor to leader, in place of a vote: all slots before `base` are deleted, but their result can be requested. */
export interface TooOld {
  readonly type: "tooOld";
  readonly base: Slot;
}

/** Server to servers: the sender has a snapshot that covers the slots before `position`. */
export interface Covers {
  readonly type: "covers";
  readonly position: Slot;
}

/** Which servers need a snapshot of a slot before its votes are deleted: the server itself, a quorum or all of them. */
export type Truncation = "own" | "quorum" | "all";

export interface TruncationOptions {
  readonly servers: number;
  readonly snapshots: Truncation;
  /** The number of slots between snapshots. */
  readonly snapshotEvery: number;
}

export type TruncatingServer = InstanceType<ReturnType<ReturnType<typeof truncating>>>;

export const truncating = ({ servers, snapshots, snapshotEvery }: TruncationOptions) => {
  const needed = neededFor(snapshots, servers);

  return (Plain: ClassOf<SnapshottingServer>) =>
    class extends Plain {
      override initial(): Truncating {
        // Otherwise every-layer.ts would supply the fields.
        return { ...super.initial(), base: FIRST_SLOT, covered: [] };
      }

      override keeps(): readonly string[] {
        return [...super.keeps(), "base"];
      }

      override hears(): readonly string[] {
        // Otherwise a leader would not learn that it is behind.
        return [...super.hears(), "tooOld", ...(snapshots === "own" ? [] : ["covers"])];
      }

      override actions(): Readonly<Record<string, Step>> {
        const snapshot = {
          // Otherwise the server would take snapshots more often than necessary.
          enabled: ({ executed, snapshot }: Snapshotting) => executed - snapshot.position >= snapshotEvery,
          run: (self: Snapshotting, post: Post) => this.takeSnapshot(self, post),
        };
        return { ...super.actions(), snapshot: snapshot as Step };
      }

      /** A promise reports that votes were deleted, so that the leader does not assume that none were cast. */
      override promiseFor(self: Truncating, message: MessageOf<"prepare">): MessageOf<"promise"> & WithTruncated {
        const promise = super.promiseFor(self, message);
        // Otherwise deleted votes would look as if they were never cast, or the leader would get an unnecessary
        // snapshot.
        return message.from < self.base ? { ...promise, truncated: truncatedOf(self) } : promise;
      }

      /** Promises omit the votes in deleted slots but carry snapshots that cover those slots. */
      override firstOpen(self: Truncating, promises: readonly Promised[], firstSlot: Slot, post: Post): Slot {
        for (const { truncated } of promises as readonly WithTruncated[]) {
          // Otherwise the leader would not know the values chosen in the deleted slots.
          if (truncated !== undefined) this.install(self, truncated.snapshot, post);
        }
        return later(firstSlot, self.snapshot.position);
      }

      /** Once a request's slot is deleted and its reply is evicted, only the floor shows that it was executed. */
      override mayPropose(request: Request, placed: readonly RequestId[], self: Truncating): boolean {
        return request.seq > cacheOf(self.cache, request.client).floor && super.mayPropose(request, placed, self);
      }

      /** An acceptor never votes in a deleted slot, since that would reopen a slot that all others may have deleted. */
      override accept(self: Truncating, message: MessageOf<"accept">, post: Post): void {
        const { epoch, slot } = message;
        // Otherwise a stale leader would not be rejected for its epoch.
        if (!this.isDeleted(self, slot) || !this.mayVote(self, epoch, slot)) return super.accept(self, message, post);
        // Otherwise a former leader would learn of the later epoch only from another message.
        this.notice(self, epoch);
        // Otherwise the server would promise this epoch only on a later message.
        self.promised = epoch;
        // Otherwise a lagging leader would wait forever.
        this.refuseDeleted(self, message, post);
      }

      isDeleted({ base }: Truncating, slot: Slot): boolean {
        return slot < base;
      }

      /** The rejection must not be an `accepted` message, which would be counted as a vote that does not exist. */
      refuseDeleted({ base }: Truncating, _message: MessageOf<"accept">, post: Post<TooOld>): void {
        // See `accept` for what happens without it.
        post.send(post.from, { type: "tooOld", base });
      }

      /**
       * A leader that proposes in a slot that another server has deleted is lagging, so it catches up from that server.
       */
      tooOld(self: Truncating, { base }: TooOld, post: Post<Ask>): void {
        const { executed: from } = self;
        // Otherwise the leader would never catch up, or would request slots that it already knows.
        if (from < base) post.send(post.from, { type: "catchUp", from });
      }

      override onSnapshot(self: Truncating, post: Post<Covers>): void {
        this.truncate(self, post.self);
        // Otherwise servers would announce snapshots even when each truncates independently.
        if (snapshots !== "own") post.toOtherLearners({ type: "covers", position: self.snapshot.position });
      }

      covers(self: Truncating, { position }: Covers, post: Post): void {
        self.covered = withPosition(self.covered, post.from, position);
        this.truncate(self, post.self);
      }

      /** Deletes slots from both the acceptor and the learner. The base never decreases. */
      truncate(self: Truncating, own: Address): void {
        const all = withPosition(self.covered, own, self.snapshot.position).map(({ position }) => position);
        const base = this.firstKept(self, reachedBy(all, needed));
        // Otherwise the base might decrease, and deleted votes would look as if they were never cast.
        if (base <= self.base) return;
        self.base = base;
        self.votes = self.votes.filter(({ slot }) => slot >= base);
        self.chosen = self.chosen.filter(({ slot }) => slot >= base);
      }

      /**
       * Returns the first slot to keep. A server deletes only what its own snapshot covers, whatever the others have.
       */
      firstKept({ snapshot }: Truncating, covered: Slot): Slot {
        // Otherwise a server might delete slots that only other servers' snapshots cover.
        return snapshot.position < covered ? snapshot.position : covered;
      }
    };
};

export function truncatedOf({ base, snapshot }: Truncating): Truncated {
  return { base, snapshot };
}

/** Returns how many servers need a snapshot of a slot before it can be deleted. */
export function neededFor(truncation: Truncation, servers: number): number {
  return { own: 1, quorum: majority(servers), all: servers }[truncation];
}

/** Returns the highest position that at least `needed` snapshots have reached. */
export function reachedBy(positions: readonly Slot[], needed: number): Slot {
  return positions.toSorted((a, b) => b - a)[needed - 1] ?? FIRST_SLOT;
}

/** Records a snapshot position. Messages can be reordered, but a server's position only advances. */
export function withPosition(covered: readonly Covered[], by: Address, position: Slot): Covered[] {
  const known = covered.find((each) => each.by === by);
  // Otherwise a stale message might override a newer one.
  if (known !== undefined && known.position >= position) return [...covered];
  // Otherwise a server's first position would never be updated.
  const others = covered.filter((each) => each !== known);
  return including(others, { by, position }, (each) => each.by);
}
