/** Runs a node's timers on the real clock, with randomized exponential backoff. */
import { clearTimeout, setTimeout } from "node:timers";

/** The timeout settings for a timer. Models do not specify durations. */
export interface Patience {
  /**
   * The delay in milliseconds, multiplied by a random factor between 1 and 2. It doubles every time the timer fires, up
   * to `atMost`, and is reset when the timer is stopped.
   */
  readonly after: number;
  readonly atMost?: number;
  /** The message types that start the timer. By default it starts whenever its step is enabled. */
  readonly from?: readonly string[];
  /** The message types that stop the timer. By default any message that has an effect stops it. */
  readonly until?: readonly string[];
}

const DEFAULT_TIMEOUT: Patience = { after: 200, atMost: 5000 };
/** Half of Node's maximum timer delay in milliseconds, because the random factor may double it. */
const LONGEST_DELAY = 2 ** 30;

interface Timer {
  readonly name: string;
  readonly patience: Patience;
  running: NodeJS.Timeout | undefined;
  expirations: number;
  /** Whether a message has started the timer since the last update. */
  isDue: boolean;
}

export class Timers {
  private readonly all: readonly Timer[];
  private readonly fire: (name: string) => void;

  constructor(names: readonly string[], settings: Readonly<Record<string, Patience>>, fire: (name: string) => void) {
    const idle = { running: undefined, expirations: 0, isDue: false };
    this.all = names.map((name) => ({ name, patience: settings[name] ?? DEFAULT_TIMEOUT, ...idle }));
    this.fire = fire;
  }

  /** Takes note of a delivered message. Those that a node sends to itself do not stop its timers. */
  notice(type: string, isOwn: boolean, hasActed: boolean): void {
    for (const timer of this.all) {
      const { from, until } = timer.patience;
      if (!isOwn && (until?.includes(type) ?? hasActed)) stop(timer);
      if (from?.includes(type)) timer.isDue = true;
    }
  }

  /** Starts the timers that are due and stops those that are disabled. */
  update(isEnabled: (name: string) => boolean): void {
    for (const timer of this.all) {
      if (!isEnabled(timer.name)) stop(timer);
      else if (timer.patience.from === undefined || timer.isDue) this.start(timer);
      timer.isDue = false;
    }
  }

  stopAll(): void {
    for (const timer of this.all) stop(timer);
  }

  private start(timer: Timer): void {
    if (timer.running !== undefined) return;
    const { after, atMost = LONGEST_DELAY } = timer.patience;
    const delay = Math.min(after * 2 ** Math.min(timer.expirations, 30), atMost) * (1 + Math.random());
    timer.running = setTimeout(() => {
      timer.running = undefined;
      timer.expirations++;
      this.fire(timer.name);
    }, delay);
  }
}

function stop(timer: Timer): void {
  clearTimeout(timer.running);
  timer.running = undefined;
  timer.expirations = 0;
  timer.isDue = false;
}
