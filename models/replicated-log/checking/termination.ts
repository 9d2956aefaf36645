/**
 * Termination: once timeouts stop, every request is answered. Unlike the properties in liveness.ts, which follow one
 * schedule from each state, it covers every order in which the messages can be delivered.
 */
import { alwaysEventually } from "synod";
import type { Properties } from "../guarantees.ts";
import { isLatest } from "./liveness.ts";
import { checksTermination, type Options } from "./parameters.ts";
import type { LogView } from "./view.ts";

/** The state does not record crashes, so only a search without them shows that a leader never just resigns. */
const latestLeaderIsGone = (view: LogView): boolean => !isLatest("leading", view) && !isLatest("preparing", view);

export function terminationIn(options: Options): Properties {
  if (!checksTermination(options)) return [];
  return [
    // With `eventually`, a crash would exempt the rest of the run, even if another server then took over.
    alwaysEventually<LogView>("termination", ({ allAnswered }) => allAnswered, {
      about: "Every request is answered if all messages arrive, timeouts stop, and the last leader stays in office.",
      ...(options.restarts > 0 && { unless: latestLeaderIsGone }),
      // The servers' timers are not fair here (system.ts), so the bound exempts no run in which a leader is stuck.
      upTo: ["timeout budget"],
    }),
  ];
}
