/** Twenty bugs in configurations with five servers. Each is a seeded bug or an edit of one line. */
import { LARGE } from "./large.ts";

export interface Edit {
  /** Relative to models/. */
  readonly file: string;
  readonly right: string;
  readonly wrong: string;
}

export interface Case {
  readonly model: string;
  readonly name: string;
  /** The configuration that `set` overrides. */
  readonly configuration: string;
  readonly set: Readonly<Record<string, number | string>>;
  readonly edit?: Edit;
}

const LOG = { model: "replicated-log", configuration: "", set: LARGE };
const RAFT = {
  model: "raft",
  configuration: "",
  set: { servers: 5, terms: 5, timeouts: 9, commands: 5, commandsPerTerm: 2, restarts: 2 },
};
const PAXOS = { model: "multi-paxos", configuration: "large", set: {} };

type Base = Omit<Case, "name">;

/** A seeded bug in its own configuration, but with five servers. */
const enlarged = (model: string, name: string): Case => ({
  model,
  name,
  configuration: name,
  set: { servers: 5 },
});

const seeded = (base: Base, name: string, set = {}): Case => ({
  ...base,
  name,
  set: { ...base.set, bug: name, ...set },
});

const edited = (base: Base, name: string, [file, right, wrong]: readonly [string, string, string], set = {}): Case => ({
  ...base,
  name,
  set: { ...base.set, ...set },
  edit: { file: `${base.model}/${file}`, right, wrong },
});

export const CASES: readonly Case[] = [
  enlarged("replicated-log", "recovers-from-one"),
  enlarged("replicated-log", "numbers-begin-again"),
  enlarged("replicated-log", "members-without-the-past"),
  seeded(LOG, "promise-not-on-disk"),
  edited(LOG, "adopts-earliest", ["leader.ts", "vote.epoch > other.epoch", "vote.epoch < other.epoch"]),
  edited(LOG, "vote-no-bump", ["replica.ts", "  self.promised = epoch;\n  // Step down", "  // Step down"]),
  edited(LOG, "stale-promise", ["leader.ts", '!== "preparing" || epoch !== self.promised', '!== "preparing"']),
  edited(LOG, "crash-ends-recovery", ["recovery.ts", '["unheard"]', "[]"], { extension: "recovery" }),
  edited(LOG, "keeps-last-report", ["recovery.ts", "rules.isLater(vote, self.votes.get(slot))", "true"], {
    extension: "recovery",
  }),
  edited(LOG, "ignores-promises", ["recovery.ts", "if (promised > self.promised) self", "if (false) self"], {
    extension: "all",
  }),
  seeded(RAFT, "commits-by-counting"),
  seeded(RAFT, "changes-members-too-soon", { members: "change" }),
  edited(RAFT, "stale-append-reply", ["server.ts", '!== "leader" || term < self.currentTerm)', '!== "leader")']),
  edited(RAFT, "no-clamp", ["server.ts", "Math.min(index - 1, self.log.length)", "index - 1"], { commandsPerTerm: 5 }),
  enlarged("multi-paxos", "vectors-on-promises-only"),
  enlarged("multi-paxos", "destroyed-five-quorum"),
  seeded(PAXOS, "single-ballot-var"),
  seeded(PAXOS, "promise-omits-base"),
  seeded(PAXOS, "leads-again"),
  seeded(PAXOS, "recover-no-votes"),
];
