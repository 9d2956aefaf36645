/** Subtle bugs in the project of `synod init --paxos`. They are model-labelled, and bench/job/ runs its job on each. */
import type { Edit } from "./paxos-edits.ts";

export interface Bug {
  readonly name: string;
  readonly about: string;
  readonly changes: readonly Edit[];
}

/** The job was designed with these. */
export const knownBugs: readonly Bug[] = [
  {
    name: "counts-old-votes",
    about: "A leader counts votes from its earlier epoch.",
    changes: [{ file: "leader.ts", right: '"leading" || epoch !== self.promised', wrong: '"leading"' }],
  },
  {
    name: "confirmed-vote-is-kept",
    about: "A candidate keeps a vote that two promises report, even if a third reports a later one.",
    changes: [
      {
        file: "state.ts",
        right: "  promisers: Set<Address>;",
        wrong: "  promisers: Set<Address>;\n  confirmed: Set<Slot>;",
      },
      { file: "leader.ts", right: "reported: new Map() }", wrong: "reported: new Map(), confirmed: new Set() }" },
      {
        file: "leader.ts",
        right: "const { promisers, reported } = self.leadership;",
        wrong:
          "const { promisers, reported, confirmed } = self.leadership;\n  if (promisers.has(context.from)) return;",
      },
      {
        file: "leader.ts",
        right: "if (rules.isLater(vote, reported.get(slot)))",
        wrong:
          "if (vote.epoch === reported.get(slot)?.epoch) confirmed.add(slot);\n" +
          "    else if (!confirmed.has(slot) && rules.isLater(vote, reported.get(slot)))",
      },
    ],
  },
  {
    name: "same-value-keeps-old-epoch",
    about: "An acceptor saves a write if it already holds the value, so its vote keeps the old epoch.",
    changes: [
      {
        file: "replica.ts",
        right: "self.votes.set(",
        wrong: "if (!sameValue(self.votes.get(slot)?.value, value)) self.votes.set(",
      },
    ],
  },
  {
    name: "promise-rebuilt-from-votes",
    about: "Only votes are written to disk. After a crash, the promise is that of the latest vote.",
    changes: [
      { file: "replica.ts", right: '["promised", "votes"]', wrong: '["votes"]' },
      {
        file: "server.ts",
        right: "timers: {",
        wrong: `restart(self) {
          for (const { epoch } of self.votes.values()) if (epoch > self.promised) self.promised = epoch;
        },
        timers: {`,
      },
    ],
  },
  {
    name: "retry-keeps-promises",
    about: "A candidate that times out again keeps the promises for its earlier epoch.",
    changes: [
      {
        file: "leader.ts",
        right: "self.leadership = { phase",
        wrong: 'if (self.leadership?.phase !== "preparing") self.leadership = { phase',
      },
    ],
  },
  {
    name: "request-beats-noop",
    about: "A new leader prefers a reported request to a noop from a later epoch.",
    changes: [
      {
        file: "leader.ts",
        right: "vote.epoch > other.epoch",
        wrong: "((vote.value === NOOP) === (other.value === NOOP) ? vote.epoch > other.epoch : other.value === NOOP)",
      },
    ],
  },
  {
    name: "acknowledged-decreases",
    about: "A session's acknowledged number follows the latest executed request.",
    changes: [{ file: "replica.ts", right: "Math.max(session.acknowledged, ", wrong: "(" }],
  },
  {
    name: "gc-drops-votes-of-chosen-slots",
    about: "Garbage collection also discards the votes in chosen slots beyond the snapshot.",
    changes: [
      {
        file: "snapshots.ts",
        right: "self.snapshot = snapshot;",
        wrong: "self.snapshot = snapshot; for (const slot of self.chosen.keys()) self.votes.delete(slot);",
      },
    ],
  },
  {
    name: "thrifty-prepare",
    about: "A candidate sends its prepare only to a fixed majority.",
    changes: [
      {
        file: "leader.ts",
        right: 'toAll({ type: "prepare", epoch, slot: self.executed }, context);',
        wrong: `for (let at = context.index; at < context.index + majority(servers); at++)
          context.send(\`server \${at % servers}\`, { type: "prepare", epoch, slot: self.executed });`,
      },
    ],
  },
  {
    name: "candidate-never-retries",
    about: "A candidate does not time out.",
    changes: [
      {
        file: "leader.ts",
        right: 'leadership?.phase !== "leading" || leadership.open.size > 0',
        wrong: 'leadership === null || (leadership.phase === "leading" && leadership.open.size > 0)',
      },
    ],
  },
  {
    name: "executes-duplicates",
    about: "A replica executes a request again if it is chosen in a second slot.",
    changes: [{ file: "replica.ts", right: "if (!rules.isNew(session, number)) return;", wrong: "" }],
  },
  {
    name: "last-vote-wins",
    about: "A new leader adopts the vote that was reported last.",
    changes: [{ file: "leader.ts", right: "other === undefined || vote.epoch > other.epoch", wrong: "true" }],
  },
  {
    name: "promise-for-a-discarded-slot",
    about: "A server promises although it has discarded its votes.",
    changes: [{ file: "snapshots.ts", right: "prepare: unlessForgotten,", wrong: "" }],
  },
];

