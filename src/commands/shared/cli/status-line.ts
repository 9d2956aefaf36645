/**
 * Shows progress on stderr. On a terminal a single line is redrawn in place; otherwise a new line is printed every ten
 * seconds.
 */

import { count, megabytes, rough, seconds } from "../../../base/numbers.ts";
import type { Covered } from "../../../job/progress.ts";
import { growthTexts } from "../../../report/account.ts";
import { fitted } from "../../../report/parts/layout.ts";
import type { Terminal } from "./terminal.ts";

const REDRAW_SECONDS = 0.1;
const HEARTBEAT_SECONDS = 10;
const ERASE = "\r\u001b[2K";

/** The progress of a search or simulation. */

export class StatusLine {
  private readonly terminal: Terminal;
  private readonly quiet: boolean;
  /** Whether a person is watching. */
  readonly isLive: boolean;
  private due = 0;
  private elapsed = Number.POSITIVE_INFINITY;
  private isDrawn = false;

  constructor(terminal: Terminal, quiet: boolean) {
    const { stderr, env } = terminal;
    const inCi = env.CI !== undefined && env.CI !== "" && env.CI !== "false";
    this.terminal = terminal;
    this.quiet = quiet;
    this.isLive = stderr.isTTY === true && env.TERM !== "dumb" && !inCi;
  }

  /** Shows the progress of the task `name`, which started `elapsed` seconds ago. */
  show(name: string, figures: string, elapsed: number): void {
    const { stderr } = this.terminal;
    const interval = this.isLive ? REDRAW_SECONDS : HEARTBEAT_SECONDS;
    // The elapsed time resets when the next configuration starts.
    if (elapsed < this.elapsed) this.due = interval;
    this.elapsed = elapsed;
    if (this.quiet || elapsed < this.due) return;
    this.due = elapsed + interval;
    if (!this.isLive) stderr.write(`${name}  ${figures}\n`);
    else {
      // Read the width each time in case the terminal was resized, and leave room for it to echo `^C`.
      const columns = (stderr.columns || 80) - 3;
      const label = fitted(name, Math.max(8, columns - figures.length - 2));
      stderr.write(ERASE + `${label}  ${figures}`.slice(0, columns));
    }
    this.isDrawn = this.isLive;
  }

  /**
   * Shows the progress of one configuration. If part of the state keeps growing, that is reported on a permanent line.
   */
  cover(name: string, covered: Covered, elapsed: number): void {
    if ("growth" in covered && covered.growth !== undefined)
      this.keep(`${name}  ${growthTexts(covered.growth)[0]} in ${seconds(elapsed)}`);
    const level = "level" in covered ? `level ${covered.level}  ` : "";
    this.show(name, level + figuresOf(covered, elapsed), elapsed);
  }

  /** Writes a permanent line, which later updates do not overwrite. */
  keep(line: string): void {
    if (this.quiet) return;
    this.clear();
    this.terminal.stderr.write(`${line}\n`);
  }

  clear(): void {
    if (this.isDrawn) this.terminal.stderr.write(ERASE);
    this.isDrawn = false;
  }
}

function figuresOf(covered: Covered, elapsed: number): string {
  const usage = `${megabytes(process.memoryUsage.rss())}  ${seconds(elapsed)}`;
  if ("runs" in covered) {
    const { runs, of, steps, states } = covered;
    const goal = of === undefined ? "" : ` of ${rough(of)}`;
    // States are counted only when a round ends.
    const counted = states === 0 ? "" : `  ${rough(states)} states`;
    return `${rough(runs)}${goal} runs  ${rough(steps / elapsed)} steps/s${counted}  ${usage}`;
  }
  const { distinct, zones, frontier, depth, guided } = covered;
  const states = `${count(distinct)} states${zones === undefined ? "" : `  ${rough(zones)} zones`}`;
  if (guided?.isAlone) return `${rough(guided.runs)} random runs  ${rough(guided.steps)} steps  ${usage}`;
  if (guided?.hasFound) return `violated; ${states} searched for a shorter trace  ${usage}`;
  if (Number.isNaN(covered.generated)) return `${states}  decision diagrams  ${usage}`;
  // The zones take the place of the rate, so that the line still fits.
  const rate = zones === undefined ? `  ${rough(distinct / elapsed)}/s` : "";
  return `${states}${rate}  ${rough(frontier)} queued  depth ${depth}  ${usage}`;
}
