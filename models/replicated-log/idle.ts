/** The timers, handlers and faults that cannot run with some parameters. Any other one that never runs is reported. */
import { has, losesVotes, type Options } from "./parameters.ts";

export function idleIn(options: Options): readonly string[] {
  const { servers, clients, requests, timeouts, impatient, late, restarts } = options;
  const hasMembers = has(options, "members");
  const hasSnapshots = has(options, "snapshots");
  const hasAllTimers = timeouts > 0 && impatient === "all";
  const hasLearnerTimers = hasAllTimers || (timeouts > 0 && impatient === "learners");
  // A follower asks for a slot only if it can learn a later one first, and its timer can then fire.
  const hasSeveralSlots = clients * requests > 1 || has(options, "sessions");
  const asks = servers > 1 && hasSeveralSlots && late === "nothing" && hasLearnerTimers;
  const refersToOldSlots = timeouts > 0 || losesVotes(options) || (servers > 1 && late === "nothing");
  const idle = {
    "server: timeout": timeouts === 0 || impatient === "learners",
    "client: resend": !hasAllTimers,
    // All fields of a client are durable.
    "client: restart": restarts > 0 && options.extension !== "served",
    "server: ask": has(options, "catching-up") && !asks && !(hasMembers && timeouts > 0 && hasSeveralSlots),
    "server: missing": has(options, "catching-up") && !asks && !(hasMembers && timeouts > 0),
    "server: snapshot": hasSnapshots && !refersToOldSlots,
    // A membership change includes a snapshot.
    "server: take a snapshot": hasMembers && !hasSeveralSlots,
    "server: recover": (hasSnapshots || has(options, "recovery")) && !losesVotes(options),
    "server: recover (timer)": has(options, "recovery") && !(losesVotes(options) && timeouts > 0),
    "server: known": has(options, "recovery") && !losesVotes(options),
    "server: join": hasMembers && timeouts < 2,
    "server: tell": hasMembers && !hasLearnerTimers,
    "server: leave": has(options, "leaving") && (servers === 1 || !hasLearnerTimers),
    // The new members must learn of the change before they can close a session.
    "client: closed": options.extension === "served" && servers > 1 && late !== "nothing" && !options.unknownCommand,
    // A client ignores the refusal of a busy leader.
    "client: refused": has(options, "refusals") && !options.unknownCommand,
  };
  return Object.entries(idle).flatMap(([name, isIdle]) => (isIdle ? [name] : []));
}
