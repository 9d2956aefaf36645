/**
 * Finds out whether the bounds of a system leave room for long runs. Most bounds are hidden in handlers, so this takes
 * a pilot: a steady run under smooth conditions, which checks nothing. Its length would not tell, because heartbeats
 * can go on forever. It has to take one node through many different states.
 */
import type { System } from "../../define/system.ts";
import { hashOf } from "../../values/hash.ts";
import { Random } from "../../walk/random.ts";
import { InPlaceRun } from "./run.ts";
import { Steady } from "./steady.ts";

/** So many states of one node make a run long. A leader has about five for each request. */
export const LONG_HISTORY = 100;
/** A pilot gives up after so many steps in a row without a new state. */
const MOST_REPEATS = 200;

export class Room {
  private readonly system: System<unknown>;
  /** The pilots have fixed seeds, so remembering their results cannot affect a run. */
  private readonly results: boolean[] = [];

  /** The system must pass `canRunInPlace`. */
  constructor(system: System<unknown>) {
    this.system = system;
  }

  /** Returns whether one of the first so many pilots is long. */
  isShownBy(pilots: number): boolean {
    for (let seed = 0; seed < pilots; seed++) {
      this.results[seed] ??= this.isLong(seed);
      if (this.results[seed]) return true;
    }
    return false;
  }

  private isLong(seed: number): boolean {
    const run = new InPlaceRun(this.system.fresh("uncached"), [], { depth: Number.POSITIVE_INFINITY });
    const histories = run.addresses.map(() => new Set<number>());
    try {
      run.start(new Random(seed));
      const steady = new Steady(run, "smooth");
      for (let repeats = 0; repeats < MOST_REPEATS && steady.step(); repeats++) {
        const event = run.events.at(-1)!;
        const actor = run.addresses.findIndex((address) => "node" in event && address === event.node);
        const history = histories[actor]!;
        const { size } = history;
        history.add(hashOf(run.valueAt("after", actor)));
        if (history.size >= LONG_HISTORY) return true;
        if (history.size > size) repeats = 0;
      }
      return false;
    } catch {
      // Steady runs are the likeliest to meet the exception again, and they report it.
      return true;
    }
  }
}
