/**
 * Builds a server from the core protocol and its extensions. Both the model and `serve` get their servers here, so the
 * checker runs the same extensions in the same order as a real server does.
 */
import { type Address, extendNode, type NodeDefinition } from "synod";
import { catchingUp } from "../../paxos/catching-up.ts";
import { type Message, NOOP } from "../../paxos/messages.ts";
import type { Bug } from "../bugs.ts";
import { acknowledgementRules, withAcknowledgements } from "../served/acknowledgements.ts";
import { withForwarding } from "../served/forwarding.ts";
import { type Following, stableLeadership } from "../served/leadership.ts";
import { leaving } from "../served/leaving.ts";
import { refusals } from "../served/refusals.ts";
import { rejoining } from "../served/rejoining.ts";
import { type Program, type Server, server, soundRules, type Voted } from "../server.ts";
import { changingMembers, type Joining, memberRules, serverWithMembers } from "./members.ts";
import { type Recovering, recovery, recoveryRules, votesApart } from "./recovery.ts";
import { isAcknowledgedInSession, nextForSessions, sessionRules, sessions } from "./sessions.ts";
import { type Snapshotting, snapshotRules, snapshots } from "./snapshots.ts";

/** The extensions, from the innermost to the outermost. */
export const ALL_FEATURES = [
  "acknowledgements",
  "votes apart",
  "sessions",
  "refusals",
  "catching-up",
  "recovery",
  "snapshots",
  "members", // requires catching-up and snapshots
  "leaving", // requires members
  "rejoining", // requires recovery and snapshots
  "leadership", // requires recovery and members
  "forwarding", // requires leadership
] as const;

export type Feature = (typeof ALL_FEATURES)[number];

export interface Sizes {
  readonly servers: number;
  /** The maximum number of slots in flight. */
  readonly window: number;
  /** The maximum total length of the commands in flight. There is no limit by default. */
  readonly maxLength?: number | undefined;
  /** The size of a client's request window. */
  readonly outstanding: number;
  /** The maximum number of client sessions. */
  readonly sessions: number;
  /** The number of slots between snapshots. */
  readonly every: number;
  /** The number of slots from a membership change to the first slot of the new members. */
  readonly alpha: number;
  /** The initial members. */
  readonly first: readonly Address[];
}

/** The replicated state machine, and what the extensions need to know about its commands. */
export interface Application {
  readonly program: Program;
  readonly isKnown: (command: string) => boolean;
  /** Returns the new members that a command and its reply specify, if any. */
  readonly membersIn: (command: string, reply: string) => readonly Address[] | undefined;
}

export const addressesOf = (servers: number): readonly Address[] =>
  Array.from({ length: servers }, (_, index): Address => `server ${index}`);

/** Derives the remaining sizes of a real server. */
export function servedSizes(sizes: Omit<Sizes, "alpha" | "first">): Sizes {
  const { servers, window, every } = sizes;
  // An even number of members would tolerate no more failures than one member fewer.
  const first = addressesOf(servers - 1 + (servers % 2));
  return { ...sizes, alpha: 2 * window + every, first };
}

/** The part of a server that every combination of features has. */
export type ServerNode = NodeDefinition<Server, Message, Voted>;
type ServerWith<Fields> = NodeDefinition<Server & Fields, Message, Voted>;

/** Returns a server with the given features. `broken` overrides rules, for seeding a bug. */
export function assemble(
  sizes: Sizes,
  features: readonly Feature[],
  application: Application,
  broken: Bug["breaks"] = {},
): ServerNode {
  const has = (feature: Feature) => features.includes(feature);
  const rules = { ...rulesFor(sizes, features, application), ...broken };
  const options = { ...sizes, program: application.program, rules };
  // Refusals are inside catching-up, so that a leader with a full window still resends its proposals.
  const layers: Readonly<Record<Feature, (node: never) => object>> = {
    acknowledgements: (node) => withAcknowledgements(node, options),
    "votes apart": (node: ServerNode) => ({ ...node, ...votesApart }),
    sessions: (node: ServerNode) => extendNode(node, sessions(sizes, rules)),
    refusals: (node: ServerNode) => extendNode(node, refusals(sizes, application.isKnown)),
    "catching-up": (node: ServerNode) => extendNode(node, catchingUp),
    recovery: (node: ServerNode) => extendNode(node, recovery(addressesOf(sizes.servers), rules)),
    snapshots: (node: ServerNode) => extendNode(node, snapshots(sizes.every, rules, node.on)),
    members: (node: ServerWith<Snapshotting>) => extendNode(node, changingMembers(options)),
    leaving: (node: ServerNode) => extendNode(node, leaving),
    rejoining: (node: ServerWith<Snapshotting & Recovering>) => extendNode(node, rejoining(rules)),
    leadership: (node: ServerWith<Snapshotting & Recovering & Joining>) => extendNode(node, stableLeadership(options)),
    forwarding: (node: ServerWith<Following>) => withForwarding(node, sizes.sessions),
  };
  const core = has("members") ? serverWithMembers(options, sizes.first, application.membersIn) : server(options);
  // The fields and messages of the result depend on the features, which are known only at run time.
  return ALL_FEATURES.filter(has).reduce((node, feature) => layers[feature](node as never) as ServerNode, core);
}

function rulesFor({ outstanding }: Sizes, features: readonly Feature[], { isKnown }: Application) {
  const hasSessions = features.includes("sessions");
  return {
    ...memberRules,
    ...soundRules,
    ...recoveryRules,
    ...snapshotRules,
    ...sessionRules,
    ...(hasSessions && { isAcknowledged: isAcknowledgedInSession }),
    ...(features.includes("members") && { isQuorum: memberRules.isQuorum }),
    ...(features.includes("acknowledgements") && acknowledgementRules),
    canExecute(self: Server): boolean {
      if (!soundRules.canExecute(self)) return false;
      const next = self.chosen.get(self.executed) ?? NOOP;
      // A server running older code stalls at an unknown command until it receives a snapshot or is upgraded.
      if (next !== NOOP && !isKnown(next.command)) return false;
      return !hasSessions || nextForSessions(self, outstanding) === undefined;
    },
  };
}
