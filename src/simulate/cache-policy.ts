/**
 * Decides for each run whether it uses the cached walk or the plain one. Both produce the same run, so the decision
 * affects only the speed, and which reactions are audited: those of the cached walk.
 *
 * Caching pays while the values of components repeat. Their fingerprints show how often they do, in either walk.
 */
import type { Walk } from "./walk/walk.ts";

/** Caching pays if the steps produce fewer new values than this, on average. */
const NEW_PER_STEP = 0.5;
/** Even a small model begins with mostly new values, so its first values are held to a looser standard. */
const FIRST_VALUES = 4096;
const NEW_PER_FIRST_STEP = 2;
/** The average is taken over at least this many steps. */
const WINDOW = 512;
/** Values are forgotten after this many, because the caches could not hold more. */
const REMEMBERED = 1 << 16;
/** The base-2 logarithm of the size of the table of values. A collision makes a new value look familiar. */
const SLOTS = 20;

/** Even if caching does not pay, one step in so many is taken on the cached walk, so that it is audited. */
const ONE_AUDITED_IN = 256;

export class CachePolicy {
  /** Whether caching paid in the last window. It is assumed to pay at first. */
  isWorthwhile = true;
  private readonly seen = new Uint8Array(1 << SLOTS);
  /** The number of new values in all windows, and since `seen` was last cleared. */
  private values = 0;
  private remembered = 0;
  private readonly window = { steps: 0, newValues: 0 };
  /** The number of steps that are due to be audited. */
  private stepsToAudit = 0;

  /** Whether the next run should use the cached walk. */
  get isCached(): boolean {
    return this.isWorthwhile || this.stepsToAudit >= 1;
  }

  noteStep({ changed, hashes }: Walk<unknown>): void {
    const { seen, window } = this;
    window.steps++;
    for (const component of changed) {
      const slot = hashes[component]! >>> (32 - SLOTS);
      window.newValues += 1 - seen[slot]!;
      seen[slot] = 1;
    }
  }

  noteRun(steps: number, wasCached: boolean): void {
    const { window } = this;
    if (!this.isWorthwhile) this.stepsToAudit += wasCached ? -steps : steps / ONE_AUDITED_IN;
    if (window.steps < WINDOW) return;
    this.isWorthwhile =
      window.newValues < window.steps * (this.values < FIRST_VALUES ? NEW_PER_FIRST_STEP : NEW_PER_STEP);
    this.values += window.newValues;
    this.remembered += window.newValues;
    window.steps = window.newValues = 0;
    if (this.remembered < REMEMBERED) return;
    this.seen.fill(0);
    this.remembered = 0;
  }
}
