/** The witness that a leader is preempted, without which epochs are never put to the test. */
import { sometimes } from "synod";

interface SeenLeader {
  /** Only the "leading" phase is relevant here. */
  readonly phase: string;
}

/** The view read by `twoLeadersAtOnce`. */
export interface LeadersView {
  readonly leaders: readonly SeenLeader[];
}

/** Witness: two servers lead at the same time, each in its own epoch. */
export const twoLeadersAtOnce = sometimes<LeadersView>(
  "two-leaders-at-once",
  ({ leaders }) => leaders.filter(({ phase }) => phase === "leading").length >= 2,
  { about: "Two servers lead at the same time, each in its own epoch.", source: "lecture: single leader" },
);
