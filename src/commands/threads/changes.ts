/** Waits for changes of files, for `synod check --watch`. */
import { statSync } from "node:fs";
import { setTimeout } from "node:timers/promises";

/** Milliseconds between two polls. Files that change within this time belong to one change. */
const LOOKS = 200;

/** Returns the files that have changed since a time; nothing if `isOver` returns true first. */
export async function changedAmong(paths: readonly string[], since: number, isOver: () => boolean) {
  const stampOf = (path: string) => {
    const { mtimeMs, size, ino } = statSync(path, { throwIfNoEntry: false }) ?? {};
    return mtimeMs === undefined || mtimeMs <= since ? `${mtimeMs} ${size} ${ino}` : "changed";
  };
  const stamps = paths.map((path) => [path, stampOf(path)] as const);
  const changed = () => stamps.filter(([path, stamp]) => stamp === "changed" || stampOf(path) !== stamp);
  while (changed().length === 0) {
    if (isOver()) return undefined;
    await setTimeout(LOOKS);
  }
  await setTimeout(LOOKS);
  return changed().map(([path]) => path);
}
