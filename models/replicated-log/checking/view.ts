/**
 * The view of the replicated log that properties read. It uses getters because a property is re-evaluated only when
 * something it has read changes.
 */
import { type ActorState, type Address, canonicalText, derived, type Observer, sharedBy } from "synod";
import type { CastVote, Decision } from "synod/properties";
import { ownerOf } from "../../basic-paxos/epoch.ts";
import { memoised, memoisedArray } from "../../basic-paxos/memoised.ts";
import { including } from "../../basic-paxos/ordered-set.ts";
import { majority } from "../../basic-paxos/quorum.ts";
import type { Message, Slot } from "../../paxos/messages.ts";
import type { Answered, Client, client } from "../client.ts";
import { addressesOf, type ServerNode } from "../extensions/assembly.ts";
import type { Membered } from "../extensions/members.ts";
import type { Recovering } from "../extensions/recovery.ts";
import type { Retrying } from "../extensions/retries.ts";
import { CLOSE, OPEN, type OpenSession } from "../extensions/sessions.ts";
import type { Snapshotting } from "../extensions/snapshots.ts";
import type { Following, LeadershipMessage } from "../served/leadership.ts";
import type { Refused } from "../served/refusals.ts";
import type { ServedClient } from "../served/served-client.ts";
import type { Server, Voted } from "../server.ts";
import { has, type Options } from "./parameters.ts";
import { referenceOf, valuesOf } from "./reference.ts";
import { commandOf, list, nameOf, requestIn } from "./values.ts";

/** The shared properties also serve protocols without slots, but here every vote and decision has one. */
type InSlot<T> = T & { readonly slot: Slot };
type Chosen = Required<Decision>;

