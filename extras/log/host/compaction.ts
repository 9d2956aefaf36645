/** Replaces a journal with a snapshot when that is due, which bounds its size and the time that a restart takes. */
import type { FailStop } from "./fail-stop.ts";
import type { Compacted, Journal, JournalLine } from "./journal.ts";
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

interface Parts {
  readonly journal: Journal;
  readonly policy: CompactionPolicy;
  readonly failStop: FailStop;
  readonly snapshot: () => JournalLine;
}

/** Runs compactions in the background. All lines must have been appended when one starts. */
export class Compactor {
  /** The compaction in progress. It never rejects, because a failure stops the node instead. */
  running: Promise<void> | undefined;
  private readonly parts: Parts;

  constructor(parts: Parts) {
    this.parts = parts;
  }

  compactIfDue(): void {
    const { journal, policy } = this.parts;
    if (this.running === undefined && policy.isDue(journal.size)) void this.compact();
  }

  /** Compacts once the compaction in progress has ended. `append` must append all lines. */
  compactNext(append: () => void): void {
    if (this.running !== undefined) return void this.running.then(() => this.compactNext(append));
    append();
    if (this.running === undefined && this.parts.journal.isOpen) void this.compact();
  }

  compact(): Promise<void> {
    const { journal, policy, failStop, snapshot } = this.parts;
    const run = async () => policy.adaptTo(await journal.compact(snapshot()));
    policy.work = 0;
    this.running = run()
      .catch((failure) => failStop.fail(failure))
      .finally(() => {
        this.running = undefined;
      });
    return this.running;
  }
}
