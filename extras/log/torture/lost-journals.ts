/**
 * Keeps the journals that servers lose with their disks, so that they can be validated too. Trace validation takes one
 * journal per server, so each loss gets a directory with the lost journal and the other journals up to that time.
 */
import { copyFileSync, mkdirSync, truncateSync } from "node:fs";
import { dirname, join } from "node:path";
import { type JournalLine, JournalReader } from "../host/journal.ts";
import { JOURNAL } from "./disk.ts";

const journalOf = (folder: string, self: number) => join(folder, `${self}`, JOURNAL);

export const journalsIn = (folder: string, servers: number): string[] =>
  Array.from({ length: servers }, (_, self) => journalOf(folder, self));

/** Returns the directory for a loss. Losses are counted from 0, and their directories from 1. */
export const lossFolder = (folder: string, loss: number): string => join(folder, `loss-${loss + 1}`);

function copy(from: string, to: string): void {
  mkdirSync(dirname(to), { recursive: true });
  copyFileSync(from, to);
}

/** Saves the journal of a stopped server that is about to lose it. */
export function keepJournal(folder: string, loss: number, self: number): void {
  copy(journalOf(folder, self), journalOf(lossFolder(folder, loss), self));
}

/**
 * Completes the directory of a loss, once all servers have stopped. `losers` lists the server of every loss in order.
 * Returns the number of lines in the lost journal, which is never shortened.
 */
export function journalsAtLoss(folder: string, servers: number, losers: readonly number[], loss: number): number {
  const prefixes = Array.from({ length: servers }, (_, self) => {
    const next = losers.indexOf(self, loss);
    return new Prefix(journalOf(next < 0 ? folder : lossFolder(folder, next), self));
  });
  // Find the latest consistent cut: no journal may include a message that depends on the replacement.
  while (prefixes.filter((each) => each.extend(prefixes)).length > 0);
  for (const [self, { reader, path, bytes }] of prefixes.entries()) {
    reader.close();
    if (self === losers[loss]) continue;
    const shortened = journalOf(lossFolder(folder, loss), self);
    copy(path, shortened);
    truncateSync(shortened, bytes);
  }
  return prefixes[losers[loss] as number]?.lines ?? 0;
}

/** The first lines of a journal. */
class Prefix {
  readonly address: string | undefined;
  readonly path: string;
  readonly reader: JournalReader;
  bytes = 0;
  lines = 0;
  /** The number of the last step included. */
  private step = 0;
  private next: JournalLine | undefined;

  constructor(path: string) {
    this.path = path;
    this.reader = new JournalReader(path);
    this.next = this.reader.next();
    this.address = (this.next?.event ?? this.next)?.node;
  }

  /** Includes lines until one receives a message whose sending is not included. Returns whether it included any. */
  extend(all: readonly Prefix[]): boolean {
    const before = this.lines;
    while (this.next !== undefined) {
      const { n, event, sentIn = 0 } = this.next;
      const sender = event?.kind === "deliver" ? all.find(({ address }) => address === event.from) : undefined;
      if (sender !== undefined && sender !== this && sender.step < sentIn) break;
      this.step = n;
      this.bytes = this.reader.read;
      this.lines++;
      this.next = this.reader.next();
    }
    return this.lines > before;
  }
}
