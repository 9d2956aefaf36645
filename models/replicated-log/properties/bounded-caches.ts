/**
 * The reply cache is bounded. A client's outstanding requests fit in its window, so a learner never needs to cache more
 * replies than that. This property concerns memory use, not safety: a cache that is never pruned passes all the others.
 */
import { alwaysEach, violation } from "synod";

interface CachingLearner {
  readonly name: string;
  readonly caches: readonly { readonly client: string; readonly replies: readonly object[] }[];
}

interface BoundedView {
  readonly learners: readonly CachingLearner[];
  /** The maximum number of outstanding requests per client. */
  readonly outstandingLimit: number;
}

/** Invariant: a learner caches no more replies for a client than the client may have outstanding requests. */
export const cachesAreBounded = alwaysEach<BoundedView, CachingLearner>(
  "caches-are-bounded",
  ({ learners }) => learners,
  ({ name, caches }, { outstandingLimit }) => {
    const tooLarge = caches.find(({ replies }) => replies.length > outstandingLimit);
    if (tooLarge === undefined) return undefined;
    const { client, replies } = tooLarge;
    return violation(
      `${name} keeps ${replies.length} replies for ${client}, which has at most ${outstandingLimit} outstanding requests`,
      { learner: name, client, replies, outstandingLimit },
    );
  },
  {
    about: "A learner caches no more replies for a client than the client may have outstanding requests.",
    source: "lecture: bounding the reply cache",
  },
);
