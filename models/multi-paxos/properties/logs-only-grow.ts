/**
 * A learner cannot undo what it has executed. After a crash it may start over from an empty log or from its snapshot,
 * because it can relearn the rest. Losing any other part of the log would leave its state inconsistent with the log.
 */
import { stepEach, violation } from "synod";
import type { Logger } from "../../replicated-log/properties/logger.ts";

/** A learner with its log and its snapshot position. */
export interface GrowingLearner extends Logger {
  /** The first slot that has not been executed. */
  readonly executed: number;
  /** The slot at which the learner resumes from its snapshot. Absent if there are no snapshots. */
  readonly position?: number;
}

/** The view read by `logsOnlyGrow`. */
export interface GrowingView {
  /** All learners, in a stable order. */
  readonly learners: readonly GrowingLearner[];
}

/** Step property: a learner only appends to its log or starts over. It never modifies an entry. */
export const logsOnlyGrow = stepEach<GrowingView, GrowingLearner>(
  "logs-only-grow",
  ({ learners }) => learners,
  (was, is) => {
    const { name, executed, log, position = 0 } = is;
    const beginsAgain = executed < was.executed && executed === position && position === (was.position ?? 0);
    if (executed === 0 && log.length === 0) return undefined;
    if (executed < was.executed && !beginsAgain)
      return violation(`${name} had executed the slots before ${was.executed}, now only those before ${executed}`, {
        log,
      });
    const kept = beginsAgain ? was.log.filter(({ slot }) => slot < position) : was.log;
    const lost = kept.find(({ slot, request }, at) => log[at]?.request !== request || log[at]?.slot !== slot);
    if (lost === undefined) return undefined;
    return violation(`${name} had executed ${lost.request} from slot ${lost.slot}, which is no longer in its log`, {
      before: was.log,
      after: log,
    });
  },
  {
    about: "A learner only appends to its log or starts over. It never modifies an entry.",
    source: "lecture: pipelining, failure recovery",
  },
);
