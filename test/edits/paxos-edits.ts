/** One-line edits to the project of `synod init --paxos`, and the property that each violates. */
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

export interface Edit {
  readonly file: string;
  readonly right: string;
  readonly wrong: string;
}

export function applyEdits(project: string, changes: readonly Edit[], folder = "paxos"): void {
  for (const { file, right, wrong } of changes) {
    const path = join(project, folder, file);
    const parts = readFileSync(path, "utf8").split(right);
    if (parts.length !== 2) throw new Error(`${file} does not contain this exactly once: ${right}`);
    writeFileSync(path, parts.join(wrong));
  }
}

const SIZES = "promises: majority(servers), votes: majority(servers)";

export const withQuorums = (sizes: string) => ({ file: "leader.ts", right: SIZES, wrong: sizes });

export const edits = [
  { violates: "agreement", at: "paxos/", ...withQuorums("promises: majority(servers), votes: 1") },
  { violates: "agreement", at: "paxos/", ...withQuorums("promises: 1, votes: majority(servers)") },
  {
    violates: "integrity",
    at: "paxos/",
    file: "server.ts",
    right: "context.from, number, command }",
    wrong: "context.from, number, command: command.toUpperCase() }",
  },
  {
    violates: "termination",
    at: "paxos/crash",
    file: "snapshots.ts",
    right: "rules.prepareAgain(self, context)",
    wrong: "return",
  },
  {
    violates: "no-stray-reply",
    at: "paxos/burst",
    file: "replica.ts",
    right: 'type: "reply", number,',
    wrong: 'type: "reply", number: number + 1,',
  },
  {
    violates: "executed-never-decreases",
    at: "paxos/pipelining",
    file: "snapshots.ts",
    right: "if (snapshot.executed > self.executed) install",
    wrong: "if (snapshot.executed !== self.executed) install",
  },
  {
    violates: "termination",
    at: "paxos/burst",
    file: "client.ts",
    right: "for (const [number, command] of [...waiting].sort(([a], [b]) => a - b))",
    wrong: "for (const [number, command] of [...waiting].sort(([a], [b]) => a - b).slice(1))",
  },
  {
    violates: "all-learn",
    at: "paxos/burst",
    file: "leader.ts",
    right: 'toAll({ type: "learn", slot, value }, context)',
    wrong: 'context.send(context.self, { type: "learn", slot, value })',
  },
  {
    violates: "a-vote-implies-a-promise",
    at: "paxos/",
    file: "replica.ts",
    right: "self.promised = epoch;\n  // Stop",
    wrong: "// Stop",
  },
];

const HEARTBEAT =
  'heartbeat: { run: (_, { broadcast }) => broadcast("client", { type: "reply", number: 0, reply: "" }) }';

/** The edits that have tests of their own. */
export const named = {
  inventsRequest: { file: "leader.ts", right: "?? NOOP", wrong: '?? { client: "client 0", number: 9, command: "a9" }' },
  adoptsOutdatedVote: { file: "leader.ts", right: " || vote.epoch > other.epoch", wrong: "" },
  addsHeartbeat: { file: "server.ts", right: "timers: {", wrong: `timers: { ${HEARTBEAT},` },
  votesOnlyInFirstEpoch: { file: "replica.ts", right: "epoch >= promised", wrong: "epoch === 0 && epoch >= promised" },
  snapshotsWhenLearning: {
    file: "snapshots.ts",
    right: "_, plain) {\n        plain();",
    wrong: "context, plain) { plain(); if (self.executed >= self.snapshot.executed + 2) takeSnapshot(self, context);",
  },
  submitsFromAction: {
    file: "client.ts",
    right: "start: requestMore",
    wrong: "actions: { submit: { fair: true, enabled: ({ sent }) => sent === 0, run: requestMore } }",
  },
} satisfies Record<string, Edit>;
