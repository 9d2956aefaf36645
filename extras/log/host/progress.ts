/**
 * A journal that has lost its end looks like that of a node that crashed earlier. To tell them apart, a second file
 * records the number of the last synced step. It is written after each sync and is never synced itself: a stale or
 * missing record only detects less.
 */
import { closeSync, openSync, readFileSync, writeSync } from "node:fs";
import { join } from "node:path";
import { lineIn, PRIVATE, textOf } from "./journal.ts";

/** Every record has this length, so that it overwrites the previous one. */
const LENGTH = 64;

export class ProgressFile {
  private readonly path: string;
  private file = -1;

  constructor(folder: string) {
    this.path = join(folder, "progress");
  }

  /** Returns the number of a step that the journal must contain, or 0 if there is no valid record. */
  read(): number {
    try {
      return lineIn(readFileSync(this.path, "utf8").trim())?.n ?? 0;
    } catch {
      return 0;
    }
  }

  record(n: number): void {
    if (this.file < 0) this.file = openSync(this.path, "w", PRIVATE);
    writeSync(this.file, Buffer.from(`${textOf({ n }).padEnd(LENGTH - 1)}\n`), 0, LENGTH, 0);
  }

  close(): void {
    if (this.file >= 0) closeSync(this.file);
    this.file = -1;
  }
}
