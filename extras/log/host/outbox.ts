/**
 * Holds the lines and messages of a node's steps, and releases them in the order that makes the node safe. A line is
 * always written before the messages of its step are sent, and by default it is synced first too.
 */
import { clearTimeout, setTimeout } from "node:timers";
import type { Letter } from "./caller.ts";
import type { Compactor } from "./compaction.ts";
import { flush } from "./connection.ts";
import type { FailStop } from "./fail-stop.ts";
import { type HostedEvent, type HostedNode, isBeginning, type Posted } from "./hosted-node.ts";
import { type Journal, type JournalLine, lineIn } from "./journal.ts";
import { fromJson } from "./json.ts";
import type { HostOptions } from "./options.ts";
import type { ProgressFile } from "./progress.ts";
import type { Wire } from "./wire.ts";

/** How long a message marked `later` may be held, in milliseconds. */
const MAX_DEFERRAL = 10;
/** Lines are written as soon as they have this many characters, so that no batch exceeds the journal's limit. */
const MAX_BATCH = 1 << 20;

interface Parts {
  readonly options: HostOptions;
  readonly node: HostedNode;
  readonly journal: Journal;
  readonly progress: ProgressFile;
  readonly compactor: Compactor;
  readonly wire: Wire;
  readonly failStop: FailStop;
  /** Receives the messages that the node sends to itself. */
  readonly receive: (letter: Letter) => void;
}

export class Outbox {
  private readonly parts: Parts;
  /** Unwritten lines, and messages waiting for a sync. Both are serialized early because the state may change. */
  private readonly lines: string[] = [];
  private readonly letters: Posted[] = [];
  private batchLength = 0;
  /** Messages that do not wait for a sync. Deferred messages are sent along with the next batch. */
  private readonly immediate: Posted[] = [];
  private readonly deferred: Posted[] = [];
  /** The timer that sends deferred messages if no other messages come along. */
  private later: NodeJS.Timeout | undefined;
  private isSyncing = false;

  constructor(parts: Parts) {
    this.parts = parts;
  }

  addStep(event: HostedEvent, line: string, letters: readonly Posted[]): void {
    this.lines.push(line);
    this.batchLength += line.length;
    for (const letter of letters) {
      const leaves = isBeginning(event) ? undefined : this.parts.options.leaves?.[letter.type];
      (leaves === undefined ? this.letters : leaves === "later" ? this.deferred : this.immediate).push(letter);
    }
  }

  addSnapshot(line: string): void {
    this.lines.push(line);
  }

  unwrittenLines(): JournalLine[] {
    return this.lines.map(lineIn) as JournalLine[];
  }

  writeIfFull(): void {
    if (this.batchLength > MAX_BATCH) this.write();
  }

  /**
   * Writes all pending lines, and syncs them if any messages are waiting. If none are, no other node depends on these
   * lines and it is safe to lose them in a power failure.
   */
  write(isUrgent = false): void {
    const { node, journal, progress, compactor, failStop } = this.parts;
    if (!journal.isOpen || !this.append()) return;
    if (isUrgent || this.immediate.length > 0) this.sendFree();
    else if (this.deferred.length > 0) this.later ??= setTimeout(() => this.sendFree(), MAX_DEFERRAL);
    compactor.compactIfDue();
    if (this.isSyncing || !(isUrgent || this.letters.length > 0)) return;
    this.isSyncing = true;
    const letters = this.letters.splice(0);
    const { count } = node;
    journal.sync((failure) => {
      if (failure) failStop.fail(failure);
      // A later write may have failed in the meantime, leaving only some of its lines on disk.
      if (!failStop.attempt(() => progress.record(count))) return;
      this.isSyncing = false;
      for (const letter of letters) this.send(letter);
      this.sendFree();
      this.write();
    });
  }

  /** Resolves once all lines have been synced, or the node has failed. */
  async syncAll(): Promise<void> {
    const { failStop } = this.parts;
    const idle = async () => {
      while (this.isSyncing && !failStop.hasFailed) await new Promise((resolve) => setTimeout(resolve, 1));
    };
    await idle();
    this.write(true);
    await idle();
  }

  stopTimer(): void {
    clearTimeout(this.later);
  }

  private append(): boolean {
    const { journal, failStop } = this.parts;
    this.batchLength = 0;
    return failStop.attempt(() => journal.append(this.lines.splice(0)));
  }

  private sendFree(): void {
    // Write before sending, so that only a power failure can lose the event behind a message that was sent.
    if (!this.append()) return;
    clearTimeout(this.later);
    this.later = undefined;
    // A node whose disk hangs must fall silent, so that the others stop relying on it.
    if (this.parts.journal.isStalled) return;
    for (const letter of [...this.immediate.splice(0), ...this.deferred.splice(0)]) this.send(letter);
    // Flush now, because a sync may follow and block the process.
    flush();
  }

  private send({ to, type, text, large }: Posted): void {
    const { options, wire, receive } = this.parts;
    if (large !== undefined) {
      const offer = { type, summary: options.large?.[type]?.summaryOf(large.message as never) };
      wire.sendLarge(large, offer);
    }
    // Deliver ahead of other events, so that the effects are written while messages to other nodes are in flight.
    else if (to === options.self) process.nextTick(() => receive(fromJson(text) as Letter));
    else wire.sendText(to, text);
  }
}
