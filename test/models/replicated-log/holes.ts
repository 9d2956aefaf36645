/** One-line changes that break the replicated log, each with a default configuration and a property that catch it. */

export interface Hole {
  readonly what: string;
  readonly file: string;
  readonly right: string;
  readonly wrong: string;
  readonly configuration: string;
  readonly violates: string;
}

type Row = readonly [what: string, right: string, wrong: string, configuration: string, violates: string];

const byFile: Readonly<Record<string, readonly Row[]>> = {
  "server.ts": [
    [
      "adopts the earliest vote",
      "vote.epoch > other.epoch",
      "vote.epoch < other.epoch",
      "third-leader",
      "proposals-are-safe",
    ],
    ["adopts the first vote", "vote.epoch > other.epoch", "false", "third-leader", "proposals-are-safe"],
    ["adopts the last vote", "rules.isLater(vote, reported.get(slot))", "true", "third-leader", "proposals-are-safe"],
    ["reports no later slots", "slot >= first", "slot <= first", "snapshots-behind", "leaders-cover-the-chosen"],
    [
      "overrides a chosen value",
      "rules.adopt(reported.get(slot))",
      "NOOP",
      "takeover",
      "later-proposals-carry-the-chosen",
    ],
    ["replaces a vote for a chosen value", "latest?.value ?? NOOP", "NOOP", "takeover", "once-chosen-always-chosen"],
    [
      "keeps leading after it votes for another",
      "self.leadership = null;\n  self.votes",
      ";\n  self.votes",
      "takeover",
      "leads-only-when-entitled",
    ],
    ["breaks its promise", "=> epoch >= promised", "=> true", "takeover", "keeps-promises"],
    ["loses its promise in a crash", '= ["promised", "votes"]', '= ["votes"]', "restart", "promises-never-go-back"],
    ["loses its votes in a crash", '= ["promised", "votes"]', '= ["promised"]', "restart", "chosen-is-recoverable"],
    ["reuses a slot", "leading.next++", "leading.next", "pipelining", "one-value-per-epoch"],
    ["chooses with one vote", "rules.isQuorum(proposal.voters, servers)", "true", "", "learns-only-chosen"],
    [
      "announces another value",
      '{ type: "learn", slot, value }',
      '{ type: "learn", slot, value: NOOP }',
      "",
      "agreement",
    ],
    [
      "adds up votes of two epochs",
      '!== "leading" || epoch !== self.promised',
      '!== "leading"',
      "re-election",
      "counts-only-current-votes",
    ],
    [
      "ignores the window",
      "self.leadership.next < self.executed + window",
      "true",
      "loss",
      "proposes-within-the-window",
    ],
    [
      "executes over a gap",
      "=> chosen.has(executed)",
      "=> [...chosen.keys()].some((slot) => slot >= executed)",
      "pipelining",
      "executes-only-chosen",
    ],
    ["executes a request in two slots twice", "!replies.has(number)", "true", "third-leader", "exactly-once"],
    [
      "lowers the acknowledged number",
      "Math.max(session.acknowledged, acknowledgedBy(number, outstanding))",
      "acknowledgedBy(number, outstanding)",
      "reordering",
      "state-follows-from-log",
    ],
    ["never evicts a reply", "each > acknowledged", "true", "duplication", "caches-are-bounded"],
    ["evicts every reply", "each > acknowledged", "false", "", "keeps-replies"],
    [
      "executes only while it leads",
      "self.state = state;",
      "if (self.leadership !== null) self.state = state;",
      "",
      "equal-logs-equal-states",
    ],
    [
      "sends a wrong reply",
      '"leading") context.send(client, { type: "reply", number, reply })',
      '"leading") context.send(client, { type: "reply", number, reply: "" })',
      "",
      "clients-get-their-replies",
    ],
    [
      "never resends a reply",
      'return context.send(client, { type: "reply", number, reply });',
      "return;",
      "loss",
      "a-stable-leader-answers",
    ],
    [
      "never replies",
      'if (self.leadership?.phase === "leading") context.send(client',
      "if (false) context.send(client",
      "",
      "every-request-is-answered",
    ],
    [
      "never proposes reported votes again",
      "let slot = self.executed; slot <= last; slot++",
      "; leading.next <= last; leading.next++)\n    for (const slot of [] as Slot[]",
      "impatience",
      "every-request-can-be-answered",
    ],
  ],
  "client.ts": [
    [
      "loses its request numbers in a crash",
      'durable: ["sent", "waiting"]',
      "durable: []",
      "snapshots-restart",
      "votes-only-for-requests",
    ],
    ["never resends", "waiting.size > 0", "false", "loss", "a-stable-leader-answers"],
  ],
  "catching-up.ts": [
    [
      "never resends a proposal",
      'else broadcast("server", { type: "accept"',
      'else void ({ type: "accept"',
      "loss",
      "a-stable-leader-answers",
    ],
    ["never asks for a missed slot", "slot > executed", "false", "loss", "learners-catch-up"],
  ],
  "snapshots.ts": [
    [
      "answers for discarded slots",
      "epoch < self.promised",
      "epoch > self.promised",
      "snapshots",
      "truncates-behind-snapshot",
    ],
    [
      "loses the snapshot in a crash",
      'durable: ["snapshot"]',
      "durable: []",
      "snapshots-restart",
      "snapshots-never-go-back",
    ],
    [
      "restarts without the snapshot",
      "install(self, self.snapshot);",
      "",
      "snapshots-restart",
      "truncates-behind-snapshot",
    ],
    [
      "forgets later decisions",
      "slot < self.snapshot.executed",
      "slot > self.snapshot.executed",
      "snapshots-behind",
      "executes-in-order",
    ],
    [
      "prefers an older snapshot",
      "snapshot.executed > self.snapshot.executed",
      "snapshot.executed < self.snapshot.executed",
      "members",
      "snapshots-never-go-back",
    ],
    ["keeps any snapshot", "snapshot.executed > self.snapshot.executed", "true", "members", "snapshots-never-go-back"],
    ["installs any snapshot", "snapshot.executed > self.executed", "true", "members", "snapshots-never-go-back"],
    [
      "never installs a snapshot",
      "snapshot.executed > self.executed",
      "false",
      "snapshots-behind",
      "truncates-behind-snapshot",
    ],
    [
      "installs a snapshot without its state",
      "Object.assign(self, snapshotOf(snapshot));",
      "",
      "snapshots-behind",
      "truncates-behind-snapshot",
    ],
    [
      "never asks for the promise again",
      'send(from, { type: "prepare", epoch: self.promised, slot: self.executed });',
      "",
      "snapshots-behind",
      "the-latest-election-ends",
    ],
    ["never discards a slot", "log.delete(slot)", "", "snapshots-behind", "truncates-behind-snapshot"],
    [
      "never takes a snapshot",
      "executed >= snapshot.executed + every",
      "false",
      "snapshots-behind",
      "executed-slots-are-discarded",
    ],
  ],
  "recovery.ts": [
    [
      "ignores the reported promises",
      "if (promised > self.promised) self.promised = promised;",
      "",
      "recovery",
      "promises-outlive-disks",
    ],
    ["ignores the reported votes", "self.votes.set(slot, vote);", ";", "recovery", "chosen-is-recoverable"],
    [
      "votes before it has recovered",
      "    rules.hasRecovered(self) && plain();",
      "    plain();",
      "recovery",
      "recovers-before-voting",
    ],
    ["counts as recovered at once", "unheard.size === 0", "true", "recovery", "recovers-before-voting"],
    [
      "leads before it has recovered",
      "plain) => rules.hasRecovered(self) && plain() }",
      "plain) => plain() }",
      "recovery",
      "leads-only-when-entitled",
    ],
    [
      "forgets in a crash that it is recovering",
      'durable: ["unheard"]',
      "durable: []",
      "recovery-restart",
      "chosen-is-recoverable",
    ],
    [
      "asks only for unexecuted slots",
      "Math.min(executed, ...chosen.keys())",
      "executed",
      "recovery-retry",
      "chosen-is-recoverable",
    ],
    ["waits for its own answer", "each !== context.self", "true", "recovery-restart", "replacements-recover"],
    ["ignores all answers", "!self.unheard.delete(from)", "true", "recovery-restart", "replacements-recover"],
  ],
  "sessions.ts": [
    ["numbers every session from 1", "beginsAfter: lastNumberIn", "beginsAfter: () => 0", "sessions", "executes-once"],
    ["never closes a session", "self.sessions.delete(client);", ";", "served-pipelining", "sessions-are-closed"],
  ],
  "members.ts": [
    ["skips no slots", "self.executed < since", "self.executed > since", "members", "members-follow-from-log"],
    ["starts the new members too early", "slot + alpha", "slot - alpha", "members", "members-follow-from-log"],
    [
      "resets the state at a change",
      "{ members, since, state: after }",
      "{ members, since, state: program.initial }",
      "members",
      "one-order",
    ],
    [
      "never changes the members",
      "members === undefined || sameValue(members, present.members)",
      "true",
      "served",
      "new-members-take-over",
    ],
    [
      "votes before it has caught up",
      "slot < snapshot.executed + alpha",
      "true",
      "members",
      "votes-only-after-the-change",
    ],
    ["takes no snapshot at a change", "    takeSnapshot(self);\n", "", "members", "executes-in-order"],
    ["keeps leading after a change", "    self.leadership = null;\n", "", "members", "leads-only-when-entitled"],
  ],
  "acknowledgements.ts": [
    ["ignores acknowledgements", "request.acknowledged ?? 0", "0", "served-pipelining", "sessions-follow-from-log"],
  ],
  "refusals.ts": [["proposes an unknown command", "!isKnown(command)", "false", "served-refusals", "clients-finish"]],
  "leaving.ts": [
    ["never leaves", "!memberRules.mayLead(self, index)", "false", "served-refusals", "non-members-leave"],
  ],
};

export const holes: readonly Hole[] = Object.entries(byFile).flatMap(([file, rows]) =>
  rows.map(([what, right, wrong, configuration, violates]) => ({ what, file, right, wrong, configuration, violates })),
);
