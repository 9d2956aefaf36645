/**
 * A leader queues a bounded number of requests until its pipeline has room. Clients retransmit any requests that do not
 * fit in this backlog.
 */
import { alwaysEach, sometimes, violation } from "synod";

interface KeepingLeader {
  readonly name: string;
  /** The number of queued requests. */
  readonly kept: number;
}

interface BacklogView {
  readonly leaders: readonly KeepingLeader[];
  /** The maximum number of requests that a leader may queue. */
  readonly backlogLimit: number;
}

/** Invariant: a leader's backlog of requests never exceeds its limit. */
export const backlogsAreBounded = alwaysEach<BacklogView, KeepingLeader>(
  "backlogs-are-bounded",
  ({ leaders }) => leaders,
  ({ name, kept }, { backlogLimit }) =>
    kept > backlogLimit
      ? violation(
          `${name} has queued ${kept} ${kept === 1 ? "request" : "requests"}, but the limit is ${backlogLimit}`,
          { kept },
        )
      : undefined,
  { about: "A leader's backlog of requests never exceeds its limit.", source: "lecture: pipelining" },
);

/** Witness: a leader queues a request until it can propose it. */
export const aRequestIsKept = sometimes<BacklogView>(
  "a-request-is-kept",
  ({ leaders }) => leaders.some(({ kept }) => kept > 0),
  { about: "A leader queues a request until it can propose it.", source: "lecture: pipelining" },
);
