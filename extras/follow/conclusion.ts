/** Derives the verdict on a log by searching for runs with and without a violation. */

import { pluralise, SynodError, sum } from "../internal.ts";
import { placeText } from "./lines.ts";
import type { Followed } from "./result.ts";
import { type Point, Search, type Subject } from "./search.ts";

export type Violating = NonNullable<Point["violation"]>;

export interface Conclusion extends Pick<Followed, "verdict" | "reason" | "checkedRuns"> {
  readonly point: Point;
  readonly violating?: Violating;
  readonly warning?: string;
}

/** State budget for finding a violating run after a safe one has been found. Each log line adds one more state. */
const STATES_FOR_OTHER_RUNS = 2000;
/** Longer logs skip that search, which would double the time while covering only a small fraction of their runs. */
const LINES_FOR_OTHER_RUNS = 10_000;

/**
 * A violation counts only if it occurs in a run that explains the whole log. If another run explains the log without a
 * violation, we cannot tell which of the two the system executed.
 */
export function conclude<State, Line>(subject: Subject<State, Line>): Conclusion {
  const { kind, point, reason, isOnlyRun } = new Search(subject, "any").run();
  const doubt = subject.lines.impurity() ?? reason;
  if (doubt !== undefined) return { verdict: "gave up", point, reason: doubt };
  if (kind === "none") return { verdict: "not explained", point };
  const { violation: violating } = point;
  const vacuity = vacuityOf(subject, point);
  if (vacuity !== undefined) return { verdict: "gave up", point, reason: vacuity };
  if (violating === undefined) {
    if (subject.properties.names.length === 0) return { verdict: "explained", point };
    return isOnlyRun ? { verdict: "explained", point, checkedRuns: "all" } : afterOtherRuns(subject, point);
  }
  const safe = new Search(subject, "safe").run();
  if (safe.kind === "none") return { verdict: "violated", point, violating };
  if (safe.kind === "found") return ambiguous(subject, point, violating);
  const open = `one run violates ${violating.found.property}, and another may not: ${safe.reason}`;
  return { verdict: "gave up", point, violating, reason: open };
}

/** Searches for a violating run, given the last point of a safe one. */
function afterOtherRuns<State, Line>(subject: Subject<State, Line>, point: Point): Conclusion {
  const explained = { verdict: "explained", point, checkedRuns: "one" } as const;
  const { total } = subject.lines;
  if (total > LINES_FOR_OTHER_RUNS) return explained;
  try {
    const { kind, point: end } = new Search(subject, "violating").run(total + STATES_FOR_OTHER_RUNS);
    if (kind === "found" && end.violation !== undefined) return ambiguous(subject, end, end.violation);
    return kind === "none" ? { ...explained, checkedRuns: "all" } : explained;
  } catch (thrown) {
    if (!(thrown instanceof SynodError)) throw thrown;
    // The run that threw may be a dead end, so the error is no reason to reject the log.
    return { ...explained, warning: `the search for other runs stopped at an error: ${thrown.message}` };
  }
}

function ambiguous<State, Line>({ lines }: Subject<State, Line>, point: Point, violating: Violating): Conclusion {
  const cause =
    lines.logs.length > 1 ? "the order across files may be the cause" : "log more fields or steps to decide";
  const reason = `one matching run violates ${violating.found.property} and another does not: ${cause}`;
  return { verdict: "gave up", point, violating, reason };
}

/** Returns the reason why a run that matches the whole log is vacuous, or undefined if it is not. */
function vacuityOf<State, Line>({ lines }: Subject<State, Line>, { passed, skipped, blank }: Point) {
  if (passed === sum(skipped)) return "no line describes a step";
  if (blank === undefined) return undefined;
  const first = placeText(lines.placeOf(...blank.first));
  return `tells specifies nothing about ${pluralise(blank.count, "line")}, which would match any step (first: ${first})`;
}
