/**
 * Lets several commands share the `--out` folder. A command locks a file with an empty one beside it, `NAME.PID.lock`,
 * and `writeAtomically` prepares a file as `NAME.PID.THREAD.tmp`. A killed command leaves both kinds behind, and the
 * next one that finishes removes them.
 */
import { readdirSync, rmSync, statSync } from "node:fs";
import { dirname, join } from "node:path";
import { tryOrUndefined } from "../../../base/try-or-undefined.ts";
import { writeAtomically } from "../../../modelling/trace/trace-file.ts";

const LOCK = /\.json\.(\d+)\.lock$/;
const DRAFT = /(?:\.(?:json|html|xml|md)|latest-failure|\.lock)\.(\d+)\.\d+\.tmp$/;

/** Returns the files of one kind in a folder, with the process to which each belongs. */
function listOwnedFiles(folder: string, kind: RegExp) {
  return (tryOrUndefined(() => readdirSync(folder)) ?? []).flatMap((name) => {
    const [, pid] = kind.exec(name) ?? [];
    return pid === undefined ? [] : { path: join(folder, name), pid: Number(pid) };
  });
}

function isRunning(pid: number): boolean {
  try {
    return process.kill(pid, 0);
  } catch (thrown) {
    return (thrown as NodeJS.ErrnoException).code === "EPERM";
  }
}

/**
 * Locks a file until `runWithCleanUp` ends. Returns false if it belongs to another command: one that is running, or one
 * that has written it since `startedAt`, in milliseconds since the Unix epoch.
 */
export function tryLock(path: string, startedAt: number): boolean {
  // Lock before looking, so that of two simultaneous commands at least one sees the other. If the folder cannot be
  // written, the error about the file itself says so.
  tryOrUndefined(() => writeAtomically(`${path}.${process.pid}.lock`, ""));
  const isLockedByOther = listOwnedFiles(dirname(path), LOCK).some(
    (lock) => lock.path === `${path}.${lock.pid}.lock` && lock.pid !== process.pid && isRunning(lock.pid),
  );
  const writtenAt = Math.floor(tryOrUndefined(() => statSync(path).mtimeMs) ?? 0);
  // A time in the future comes from another clock.
  return !isLockedByOther && !(writtenAt > startedAt && writtenAt <= Date.now());
}

/** Runs a command, and then removes from `folders` its locks and whatever killed commands have left. */
export async function runWithCleanUp<Result>(folders: readonly string[], run: () => Promise<Result>): Promise<Result> {
  const listFiles = (kind: RegExp) => folders.flatMap((folder) => listOwnedFiles(folder, kind));
  // A draft may belong to a shard on another machine, which will have renamed it by the end of this command.
  const abandoned = [LOCK, DRAFT].flatMap(listFiles).filter(({ pid }) => !isRunning(pid));
  try {
    return await run();
  } finally {
    const own = listFiles(LOCK).filter(({ pid }) => pid === process.pid);
    for (const { path } of [...abandoned, ...own]) tryOrUndefined(() => rmSync(path));
  }
}
