/**
 * Shows progress on stderr. On a terminal, a single line is redrawn in place. Above it there can be temporary text:
 * either pinned text, such as the preview of a trace, or else notes, such as the configurations that have ended. In a
 * log, a new line is printed now and then.
 */

import { stripVTControlCharacters } from "node:util";
import { formatCompact, formatCount, formatMegabytes, formatSeconds, sum } from "../../../base/numbers.ts";
import type { TaskProgress } from "../../../job/progress.ts";
import { measureWidth, truncateToWidth } from "../../../report/parts/layout.ts";
import { describeGrowth } from "../../../report/result-summary.ts";
import { isLive, type Terminal } from "./terminal.ts";

const REDRAW_SECONDS = 0.1;
const HEARTBEAT_SECONDS = 10;
const ERASE_LINE = "\r\u001b[2K";
/** Erases the line above the cursor. If a whole screen were erased at once, tmux would keep a copy in its history. */
const ERASE_ABOVE = "\u001b[A\u001b[2K";

/** The height of a terminal that does not report its size. */
const DEFAULT_ROWS = 24;

export class StatusLine {
  private readonly terminal: Terminal;
  private readonly quiet: boolean;
  /** Whether a person is watching. */
  readonly isLive: boolean;
  /** The times of the next update and of the latest call of `show`, in seconds since the current task started. */
  private nextUpdateAt = 0;
  private elapsed = Number.POSITIVE_INFINITY;
  /** Whether the status line itself is on the screen. */
  private isDrawn = false;
  private pinned: readonly string[] = [];
  /** What a terminal shows above the line while nothing is pinned. */
  private notes: string[] = [];
  /** The pinned lines or notes that are on the screen. */
  private drawn: readonly string[] = [];

  constructor(terminal: Terminal, quiet: boolean) {
    this.terminal = terminal;
    this.quiet = quiet;
    this.isLive = isLive(terminal);
  }

  /** Shows the progress of the task `name`, which started `elapsed` seconds ago. */
  show(name: string, figures: string, elapsed: number): void {
    const { stderr } = this.terminal;
    const interval = this.isLive ? REDRAW_SECONDS : HEARTBEAT_SECONDS;
    // The elapsed time resets when the next configuration starts.
    if (elapsed < this.elapsed) this.nextUpdateAt = interval;
    this.elapsed = elapsed;
    if (this.quiet || elapsed < this.nextUpdateAt) return;
    this.nextUpdateAt = elapsed + interval;
    if (!this.isLive) stderr.write(`${name}  ${figures}\n`);
    else {
      this.drawPinned();
      // Read the width each time in case the terminal was resized, and leave room for it to echo `^C`.
      const columns = (stderr.columns || 80) - 3;
      const label = truncateToWidth(name, Math.max(8, columns - figures.length - 2));
      stderr.write(ERASE_LINE + `${label}  ${figures}`.slice(0, columns));
    }
    this.isDrawn = this.isLive;
  }

  /**
   * Shows the progress of one configuration. If part of the state keeps growing, that is reported on a permanent line.
   */
  showProgress(name: string, progress: TaskProgress, elapsed: number): void {
    if ("growth" in progress && progress.growth !== undefined)
      this.printLine(`${name}  ${describeGrowth(progress.growth)[0]} in ${formatSeconds(elapsed)}`);
    this.show(name, formatFigures(progress, elapsed), elapsed);
  }

  /** Writes a permanent line, which later updates do not overwrite. */
  printLine(line: string): void {
    if (this.quiet) return;
    this.clear();
    this.terminal.stderr.write(`${line}\n`);
  }

  /** Writes a line that a report will repeat. A log keeps it, whereas a terminal shows it until `dropNotes`. */
  addNote(line: string): void {
    if (!this.isLive) this.printLine(line);
    else {
      this.notes.push(line);
      // Erase the old notes, so that the next update draws them all again.
      if (this.pinned.length === 0) this.clear();
    }
  }

  dropNotes(): void {
    this.notes = [];
    if (this.pinned.length === 0) this.clear();
  }

  /** Erases the status line and the text above it from the screen. The next update draws both again. */
  clear(): void {
    if (this.isDrawn) this.terminal.stderr.write(ERASE_LINE);
    this.isDrawn = false;
    if (this.drawn.length > 0)
      this.terminal.stderr.write(ERASE_LINE + ERASE_ABOVE.repeat(this.measureHeight(this.drawn)));
    this.drawn = [];
  }

  /** Replaces the pinned text of a terminal. After `clear`, it returns with the next update. */
  pin(text: string | undefined): void {
    this.clear();
    this.pinned = this.isLive && !this.quiet ? (text?.split("\n") ?? []) : [];
    if (this.pinned.length > 0) this.drawPinned();
  }

  /**
   * Draws the pinned text or the notes. Lines that have scrolled off the screen cannot be erased, so a tall text keeps
   * only its first line and its end.
   */
  private drawPinned(): void {
    const { stderr } = this.terminal;
    const text = this.pinned.length > 0 ? this.pinned : this.notes;
    if (this.drawn.length > 0 || text.length === 0) return;
    const rows = stderr.rows || DEFAULT_ROWS;
    const lines = text.toSpliced(1, Math.max(0, text.length - rows));
    // Long lines wrap, so keep replacing the two lines after the first with an ellipsis until the text fits.
    while (this.measureHeight(lines) >= rows && lines.length > 2) lines.splice(1, 2, "   …");
    stderr.write(`${lines.join("\n")}\n`);
    this.drawn = lines;
  }

  private measureHeight(lines: readonly string[]): number {
    const columns = this.terminal.stderr.columns || 80;
    return sum(lines.map((line) => Math.max(1, Math.ceil(measureWidth(stripVTControlCharacters(line)) / columns))));
  }
}

/**
 * Formats the counters of random runs or of a search. Zones are the sets of clock values in a model with time, and
 * `guided` describes the random runs that accompany a search.
 */
function formatFigures(progress: TaskProgress, elapsed: number): string {
  const usage = `${formatMegabytes(process.memoryUsage.rss())}  ${formatSeconds(elapsed)}`;
  if ("runs" in progress) {
    const { runs, of, steps, states } = progress;
    // How many runs there will be is not known in advance, since the simulator adds its own.
    const share = of === undefined ? "" : `${Math.floor((100 * runs) / of)}%  `;
    // States are counted only when a round ends.
    const counted = states === 0 ? "" : `  ${formatCompact(states)} states`;
    return `${share}${formatCompact(steps)} random steps  ${formatCompact(steps / elapsed)}/s${counted}  ${usage}`;
  }
  const { distinct, zones, frontier, depth, guided } = progress;
  const states = `${formatCount(distinct)} states${zones === undefined ? "" : `  ${formatCompact(zones)} zones`}`;
  if (guided?.hasFound) return `violated; ${states} searched for a shorter trace  ${usage}`;
  // Decision diagrams handle sets of states, and so do not count the successors that they generate.
  if (Number.isNaN(progress.generated)) return `${states}  decision diagrams  ${usage}`;
  // The zones take the place of the rate, so that the line still fits.
  const rate = zones === undefined ? `  ${formatCompact(distinct / elapsed)}/s` : "";
  return `${states}${rate}  ${formatCompact(frontier)} queued  depth ${depth}  ${usage}`;
}
