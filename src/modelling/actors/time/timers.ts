/**
 * Determines which timers of one node a step starts and stops, for the timers that have a duration (`after`).
 * clock-layer.ts applies these changes to the clocks. A timer runs for as long as it is enabled, so the local state
 * determines which ones are running. It starts when it becomes enabled, and again after it fires, after a reset and
 * after a crash.
 */

import { createDefinitionError } from "../../../errors.ts";
import { type DurationRange, scaleDrift, type Time, toDurationRange, UNBOUNDED } from "../../define/durations.ts";
import type { Message } from "../../define/event.ts";
import type { Timer } from "../../define/node.ts";
import type { TimerChanges } from "../../define/system.ts";
import type { Value } from "../../values/value.ts";
import type { ActorNode } from "../actors.ts";

/** Calls and audits a function that only reads a local state, and converts what it returns. */
export type StateQuery = <Result>(
  what: string,
  local: Value,
  read: (self: object) => unknown,
  convert: (returned: unknown) => Result,
) => Result;

export class NodeTimers {
  /** The timers that have a duration. */
  private readonly names: readonly string[];
  private readonly node: ActorNode;
  /** The clock drift in millionths. It is undefined if the system has no `time`, and so ignores durations. */
  private readonly drift: number | undefined;
  private readonly query: StateQuery;
  private readonly running = new WeakMap<object, readonly string[]>();

  /** Throws SYN006 if a constant duration is invalid. */
  constructor(node: ActorNode, time: Time | undefined, query: StateQuery) {
    const { timers } = node.definition;
    this.node = node;
    this.query = query;
    this.drift = time && scaleDrift(time.drift);
    this.names = Object.keys(timers || {}).filter((name) => this.getTimer(name).after !== undefined);
    if (time === undefined) return;
    // Computing a range validates it.
    for (const name of this.names)
      if (typeof this.getTimer(name).after !== "function") this.computeRange(node.initial, name);
  }

  /** Whether some timer has to keep to a duration. */
  get areTimed(): boolean {
    return this.drift !== undefined && this.names.length > 0;
  }

  /**
   * Returns whether a timer may have to fire by some time. A timer whose duration is a function is assumed to have a
   * deadline.
   */
  hasDeadline(name: string): boolean {
    if (!this.areTimed || !this.names.includes(name)) return false;
    const { after, fair } = this.getTimer(name);
    if (typeof after === "function") return fair !== false;
    const [, longest] = this.computeRange(this.node.initial, name);
    return longest !== UNBOUNDED;
  }

  listRunning(local: Value): readonly string[] {
    const { address, index } = this.node.identity;
    const isRunning = (name: string) => {
      const { enabled } = this.getTimer(name);
      return !enabled || this.query(`${address}: ${name}: enabled`, local, (self) => enabled(self, index), Boolean);
    };
    return this.running.getOrInsertComputed(local as object, () => this.names.filter(isRunning));
  }

  /**
   * Returns the timers that a step stops and starts, or undefined if there are none. `before` is undefined at the start
   * of the system.
   */
  computeChanges(before: Value, after: Value, restarted: readonly string[] | "all"): TimerChanges | undefined {
    if (!this.areTimed) return undefined;
    const earlier = before === undefined ? [] : this.listRunning(before);
    const later = this.listRunning(after);
    const continues = (name: string) =>
      earlier.includes(name) && later.includes(name) && restarted !== "all" && !restarted.includes(name);
    const stopped = earlier.filter((name) => !continues(name));
    const started = later
      .filter((name) => !continues(name))
      .map((name) => [name, this.computeRange(after, name)] as const);
    return stopped.length + started.length === 0 ? undefined : { stopped, started };
  }

  /** Returns the shortest and longest time that a timer takes if it starts in this state, allowing for drift. */
  private computeRange(local: Value, name: string): DurationRange {
    const { address, index } = this.node.identity;
    const { after, fair } = this.getTimer(name);
    const what = `${address}: ${name}: after`;
    const toRange = (given: unknown) => toDurationRange(what, given, this.drift ?? 0);
    const range =
      typeof after === "function" ? this.query(what, local, (self) => after(self, index), toRange) : toRange(after);
    if (fair === "strong" || (fair === false && range[1] !== UNBOUNDED))
      throw createDefinitionError(
        `${address}: ${name} has a duration, so it cannot have fair: ${JSON.stringify(fair)}`,
        "Its duration decides when it fires. Remove `fair`.",
      );
    return range;
  }

  private getTimer(name: string): Timer<object, Message> {
    return this.node.definition.timers?.[name] as Timer<object, Message>;
  }
}
