/** Decides when a journal is replaced by a snapshot, which bounds both its size and the time that a restart takes. */
import type { Compacted } from "./journal.ts";
import { isLongerThan } from "./slices.ts";

const DEFAULT_SIZE = 1 << 26;
/** How many milliseconds of steps a restart may have to repeat, in addition to the time that a snapshot takes. */
const REPLAY_TIME = 300;
/** A state with more characters than this is not written at every start and stop. */
const LARGE = 1 << 20;

export const isLargeState = (state: unknown): boolean => isLongerThan(LARGE, state);

export class CompactionPolicy {
  /** The time in milliseconds that the steps since the last snapshot took. */
  work = 0;
  /** Without `compactAfter`, the host may compact whenever that shortens a restart. */
  readonly isAutomatic: boolean;
  private readonly configuredSize: number;
  private maxSize: number;
  private maxWork = REPLAY_TIME;

  constructor(compactAfter: number | undefined) {
    this.isAutomatic = compactAfter === undefined;
    this.configuredSize = compactAfter ?? DEFAULT_SIZE;
    this.maxSize = this.configuredSize;
  }

  isDue(size: number): boolean {
    return size > this.maxSize || (this.isAutomatic && this.work > this.maxWork);
  }

  /** Fits the limits to the last snapshot, or a large state would be rewritten after every step. */
  adaptTo({ took, size }: Compacted): void {
    this.maxSize = Math.max(this.configuredSize, 2 * size);
    this.maxWork = REPLAY_TIME + took;
  }
}
