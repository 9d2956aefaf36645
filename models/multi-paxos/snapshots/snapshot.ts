/**
 * A snapshot holds the result of executing all slots before a position, so that their chosen values are no longer
 * needed. It captures the application state and the reply cache atomically, because a learner with only one of them
 * would re-execute old requests.
 */
import type { Address } from "synod";
import type { ClassOf } from "../layer.ts";
import type { Executed, LearnerState } from "../learner.ts";
import type { MembersChange, MembersState } from "../membership/members.ts";
import type { Post } from "../post.ts";
import type { ClientCache } from "../reply-cache.ts";
import type { ServerState } from "../server.ts";
import { at, FIRST_SLOT, type Slot } from "../slot.ts";
import { NOOP } from "../value.ts";
import type { Ask, CatchingUp, Known } from "./catch-up.ts";

export interface Snapshot {
  /** The first slot that it does not cover. */
  readonly position: Slot;
  readonly application: string;
  /** The reply cache at that position. */
  readonly cache: readonly ClientCache[];
  /** The requests executed before that position. This is derived from other fields, and only properties read it. */
  readonly log: readonly Executed[];
  /** The membership changes in the covered slots, which a server that starts from the snapshot needs to know. */
  readonly changes?: readonly MembersChange[];
  /** The server that took the snapshot, or null for the initial one. */
  readonly by: Address | null;
}

export interface Snapshotting extends ServerState, MembersState {
  /** The latest snapshot. The values chosen in the slots that it covers are no longer needed. */
  snapshot: Snapshot;
}

/** An answer that includes a snapshot to start from if the log no longer goes back far enough. */
export interface KnownBehind extends Known {
  readonly snapshot?: Snapshot;
}

export type SnapshottingServer = InstanceType<ReturnType<typeof Snapshots>>;

export const Snapshots = (Plain: ClassOf<CatchingUp>) =>
  class extends Plain {
    override initial(): Snapshotting {
      // Otherwise every-layer.ts would supply the field.
      return { ...super.initial(), snapshot: emptySnapshot(this.setting.program.initial) };
    }

    override keeps(): readonly string[] {
      return [...super.keeps(), "snapshot"];
    }

    override restart(self: Snapshotting, post: Post): void {
      beginFrom(self, self.snapshot);
      // Otherwise the server might restart with an epoch that is too low.
      super.restart(self, post);
    }

    takeSnapshot(self: Snapshotting, post: Post): void {
      self.snapshot = this.snapshotOf(self, post.self);
      this.onSnapshot(self, post);
    }

    snapshotOf(self: LearnerState & MembersState, by: Address): Snapshot {
      const { executed: position, application, cache, log, changes } = self;
      // Otherwise the snapshot would lack its author or the membership.
      return { position, application, cache, log, by, ...(changes && { changes }) };
    }

    /** Installs and persists a snapshot atomically. Promises and votes do not depend on it. */
    install(self: Snapshotting, snapshot: Snapshot, post: Post): void {
      // Otherwise the learner might revert to an older snapshot.
      if (!this.mayInstall(self, snapshot)) return;
      const skipped = self.chosen.filter(({ slot }) => slot >= self.executed && slot < snapshot.position);
      beginFrom(self, snapshot);
      // A leader replies when it executes a slot. Otherwise nobody would answer the requests that waited behind a gap.
      for (const { value } of skipped) if (value !== NOOP && this.mayAnswer(self)) this.answer(self, value, post);
      self.snapshot = snapshot;
      // Otherwise deleting the covered slots would be delayed.
      this.onSnapshot(self, post);
      // Otherwise executing the chosen slots after the snapshot would be delayed.
      this.executeAll(self, post);
    }

    /**
     * A snapshot must be ahead of the executed slots, because clients may already have the replies for all of those.
     */
    mayInstall({ executed }: Snapshotting, { position }: Snapshot): boolean {
      // See `install` for what happens without it.
      return position > executed;
    }

    /** A hook that runs after a new snapshot has been persisted. */
    onSnapshot(_self: Snapshotting, _post: Post): void {}

    /** The answer contains the snapshot only if the log does not go back to the requested slot. */
    override catchUp(self: Snapshotting, message: Ask, post: Post<KnownBehind>): void {
      const { snapshot } = self;
      // Otherwise a learner would get an unnecessary snapshot, or a log that starts too late.
      if (message.from >= snapshot.position || at(self.chosen, message.from) !== undefined)
        // Otherwise a learner that is not far behind would get no answer.
        return super.catchUp(self, message, post);
      // Otherwise the answer would repeat what the snapshot covers.
      const chosen = self.chosen.filter(({ slot }) => slot >= snapshot.position);
      // Otherwise a learner that is far behind would get no answer.
      post.send(post.from, { type: "known", chosen, snapshot });
    }

    override known(self: Snapshotting, message: KnownBehind, post: Post): void {
      // Otherwise the learner would ignore the snapshot, or try to install a missing one.
      if (message.snapshot !== undefined) this.install(self, message.snapshot, post);
      super.known(self, message, post);
    }
  };

/** The snapshot of a learner that has executed nothing. */
export const emptySnapshot = (application: string): Snapshot => ({
  position: FIRST_SLOT,
  application,
  cache: [],
  log: [],
  by: null,
});

/**
 * Atomically resets a learner's state to a snapshot, either after a crash or to catch up with a server that is far
 * ahead.
 */
function beginFrom(self: Snapshotting, { position, application, cache, log, changes }: Snapshot): void {
  self.executed = position;
  self.application = application;
  self.cache = [...cache];
  self.log = [...log];
  // Otherwise the server might count non-members or miss members.
  if (changes === undefined) delete self.changes;
  // The same would happen without it.
  else self.changes = [...changes];
}
