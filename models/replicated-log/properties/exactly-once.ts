/**
 * Exactly-once execution. Despite message faults and leader changes, a request that was chosen, possibly in several
 * slots, is executed in the first of them and never again. Skipped executions are violations too, since otherwise a
 * learner could pass by dropping requests.
 */
import { alwaysEach, violation } from "synod";

/** A learner with the slots it has learned and the requests it has executed. */
export interface Executor {
  readonly name: string;
  /** The first slot that has not been executed. */
  readonly executed: number;
  /** The slots known to be chosen, in slot order. `request` is null for a noop. */
  readonly learned: readonly { readonly slot: number; readonly request: string | null }[];
  /** The executed requests, in order. */
  readonly log: readonly { readonly slot: number; readonly request: string }[];
}

/** The view read by `exactlyOnce` and `executesInOrder`. */
export interface ExecutionView {
  /** All learners, in a stable order. */
  readonly learners: readonly Executor[];
}

/** Invariant: every learner that reaches a chosen request's slot executes the request exactly once. */
export const exactlyOnce = alwaysEach<ExecutionView, Executor>(
  "exactly-once",
  ({ learners }) => learners,
  ({ name, executed, learned, log }) => {
    const slots = new Map<string, number>();
    for (const { slot, request } of log) {
      const before = slots.get(request);
      if (before !== undefined)
        return violation(`${name} has executed ${request} in slot ${before} and again in slot ${slot}`, { log });
      slots.set(request, slot);
    }
    const passed = learned.find(({ slot, request }) => slot < executed && request !== null && !slots.has(request));
    if (passed === undefined) return undefined;
    return violation(`${name} has passed slot ${passed.slot} without ever executing ${passed.request}`, {
      log,
      passed,
    });
  },
  {
    about: "Every learner that reaches a chosen request's slot executes the request exactly once.",
    source: "lecture: request ids, reply cache",
  },
);
