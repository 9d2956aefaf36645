/**
 * Sleep sets (Godefroid 1996), in the one case in which they need no memory: steps that need not be built, because
 * their target is known.
 *
 *     s --b--> sb          s has the steps a and b, which commute. sb, the state to expand, was found by b.
 *     |a       |a          If sa was found before sb, it is expanded before sb, and its step b leads to sab:
 *     sa --b-> sab         so a need not be built in sb.
 *
 * That is so if the group of a comes before the group of b in s, or if a led from s to an old state (visited.ts).
 *
 * The argument needs only breadth-first order, so the search still finds every state, in the same order and with the
 * same parents. Steps that are not built are still counted. Sets of components are masks (layout.ts), which can only
 * make steps look more dependent than they are.
 */
import type { Effect, Group } from "../define/system.ts";
import { bitOf, maskOf } from "./layout.ts";

/** Groups beyond these are always expanded: the number of the group that led to a state is kept in one byte. */
export const MAX_VIA = 255;

export class SleepSets {
  /** By group, the components that it reads, as a mask. They include all that its steps write. */
  readonly reads: Int32Array;
  /**
   * By group, the components that another step must not change if it is to commute with a step of the group, as a mask:
   * those that it reads, and those that its known steps change by updates that may not commute with others. All of
   * these count, because an update that changed nothing might change something after the other step.
   */
  readonly footprints: Int32Array;

  constructor(groups: readonly Group[]) {
    this.reads = Int32Array.from(groups, ({ reads }) => maskOf(reads));
    this.footprints = this.reads.slice();
  }

  learn(group: number, effects: readonly Effect[]): void {
    for (const { updates } of effects)
      for (const [component, { commutes }] of updates)
        if (commutes !== true) this.footprints[group]! |= bitOf(component);
  }
}
