/**
 * A learner may evict a cached reply only after the client has received it. Evicting it earlier would cause the request
 * to be executed again or never answered.
 */
import { alwaysEach, violation } from "synod";
import { type LogMeaning, replay } from "../../../properties/shared/replay.ts";
import { executedBy, type ReplayableLearner } from "./state-follows-from-log.ts";

type CachingLearner = Pick<ReplayableLearner, "name" | "executed" | "learned" | "caches">;

/** The view read by `keepsReplies`. */
export interface KeepersView extends LogMeaning {
  /** All learners, in a stable order. */
  readonly learners: readonly CachingLearner[];
  readonly clients: readonly { readonly name: string; readonly returned: readonly { readonly seq: number }[] }[];
}

/** Invariant: a learner caches the reply to each executed request until the client has received it. */
export const keepsReplies = alwaysEach<KeepersView, CachingLearner>(
  "keeps-replies",
  ({ learners }) => learners,
  (learner, view) => {
    const { name, caches } = learner;
    for (const { request, slot } of replay(executedBy(learner), view).replies) {
      const { id, client, seq } = request;
      const cache = caches.find((each) => each.client === client);
      if (cache?.replies.some((each) => each.seq === seq)) continue;
      const asker = view.clients.find((each) => each.name === client);
      if (asker === undefined || asker.returned.some((each) => each.seq === seq)) continue;
      return violation(`${name} has forgotten its reply to ${id} of slot ${slot}, which ${client} does not have`, {
        learner: name,
        request,
        caches,
      });
    }
    return undefined;
  },
  {
    about: "A learner caches the reply to each executed request until the client has received it.",
    source: "lecture: reply cache, bounding the reply cache",
  },
);