/** These were written afterwards, from the reducers alone. */
export const blindBugs: readonly Bug[] = [
  {
    name: "candidate-survives-accept",
    about: "An accept from another server deposes a leader but not a candidate.",
    changes: [
      {
        file: "replica.ts",
        right: "self.leadership = null;\n  self.votes.set(",
        wrong: 'self.leadership = self.leadership?.phase === "preparing" ? self.leadership : null;\n  self.votes.set(',
      },
    ],
  },
  {
    name: "reply-cache-evicts-by-size",
    about: "The reply cache keeps the most recent replies instead of the unacknowledged ones.",
    changes: [
      {
        file: "replica.ts",
        right: "replies.filter(([each]) => each > acknowledged)",
        wrong: "replies.slice(-outstanding)",
      },
    ],
  },
  {
    name: "report-omits-chosen-slots",
    about: "A promise leaves out the votes in slots that the acceptor knows to be chosen.",
    changes: [
      {
        file: "replica.ts",
        right: "({ votes }: Server, first: Slot): [Slot, Vote][] =>\n  [...votes].filter(([slot]) => slot >= first)",
        wrong:
          "({ votes, chosen }: Server, first: Slot): [Slot, Vote][] =>\n  [...votes].filter(([slot]) => slot >= first && !chosen.has(slot))",
      },
    ],
  },
  {
    name: "recovery-skips-chosen-slots",
    about: "A new leader does not propose again in slots that it knows to be chosen.",
    changes: [
      {
        file: "leader.ts",
        right: "rules.propose(leading, epoch, rules.adopt(reported.get(slot)), context);",
        wrong: "if (!self.chosen.has(slot)) rules.propose(leading, epoch, rules.adopt(reported.get(slot)), context);",
      },
    ],
  },
  {
    name: "recovery-counts-reported-slots",
    about: "A new leader computes the last slot to recover from the number of reported slots.",
    changes: [
      { file: "leader.ts", right: "Math.max(-1, ...reported.keys())", wrong: "self.executed + reported.size - 1" },
    ],
  },
  {
    name: "prepare-after-highest-chosen",
    about: "A candidate asks only about the slots after the highest one that it knows to be chosen.",
    changes: [
      {
        file: "leader.ts",
        right: "epoch, slot: self.executed }",
        wrong: "epoch, slot: Math.max(self.executed - 1, ...self.chosen.keys()) + 1 }",
      },
    ],
  },
  {
    name: "overtaken-request-looks-old",
    about: "The leader drops a request if a later one of the same client has been executed.",
    changes: [
      {
        file: "leader.ts",
        right: "number <= (sessions.get(client)?.acknowledged ?? -1)",
        wrong: "number <= Math.max(-1, ...(sessions.get(client)?.replies.keys() ?? []))",
      },
    ],
  },
  {
    name: "client-window-counts-requests",
    about: "The client limits the number of unanswered requests rather than their range.",
    changes: [
      {
        file: "client.ts",
        right: "oldest <= acknowledgedBy(number, outstanding)",
        wrong: "(oldest <= acknowledgedBy(number, outstanding) && self.waiting.size >= outstanding)",
      },
    ],
  },
  {
    name: "latest-reply-stops-resending",
    about: "The client's resend timer runs only while its latest request is unanswered.",
    changes: [
      {
        file: "client.ts",
        right: "({ waiting }: Client): boolean => waiting.size > 0",
        wrong: "({ waiting, sent }: Client): boolean => waiting.has(sent)",
      },
    ],
  },
  {
    name: "follower-learns-on-accept",
    about: "A follower treats its own vote and the leader's as a decision.",
    changes: [
      {
        file: "server.ts",
        right: "accept: (self, message, context) => onAccept(self, message, context, options),",
        wrong:
          'accept(self, message, context) {\n        onAccept(self, message, context, options);\n        if (context.from !== context.self && message.epoch === self.promised)\n          onLearn(self, { type: "learn", slot: message.slot, value: message.value }, context, options);\n      },',
      },
    ],
  },
  {
    name: "install-resets-next-slot",
    about: "A leader that installs a snapshot continues proposing from the end of the snapshot.",
    changes: [
      {
        file: "snapshots.ts",
        right: "Object.assign(self, snapshotOf(snapshot));",
        wrong:
          'Object.assign(self, snapshotOf(snapshot));\n  if (self.leadership?.phase === "leading") self.leadership.next = self.executed;',
      },
    ],
  },
  {
    name: "install-keeps-local-sessions",
    about: "Installing a snapshot merges the reply caches, and the server's own entries win.",
    changes: [
      {
        file: "snapshots.ts",
        right: "if (snapshot.executed > self.executed) install(self, snapshot, context);",
        wrong:
          "if (snapshot.executed > self.executed)\n          install(self, { ...snapshot, sessions: new Map([...snapshot.sessions, ...self.sessions]) }, context);",
      },
    ],
  },
  {
    name: "snapshot-counts-as-promise",
    about: "A candidate counts the sender of a snapshot as a promiser while it asks again.",
    changes: [
      {
        file: "snapshots.ts",
        right: 'if (self.leadership?.phase === "preparing") rules.prepareAgain(self, context);',
        wrong:
          'if (self.leadership?.phase === "preparing") {\n          self.leadership.promisers.add(context.from);\n          rules.prepareAgain(self, context);\n        }',
      },
    ],
  },
  {
    name: "catch-up-serves-votes",
    about: "A server answers a catch-up request from its durable votes when it has them.",
    changes: [
      { file: "catching-up.ts", right: "missing({ chosen, executed },", wrong: "missing({ chosen, executed, votes }," },
      {
        file: "catching-up.ts",
        right: "chosen.get(each) as Value",
        wrong: "(votes.get(each)?.value ?? chosen.get(each)) as Value",
      },
    ],
  },
  {
    name: "majority-of-the-peers",
    about: "Both quorum sizes are computed from the number of other servers.",
    changes: [
      {
        file: "leader.ts",
        right: "promises: majority(servers), votes: majority(servers)",
        wrong: "promises: majority(servers - 1), votes: majority(servers - 1)",
      },
    ],
  },
];

/** For each lemma, and for the window, a bug that breaks it. */
export const breakingLemmas = {
  "promises-are-kept": "promise-rebuilt-from-votes",
  "executed-requests-stay-known": "acknowledged-decreases",
  "latest-votes-are-stored": "same-value-keeps-old-epoch",
  "counted-promises-were-made": "retry-keeps-promises",
  "counted-votes-were-cast": "counts-old-votes",
  "decisions-have-a-quorum": "follower-learns-on-accept",
  "proposals-are-safe": "last-vote-wins",
  "any-takeover-is-safe": "confirmed-vote-is-kept",
  "only-decisions-are-passed-on": "catch-up-serves-votes",
  "leaders-propose-new-requests": "seen-request-blocks-retry",
  "nothing-is-left-behind": "catch-up-checks-promise",
  "takeovers-use-a-new-epoch": "epoch-reused-after-restart",
  "pipelines-are-bounded": "window-counts-open-slots",
  "reply-caches-agree": "install-keeps-local-sessions",
};
