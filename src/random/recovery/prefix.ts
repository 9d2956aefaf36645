/**
 * Describes the *prefix* of a fault-free run that has missed the goal of `recovers`: the steps between the end of the
 * trace and the steps that repeat. stuck.ts adds this section to the report.
 */
import { countOccurrences } from "../../base/counts.ts";
import { formatCount, pluralise } from "../../base/numbers.ts";
import type { Event } from "../../modelling/define/event.ts";
import type { EvidenceSection } from "../../modelling/define/evidence.ts";
import type { EnabledMove, RunState } from "./run-state.ts";

/** The limit on the listed steps, since a trace file stores them. */
const MAX_LISTED_STEPS = 2000;
/** A summary spells out up to this many steps. Otherwise it counts up to this many kinds of steps. */
const SUMMARY = { steps: 3, kinds: 6 };

/**
 * Returns the section for the steps `before` the loop, up to the last one whose kind does not also occur in the loop.
 * Returns undefined if there is no such step.
 */
export function describePrefix(
  before: readonly RunState[],
  loop: readonly RunState[],
  formatEvent: (event: Event) => string,
): EvidenceSection | undefined {
  const getStepName = ({ move }: EnabledMove) =>
    move.event.kind === "deliver" ? move.eventType : formatEvent(move.event);
  // Two steps are of the same kind if they have the same name, and both or neither change the state of their node.
  const getEffectKey = (runState: RunState) => `${getStepName(runState.taken!)} ${changesItsNode(runState)}`;
  const repeating = new Set(loop.map(getEffectKey));
  const isNotable = (runState: RunState) => !repeating.has(getEffectKey(runState));
  const prefix = before.slice(0, before.findLastIndex(isNotable) + 1);
  if (prefix.length === 0) return undefined;
  const formatLine = ({ taken }: RunState) => formatEvent((taken!.step.traced ?? taken!.move).event);
  const omitted = prefix.length > MAX_LISTED_STEPS ? [`… ${formatCount(prefix.length - MAX_LISTED_STEPS)} more`] : [];
  const lines = [...prefix.slice(0, MAX_LISTED_STEPS).map(formatLine), ...omitted];
  const title = `then ${pluralise(prefix.length, "step")} without faults:`;
  if (prefix.length <= SUMMARY.steps) return { title, lines };
  const names = prefix.filter(isNotable).map(({ taken }) => getStepName(taken!));
  return { title, lines, summary: formatCounts(names) };
}

function changesItsNode({ cells, before, taken }: RunState): boolean {
  const { actor } = taken!.move;
  return cells[actor] !== before!.cells[actor];
}

function formatCounts(names: readonly string[]): string {
  const texts = [...countOccurrences(names)].map(([name, times]) =>
    times === 1 ? name : `${name} ×${formatCount(times)}`,
  );
  return (texts.length > SUMMARY.kinds ? [...texts.slice(0, SUMMARY.kinds), "…"] : texts).join(", ");
}
