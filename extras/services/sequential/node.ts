/** Sorts what a node's sequential code is waiting for into calls and internal steps, once for each state. */
import {
  asKept,
  type Cache,
  createSpontaneousEvent,
  type FaultBudget,
  freeze,
  type InternalSteps,
  type NodeSteps,
  SingleEntryCache,
  type SpontaneousStep,
  type Value,
} from "../../internal.ts";
import type { PendingCall, Sequential } from "./pending.ts";
import { warnOfStoppedTimers } from "./stopped-timers.ts";

interface PendingWork {
  readonly calls: readonly PendingCall[];
  readonly steps: readonly SpontaneousStep[];
}

/** A node with sequential code. */
export class SequentialNode implements InternalSteps {
  readonly steps: NodeSteps;
  readonly code: Sequential;
  /** Whether the timeout budget lets the node's timers fire at all. */
  readonly hasTimeouts: boolean;
  private readonly timeouts: FaultBudget | undefined;
  private readonly cache: Cache<object, PendingWork>;

  constructor(steps: NodeSteps, code: Sequential, budgets: readonly FaultBudget[]) {
    const timeouts = budgets.find(({ fault }) => fault === "timeout");
    this.steps = steps;
    this.code = code;
    this.timeouts = timeouts;
    this.hasTimeouts = timeouts === undefined || (timeouts.limit > 0 && timeouts.allows(steps.node.identity.address));
    this.cache = steps.shared.mode === "uncached" ? new SingleEntryCache() : new WeakMap();
  }

  list(local: Value): readonly SpontaneousStep[] {
    return this.getPendingWork(local).steps;
  }

  listCalls(local: Value): readonly PendingCall[] {
    return this.getPendingWork(local).calls;
  }

  noteSpentBudget(local: Value): void {
    if (this.timeouts !== undefined) warnOfStoppedTimers(this.steps, this.code.pending(local as object), this.timeouts);
  }

  private getPendingWork(local: Value): PendingWork {
    return this.cache.getOrInsertComputed(local as object, () => {
      const { identity, role } = this.steps.node;
      if (!this.hasTimeouts) this.noteSpentBudget(local);
      const calls: PendingCall[] = [];
      const steps: SpontaneousStep[] = [];
      for (const each of this.code.pending(local as object)) {
        if ("to" in each) {
          this.steps.outbox.getInbox(each.to, "calls"); // Only to throw if the callee does not exist.
          // A request reaches its handler in the form that it would have in an inbox.
          calls.push({ ...each, message: freeze(asKept(each.message), true) });
          continue;
        }
        const { kind, name, key, flow } = each;
        steps.push({
          event: createSpontaneousEvent(kind, identity.address, name),
          action: `${role}: ${flow}`,
          definition: { run: (draft, context) => this.code.resume(draft, key, undefined, context) },
        });
      }
      return { calls, steps };
    });
  }
}
