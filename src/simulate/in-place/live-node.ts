/** The state of a node in an in-place run. Its reducers change one ordinary object, without a draft or a proxy. */
import type { MutableState } from "../../define/system.ts";
import type { Value } from "../../values/value.ts";
import { NOTHING } from "../../walk/step.ts";
import { areSame } from "../../walk/value-interner.ts";
import { frozenCopyOf, isIntact, isSamePart, refreshed, type Snapshot, snapshotOfCopy } from "./snapshot.ts";

export class LiveNode implements MutableState {
  /** The state after the last step. */
  committed: Snapshot;
  /** Whether the current step has called `sync()`, which makes it a step even if nothing else happens. */
  hasSynced = false;
  readonly keep = frozenCopyOf;
  private current: Snapshot;
  /** Whether the current step has ended at its guard. */
  private isDisabled = false;

  constructor(initial: Value) {
    this.committed = snapshotOfCopy(initial as object);
    this.current = this.committed;
  }

  get self(): object {
    return this.current.live;
  }

  /** The checked walk reports a guard that changes the state. */
  guard<Result>(call: () => Result): Result {
    const isEnabled = call();
    this.isDisabled = !isEnabled;
    return isEnabled;
  }

  detach(): void {
    this.current = refreshed(this.current);
  }

  sync(): void {
    this.hasSynced = true;
  }

  /** Replaces the whole state, as a change within the current step. */
  assign(value: Value): void {
    this.current = snapshotOfCopy(value as object);
  }

  /** Ends the step, and returns the fields that it has changed. Throws if one of them holds an invalid value. */
  commit(): readonly string[] {
    const before = this.committed;
    this.detach();
    this.committed = this.current;
    this.hasSynced = false;
    return this.current === before ? NOTHING : changedFields(before, this.current);
  }

  /** Undoes the current step. */
  revert(): void {
    const isUntouched = this.isDisabled || (this.current === this.committed && isIntact(this.current));
    this.hasSynced = false;
    this.isDisabled = false;
    if (isUntouched) return;
    this.assign(this.committed.value);
    this.committed = this.current;
  }
}

function changedFields(before: Snapshot, after: Snapshot): string[] {
  const names = after.keys as readonly string[];
  if (areSame(before.keys, names)) return names.filter((_, at) => !isSamePart(before.parts[at], after.parts[at]));
  const all = new Set([...(before.keys as readonly string[]), ...names]);
  return [...all].filter((name) => !isSamePart(before.part(name), after.part(name)));
}
