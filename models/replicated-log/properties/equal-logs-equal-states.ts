/**
 * A learner's application state and reply cache are a function of the slots it has executed. If the cache also depended
 * on messages that reached only one server, two learners could disagree on whether a request is new.
 */
import { always, violation } from "synod";

/** A learner with its application state and reply cache. */
export interface StatefulLearner {
  readonly name: string;
  /** The first slot that has not been executed. */
  readonly executed: number;
  /** The application state and the reply cache, serialized as strings. */
  readonly application: string;
  readonly cache: string;
}

/** The view read by `equalLogsEqualStates`. */
export interface StatesView {
  readonly learners: readonly StatefulLearner[];
}

/** Invariant: learners that have executed the same slots have the same state and the same reply cache. */
export const equalLogsEqualStates = always<StatesView>(
  "equal-logs-equal-states",
  ({ learners }) => {
    for (const [index, one] of learners.entries()) {
      const other = learners.slice(index + 1).find(({ executed }) => executed === one.executed && executed > 0);
      if (other === undefined) continue;
      for (const what of ["application", "cache"] as const) {
        if (one[what] === other[what]) continue;
        const a = JSON.stringify(one[what]);
        const b = JSON.stringify(other[what]);
        return violation(
          `${one.name} and ${other.name} have executed slots 0 to ${one.executed - 1}, but their ${what} states differ: ${a} and ${b}`,
          { [one.name]: one[what], [other.name]: other[what] },
        );
      }
    }
    return undefined;
  },
  {
    about: "Learners that have executed the same slots have the same state and the same reply cache.",
    source: "lecture: reply cache, bounding the reply cache",
  },
);
