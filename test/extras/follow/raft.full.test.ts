// Validates the log of a Raft cluster that commits several commands per term.
import { type Address, defineLog, follow } from "synod";
import { expect, test } from "vitest";
import { raft } from "../../../models/raft/index.ts";
import type { RaftState } from "../../../models/raft/view.ts";

interface Line {
  readonly event: object;
  readonly commitIndexes?: readonly number[];
}

const SERVERS: readonly Address[] = ["server 0", "server 1", "server 2"];

/** Builds the log of a cluster whose servers take turns leading. Each replicates and commits `perTerm` commands. */
function clusterLog(terms: number, perTerm: number): Line[] {
  const lines: Line[] = [];
  const receive = (node: Address, from: Address, message: object) => lines.push({ event: { node, from, message } });
  let index = 0;
  for (let term = 1; term <= terms; term++) {
    const leader = SERVERS[term % SERVERS.length] as Address;
    const followers = SERVERS.filter((server) => server !== leader);
    lines.push({ event: { node: leader, timer: "election timeout" } });
    for (const follower of followers) receive(follower, leader, { type: "requestVote", term });
    receive(leader, followers[0] as Address, { type: "voted", term });
    for (let command = 0; command < perTerm; command++) {
      lines.push({ event: { node: leader, action: "command" } });
      for (const follower of followers) receive(follower, leader, { type: "appendEntries", term, prevLogIndex: index });
      index += 1;
      for (const follower of followers) receive(leader, follower, { type: "appended", term, success: true, index });
    }
    lines.push({ event: { node: leader, timer: "heartbeat" } });
    for (const follower of followers) receive(follower, leader, { type: "appendEntries", term, leaderCommit: index });
    lines.push({ ...(lines.pop() as Line), commitIndexes: SERVERS.map(() => index) });
  }
  return lines;
}

function followed(lines: readonly Line[], commandsPerTerm: number) {
  const log = defineLog<RaftState, Line>({
    model: () => raft({ terms: 1000, commands: 1000, timeouts: 100_000, commandsPerTerm }),
    tells: ({ event, commitIndexes }) => {
      if (commitIndexes === undefined) return { event };
      const server = Object.fromEntries(commitIndexes.map((commitIndex, at) => [at, { commitIndex }]));
      return { event, after: { nodes: { server } } };
    },
  });
  return follow(log, lines);
}

test.each([
  [1, 12],
  [11, 2],
])("validates a log of %i elections that each replicate and commit %i commands", (terms, perTerm) => {
  const lines = clusterLog(terms, perTerm);
  expect(followed(lines, 1000)).toMatchObject({ verdict: "explained", explained: lines.length });
});

test("rejects a log in which a follower applies a command that was never committed", () => {
  const lines = clusterLog(1, 3);
  lines.push({ ...(lines.pop() as Line), commitIndexes: [3, 3, 4] });
  expect(followed(lines, 1000)).toMatchObject({ verdict: "not explained", explained: lines.length - 1 });
});

test("names the bound if a log has more commands in a term than the model", () => {
  const { verdict, reason } = followed(clusterLog(1, 3), 2);
  expect(verdict).toBe("gave up");
  expect(reason).toContain("commandsPerTerm");
});
