/** The log queries that Figure 2 uses. */
import type { Entry } from "./messages.ts";

export type Log = readonly Entry[];

/** Returns the term of the entry at an index, or 0 if there is no such entry. */
export const termAt = (log: Log, index: number): number => log[index - 1]?.term ?? 0;

export const lastTerm = (log: Log): number => termAt(log, log.length);

/**
 * Returns whether their log is at least as up to date as this one. The log whose last entry has the later term is more
 * up to date, and if the terms are equal, the longer log is (§5.4.1).
 */
export function isUpToDate(
  theirs: { readonly lastLogIndex: number; readonly lastLogTerm: number },
  mine: Log,
): boolean {
  const ownTerm = lastTerm(mine);
  // A weaker test could elect a candidate that lacks committed entries.
  return theirs.lastLogTerm > ownTerm || (theirs.lastLogTerm === ownTerm && theirs.lastLogIndex >= mine.length);
}
