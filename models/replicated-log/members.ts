/**
 * Changing members: a command in the log says which servers count from then on. It ends the log of the old ones, and
 * the new ones go on from a snapshot, some slots later. The slots between are left out: the old members may have chosen
 * something there, before they knew of the change, and no server executes it. So the majorities of old and new members
 * need not meet.
 */
import { type Address, type Delivery, type Draft, type NodeDefinition, type NodeExtension, sameValue } from "synod";
import { ownerOf } from "../basic-paxos/epoch.ts";
import type { Missing } from "./catching-up.ts";
import type { Message, Slot } from "./messages.ts";
import {
  isWaiting,
  onAccepted,
  onLearn,
  onPromise,
  type Program,
  type Rules,
  type Server,
  type ServerOptions,
  server,
  takeOver,
  type Voted,
} from "./server.ts";
import { type Snapshotting, takeSnapshot } from "./snapshots.ts";

/** The state of the program, and who executes it. */
export interface Membered {
  readonly members: readonly Address[];
  /** Their first slot. */
  readonly since: Slot;
  readonly state: unknown;
}

const memberedIn = ({ state }: Pick<Server, "state">) => state as Membered;

export interface MemberOptions extends ServerOptions {
  readonly rules: Omit<Rules, "isQuorum"> & typeof memberRules;
  /** The number of slots from a change to the first slot of the new members. */
  readonly alpha: number;
}

/**
 * Returns a server with members, given the first ones and the new ones that a command with this reply names, if any.
 * Its quorums and its program depend on its state, so the plain handlers get them anew in each step.
 */
export function serverWithMembers(
  options: MemberOptions,
  first: readonly Address[],
  namedIn: (command: string, reply: string) => readonly Address[] | undefined,
): NodeDefinition<Server, Message, Voted> {
  const { program, rules, alpha } = options;
  const initial: Membered = { members: first, since: 0, state: program.initial };

  function apply(self: Server, command: string): ReturnType<Program["apply"]> {
    const { state, ...present } = memberedIn(self);
    const { state: after, reply } = program.apply(state, command);
    const members = namedIn(command, reply);
    // Otherwise a command that names the present members would let them begin anew.
    if (members === undefined || sameValue(members, present.members))
      return { state: after === state ? self.state : { ...present, state: after }, reply };
    // `executed` is beyond the slot of this command already.
    const since = rules.begin(self.executed - 1, alpha);
    // Otherwise a server would keep what was chosen in slots that it never executes.
    for (; self.executed < since; self.executed++) self.chosen.delete(self.executed);
    return { state: { members, since, state: after }, reply };
  }

  const counting = (self: Server): ServerOptions => ({
    ...options,
    rules: { ...rules, isQuorum: (some, servers) => rules.isQuorum(some, servers, memberedIn(self).members) },
  });
  const executing = (self: Server): ServerOptions => ({
    ...options,
    program: { initial, apply: (_, command) => apply(self, command) },
  });
  const plain = server({ ...options, program: { ...program, initial } });
  return {
    ...plain,
    on: {
      ...plain.on,
      promise: (self, message, context) => onPromise(self, message, context, counting(self)),
      accepted: (self, message, context) => onAccepted(self, message, context, counting(self)),
      learn: (self, message, context) => onLearn(self, message, context, executing(self)),
    },
  };
}

export interface Joining {
  /** A server that is so far ahead that this one cannot vote. */
  ahead: Address | null;
}

export const memberRules = {
  /**
   * New members begin behind all slots that may be open. Otherwise what the old ones choose there might be taken for a
   * choice of the new ones (`members-count-at-once`).
   */
  begin: (slot: Slot, alpha: number): Slot => slot + alpha,

  /** A majority of the present members, which `serverWithMembers` passes. */
  isQuorum: (some: ReadonlySet<Address>, _servers: number, members: readonly Address[] = []): boolean =>
    2 * members.filter((each) => some.has(each)).length > members.length,
  mayLead: (self: Server, index: number): boolean => memberedIn(self).members.includes(`server ${index}`),
  /**
   * New members vote only when they have on disk what the old ones have decided. Otherwise the old ones, once switched
   * off, might take that with them; and votes in later slots would reach leaders that do not know of the change.
   */
  hasCaughtUp: ({ snapshot }: Snapshotting, slot: Slot, alpha: number): boolean => slot < snapshot.executed + alpha,
};

/** The extension of a `serverWithMembers` that takes snapshots. */
export function changingMembers(
  options: MemberOptions,
): NodeExtension<Server & Snapshotting, Joining, Message | Missing | { readonly type: "snapshot" }, Voted> {
  const { servers, alpha, rules } = options;
  /** Goes around what may change the members. */
  function afterwards(
    self: Draft<Server & Snapshotting & Joining>,
    _: object,
    context: Delivery<Message | Missing | { readonly type: "snapshot" }, Voted>,
    plain: () => void,
  ): void {
    const { since } = memberedIn(self);
    plain();
    if (memberedIn(self).since === since) return;
    takeSnapshot(self);
    // Otherwise a leader would go on with the promises of the old members, or after it has been removed.
    self.leadership = null;
    const leader = ownerOf(self.promised, servers);
    const isNext = rules.mayLead(self, leader)
      ? context.index === leader
      : context.self === memberedIn(self).members[0];
    // Otherwise all would wait for a timer.
    if (isNext) takeOver(self, context as never, options);
  }
  return {
    initial: () => ({ ahead: null }),
    timers: {
      timeout: {
        // Otherwise servers would take over that are no members, or wait for nothing.
        enabled: (self, index) => rules.mayLead(self, index) && isWaiting(self),
        run: (_, __, plain) => plain(),
      },
      /** Otherwise a server might never hear of the change that makes it a member. */
      join: {
        enabled: ({ ahead }) => ahead !== null,
        run(self, { send }) {
          send(self.ahead as Address, { type: "missing", slot: self.executed });
          self.ahead = null;
        },
      },
      /**
       * A server that is no member says how far it is. Otherwise all would wait if only former members knew of a
       * change: the new ones would not know that they may lead.
       */
      tell: {
        enabled: (self, index) => !rules.mayLead(self, index),
        run: ({ executed }, { broadcast }) => broadcast("server", { type: "missing", slot: executed }),
      },
    },
    on: {
      learn: afterwards,
      snapshot: afterwards,
      accept(self, { slot }, { from }, plain) {
        // See `hasCaughtUp`.
        if (rules.hasCaughtUp(self, slot, alpha)) plain();
        else self.ahead = from;
      },
      missing(self, { slot }, { from }, plain) {
        plain();
        // The sender has executed all before this slot.
        if (slot > self.executed) self.ahead = from;
      },
    },
  };
}
