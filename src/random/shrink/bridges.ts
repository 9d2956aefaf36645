/**
 * Shrinks a long failing run by replacing a part of it (the *gap*) with plain message deliveries (the *bridge*).
 * long-runs.ts calls it.
 *
 * A failure that needs a history, such as ten full slots, rarely needs the timeouts and crashes in that history. But
 * they cannot just be removed, since the later steps are addressed to the leader that they brought about. So the
 * cluster carries on undisturbed across the gap, and the rest of the run follows with its nodes permuted.
 */
import type { InternedEvent } from "../walk/interned-event.ts";
import type { Random } from "../walk/random.ts";
import { getSimilarityKey } from "../walk/similarity.ts";
import type { CandidateRun, CandidateRunner, ShrinkStep } from "./candidate-runner.ts";
import { listPermutations, renameNodes } from "./lower-numbers.ts";

/** The maximum number of deliveries after the last original step. They let the violation surface in another way. */
const MAX_TRAILING_DELIVERIES = 40;

/** The range of a bridge's length relative to its gap. Lengths are drawn evenly on a logarithmic scale. */
export type BridgeLengthRange = readonly [least: number, most: number];

/** Returns whether a step happens without a message, as a timeout, an action or a fault does. */
export const isSpontaneous = ({ event }: ShrinkStep): boolean => event.kind !== "deliver";

/** Tries one replacement. The result fails, but has redundant deliveries and may be longer than the given run. */
export function tryBridge(
  runs: CandidateRunner,
  random: Random,
  steps: readonly ShrinkStep[],
  [min, max]: BridgeLengthRange,
): CandidateRun | undefined {
  // The gap runs from `start` to just before `end`. Both prefer to lie at a timeout, an action or a fault.
  const cuts = [...steps.keys()].filter((at) => isSpontaneous(steps[at]!));
  // The last of those steps are the most likely to matter: going backwards, each is chosen with a chance of 2 in 3.
  const end = cuts.findLast(() => !random.oneIn(3)) ?? random.below(steps.length);
  const start = random.oneIn(2) ? 0 : random.pick([random.below(end + 1), ...cuts.filter((at) => at < end)]);
  const names = random.pick([new Map(), ...listPermutations(runs, steps)]);
  const rest = renameNodes(runs, steps.slice(end), names);
  const length = Math.ceil((end - start) * min * (max / min) ** random.fraction());
  const { walk } = runs;
  const types = new Set(steps.map(({ event }) => walk.toMove(event).eventType));
  // This is lazy: each step is chosen only after the runner has taken the previous ones.
  function* generateSteps(): Generator<ShrinkStep> {
    yield* steps.slice(0, start);
    yield* generateDeliveries(runs, random, length, types, "in order");
    yield* random.oneIn(3) ? rest : substituteOldMessages(runs, random, rest);
    yield* generateDeliveries(runs, random, MAX_TRAILING_DELIVERIES, types, "newest first");
  }
  return runs.tryCandidate(generateSteps());
}

/**
 * Yields the steps, but swaps each message that was sent before them for a random one of its kind, since the bridge
 * has changed the history.
 */
function* substituteOldMessages(
  runs: CandidateRunner,
  random: Random,
  steps: readonly ShrinkStep[],
): Generator<ShrinkStep> {
  const sent = new Set<string>();
  for (const step of steps) {
    const others = isSpontaneous(step) || sent.has(getSimilarityKey(step.event)) ? [] : runs.matcher.listSimilar(step);
    yield others.length === 0 ? step : random.pick(others);
    for (const { event } of runs.walk.sent) sent.add(getSimilarityKey(event));
  }
}

/** Delivers messages of the given types. A random node may get none, since many failures need one that lags. */
function* generateDeliveries(
  { walk }: CandidateRunner,
  random: Random,
  maxCount: number,
  types: ReadonlySet<string>,
  order: "in order" | "newest first",
): Generator<ShrinkStep> {
  // The component index of the node that gets no messages. An index that is no node's leaves nobody out.
  const lagging = random.below(walk.tables.mailboxes.size + 1);
  const isWanted = (move: InternedEvent) =>
    move.event.kind === "deliver" && move.actor !== lagging && types.has(move.eventType);
  const queue: InternedEvent[] = [];
  walk.someMove((move) => {
    if (isWanted(move)) queue.push(move);
  });
  const end = walk.depth + maxCount;
  const ignored: InternedEvent[] = [];
  let retriedAt = walk.depth;
  while (walk.depth < end && queue.length > 0) {
    const move = order === "in order" ? queue.shift()! : removeMostlyNewest(queue, random);
    const step = { event: move.event, choice: 0 };
    if (walk.findStep(step) === undefined) ignored.push(move);
    else {
      yield step;
      // By now the runner has taken the step, so `walk.sent` holds the messages that it has sent.
      queue.push(...walk.sent.filter(isWanted));
    }
    if (queue.length > 0 || retriedAt === walk.depth) continue;
    // The queue is empty, but steps have been taken since the last retry. A node may by now be ready for a message
    // that came too early.
    queue.push(...ignored.splice(0));
    retriedAt = walk.depth;
  }
}

/** Removes the newest delivery from the queue, or one time in three a random one, and returns it. */
function removeMostlyNewest(queue: InternedEvent[], random: Random): InternedEvent {
  return random.oneIn(3) ? random.remove(queue) : queue.pop()!;
}
