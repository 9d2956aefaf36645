/**
 * Simulates power failures, after which a disk keeps all synced data and possibly some unsynced data. `kill -9` alone
 * loses no written data, so each server records how much it has synced, and parts of the remainder are zeroed before it
 * restarts. The same record shows where damage to synced data must be noticed.
 */
import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { basename, join } from "node:path";
import type { Random } from "../../internal.ts";

/** The unit of atomic disk writes, in bytes. */
const SECTOR = 512;
const RECORD = "synced";
export const JOURNAL = "journal.ndjson";
/** The name under which the pre-compaction journal is kept until the directory is synced. */
const REPLACED = "replaced";
/** Marks the syncs that a host makes after its steps (`fdatasync`), unlike those made when a file is opened. */
const OF_STEPS = "steps";

/** Patches `node:fs` to record writes, syncs and renames. Calls `then` after each sync. */
export function recordSyncs(folder: string, then: (what: "file" | "folder") => void): void {
  fs.mkdirSync(folder, { recursive: true });
  const record = fs.openSync(join(folder, RECORD), "a");
  /** The size of each file, keyed by inode and excluding a journal's preallocated zeros. */
  const written = new Map<number, number>();
  const { writeSync, renameSync } = fs;
  /** Returns a function that marks the file's current contents as synced. */
  const syncing = (file: number, purpose: string) => {
    const stats = fs.fstatSync(file);
    const size = written.get(stats.ino) ?? stats.size;
    return () => {
      if (stats.ino === fs.statSync(folder).ino) fs.rmSync(join(folder, REPLACED), { force: true });
      if (stats.isFile()) writeSync(record, `${stats.ino} ${size} ${purpose}\n`);
      then(stats.isFile() ? "file" : "folder");
    };
  };
  const recorded =
    (sync: typeof fs.fsync, purpose = "") =>
    (file: number, callback: fs.NoParamCallback) => {
      const isOnDisk = syncing(file, purpose);
      sync(file, (failure) => {
        if (failure === null) isOnDisk();
        callback(failure);
      });
    };
  const recordedNow =
    (sync: typeof fs.fsyncSync, purpose = "") =>
    (file: number) => {
      const isOnDisk = syncing(file, purpose);
      sync(file);
      isOnDisk();
    };
  Object.assign(fs, {
    fsync: recorded(fs.fsync),
    fdatasync: recorded(fs.fdatasync, OF_STEPS),
    fsyncSync: recordedNow(fs.fsyncSync),
    fdatasyncSync: recordedNow(fs.fdatasyncSync, OF_STEPS),
    writeSync(file: number, bytes: Buffer, from: number, length: number, at?: number | null) {
      const done = writeSync(file, bytes, from, length, at);
      // A write without a position appends, so the size of the file is accurate.
      if (typeof at !== "number") written.delete(fs.fstatSync(file).ino);
      else if (bytes.at(-1) !== 0) written.set(fs.fstatSync(file).ino, at + done);
      return done;
    },
    renameSync(from: string, to: string) {
      const replaced = join(folder, REPLACED);
      if (basename(to) === JOURNAL && !fs.existsSync(replaced)) fs.linkSync(to, replaced);
      renameSync(from, to);
    },
  });
  syncBuiltinESMExports();
}

/** Syncs the journal from outside the server, as the operating system eventually does. */
export function writeBack(folder: string): void {
  const file = fs.openSync(join(folder, JOURNAL), "r+");
  fs.fsyncSync(file);
  fs.closeSync(file);
}

/** Returns the recorded syncs of a file, oldest first. */
function syncsOf(folder: string, ino: number) {
  const records = fs.readFileSync(join(folder, RECORD), "utf8").split("\n");
  return records
    .map((each) => each.split(" "))
    .filter(([file]) => file === `${ino}`)
    .map(([, size, purpose]) => ({ size: Number(size), purpose }));
}

/** Truncates or zeroes a journal from a random position, so that at least one synced step is lost. */
export function damage(folder: string, kind: "truncated journal" | "zeroed tail", random: Random): void {
  const journal = join(folder, JOURNAL);
  const { ino, size } = fs.statSync(journal);
  const syncs = syncsOf(folder, ino).filter(({ purpose }) => purpose === OF_STEPS);
  // The server may have been killed before it could take note of its last sync. The first line is always synced.
  const synced = syncs.at(-2)?.size ?? fs.readFileSync(journal).indexOf("\n");
  // Small losses are the hardest to notice, so make them as likely as large ones.
  const lost = random.oneIn(2) ? random.below(SECTOR) : random.below(synced);
  fs.truncateSync(journal, Math.max(1, synced - 1 - lost));
  if (kind === "zeroed tail") fs.truncateSync(journal, size);
}

/** Zeroes all or part of a journal's unsynced tail. */
export function losePower(folder: string, random: Random): void {
  const journal = join(folder, JOURNAL);
  const replaced = join(folder, REPLACED);
  if (fs.existsSync(replaced) && random.oneIn(2)) fs.renameSync(replaced, journal);
  fs.rmSync(replaced, { force: true });
  const file = fs.openSync(journal, "r+");
  const { ino, size } = fs.fstatSync(file);
  const synced = syncsOf(folder, ino).at(-1)?.size ?? 0;
  const rest = Buffer.alloc(Math.max(0, size - synced));
  fs.readSync(file, rest, 0, rest.length, synced);
  // Disks usually write older sectors first, but not always.
  const gap = random.below(rest.findLastIndex((byte) => byte !== 0) + 2);
  for (let at = gap, end = at + SECTOR - ((synced + at) % SECTOR); at < rest.length; at = end, end += SECTOR)
    if (at === gap || random.oneIn(2)) rest.subarray(at, end).fill(0);
  fs.writeSync(file, rest, 0, rest.length, synced);
  fs.closeSync(file);
}
