/**
 * The causal past of a step: the earlier steps of its node, the steps that sent the messages which those received, and
 * so on (Lamport, 1978). A run that has shown something unusual has mostly spent timeouts on other matters, and has let
 * all nodes catch up. Its causal past shows the same thing, and leaves everything else open. Partitions and their
 * healing concern every node, so they are all kept.
 */
import type { InternedEvent } from "../../walk/interned-event.ts";
import { type Schedule, scheduleOf, type Walk } from "../../walk/walk.ts";
import type { GuidedRun, Saved } from "./run.ts";

/**
 * Repeats only the causal past of a saved state's last step, or else resumes that state. The past may not be a run,
 * because steps also depend on each other through clocks, and a custom network does not show who sent what.
 */
export function repeatCausalPast(run: GuidedRun, saved: Saved): void {
  const isRun = run.follow(causalPast(run.walk, scheduleOf(saved)));
  if (!isRun && !run.hasEnded) run.resume(saved);
}

/** Returns the causal past of a run's last step. It repeats the run to learn what each step sent, so the walk moves. */
export function causalPast(walk: Walk<unknown>, { initial, steps }: Schedule): Schedule {
  walk.start(initial);
  const taken = steps.map((step) => {
    walk.repeat(step);
    return { step, move: walk.last!, sent: walk.sent };
  });
  const nodes = new Set([walk.last!.actor]);
  /** The steps of those nodes that deliver, lose or duplicate a message, until the step that sent it is found. */
  let awaiting: InternedEvent[] = [];
  const past = taken.toReversed().filter(({ move, sent }) => {
    const others = awaiting.filter((later) => !sent.some((delivery) => isSameMessage(delivery, later)));
    const isCause = others.length < awaiting.length || nodes.has(move.actor) || move.isOfNetwork;
    if (!isCause) return false;
    nodes.add(move.actor);
    awaiting = move.message === undefined ? others : [...others, move];
    return true;
  });
  return { initial, steps: past.reverse().map(({ step }) => step) };
}

const isSameMessage = (delivery: InternedEvent, move: InternedEvent) =>
  delivery.message === move.message && delivery.actor === move.actor && delivery.envelope.from === move.envelope.from;
