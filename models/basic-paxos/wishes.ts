/**
 * The value that each proposer proposes if no vote is reported: a for proposer 0, b for proposer 1 and so on, or the
 * same value for all of them.
 */
import type { Value } from "./messages.ts";

export type Wishes = "different" | "equal";

export function wishOf(proposer: number, wishes: Wishes): Value {
  return String.fromCharCode("a".charCodeAt(0) + (wishes === "equal" ? 0 : proposer)) as Value;
}
