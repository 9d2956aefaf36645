/**
 * Shrinks a failing run by removing events together with their consequences: the deliveries of the messages that they
 * sent, and so on. That takes a whole request or leader change out of a long run, in which its steps are interleaved
 * with those of many others. long-runs.ts calls it.
 */
import { groupBy } from "../../base/lists.ts";
import type { Event } from "../../modelling/define/event.ts";
import { getEventType } from "../../search/engine/event-attributes.ts";
import { getSimilarityKey } from "../walk/similarity.ts";
import type { CandidateRun, CandidateRunner, CausedStep } from "./candidate-runner.ts";
import type { ShrinkCoroutine } from "./shorter-run.ts";

type CausedStepGroup = readonly CausedStep[];

/**
 * Tries each group of events once. A brief pass tries only a few large groups, and a full one is quadratic in the
 * length of the run.
 */
export function* removeCausalChains(
  runs: CandidateRunner,
  original: CandidateRun,
  effort: "brief" | "full",
): ShrinkCoroutine<CandidateRun> {
  let best = original;
  const groupings =
    effort === "brief" ? [groupUnrelatedSteps, groupByEventType] : [groupUnrelatedSteps, groupByLink, groupDeadEnds];
  for (const listGroups of groupings) {
    let steps = runs.runGuarded(() => runs.linkCauses(best.steps)) ?? [];
    for (const group of listGroups(steps)) {
      // Pauses. The caller resumes with true if the pass must finish.
      if (yield) return best;
      const rest = removeWithConsequences(steps, group);
      if (rest.length === steps.length) continue;
      const found = runs.tryCandidate(rest);
      if (found === undefined || found.steps.length > best.steps.length) continue;
      steps = rest;
      best = found;
    }
  }
  return best;
}

function removeWithConsequences(steps: CausedStepGroup, group: CausedStepGroup): CausedStepGroup {
  const removed = new Set<CausedStep | undefined>(group);
  for (const step of steps) if (removed.has(step.cause)) removed.add(step);
  return steps.filter((step) => !removed.has(step));
}

const getNode = ({ event }: CausedStep) => ("node" in event ? event.node : undefined);

/** Yields the steps that do not happen before the last one, in Lamport's sense. */
function* groupUnrelatedSteps(steps: CausedStepGroup): Generator<CausedStepGroup> {
  // Going backwards, a node matters from its last step that is a cause of the end. All its earlier steps then matter
  // too, and so do the steps that sent their messages.
  const nodes = new Set<string | undefined>();
  const causes = new Set([steps.at(-1)]);
  const others: CausedStep[] = [];
  for (const step of steps.toReversed()) {
    if (causes.has(step)) nodes.add(getNode(step));
    if (nodes.has(getNode(step))) causes.add(step.cause);
    else others.push(step);
  }
  yield others;
}

/** Returns the events of each type, or those of each type on each link, starting with the largest group. */
const groupByEventType = (steps: CausedStepGroup) => groupStepsBy(getEventType, steps);
const groupByLink = (steps: CausedStepGroup) => groupStepsBy(getSimilarityKey, steps);

function groupStepsBy(getKey: (event: Event) => string, steps: CausedStepGroup): CausedStepGroup[] {
  return groupBy(steps, ({ event }) => getKey(event))
    .filter(({ length }) => length > 2)
    .sort((a, b) => b.length - a.length);
}

/**
 * Yields, as a group of one, each step that is not a cause of the last step. Steps with the most consequences come
 * first.
 */
function* groupDeadEnds(steps: CausedStepGroup): Generator<CausedStepGroup> {
  // Counts each step with all its consequences. The last steps come first, so a count is complete before it is passed
  // on.
  const sizes = new Map(steps.toReversed().map((step) => [step, 1]));
  for (const [{ cause }, size] of sizes) if (cause !== undefined) sizes.set(cause, sizes.get(cause)! + size);
  for (let step = steps.at(-1); step !== undefined; step = step.cause) sizes.delete(step);
  for (const [step] of [...sizes].sort(([, a], [, b]) => b - a)) yield [step];
}
