/** Says what a pass has not checked. */
import type { UncheckedProperty } from "../define/unchecked.ts";
import { untriedTexts } from "./draws.ts";
import { effectiveIn } from "./parts/effective.ts";
import { present, printable } from "./parts/layout.ts";
import { isOfRuns, type Result } from "./run.ts";

const REASONS: Readonly<Record<UncheckedProperty["reason"], string>> = {
  "turned-off": "turned off by `without`",
  "needs-search": "`possible` needs a search",
};

export function uncheckedTexts(unchecked: readonly UncheckedProperty[]): string[] {
  return Object.entries(REASONS).flatMap(([reason, why]) => {
    const names = unchecked.filter((each) => each.reason === reason).map(({ name }) => name);
    return names.length === 0 ? [] : `not checked: ${printable(names.join(", "), 600)} (${why})`;
  });
}

const isPass = ({ verdict }: Result): boolean => verdict === "held" || verdict === "no-failure";

/** Lists the properties that a pass has not checked, and what its bounds leave out. Other results have no such list. */
export function omissionTexts(result: Result): string[] {
  if (!isPass(result)) return [];
  const { unchecked = [], leavesOut } = result;
  return present(...uncheckedTexts(unchecked), leavesOut && `leaves out: ${printable(leavesOut.join(", "), 400)}`);
}

/** Adds the values that the runs have not tried, for a report that does not describe the draws. */
export function allOmissionTexts(result: Result): string[] {
  const ofDraws = isPass(result) && isOfRuns(result) ? untriedTexts(effectiveIn(result).draws) : [];
  return [...omissionTexts(result), ...ofDraws];
}
