/** The state of a node in an in-place run. Its reducers change one ordinary object, without a draft. */
import type { MutableState } from "../../define/system.ts";
import type { Value } from "../../values/value.ts";
import { NOTHING } from "../../walk/step.ts";
import { areSame } from "../../walk/value-interner.ts";
import { frozenCopyOf, isIntact, isSamePart, refreshed, type Snapshot, snapshotOfCopy } from "./snapshot.ts";

/** In a state with more parts, noting which fields a reducer reads costs less than comparing all of them. */
const LARGE = 100;

export class LiveNode implements MutableState {
  /** The state after the last step. */
  committed: Snapshot;
  /** Whether the current step has called `sync()`, which makes it a step even if nothing else happens. */
  hasSynced = false;
  readonly keep = frozenCopyOf;
  private current: Snapshot;
  /** Whether the current step has ended at its guard. */
  private isDisabled = false;
  /** For a large state, the object that reducers get, and the fields that they have read since the last snapshot. */
  private watched: { readonly live: object; readonly proxy: object } | undefined;
  private readonly reached = new Set<unknown>();

  constructor(initial: Value) {
    this.committed = snapshotOfCopy(initial as object);
    this.current = this.committed;
  }

  get self(): object {
    const { live, size } = this.current;
    if (size <= LARGE) return live;
    if (this.watched?.live !== live) this.watched = { live, proxy: notingReads(live, this.reached) };
    return this.watched.proxy;
  }

  /** The checked walk reports a guard that changes the state. */
  guard<Result>(call: () => Result): Result {
    const isEnabled = call();
    this.isDisabled = !isEnabled;
    return isEnabled;
  }

  detach(): void {
    this.current = refreshed(this.current, this.current.size > LARGE ? this.reached : undefined);
    if (this.reached.size > 0) this.reached.clear();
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

function notingReads(live: object, names: Set<unknown>): object {
  return new Proxy(live, {
    get(target, name) {
      names.add(name);
      return Reflect.get(target, name);
    },
    getOwnPropertyDescriptor(target, name) {
      names.add(name);
      return Reflect.getOwnPropertyDescriptor(target, name);
    },
    set: (target, name, value) => Reflect.set(target, name, value),
  });
}

function changedFields(before: Snapshot, after: Snapshot): string[] {
  const names = after.keys as readonly string[];
  if (areSame(before.keys, names)) return names.filter((_, at) => !isSamePart(before.parts[at], after.parts[at]));
  const all = new Set([...(before.keys as readonly string[]), ...names]);
  return [...all].filter((name) => !isSamePart(before.part(name), after.part(name)));
}
