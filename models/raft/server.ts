/**
 * A Raft server that follows Figure 2 of "In Search of an Understandable Consensus Algorithm" (Ongaro and Ousterhout,
 * 2014) rule by rule. It uses the paper's names so that the two can be read side by side. Membership changes, which the
 * figure does not cover, are in membership.ts.
 */
import { type Address, defineNode } from "synod";
import { isUpToDate, type Log, lastTerm, termAt } from "./log.ts";
import type { Entry, Message } from "./messages.ts";

export interface Server {
  // Persistent state on all servers
  /** Latest term that it has seen. */
  currentTerm: number;
  /** The candidate that got its vote in the current term. */
  votedFor: Address | null;
  log: readonly Entry[];

  // Volatile state on all servers
  role: "follower" | "candidate" | "leader";
  /** The index of the last entry known to be committed. Entries up to this index are applied immediately. */
  commitIndex: number;

  // Volatile state on candidates and leaders
  /** The servers that have voted for it. */
  votes: Set<Address>;
  /**
   * For each follower, the highest index known to match this server's log. There is no nextIndex, because every reply
   * carries the index that it refers to.
   */
  matchIndex: Map<Address, number>;
}

/** The safety rules. Each seeded bug in bugs.ts breaks exactly one rule. */
export interface Rules {
  /** The fields that survive a crash. */
  readonly persistent: readonly (keyof Server)[];
  /** Whether a server may vote for a candidate, given their two logs. */
  readonly mayLead: typeof isUpToDate;
  /** Whether a leader may commit an entry by counting its replicas. */
  readonly mayCount: (entryTerm: number, currentTerm: number) => boolean;
}

export const soundRules: Rules = {
  persistent: ["currentTerm", "votedFor", "log"],
  mayLead: isUpToDate,
  // Without it, the scenario in Figure 8 can occur (the seeded bug `commits-by-counting`).
  mayCount: (entryTerm, currentTerm) => entryTerm === currentTerm,
};

/** The event that observers receive when a leader considers an entry committed. */
export interface Committed {
  readonly index: number;
  readonly entry: Entry;
  /** The term of the leader. */
  readonly term: number;
}

export interface ServerOptions {
  /** Terms after this one are outside the model. */
  readonly terms: number;
  /** Only leaders up to this term receive commands. */
  readonly commands: number;
  /** A leader accepts commands until its term has this many entries. */
  readonly commandsPerTerm: number;
  readonly rules: Rules;
  /** Whether these servers, which include this one, are a majority of the membership in its log. */
  readonly isMajority: (servers: ReadonlySet<Address>, log: Log) => boolean;
}

