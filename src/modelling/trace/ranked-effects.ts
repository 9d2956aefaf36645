/**
 * Orders the descriptions of a step's effects by how much they reveal about a failure, for a report that has room for
 * only a few.
 */

import { exclude } from "../../base/lists.ts";
import { changesVariant, describeChangeResult, describeStepOutcome } from "./change-text.ts";
import type { StateChange } from "./difference.ts";
import type { ReplayedStep } from "./replay.ts";

export interface RankedEffects {
  /** What the property reads, and what happens to messages, timers and disks. */
  readonly relevant: readonly string[];
  /** The remaining effects: changes of phase or role, then recorded events, other changes and messages. */
  readonly others: readonly string[];
}

export function rankEffects(step: ReplayedStep): RankedEffects {
  const { shown, changes, changesRead = [], history, sends = [], drops = [], internal = [] } = step;
  if (step.throws !== undefined || step.changed !== undefined)
    return { relevant: describeStepOutcome(step), others: [] };
  const { read = [], recorded = [], abstract = [] } = history ?? {};
  const describeAll = (some: readonly StateChange[]) => some.flatMap((change) => describeChangeResult(shown, change));
  const isRead = (change: StateChange) => changesRead.includes(changes.indexOf(change));
  const tags = changes.filter(changesVariant);
  // If the phase changes, the removal of the old phase's fields is not worth showing.
  const fields = changes.filter((each) => !changesVariant(each) && (tags.length === 0 || each.after !== undefined));
  const relevant = [
    ...abstract,
    ...read.map(stripRecordsVerb),
    ...describeAll([...tags, ...fields].filter(isRead)),
    ...drops,
    ...internal,
  ];
  const others = [...describeAll(tags), ...recorded.map(stripRecordsVerb), ...describeAll(fields), ...sends];
  if (relevant.length + others.length === 0) return { relevant, others: describeStepOutcome(step) };
  return { relevant, others: exclude(others, relevant) };
}

/** Shortens `records vote …` to `vote …`. An event that begins with a word needs no verb. */
const stripRecordsVerb = (text: string): string => text.replace(/^records (?=\p{L})/u, "");
