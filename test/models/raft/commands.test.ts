// Tests Raft with several commands per term, in a run that is too long to search for.
import { scenario } from "synod";
import { expect, test } from "vitest";
import { raft } from "../../../models/raft/index.ts";

test("a late rejection of an index beyond the leader's log does not make a follower apply a stale entry", () => {
  const { system } = raft({ servers: 5, terms: 3, timeouts: 3, commands: 3, commandsPerTerm: 5 });
  const election = (leader: number, term: number, ...voters: number[]) => [
    `server ${leader} election timeout`,
    ...voters.map((voter) => `server ${leader} -> server ${voter} requestVote term ${term}`),
    ...voters.map((voter) => `server ${voter} -> server ${leader} voted term ${term}`),
  ];
  const steps = [
    // Server 0 writes five commands, and only the first reaches server 2.
    ...election(0, 1, 1, 3),
    ...Array.from({ length: 5 }, () => "server 0 command"),
    "server 0 -> server 2 appendEntries term 1, prevLogIndex 0",
    // Server 1 replaces the log of server 0 with a single entry.
    ...election(1, 2, 3, 4),
    "server 1 command",
    "server 1 -> server 0 appendEntries term 2",
    "server 1 -> server 3 appendEntries term 2",
    // Server 0 leads again and commits two entries.
    ...election(0, 3, 2, 3),
    "server 0 command",
    "server 0 -> server 1 appendEntries term 3",
    "server 0 -> server 3 appendEntries term 3",
    "server 1 -> server 0 appended term 3",
    "server 3 -> server 0 appended term 3",
    // Server 2 rejects the fifth command of term 1, and the leader retries.
    "server 0 -> server 2 appendEntries term 1, prevLogIndex 4",
    "server 2 -> server 0 appended term 3, success false",
    "server 0 -> server 2 appendEntries leaderCommit 2",
  ];
  const { server } = scenario(system, steps.join("\n")).end.nodes;
  expect(server[0]).toMatchObject({ commitIndex: 2, log: [{ term: 2 }, { term: 3 }] });
  expect(server[2]).toMatchObject({ commitIndex: 0, log: [{ term: 1 }] });
});
