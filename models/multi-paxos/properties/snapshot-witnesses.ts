/**
 * Witnesses that a server actually needs a snapshot, because the votes it replaces have been deleted, and is able to
 * continue from it.
 */
import { sometimes } from "synod";

interface InstalledView {
  readonly replicas: readonly {
    readonly name: string;
    /** `by` is the server that took the snapshot, or null for the initial snapshot. */
    readonly snapshot: { readonly by: string | null; readonly log: readonly { readonly request: string }[] };
  }[];
}

/** Witness: a server installs a snapshot taken by another server. */
export const aSnapshotIsInstalled = sometimes<InstalledView>(
  "a-snapshot-is-installed",
  ({ replicas }) => replicas.some(({ name, snapshot: { by } }) => by !== null && by !== name),
  { about: "A server installs a snapshot taken by another server.", source: "lecture: garbage collection" },
);

/** The view read by `anInstalledCacheAnswers`. */
export interface InstalledRepliesView extends InstalledView {
  readonly repliesInFlight: readonly { readonly by: string; readonly id: string }[];
}

/** Witness: a request executed on another server is answered from the reply cache of an installed snapshot. */
export const anInstalledCacheAnswers = sometimes<InstalledRepliesView>(
  "an-installed-cache-answers",
  ({ repliesInFlight, replicas }) =>
    repliesInFlight.some(({ by, id }) => {
      const snapshot = replicas.find(({ name }) => name === by)?.snapshot;
      const isInstalled = snapshot !== undefined && snapshot.by !== null && snapshot.by !== by;
      return isInstalled && snapshot.log.some(({ request }) => request === id);
    }),
  {
    about: "A request executed on another server is answered from the reply cache of an installed snapshot.",
    source: "lecture: snapshots",
  },
);

/** The view read by `aLeaderIsBehind`. */
export interface AheadView {
  /**
   * The promises in flight. If the acceptor had deleted any of the requested slots, `base` is the first one it still
   * stored.
   */
  readonly promisesInFlight: readonly { readonly leader: string; readonly epoch: number; readonly base?: number }[];
  readonly leaders: readonly { readonly name: string; readonly phase: string; readonly epoch: number }[];
  readonly learners: readonly { readonly name: string; readonly executed: number }[];
}

/** Witness: a prospective leader learns that slots it has not executed have been deleted. */
export const aLeaderIsBehind = sometimes<AheadView>(
  "a-leader-is-behind",
  ({ promisesInFlight, leaders, learners }) =>
    promisesInFlight.some(({ leader, epoch, base = 0 }) => {
      const isAwaited = leaders.some(
        (each) => each.name === leader && each.phase === "preparing" && each.epoch === epoch,
      );
      return isAwaited && learners.some(({ name, executed }) => name === leader && executed < base);
    }),
  {
    about: "A prospective leader learns that slots it has not executed have been deleted.",
    source: "lecture: garbage collection",
  },
);

/** The view read by `aFollowerCatchesUp`. */
export interface CaughtUpView {
  readonly leaders: readonly { readonly name: string; readonly phase: string }[];
  /** `position` is the slot at which the learner resumes from its snapshot. */
  readonly learners: readonly { readonly name: string; readonly executed: number; readonly position: number }[];
}

/** Witness: a follower that received no announcements catches up by asking, and gets past the last snapshot. */
export const aFollowerCatchesUp = sometimes<CaughtUpView>(
  "a-follower-catches-up",
  ({ leaders, learners }) => {
    const followers = leaders.filter(({ phase }) => phase === "following").map(({ name }) => name);
    return learners.some(({ name, executed, position }) => followers.includes(name) && executed > position);
  },
  {
    about: "A follower that received no announcements catches up by asking, and gets past the last snapshot.",
    source: "lecture: failure recovery, garbage collection",
  },
);

/** Witness: an acceptor is asked to vote in a slot that it has deleted, and reports that the slot is too old. */
export const aSlotIsTooOld = sometimes<{ readonly refusedSlots: readonly { readonly base: number }[] }>(
  "a-slot-is-too-old",
  ({ refusedSlots }) => refusedSlots.length > 0,
  {
    about: "An acceptor is asked to vote in a slot that it has deleted, and reports that the slot is too old.",
    source: "lecture: garbage collection",
  },
);