export function server({ terms, commands, commandsPerTerm, rules, isMajority }: ServerOptions) {
  return defineNode<Server, Message>({
    name: "server",
    initial: () => ({
      currentTerm: 0,
      votedFor: null,
      log: [],
      role: "follower",
      commitIndex: 0,
      votes: new Set(),
      matchIndex: new Map(),
    }),
    durable: rules.persistent,

    timers: {
      /** Followers and candidates (§5.2): start an election if no message has arrived from a leader. */
      "election timeout": {
        enabled: ({ role }) => role !== "leader",
        run(self, { self: me, broadcast, reached }) {
          if (self.currentTerm === terms) return reached("terms");
          join(self, self.currentTerm + 1);
          self.role = "candidate";
          self.votedFor = me;
          self.votes = new Set([me]);
          broadcast("server", {
            type: "requestVote",
            term: self.currentTerm,
            lastLogIndex: self.log.length,
            lastLogTerm: lastTerm(self.log),
          });
        },
      },

      /**
       * Leaders (§5.2): send a heartbeat, which also carries the commit index. A follower that is missing entries
       * rejects it.
       */
      heartbeat: {
        enabled: ({ role }) => role === "leader",
        run: (self, { broadcast }) => broadcast("server", entriesAfter(self, self.log.length)),
      },
    },

    actions: {
      /** Leaders (§5.3): append a client's command to the log and replicate it. */
      command: {
        enabled: ({ role }) => role === "leader",
        run(self, { broadcast, reached }) {
          const term = self.currentTerm;
          if (term > commands) return reached("commands");
          const earlier = self.log.filter((entry) => entry.term === term).length;
          if (earlier >= commandsPerTerm) return reached("commandsPerTerm");
          // Command names are unique, so that the properties can detect when one command replaces another.
          const command = earlier === 0 ? `command ${term}` : `command ${term}.${earlier + 1}`;
          self.log = [...self.log, { term, command }];
          broadcast("server", entriesAfter(self, self.log.length - 1));
        },
      },
    },

    on: {
      /**
       * Grant one vote per term, first come, first served, and only to a candidate whose log is at least as up to date
       * (§5.2, §5.4).
       */
      requestVote(self, message, { from, send }) {
        join(self, message.term);
        // Figure 2 lets the same candidate ask again, but in this model it asks only once per term.
        const isFree = self.votedFor === null || self.votedFor === from;
        const voteGranted = message.term === self.currentTerm && isFree && rules.mayLead(message, self.log);
        if (voteGranted) self.votedFor = from;
        if (voteGranted || message.term < self.currentTerm)
          send(from, { type: "voted", term: self.currentTerm, voteGranted });
      },

      /** A candidate becomes the leader once a majority has voted for it (§5.2). */
      voted(self, { term, voteGranted }, { from }) {
        join(self, term);
        // Only votes granted in this term count. A rejection of an earlier request can carry this term too.
        if (self.role !== "candidate" || term < self.currentTerm || !voteGranted) return;
        self.votes.add(from);
        if (!isMajority(self.votes, self.log)) return;
        self.role = "leader";
        self.votes = new Set();
      },

      /** The log must match the leader's up to `prevLogIndex`. The new entries are then written after that (§5.3). */
      appendEntries(self, message, { from, send }) {
        const { term, prevLogIndex, prevLogTerm, entries, leaderCommit } = message;
        join(self, term);
        if (term < self.currentTerm)
          return send(from, { type: "appended", term: self.currentTerm, success: false, index: prevLogIndex });
        self.role = "follower";
        if (termAt(self.log, prevLogIndex) !== prevLogTerm)
          return send(from, { type: "appended", term, success: false, index: prevLogIndex });
        // Delete a conflicting entry and everything after it. If there is no conflict, the message may be stale.
        const conflict = entries.findIndex((entry, at) => termAt(self.log, prevLogIndex + at + 1) !== entry.term);
        if (conflict >= 0) self.log = [...self.log.slice(0, prevLogIndex), ...entries];
        const index = prevLogIndex + entries.length;
        self.commitIndex = Math.max(self.commitIndex, Math.min(leaderCommit, index));
        // Figure 2 acknowledges heartbeats too. Leaving that out saves states.
        if (entries.length > 0) send(from, { type: "appended", term, success: true, index });
      },

      /**
       * An entry from the current term is committed once a majority has it, and so are all earlier entries (§5.3,
       * §5.4). The next heartbeat announces the new commit index.
       */
      appended(self, { term, success, index }, { self: me, from, send, record }) {
        join(self, term);
        // A rejection carries the follower's term, so a deposed leader can get one from the current term. Without the
        // role check, it would answer with its own entries as if it led that term.
        if (self.role !== "leader" || term < self.currentTerm) return;
        // The logs diverge at an earlier index, so retry from there. They cannot diverge before the first entry, so a
        // rejection at index 0 answers a message from an earlier term. Such a stale rejection may also point past the
        // end of a log that has since been truncated, so clamp the index. Otherwise a follower would treat a missing
        // entry as a match and apply stale entries.
        if (!success)
          // The clamp is needed for safety: see "a late rejection" in the tests of this model.
          return index > 0 ? send(from, entriesAfter(self, Math.min(index - 1, self.log.length))) : undefined;
        if (index > (self.matchIndex.get(from) ?? 0)) self.matchIndex.set(from, index);
        const isCommitted = (entry: Entry, at: number) =>
          // See `soundRules` for what happens without it.
          rules.mayCount(entry.term, self.currentTerm) && isMajority(holdersOf(self, me, at + 1), self.log);
        const last = self.log.findLastIndex(isCommitted) + 1;
        // Otherwise a leader would recommit entries that were committed while it was a follower.
        if (last <= self.commitIndex) return;
        for (let each = self.commitIndex + 1; each <= last; each++)
          record({ index: each, entry: self.log[each - 1], term: self.currentTerm });
        self.commitIndex = last;
      },
    },
  });
}

/** All servers (§5.1): on seeing a later term, adopt it and become a follower. */
function join(self: Server, term: number): void {
  if (term <= self.currentTerm) return;
  Object.assign(self, { currentTerm: term, votedFor: null, role: "follower", votes: new Set(), matchIndex: new Map() });
}

/** Leaders: builds an AppendEntries message with the entries after an index. With no entries, it is a heartbeat. */
export function entriesAfter({ currentTerm, log, commitIndex }: Server, prevLogIndex: number): Message {
  return {
    type: "appendEntries",
    term: currentTerm,
    prevLogIndex,
    prevLogTerm: termAt(log, prevLogIndex),
    entries: log.slice(prevLogIndex),
    leaderCommit: commitIndex,
  };
}

/** Leaders: returns the servers that are known to have the entry at an index. */
function holdersOf({ matchIndex }: Server, leader: Address, index: number): ReadonlySet<Address> {
  return new Set([leader, ...[...matchIndex].filter(([, match]) => match >= index).map(([follower]) => follower)]);
}
