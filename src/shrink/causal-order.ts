/**
 * A run in causal order: an effect right after its cause, then other events of the same node, then those of its
 * partner. Runs that differ only in the order of independent events get the same order, which is the canonical form of
 * a failure.
 */
import type { Event } from "../define/event.ts";
import type { Runs, Step } from "./runs.ts";

/** Longer runs stay as they are: the number of orders to try grows with the square of the length. */
const LONGEST_ORDERED = 150;

/** Returns the steps in causal order; as they were if the time is spent first. */
export function inCausalOrder(runs: Runs<unknown>, given: readonly Step[], isSpent = () => false): readonly Step[] {
  if (given.length > LONGEST_ORDERED) return given;
  const ordered: Step[] = [];
  let rest = given;
  while (rest.length > 0) {
    const next = isSpent() ? undefined : nextOf(runs, ordered, rest);
    if (next === undefined) return given;
    ordered.push(next);
    rest = rest.toSpliced(rest.indexOf(next), 1);
  }
  return ordered;
}

/** Returns the nearest step after which all others can still follow. */
function nextOf(runs: Runs<unknown>, ordered: readonly Step[], rest: readonly Step[]): Step | undefined {
  const { before, now } = runs.enabledAfter(ordered);
  const last = ordered.at(-1);
  const rank = (step: Step) => (last === undefined || !isIn(before, step) ? 0 : distance(last.event, step.event));
  return rest
    .filter((step) => isIn(now, step))
    .map((step) => ({ step, rank: rank(step), place: now.findIndex(same(step)) }))
    .sort((a, b) => a.rank - b.rank || a.place - b.place)
    .find(({ step }) => {
      const others = rest.toSpliced(rest.indexOf(step), 1);
      return runs.run([...ordered, step, ...others], "exact")?.steps.length === ordered.length + rest.length;
    })?.step;
}

const same = (wanted: Step) => (step: Step) => step.event === wanted.event && step.choice === wanted.choice;
const isIn = (steps: readonly Step[], wanted: Step) => steps.some(same(wanted));

/** Returns 1 for two steps of one node, 2 for a step of its partner, and 3 for any other. */
function distance(before: Event, after: Event): number {
  if (before.kind === "action" || after.kind === "action") return 3;
  if (before.node === after.node) return 1;
  return senderOf(after) === before.node || senderOf(before) === after.node ? 2 : 3;
}

const senderOf = (event: Event): string | undefined => ("from" in event ? event.from : undefined);
