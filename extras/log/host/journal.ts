/**
 * A host's journal is a write-ahead log of checksummed JSON lines. Space is preallocated with zeros, because syncing a
 * growing file is slower. A crash may truncate the last line, and a power failure may leave zeros in unsynced lines. No
 * other node depends on such lines, so they are dropped. Any other invalid line counts as corruption.
 *
 * The first line after each sync records how much is on disk, which distinguishes such zeros from corruption. A power
 * failure can lose lines whose messages left before the sync. A restart therefore skips a million step numbers, and
 * trace validation trusts messages from that range.
 */
import { constants as buffers } from "node:buffer";
import { randomUUID } from "node:crypto";
import {
  accessSync,
  closeSync,
  constants,
  existsSync,
  fchmodSync,
  fdatasync,
  fdatasyncSync,
  fstatSync,
  fsync,
  fsyncSync,
  ftruncateSync,
  mkdirSync,
  openSync,
  readSync,
  renameSync,
  rmSync,
  statSync,
  writeSync,
} from "node:fs";
import { dirname, resolve } from "node:path";
import { performance } from "node:perf_hooks";
import { setImmediate } from "node:timers/promises";
import { crc32 } from "node:zlib";
import { type Address, SynodError, summariseError, toJson, type Value } from "../../internal.ts";
import type { Disks } from "./bootstrap.ts";
import type { HostedEvent } from "./hosted-node.ts";
import { fromJson } from "./json.ts";
import type { Signature } from "./signature.ts";
import { slicesOf } from "./slices.ts";

/** A sync that takes longer than this many milliseconds counts as slow. */
const SLOW = 100;
/**
 * After a sync that took at most this many milliseconds, the next one is done synchronously, because handing it to
 * another thread would take twice as long.
 */
const FAST = 10;
/** A sync that has not returned after this many milliseconds counts as stalled. */
const STALLED = 2000;
/**
 * The number of bytes that may be appended during a compaction. After half of them, the compaction stops yielding to
 * other events, which then wait in their connections instead of being dropped.
 */
const MAX_TAIL = 24_000_000;
export const JOURNAL = "journal.ndjson";
/** The permissions of files and of new folders. A journal holds all of the application's data. */
export const PRIVATE = 0o600;
const PRIVATE_FOLDER = 0o700;
const ZEROS = Buffer.alloc(1 << 18);

/** One line of a host's journal. */
export interface JournalLine {
  readonly n: number;
  readonly event?: HostedEvent;
  /** The number of the event in which the message was sent. */
  readonly sentIn?: number | undefined;
  /** A digest of the messages sent in the event (0 if none). Detects journals written by different code. */
  readonly sends?: number;
  /** How many of those messages were binding, if the host has the option `binding`. */
  readonly binds?: number | undefined;
  /**
   * The state after a replacement, after a restart unless it is large, and after a start with the option `firstState`.
   * In a line without an event, a snapshot after the preceding event.
   */
  readonly state?: Value;
  readonly node?: Address;
  /** The format version. Present in the first line that each process writes, and in snapshots. */
  readonly version?: number;
  /** The addresses of all nodes. Present in the first line. */
  readonly nodes?: readonly Address[];
  /** The identity of the system. Present in snapshots, and in the first line that each process writes knowing it. */
  readonly identity?: string | undefined;
  /** The origin of the system (see identity.ts). Present in the same lines as the identity, but may be known sooner. */
  readonly origin?: string | undefined;
  /** Present in the first line that each process writes, in snapshots, and in a line of its own after a change. */
  readonly disks?: Disks | undefined;
  /** The versions of the application so far. Present in the first line that each process writes, and in snapshots. */
  readonly signatures?: readonly Signature[] | undefined;
  /** The protocol version that other nodes need (the option `versionFor`). Present when it rises, and in snapshots. */
  readonly needs?: number | undefined;
  /** Formats 4 and 5 have this in place of `needs: 4`. */
  readonly isUpgraded?: boolean;
  /** In a snapshot, what the option `salvage` has kept of the lines that the snapshot replaces. */
  readonly salvaged?: Value | undefined;
  /** In a snapshot, the nodes that are known to have replaced their disk. */
  readonly renewed?: readonly Address[];
  /** Whether this snapshot is a backup, from which no node may continue. */
  readonly isBackup?: boolean;
  /**
   * The number of bytes known to be synced. It gets a line of its own, which readers skip, and is written with the
   * first lines after a sync. Until then, corruption is indistinguishable from the zeros left by a power failure.
   */
  readonly synced?: number;
}

