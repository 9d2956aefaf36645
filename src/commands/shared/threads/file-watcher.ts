/**
 * Detects changes to the files that `--watch` watches, by polling. A file's stamp consists of its modification time,
 * size and inode. A *watch round* is one execution of the command, which the supervisor repeats after every change.
 */

import { type Stats, statSync } from "node:fs";
import { setTimeout } from "node:timers/promises";
import { tryOrUndefined } from "../../../base/try-or-undefined.ts";

/** The polling interval in milliseconds. An editor also gets this long to finish saving. */
const POLL_INTERVAL = 50;

/** Maps the path of each watched file to the configurations it affects, or to undefined if it may affect all. */
export type WatchedFiles = Readonly<Record<string, readonly string[] | undefined>>;

export class FileWatcher {
  /**
   * The stamp of each file at the start of the round. It is undefined for a file that changed during the round, before
   * `watch` was told about it. No real stamp equals that, so the file counts as changed.
   */
  private readonly stamps = new Map<string, string | undefined>();
  private watched: WatchedFiles = {};
  /** When the current round started. */
  private since = Date.now();

  /** The number of watched files that exist. */
  get fileCount(): number {
    return [...this.stamps.values()].filter((stamp) => stamp !== toStamp(undefined)).length;
  }

  /** Adds files to watch. Earlier ones stay, since a round that fails or is interrupted does not import them all. */
  watch(watched: WatchedFiles): void {
    this.watched = watched;
    for (const path of Object.keys(watched).filter((each) => !this.stamps.has(each))) {
      const stats = tryStat(path);
      // A missing file has been deleted if configurations were loaded from it. Otherwise it is yet to be created.
      const hasChanged = stats === undefined ? watched[path] !== undefined : stats.ctimeMs > this.since;
      this.stamps.set(path, hasChanged ? undefined : toStamp(stats));
    }
  }

  hasChanges(): boolean {
    return [...this.stamps].some(([path, stamp]) => toStamp(tryStat(path)) !== stamp);
  }

  affects(path: string, configuration: string): boolean {
    return this.watched[path]?.includes(configuration) ?? true;
  }

  /** Waits until a file has changed, or until `isOver` returns true. */
  async wait(isOver: () => boolean): Promise<void> {
    while (!isOver() && !this.hasChanges()) await setTimeout(POLL_INTERVAL);
  }

  /** Returns the files that have changed since the start of the previous round. */
  async startRound(): Promise<string[]> {
    await setTimeout(POLL_INTERVAL);
    this.since = Date.now();
    const before = new Map(this.stamps);
    for (const path of before.keys()) this.stamps.set(path, toStamp(tryStat(path)));
    return [...before.keys()].filter((path) => before.get(path) !== this.stamps.get(path));
  }
}

const toStamp = (stats: Stats | undefined): string => `${stats?.mtimeMs} ${stats?.size} ${stats?.ino}`;

/** The next round reports a file that is missing or unreadable. */
const tryStat = (path: string) => tryOrUndefined(() => statSync(path));
