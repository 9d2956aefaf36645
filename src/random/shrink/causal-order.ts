/**
 * The last pass of the shrinker. Reorders a run causally: each event is followed by its effect, then by other events of
 * the same node, then by those of its communication partner. Runs that differ only in the order of independent events
 * end up identical, which gives failures a canonical form.
 */
import { type Event, findSender, unwrapInterrupted } from "../../modelling/define/event.ts";
import type { CandidateRunner, ShrinkStep } from "./candidate-runner.ts";

/** Longer runs are not reordered, because the number of orders to try is quadratic in the length. */
const MAX_ORDERED_LENGTH = 150;

/** Returns the steps in causal order, or unchanged if the budget is spent first. */
export function sortCausally(
  runs: CandidateRunner,
  steps: readonly ShrinkStep[],
  isSpent = () => false,
): readonly ShrinkStep[] {
  if (steps.length > MAX_ORDERED_LENGTH) return steps;
  const ordered: ShrinkStep[] = [];
  let rest = steps;
  while (rest.length > 0) {
    const next = isSpent() ? undefined : runs.runGuarded(() => findNextStep(runs, ordered, rest));
    if (next === undefined) return steps;
    ordered.push(next);
    rest = rest.toSpliced(rest.indexOf(next), 1);
  }
  return ordered;
}

/** Returns the causally closest step that can go next without disabling any of the remaining steps. */
function findNextStep(
  runs: CandidateRunner,
  ordered: readonly ShrinkStep[],
  rest: readonly ShrinkStep[],
): ShrinkStep | undefined {
  const { before, now } = runs.listEnabledAfter(ordered);
  const last = ordered.at(-1);
  // Rank 0 is for an effect of the last step, that is, for a step that was not enabled before it.
  const rank = (step: ShrinkStep) =>
    last === undefined || !containsStep(before, step) ? 0 : computeCausalDistance(last.event, step.event);
  // The reordered run must still fail, and take all of its steps.
  function canGoNext(step: ShrinkStep): boolean {
    const others = rest.toSpliced(rest.indexOf(step), 1);
    return runs.tryCandidate([...ordered, step, ...others], "exact")?.steps.length === ordered.length + rest.length;
  }
  const closestFirst = rest
    .filter((step) => containsStep(now, step))
    .map((step) => ({ step, rank: rank(step), place: now.findIndex(createStepMatcher(step)) }))
    .sort((a, b) => a.rank - b.rank || a.place - b.place);
  return closestFirst.find(({ step }) => canGoNext(step))?.step;
}

const createStepMatcher = (wanted: ShrinkStep) => (step: ShrinkStep) =>
  step.event === wanted.event && step.choice === wanted.choice;
const containsStep = (steps: readonly ShrinkStep[], wanted: ShrinkStep) => steps.some(createStepMatcher(wanted));

/** Returns 1 if both events belong to the same node, 2 if one node is the other's sender, and 3 otherwise. */
function computeCausalDistance(before: Event, after: Event): number {
  if (before.kind === "action" || after.kind === "action") return 3;
  if (before.node === after.node) return 1;
  const arePartners =
    findSender(unwrapInterrupted(after)) === before.node || findSender(unwrapInterrupted(before)) === after.node;
  return arePartners ? 2 : 3;
}