/** The size of a snapshot in bytes, and the time in milliseconds that its serialization took. */
export interface Compacted {
  readonly size: number;
  readonly took: number;
}

export class Journal {
  /** The size in bytes. */
  size = 0;
  slowSyncs = 0;
  /** The duration of the last sync in milliseconds. */
  private took = 0;
  private readonly path: string;
  private file = -1;
  private reader: JournalReader | undefined;
  /** The file size in bytes, including the preallocated zeros. */
  private reserved = 0;
  /** The `synced` line for the last sync, which is written with the next batch of lines. */
  private mark = "";
  /** The file that another thread is syncing. */
  private syncing = -1;
  private syncingSince = 0;
  /** During a compaction, the lines appended since its snapshot was taken. */
  private tail: string[] | undefined;
  /** The size at which the last compaction started. */
  private tailStart = 0;

  /** Creates the directory if it does not exist. */
  constructor(path: string) {
    this.path = resolve(path);
    const folder = dirname(this.path);
    try {
      const created = mkdirSync(folder, { recursive: true, mode: PRIVATE_FOLDER });
      accessSync(folder, constants.W_OK);
      // A new file or directory survives a power failure only if its parent directory is synced too.
      for (let each = folder; created !== undefined && each.length >= created.length; each = dirname(each))
        syncFolder(dirname(each));
    } catch (failure) {
      throw new SynodError("cannotWrite", `cannot write to the folder ${folder}: ${summariseError(failure)}`);
    }
  }

  /** Yields all lines. Throws SYN024 if one is corrupt. */
  *read(): Generator<JournalLine> {
    this.reader?.close();
    const reader = new JournalReader(this.path);
    this.reader = reader;
    for (let line = reader.next(); line !== undefined; line = reader.next()) yield line;
    this.size = reader.read;
  }

  /** Opens the file for `append`. Throws SYN024 if another process has written to it since it was read. */
  open(): void {
    if (this.reader?.isReplaced || this.reader?.next() !== undefined)
      throw new SynodError("cannotRead", `another process has just written to ${this.path}`, {
        hint: "Restart once the other process has exited.",
      });
    this.file = openSync(this.path, constants.O_CREAT | constants.O_WRONLY, PRIVATE);
    // Earlier releases created the file with the default permissions.
    const { mode, uid } = fstatSync(this.file);
    if ((mode & 0o777) !== PRIVATE && uid === process.getuid?.()) fchmodSync(this.file, PRIVATE);
    this.reader?.close();
    // Truncate and sync before appending. Otherwise a power failure could leave part of an old line after new ones.
    ftruncateSync(this.file, this.size);
    fsyncSync(this.file);
    this.reserved = this.size;
    syncFolder(dirname(this.path));
  }

  get isOpen(): boolean {
    return this.file >= 0;
  }

  get isStalled(): boolean {
    return this.syncing >= 0 && performance.now() > this.syncingSince + STALLED;
  }

  /** Whether no more messages may be journaled until the running compaction has finished. */
  get isFull(): boolean {
    return this.tail !== undefined && this.size - this.tailStart >= MAX_TAIL;
  }

  /** Appends lines. Throws if the write fails. */
  append(lines: readonly string[]): void {
    if (lines.length === 0) return;
    const text = `${lines.join("\n")}\n`;
    this.tail?.push(text);
    this.write(`${this.mark}${text}`);
  }

  /** Throws if the open file has been deleted, replaced or truncated, which the writes themselves do not notice. */
  requireIntact(): void {
    const found = statSync(this.path, { throwIfNoEntry: false });
    if (found?.ino === fstatSync(this.file).ino && found.size >= this.reserved) return;
    throw new SynodError("cannotWrite", `${this.path} was deleted, replaced or truncated while its node was running`, {
      hint: "Start the node in an empty folder without isFirstStart, so that it rejoins as if it had lost its disk.",
    });
  }

  private write(text: string): void {
    const bytes = Buffer.from(text);
    while (this.reserved < this.size + bytes.length) {
      write(this.file, ZEROS, this.reserved);
      this.reserved += ZEROS.length;
    }
    write(this.file, bytes, this.size);
    this.size += bytes.length;
    this.mark = "";
  }

