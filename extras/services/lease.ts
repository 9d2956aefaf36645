/** A lock with a lease. If the holder takes too long, the lock is released without the holder noticing. */
import type { Draft } from "synod";
import { later } from "./outcome.ts";
import { defineProcess } from "./process.ts";

/** The state of a lock, as seen by properties. */
export interface LockState {
  readonly isHeld: boolean;
  /** The fencing token of the most recent holder. */
  readonly token: number;
}

/**
 * Defines a lock with a lease. Each holder gets a fencing token that is larger than all earlier ones. A protected
 * resource can remember the largest token it has seen and reject smaller ones, whose leases must have expired.
 */
export function defineLock() {
  type Self = Draft<LockState>;
  return defineProcess({
    name: "lock",
    initial: (): LockState => ({ isHeld: false, token: 0 }),
    on: {
      /** Waits until the lock is free, then acquires it and returns a fencing token. */
      acquire(self: Self) {
        if (self.isHeld) return later;
        self.isHeld = true;
        self.token += 1;
        return self.token;
      },
      /** Releases the lock. Returns whether the caller still held it. */
      release(self: Self, { token }: { token: number }): boolean {
        const isHolder = self.isHeld && self.token === token;
        if (isHolder) self.isHeld = false;
        return isHolder;
      },
    },
    optional: ["acquire", "release", "lease ends"],
    timers: {
      "lease ends": {
        enabled: ({ isHeld }: LockState) => isHeld,
        run(self: Self) {
          self.isHeld = false;
        },
      },
    },
  });
}
