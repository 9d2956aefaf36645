/** The timers, handlers and faults that cannot run with some parameters. Any other one that never runs is reported. */
import { has, isCutOff, losesVotes, type Options } from "./parameters.ts";

export function idleIn(options: Options): readonly string[] {
  const { servers, clients, requests, timeouts, impatient, late } = options;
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
    "server: ask": has(options, "catching-up") && !asks && !(hasMembers && timeouts > 0 && hasSeveralSlots),
    "server: missing": has(options, "catching-up") && !asks && !(hasMembers && timeouts > 0),
    "server: snapshot": hasSnapshots && (!refersToOldSlots || options.bug === "withholds-its-snapshot"),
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
    ...(options.extension === "served" && idleWhenServed(options)),
  };
  const hasRole = (name: string) => clients > 0 || !name.startsWith("client");
  return Object.entries(idle).flatMap(([name, isIdle]) => (isIdle && hasRole(name) ? [name] : []));
}

function idleWhenServed(options: Options): Record<string, boolean> {
  const { servers, clients, timeouts, impatient, unknownCommand } = options;
  const hasLeaderTimers = timeouts > 0 && impatient !== "learners";
  // Of two servers, the second becomes a member only if a command adds it.
  const hasOtherMembers = servers > 2 || (servers === 2 && clients > 0 && !unknownCommand);
  const hasElections = hasLeaderTimers && hasOtherMembers;
  const forwards = servers > 1 && clients > 0 && timeouts > 0 && impatient === "all";
  const ofSlots = ["request", "accept", "accepted", "learn", "missing", "snapshot", "take a snapshot", "ask", "join"];
  const ofNonMembers = ["tell", "leave"];
  const ofLearners = ["missing", "snapshot", "ask", "join"];
  const never = clients === 0 ? [...ofSlots, ...ofNonMembers] : isCutOff(options) ? ofLearners : [];
  return {
    "server: heartbeat (timer)": !hasLeaderTimers || servers === 1,
    "server: heartbeat": !hasLeaderTimers || servers === 1,
    "server: alive": !hasElections,
    "server: check quorum": !hasLeaderTimers || isCutOff(options),
    "server: hand over": !hasElections,
    "server: handover": !hasElections,
    "server: preVote": !hasElections,
    "server: preVoted": !hasElections,
    "server: forward": !forwards,
    "server: relay": !forwards,
    "server: remaining": !losesVotes(options),
    ...Object.fromEntries(never.map((name) => [`server: ${name}`, true])),
  };
}