  /** Calls `then` once all lines are on disk. After a failure, the contents of the disk are unknown. */
  sync(then: (failure: unknown) => void): void {
    const since = performance.now();
    const { size, file } = this;
    const end = (failure: unknown) => {
      this.syncing = -1;
      // A compaction or a failure has left this file open for the sync.
      if (file !== this.file) closeSync(file);
      else if (!failure) this.mark = markAt(size);
      this.took = performance.now() - since;
      if (this.took > SLOW) this.slowSyncs++;
      then(failure);
    };
    this.syncing = file;
    this.syncingSince = since;
    if (this.took > FAST) return fdatasync(file, end);
    let failure: unknown = null;
    try {
      fdatasyncSync(this.file);
    } catch (thrown) {
      failure = thrown;
    }
    end(failure);
  }

  /** Replaces the journal with a snapshot of all lines appended so far. Lines may be appended meanwhile. */
  async compact(snapshot: JournalLine): Promise<Compacted> {
    this.tail = [];
    this.tailStart = this.size;
    const isUrgent = () => this.size - this.tailStart >= MAX_TAIL / 2;
    const { chunks, took } = await encode(snapshot, isUrgent);
    // This takes a window full of very long messages. The journal stays as it is until a later attempt.
    if (!isReadable(chunks)) {
      this.tail = undefined;
      return { size: this.size, took };
    }
    const { file, size } = await writeFile(`${this.path}.new`, chunks, isUrgent);
    const { tail } = this;
    this.tail = undefined;
    let end = size;
    try {
      if (!this.isOpen) return { size, took };
      this.requireIntact();
      // Under load, the lines together may exceed the maximum length of a string.
      for (const text of tail) {
        const bytes = Buffer.from(text);
        write(file, bytes, end);
        end += bytes.length;
      }
      fsyncSync(file);
      renameSync(`${this.path}.new`, this.path);
      this.switchTo(file);
    } finally {
      if (this.file !== file) closeSync(file);
    }
    this.size = this.reserved = end;
    this.mark = markAt(this.size);
    syncFolder(dirname(this.path));
    return { size, took };
  }

  /** Writes the final `synced` line and truncates the preallocated zeros. */
  end(): void {
    this.write(this.mark);
    ftruncateSync(this.file, this.size);
  }

  close(): void {
    this.reader?.close();
    this.switchTo(-1);
  }

  private switchTo(file: number): void {
    if (this.isOpen && this.file !== this.syncing) closeSync(this.file);
    this.file = file;
  }
}

/** The minimum read size in bytes. Long lines need larger reads. */
const CHUNK = 1 << 20;

/** Reads a journal line by line. If a host is still appending, more lines may appear after the current end. */
export class JournalReader {
  /** The number of bytes consumed so far. */
  read = 0;
  private readonly path: string;
  private file: number;
  private lines = 0;
  private chunk = Buffer.alloc(0);
  /** The offset of the next line in the chunk. */
  private at = 0;

  constructor(path: string) {
    this.path = path;
    this.file = existsSync(path) ? openSync(path, "r") : -1;
  }

  /** The file size in bytes. */
  get bytes(): number {
    return this.file < 0 ? 0 : fstatSync(this.file).size;
  }

  /** Whether the file has been replaced by another, in which case no more lines will appear. */
  get isReplaced(): boolean {
    return this.file < 0 ? existsSync(this.path) : statSync(this.path).ino !== fstatSync(this.file).ino;
  }

  /** Returns the next complete line, or undefined at the end. Throws SYN024 if the line is corrupt. */
  next(isSecond = false): JournalLine | undefined {
    let line: JournalLine | undefined;
    do {
      let end = this.chunk.indexOf("\n", this.at);
      while (end < 0 && this.readMore()) end = this.chunk.indexOf("\n", this.at);
      const text = this.chunk.toString("utf8", this.at, Math.max(end, this.at));
      line = lineIn(text);
      if (line === undefined) {
        const isEnd = end < 0 || (text.includes("\0") && !this.wasSynced());
        // Discard the chunk and reread it next time, because a host may have written there since, or may do so later.
        this.chunk = Buffer.alloc(0);
        this.at = 0;
        if (isEnd) return undefined;
        if (isSecond) throw this.damage();
        return this.next(true);
      }
      this.lines++;
      this.read += end + 1 - this.at;
      this.at = end + 1;
    } while (line.synced !== undefined);
    return line;
  }

  /** Returns whether a later `synced` line covers the current position. */
  private wasSynced(): boolean {
    while (this.readMore());
    const later = this.chunk.toString("utf8", this.at).split("\n");
    return later.some((text) => (lineIn(text)?.synced ?? 0) > this.read);
  }

