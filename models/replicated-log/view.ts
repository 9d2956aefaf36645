/**
 * The view of the replicated log that properties read. It uses getters because a property is re-evaluated only when
 * something it has read changes.
 */
import { type ActorState, type Address, canonicalText, derived, type Observer, sharedBy } from "synod";
import { type CastVote, chosenBy, type Decision, type Program } from "synod/properties";
import { ownerOf } from "../basic-paxos/epoch.ts";
import { memoised, memoisedArray } from "../basic-paxos/memoised.ts";
import { including } from "../basic-paxos/ordered-set.ts";
import { majority } from "../basic-paxos/quorum.ts";
import type { Answered, client } from "./client.ts";
import { decidesByMajority, type Options } from "./configurations.ts";
import type { Membered } from "./members.ts";
import { NOOP, type Value } from "./messages.ts";
import type { server, Voted } from "./server.ts";
import type { Snapshotting } from "./snapshots.ts";

/** An append-only list. Each reply is the whole list, so it shows which commands were executed earlier. */
export const list: Program = {
  initial: "",
  apply(state, command) {
    const next = state === "" ? command : `${state} ${command}`;
    return { state: next, reply: next };
  },
};

/** Every vote ever cast. A leader is the first to vote for its own proposal, so this includes all proposals. */
export const votes: Observer<readonly CastVote[], Voted | Answered> = {
  initial: [],
  observe(seen, event, acceptor) {
    if (event.type !== "voted") return seen;
    const { slot, epoch, value } = event;
    return including(seen, { acceptor, slot, epoch, value: nameOf(value) }, textOf);
  },
};

const textOf = ({ acceptor, slot, epoch, value }: CastVote) => `${slot} ${epoch} ${acceptor} ${value}`;

export interface Reply {
  readonly seq: number;
  readonly reply: string;
}

/** The replies that each client has received. */
export const replies: Observer<ReadonlyMap<Address, readonly Reply[]>, Voted | Answered> = {
  initial: new Map(),
  observe(seen, event, client) {
    if (event.type !== "answered") return seen;
    const received = [...(seen.get(client) ?? []), { seq: event.number, reply: event.reply }];
    return new Map(seen).set(
      client,
      received.sort((a, b) => a.seq - b.seq),
    );
  },
};

export type LogState = ActorState<
  { readonly server: readonly ReturnType<typeof server>[]; readonly client: readonly ReturnType<typeof client>[] },
  { readonly votes: typeof votes; readonly replies: typeof replies }
>;

export function viewOf(options: Options) {
  const { servers, requests, outstanding } = options;
  const quorum = majority(servers);
  const names = Array.from({ length: servers }, (_, index) => `server ${index}`);
  const chosenIn = derived((votes: readonly CastVote[]) => chosenBy(votes, quorum).map(({ by, ...what }) => what));
  const proposalsIn = derived((votes: readonly CastVote[]) =>
    votes.filter(({ acceptor, epoch }) => acceptor === names[ownerOf(epoch as never, servers)]),
  );
  return sharedBy(({ nodes, observed }: LogState) => {
    // Only the report of a violation names the voters, so no other evaluation depends on who they are.
    const chosen = (): Decision[] =>
      chosenIn(observed, "votes").map((what, at) => ({
        ...what,
        get by() {
          return (chosenBy(observed.votes, quorum)[at] as Decision).by;
        },
      }));
    const submittedBy = memoisedArray((...counts: number[]) =>
      counts.flatMap((sent, index) => Array.from({ length: sent }, (_, at) => commandOf(index, at + 1))),
    );
    const all = nodes.server.map((self, index) => serverView(`server ${index}`, self, options, chosen));
    return {
      quorum,
      outstandingLimit: outstanding,
      program: list,
      requestIn,
      acceptors: all,
      holders: all,
      learners: all,
      leaders: all,
      clients: nodes.client.map((self, index) => ({
        name: `client ${index}`,
        get outstanding() {
          return [...self.waiting.keys()];
        },
        get returned() {
          return observed.replies.get(`client ${index}`) ?? [];
        },
      })),
      get votes() {
        return observed.votes;
      },
      get proposals() {
        return [...proposalsIn(observed, "votes")];
      },
      get chosen() {
        return chosen();
      },
      get decisions() {
        const known = this.learners.flatMap(({ name, learned }) => learned.map((each) => ({ by: name, ...each })));
        // A vote that was destroyed with its server before being counted does not decide anything.
        return decidesByMajority(options) ? [...this.chosen, ...known] : known;
      },
      get submitted() {
        return submittedBy(...nodes.client.map(({ sent }) => sent));
      },
      get allAnswered() {
        return this.clients.every(({ returned }) => returned.length === requests);
      },
      exhausted: false,
    };
  });
}

type ServerState = LogState["nodes"]["server"][number] & Partial<Snapshotting>;

function serverView(name: string, self: ServerState, options: Options, chosen: () => readonly Decision[]) {
  const votesIn = memoisedArray((votes: ServerState["votes"]) =>
    inOrder([...votes].map(([slot, { epoch, value }]) => ({ slot, epoch, value: nameOf(value) }))),
  );
  const knownIn = memoisedArray((known: ServerState["chosen"]) =>
    inOrder([...known].map(([slot, value]) => ({ slot, value: nameOf(value) }))),
  );
  const textOfCache = memoised(canonicalText);
  return {
    name,
    get promised() {
      return self.promised;
    },
    get votes() {
      return votesIn(self.votes);
    },
    get votedIn() {
      return this.votes.reduce((latest, { epoch }) => Math.max(latest, epoch), -1);
    },
    /** The first slot that is not covered by a snapshot. */
    get base() {
      return self.snapshot?.executed ?? 0;
    },
    get executed() {
      return self.executed;
    },
    /** Slots covered by a snapshot count as learned. */
    get learned() {
      const { base } = this;
      if (base === 0 || !decidesByMajority(options)) return knownIn(self.chosen);
      const decisions = chosen().map(({ slot = 0, ...decision }) => ({ slot, ...decision }));
      return inOrder([...decisions.filter(({ slot }) => slot < base), ...knownIn(self.chosen)]);
    },
    get application() {
      return options.extension === "members" ? ((self.state as Membered).state as string) : (self.state as string);
    },
    get cache() {
      return textOfCache(self.sessions);
    },
    get caches() {
      return [...self.sessions].map(([client, { acknowledged, replies }]) => ({
        client,
        floor: acknowledged,
        replies: [...replies].map(([seq, reply]) => ({ seq, reply })),
      }));
    },
    get phase() {
      return self.leadership?.phase ?? "following";
    },
    get epoch() {
      return self.promised;
    },
  };
}

export type LogView = ReturnType<ReturnType<typeof viewOf>>;

/** Returns a unique command name. For example, `b2` is the second command of client 1. */
export function commandOf(client: number, number: number): string {
  return `${String.fromCharCode(97 + client)}${number}`;
}

/** Traces show a request as its command. */
export function shown(value: unknown): string | undefined {
  return typeof value === "object" && value !== null && "client" in value ? nameOf(value as Value) : undefined;
}

function nameOf(value: Value): string {
  return value === NOOP ? NOOP : value.command;
}

function requestIn(command: string) {
  if (command === NOOP) return null;
  return { id: command, client: `client ${command.charCodeAt(0) - 97}`, seq: Number(command.slice(1)), op: command };
}

function inOrder<T extends { readonly slot: number }>(entries: T[]): T[] {
  return entries.sort((a, b) => a.slot - b.slot);
}
