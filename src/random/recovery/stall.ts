/**
 * Describes what still changes in the second half of a fault-free run that has missed the deadline of `recovers`. This
 * helps the user to distinguish a stalled run from a slow one.
 */

import { dedupe, exclude } from "../../base/lists.ts";
import { isRecord } from "../../modelling/define/views.ts";
import { listDifferingFields } from "../../modelling/values/parts.ts";
import { isSameState, UpdateChange } from "../walk/step.ts";
import { listStatesBetween, type RunState } from "./run-state.ts";
import type { SynchronousRun } from "./synchronous-run.ts";

const MAX_NAMES = 4;

export interface StallSummary {
  readonly text: string;
  /** Whether any node or observer still changes, and not in a cycle, so that more time might help. */
  readonly isMoving: boolean;
}

/** Returns a sentence such as "In the end, the nodes change only `term`, and no longer record `decided`". */
export function describeStall({ runner, middle, runState }: SynchronousRun): StallSummary {
  const early = listStatesBetween(runner.start, middle);
  const late = listStatesBetween(middle, runState);
  const { components } = runner.cluster.system;
  const nodes = [...components.keys()].filter((at) => components[at]?.definition !== undefined);
  const fields = sortDistinct(late.flatMap((each) => nodes.flatMap((node) => listChangedFields(each, node))));
  const facts = sortDistinct(late.flatMap(listRecordedFacts));
  const earlier = sortDistinct(early.flatMap(listRecordedFacts));
  const ceased = exclude(earlier, facts);
  const end = runner.computeStateKey(runState);
  const isCycle = early.some((each) => isSameState(runner.computeStateKey(each), end));
  const isMoving = fields.length + facts.length > 0 && !isCycle;
  const repeated = isCycle ? ", in a cycle" : "";
  const changes = fields.length === 0 ? "no longer change" : `change only ${formatNames(fields)}${repeated}`;
  // A component that is neither a budget, nor internal, nor part of a node is an observer.
  const hasObservers = components.some(
    ({ isBudget, internal }, at) => !isBudget && !internal && runner.cluster.nodes[at] === undefined,
  );
  const records = hasObservers ? `, and ${describeFacts(facts, ceased)}` : "";
  return { text: `In the end, the nodes ${changes}${records}`, isMoving };
}

function describeFacts(facts: readonly string[], ceased: readonly string[]): string {
  if (facts.length === 0) return "record no event";
  return ceased.length > 0 ? `no longer record ${formatNames(ceased)}` : `record only ${formatNames(facts)}`;
}

function listChangedFields({ cells, before }: RunState, node: number): string[] {
  const [old, now] = [before!.cells[node]!.value, cells[node]!.value];
  if (old === now) return [];
  return isRecord(old) && isRecord(now) ? listDifferingFields(old, now) : ["state"];
}

/** Returns the types of the events that reach observers. The key of such an update is the node, then its events. */
function listRecordedFacts({ taken }: RunState): string[] {
  return taken!.step.changes.flatMap((change) => {
    const key = change instanceof UpdateChange ? change.update.key : undefined;
    const events: unknown[] = Array.isArray(key) && Array.isArray(key[1]) ? key[1] : [];
    return events.map((event) => String(Object(event).type ?? "event"));
  });
}

const sortDistinct = (names: readonly string[]): string[] => dedupe(names).sort();

export function formatNames(names: readonly string[]): string {
  const shown = names.slice(0, MAX_NAMES).map((name) => `\`${name}\``);
  return shown.join(", ") + (names.length > MAX_NAMES ? ` and ${names.length - MAX_NAMES} more` : "");
}