/** Every vote ever cast. A leader is the first to vote for its own proposal, so this includes all proposals. */
export const votes: Observer<readonly InSlot<CastVote>[], Voted | Answered> = {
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

/** Adds the protocol's name for what the shared properties call `seq`. */
const withNumber = <T extends { readonly seq: number }>(item: T) => ({ ...item, number: item.seq });

function numberedRequestIn(value: string) {
  const request = requestIn(value);
  return request && withNumber(request);
}

type Decided = { readonly slot: Slot; readonly value: string };

export type LogState = ActorState<
  { readonly server: readonly ServerNode[]; readonly client: readonly ReturnType<typeof client>[] },
  { readonly votes: typeof votes; readonly replies: typeof replies }
>;

export function viewOf(options: Options) {
  const { servers, requests, outstanding } = options;
  const names = addressesOf(servers);
  const reference = referenceOf(options);
  const chosenIn = derived((votes: readonly CastVote[]) =>
    reference.chosenIn(votes).map(({ slot = 0, epoch = 0, value }) => ({ slot, epoch, value })),
  );
  // The log omits the epochs, so that it changes less often than the decisions.
  const logIn = derived((votes: readonly CastVote[]) => {
    const values = new Map(reference.chosenIn(votes).map(({ slot = 0, value }) => [slot, value]));
    return inOrder([...values].map(([slot, value]) => ({ slot, value })));
  });
  const proposalsIn = derived((votes: readonly InSlot<CastVote>[]) =>
    votes.filter(({ acceptor, epoch }) => acceptor === names[ownerOf(epoch as never, servers)]),
  );
  return sharedBy((state: LogState) => {
    const { nodes, observed } = state;
    // Only the report of a violation names the voters, so no other evaluation depends on who they are.
    const withVoters = memoisedArray((decided: ReturnType<typeof chosenIn>) =>
      decided.map(({ slot, epoch, value }, at) => ({
        slot,
        epoch,
        value,
        get by() {
          return (reference.chosenIn(observed.votes)[at] as Decision).by;
        },
      })),
    );
    const chosen = (): Chosen[] => withVoters(chosenIn(observed, "votes"));
    const all = nodes.server.map((self, index) => serverView(`server ${index}`, self, options));
    // Most properties ask for the same execution in turn.
    const executionOf = memoised((log: readonly Decided[], end?: Slot) => reference.execute(valuesOf(log), end));
    return {
      /** The size of a majority of all servers, whichever of them are members. */
      quorum: majority(servers),
      /** The number of servers. For the servers themselves, read `learners`. */
      servers,
      /** The maximum number of slots in flight. */
      window: options.window,
      outstandingLimit: outstanding,
      /** The application. It appends each command to a string, and replies with the result, such as "a1 b1". */
      program: list,
      /** Parses a value into the request that it names, or returns null for a no-op. */
      requestIn: numberedRequestIn,
      reference,
      /** All servers. `holders`, `learners` and `leaders` are the same array. */
      acceptors: all,
      holders: all,
      /** All servers. */
      learners: all,
      /** All servers, including those that do not lead: see `phase`. */
      leaders: all,
      /** Empty with `clients=0`, in which case no command is ever proposed. */
      clients: nodes.client.map((self, index) => ({
        name: `client ${index}`,
        /** The numbers of the unanswered requests. */
        get outstanding() {
          return [...self.waiting.keys()];
        },
        /** The replies of the program, which exclude the one that opens a session. */
        get returned() {
          return (observed.replies.get(`client ${index}`) ?? []).filter(({ seq }) => seq > 0).map(withNumber);
        },
        get submitted() {
          return submittedBy(self, index, options);
        },
        get retries() {
          return (self as Partial<Retrying>).retries ?? 0;
        },
      })),
      /** Every vote ever cast. */
      get votes() {
        return observed.votes;
      },
      /** The votes of each epoch's leader. */
      get proposals() {
        return [...proposalsIn(observed, "votes")];
      },
      /** The values that a quorum has voted for, once per epoch, even if no node knows it. `by` names the voters. */
      get chosen() {
        return chosen();
      },
      /** One chosen value per slot, in slot order. It may have gaps. */
      get log() {
        return logIn(observed, "votes");
      },
      /** Returns the reference execution of the slots before `end`. */
      executionUpTo(end?: Slot) {
        return executionOf(end === 0 ? [] : this.log, end);
      },
      /** `chosen`, and the decisions that servers store. */
      get decisions(): InSlot<Decision>[] {
        const known = this.learners.flatMap(({ name, learned }) =>
          learned.map(({ slot, value }) => ({ by: name, slot, value })),
        );
        return [...this.chosen, ...known];
      },
      /** Every value that a client may have sent. */
      get submitted() {
        return this.clients.flatMap(({ submitted }) => submitted);
      },
      /** The reasons of the refusals in flight. Empty unless `extension=served`. */
      get refusals() {
        return state.network.ofType("refused" as never).map(({ message }) => (message as Refused).reason);
      },
      /** Returns the messages of one type that are in flight. */
      inFlight<Type extends (Message | LeadershipMessage)["type"]>(type: Type) {
        type InFlight = {
          readonly from: Address;
          readonly to: Address;
          readonly message: Extract<Message | LeadershipMessage, { type: Type }>;
        };
        return state.network.ofType(type as never) as readonly InFlight[];
      },
      /** Whether every client has all its replies. */
      get allAnswered() {
        return this.clients.every(({ returned }) => returned.length === requests);
      },
      exhausted: false,
    };
  });
}

/** Returns the names of the requests that a client has sent, with every acknowledgement that they may carry. */
function submittedBy(self: Client & Partial<ServedClient>, index: number, options: Options): string[] {
  const { sent, base = 0 } = self;
  const client: Address = `client ${index}`;
  const requests = Array.from({ length: sent - base }, (_, at) => ({
    number: base + at + 1,
    command: at < options.requests ? commandOf(index, at + 1) : CLOSE,
  }));
  if (has(options, "sessions")) requests.push({ number: 0, command: OPEN });
  if (!has(options, "acknowledgements")) return requests.map((request) => nameOf({ client, ...request }));
  return requests.flatMap((request) =>
    Array.from({ length: options.outstanding }, (_, behind) =>
      nameOf({ client, ...request, acknowledged: request.number - 1 - behind }),
    ),
  );
}

type ServerState = LogState["nodes"]["server"][number] &
  Partial<Snapshotting & Recovering & Following & { readonly left: Slot | null }>;

function serverView(name: Address, self: ServerState, options: Options) {
  const votesIn = memoisedArray((votes: ServerState["votes"]) =>
    inOrder([...votes].map(([slot, { epoch, value }]) => ({ slot, epoch, value: nameOf(value) }))),
  );
  const knownIn = memoisedArray((known: ServerState["chosen"]) =>
    inOrder([...known].map(([slot, value]) => ({ slot, value: nameOf(value) }))),
  );
  const textOfCache = memoised(canonicalText);
  const hasMembers = has(options, "members");
  return {
    name,
    /** The latest epoch that the server has promised, or -1. */
    get promised() {
      return self.promised;
    },
    /** The latest vote in each slot. */
    get votes() {
      return votesIn(self.votes);
    },
    /** The latest epoch among `votes`, or -1. */
    get votedIn() {
      return this.votes.reduce((latest, { epoch }) => Math.max(latest, epoch), -1);
    },
    /**
     * The first slot that is not covered by a snapshot. It is 0 unless `extension` is `snapshots`, `all`, `members` or
     * `served`.
     */
    get base() {
      return self.snapshot?.executed ?? 0;
    },
    /** Equals `base`, because a server truncates its log in the step in which it takes the snapshot. */
    get position() {
      return this.base;
    },
    /** The next slot to execute. */
    get executed() {
      return self.executed;
    },
    /**
     * The decisions that the server stores, which exclude those that its snapshot covers. Followers receive no `learn`
     * message unless `late=nothing`.
     */
    get learned() {
      return knownIn(self.chosen);
    },
    /** The state of the application. */
    get application() {
      return (hasMembers ? (self.state as Membered).state : self.state) as string;
    },
    /** The members as this server knows them. Constant unless `extension` is `members` or `served`. */
    get members(): readonly string[] {
      return hasMembers ? (self.state as Membered).members : addressesOf(options.servers);
    },
    /** The first slot of those members. */
    get since() {
      return hasMembers ? (self.state as Membered).since : 0;
    },
    /** The first slot of the membership that the server has left, or null. Undefined unless `extension=served`. */
    get left() {
      return self.left;
    },
    /** The number of servers that a replacement has yet to hear from. */
    get unheard() {
      return self.unheard?.size ?? 0;
    },
    /**
     * Whether it replaces a lost disk and cannot vote yet. False unless `extension` is `recovery`, `all` or `served`.
     */
    get isRecovering() {
      return this.unheard > 0;
    },
    /** The raw state of its phase, or null for a follower. */
    get leadership(): Readonly<Server["leadership"]> {
      return self.leadership;
    },
    /** The leader that this server follows. Null unless `extension=served`. */
    get leader() {
      return self.leader ?? null;
    },
    /** The number of servers that agree to this server's pre-vote. It is 0 unless `extension=served`. */
    get supporters() {
      return self.supporters?.size ?? 0;
    },
    /** The reply cache as a string, for comparisons. */
    get cache() {
      return textOfCache(self.sessions);
    },
    /**
     * Each client's cached replies. Those up to `acknowledged` are evicted. `used`, the client's last slot, is
     * undefined unless `extension` is `sessions` or `served`.
     */
    get caches() {
      return [...self.sessions].map(([client, session]) => ({
        client,
        acknowledged: session.acknowledged,
        floor: session.acknowledged,
        replies: [...session.replies].map(([seq, reply]) => withNumber({ seq, reply })),
        used: (session as Partial<OpenSession>).used,
      }));
    },
    get phase() {
      return self.leadership?.phase ?? "following";
    },
    /** Equals `promised`. */
    get epoch() {
      return self.promised;
    },
  };
}

/**
 * What the properties of the replicated log read. Fields are computed when they are read, so destructure the view
 * instead of spreading it. Nodes are named like "server 0", and epochs and slots count from 0.
 *
 * Values are strings: "noop", or a command such as "a1" (client 0, request 1) or "b2". With sessions a value can have
 * more parts, as in "close#a4", so parse it with `requestIn`.
 *
 * Requests and replies have a `number`, and reply caches have `acknowledged`, as in the protocol. The shared properties
 * read the same values as `seq` and `floor`.
 */
export type LogView = ReturnType<ReturnType<typeof viewOf>>;
export type ServerView = ReturnType<typeof serverView>;

function inOrder<T extends { readonly slot: number }>(entries: T[]): T[] {
  return entries.sort((a, b) => a.slot - b.slot);
}