  private damage(): SynodError {
    return new SynodError("cannotRead", `line ${this.lines + 1} of ${this.path} is damaged, or not from a journal`, {
      hint: "If a node uses this journal, start it in an empty folder without isFirstStart, so that it rejoins as if it had lost its disk.",
    });
  }

  /** Extends the unread part of the chunk, at least doubling the buffer. Returns whether any bytes were read. */
  private readMore(): boolean {
    if (this.file < 0) return false;
    const rest = this.chunk.subarray(this.at);
    const chunk = Buffer.alloc(Math.max(CHUNK, 2 * rest.length));
    rest.copy(chunk);
    const found = readSync(this.file, chunk, rest.length, chunk.length - rest.length, this.read + rest.length);
    this.chunk = chunk.subarray(0, rest.length + found);
    this.at = 0;
    return found > 0;
  }

  close(): void {
    if (this.file >= 0) closeSync(this.file);
    this.file = -1;
  }
}

function syncFolder(path: string): void {
  const folder = openSync(path, "r");
  fsyncSync(folder);
  closeSync(folder);
}

/** Writes a snapshot to a file of its own, which is replaced only once the new one is complete. */
export async function saveSnapshot(path: string, snapshot: JournalLine): Promise<void> {
  const draft = `${path}.${randomUUID()}`;
  try {
    const { chunks } = await encode(snapshot);
    if (!isReadable(chunks)) throw new Error("the state and the messages in flight are too large");
    closeSync((await writeFile(draft, chunks)).file);
    renameSync(draft, path);
    syncFolder(dirname(path));
  } catch (failure) {
    rmSync(draft, { force: true });
    throw new SynodError("cannotWrite", `cannot write ${path}: ${summariseError(failure)}`);
  }
}

/** A line is read back as one string. */
const isReadable = (chunks: readonly Buffer[]): boolean =>
  chunks.reduce((sum, { length }) => sum + length, 0) <= buffers.MAX_STRING_LENGTH;

/** Serializes a line, handling other events between the slices. `took` is the time spent on it in milliseconds. */
async function encode(snapshot: JournalLine, isUrgent = () => false) {
  const chunks: Buffer[] = [];
  let sum = 0;
  let took = 0;
  let since = performance.now();
  for (const slice of slicesOf(snapshot)) {
    const chunk = Buffer.from(slice);
    sum = crc32(chunk, sum);
    // As in `textOf`, the checksum takes the place of the opening brace.
    chunks.push(chunks.length === 0 ? chunk.subarray(1) : chunk);
    took += performance.now() - since;
    if (!isUrgent()) await setImmediate();
    since = performance.now();
  }
  return { chunks: [Buffer.from(`{"sum":${sum},`), ...chunks, Buffer.from("\n")], took };
}

/** Writes and syncs a new file, and leaves it open. */
async function writeFile(path: string, chunks: readonly Buffer[], isUrgent = () => false) {
  const file = openSync(path, "w", PRIVATE);
  let size = 0;
  try {
    for (const chunk of chunks) {
      write(file, chunk, size);
      size += chunk.length;
      if (!isUrgent()) await setImmediate();
    }
    if (isUrgent()) fsyncSync(file);
    else await new Promise<void>((resolve, reject) => fsync(file, (error) => (error ? reject(error) : resolve())));
  } catch (failure) {
    closeSync(file);
    throw failure;
  }
  return { file, size };
}

const markAt = (synced: number) => `${textOf({ synced })}\n`;

/** Writes all bytes, since a single `writeSync` may be partial. Throws if a write fails. */
function write(file: number, bytes: Buffer, at: number): void {
  let done = 0;
  while (done < bytes.length) done += writeSync(file, bytes, done, bytes.length - done, at + done);
}

/** Serializes an object as a journal line. The first field is a checksum of the other fields. */
export function textOf(line: object): string {
  const text = toJson(line);
  return `{"sum":${crc32(text)},${text.slice(1)}`;
}

/** Parses a journal line. Returns undefined if the checksum does not match. */
export function lineIn(text: string): JournalLine | undefined {
  const [start = "", sum] = /^\{"sum":(\d+),/.exec(text) ?? [];
  const rest = `{${text.slice(start.length)}`;
  return start !== "" && crc32(rest) === Number(sum) ? (fromJson(rest) as JournalLine) : undefined;
}
