/**
 * Single-server membership changes, which Figure 2 does not cover (see Ongaro's dissertation, 4.1 to 4.3). The
 * membership is stored in the log, and a membership entry takes effect as soon as it is appended, even before it is
 * committed. Majorities before and after a change intersect as long as only one change is in progress at a time.
 */
import type { Address, NodeDefinition, Spontaneous } from "synod";
import { type Log, termAt } from "./log.ts";
import type { Message } from "./messages.ts";
import { entriesAfter, type Server } from "./server.ts";

export interface MembershipRules {
  /** Whether a leader may begin a change. */
  readonly mayChange: (self: Server) => boolean;
}

/**
 * A leader may start a change only after committing an entry in its own term. Until then, a change started by an
 * earlier leader may still be unresolved, and two concurrent changes can produce disjoint majorities.
 */
export const soundMembership: MembershipRules = {
  // Otherwise two majorities could be disjoint (the seeded bug `changes-members-too-soon`).
  mayChange: ({ log, commitIndex, currentTerm }) => termAt(log, commitIndex) === currentTerm,
};

/** Returns the latest membership in a log, or all servers if the log has no membership entry. */
function membersIn(log: Log, all: readonly Address[]): readonly Address[] {
  // Otherwise removed servers would still count towards a majority.
  return log.findLast(({ members }) => members !== undefined)?.members ?? all;
}

export function isMajorityOf(all: readonly Address[]) {
  return (servers: ReadonlySet<Address>, log: Log): boolean => {
    const members = membersIn(log, all);
    return 2 * members.filter((member) => servers.has(member)).length > members.length;
  };
}

/** Extends a server so that, as the leader, it may remove one other server per term. */
export function withChangingMembers(
  one: NodeDefinition<Server, Message>,
  all: readonly Address[],
  { mayChange }: MembershipRules,
): NodeDefinition<Server, Message> {
  const removing = (server: Address): Spontaneous<Server, Message> => ({
    enabled: (self, index) =>
      self.role === "leader" &&
      // A leader could safely remove itself, because only members count towards a majority. It would then have to
      // step down (dissertation, 4.2.2), which the model leaves out.
      server !== all[index] &&
      membersIn(self.log, all).includes(server) &&
      // One change per term ensures that a leader never has two in progress.
      !self.log.some(({ term, members }) => term === self.currentTerm && members !== undefined) &&
      // See `soundMembership` for what happens without it.
      mayChange(self),
    run(self, { broadcast }) {
      const members = membersIn(self.log, all).filter((member) => member !== server);
      self.log = [...self.log, { term: self.currentTerm, command: `removal of ${server}`, members }];
      broadcast("server", entriesAfter(self, self.log.length - 1));
    },
  });
  return {
    ...one,
    actions: { ...one.actions, ...Object.fromEntries(all.map((each) => [`remove ${each}`, removing(each)])) },
  };
}
