// Tests the Raft server against each rule in Figure 2 of the Raft paper.
import type { Address } from "synod";
import { describe, expect, test } from "vitest";
import { isMajorityOf, soundMembership, withChangingMembers } from "../../../models/raft/membership.ts";
import type { Entry, Message } from "../../../models/raft/messages.ts";
import { type Server, server, soundRules } from "../../../models/raft/server.ts";
import { act, deliver, restarted } from "../one-step.ts";

const all: Address[] = ["server 0", "server 1", "server 2"];
const node = server({ terms: 3, commands: 3, commandsPerTerm: 2, rules: soundRules, isMajority: isMajorityOf(all) });
const fresh = node.initial(1);

const entry = (term: number): Entry => ({ term, command: `command ${term}` });
const logOf = (...terms: number[]) => terms.map(entry);
const candidate: Server = {
  ...fresh,
  currentTerm: 2,
  role: "candidate",
  votedFor: "server 1",
  votes: new Set(["server 1"]),
};
const leader: Server = { ...fresh, currentTerm: 2, role: "leader", votedFor: "server 1", log: logOf(1, 2) };

/** Delivers a message from server 0 to server 1. */
const hears = (before: Server, message: Message) => deliver(node, { before, from: "server 0", message, at: 1 });

const asksForVote = (term: number, log: readonly Entry[] = []): Message => ({
  type: "requestVote",
  term,
  lastLogIndex: log.length,
  lastLogTerm: log.at(-1)?.term ?? 0,
});

const brings = (term: number, before: readonly Entry[], entries: readonly Entry[], leaderCommit = 0): Message => ({
  type: "appendEntries",
  term,
  entries,
  leaderCommit,
  prevLogIndex: before.length,
  prevLogTerm: before.at(-1)?.term ?? 0,
});

const voted = (voteGranted: boolean, term = 1) => ["server 0", { type: "voted", term, voteGranted }];
const appended = (success: boolean, index: number, term = 2) => [
  "server 0",
  { type: "appended", term, success, index },
];

describe("an election (§5.2)", () => {
  test("starts with a new term, a self-vote and a vote request to all other servers", () => {
    const { after, sent } = act(node, { before: fresh, action: "election timeout", at: 1 });
    expect(after).toMatchObject({ currentTerm: 1, role: "candidate", votedFor: "server 1" });
    expect(after.votes).toEqual(new Set(["server 1"]));
    expect(sent).toEqual([["every server", asksForVote(1)]]);
  });

  test("does not start after the last term, and the bound is reported", () => {
    const before = { ...fresh, currentTerm: 3 };
    expect(act(node, { before, action: "election timeout" })).toMatchObject({ after: before, reached: ["terms"] });
  });

  test("is won with the votes of a majority", () => {
    const { after } = hears(candidate, { type: "voted", term: 2, voteGranted: true });
    expect(after).toMatchObject({ role: "leader", votes: new Set() });
  });

  test("is not won with rejections or with votes from an earlier term", () => {
    expect(hears(candidate, { type: "voted", term: 2, voteGranted: false }).after).toEqual(candidate);
    expect(hears(candidate, { type: "voted", term: 1, voteGranted: true }).after).toEqual(candidate);
  });

  test("ends when the candidate sees a higher term", () => {
    const { after } = hears(candidate, { type: "voted", term: 3, voteGranted: false });
    expect(after).toMatchObject({ currentTerm: 3, role: "follower", votedFor: null, votes: new Set() });
  });
});

describe("a vote (§5.2, §5.4.1)", () => {
  test("is granted to one candidate per term, repeatedly if requested", () => {
    const { after, sent } = hears(fresh, asksForVote(1));
    expect(after).toMatchObject({ currentTerm: 1, votedFor: "server 0" });
    expect(sent).toEqual([voted(true)]);
    expect(hears(after, asksForVote(1)).sent).toEqual([voted(true)]);
    expect(hears({ ...after, votedFor: "server 2" }, asksForVote(1)).sent).toEqual([]);
  });

  test("is denied for an earlier term, and the reply contains the current term", () => {
    expect(hears({ ...fresh, currentTerm: 2 }, asksForVote(1)).sent).toEqual([voted(false, 2)]);
  });

  test.each([
    ["a higher last term and a shorter log", [2], [1, 1], true],
    ["a lower last term and a longer log", [1, 1], [2], false],
    ["the same last term and the same length", [1], [1], true],
    ["the same last term and a shorter log", [1], [1, 1], false],
  ])("depends on how up to date the candidate is: %s", (_, theirs, mine, isGranted) => {
    const { after } = hears({ ...fresh, log: logOf(...mine) }, asksForVote(3, logOf(...theirs)));
    expect(after.votedFor).toBe(isGranted ? "server 0" : null);
  });

  test("survives a crash along with the term and the log, unlike the other state", () => {
    expect(restarted(node, { ...leader, commitIndex: 2 })).toEqual({
      ...fresh,
      currentTerm: 2,
      votedFor: "server 1",
      log: logOf(1, 2),
    });
  });
});

describe("a follower (§5.3)", () => {
  test("appends entries that extend its log and replies with the match index", () => {
    const { after, sent } = hears({ ...fresh, log: logOf(1) }, brings(2, logOf(1), logOf(2)));
    expect(after).toMatchObject({ currentTerm: 2, log: logOf(1, 2) });
    expect(sent).toEqual([appended(true, 2)]);
  });

  test("rejects entries if the previous entry does not match", () => {
    const { after, sent } = hears({ ...fresh, currentTerm: 2 }, brings(2, logOf(1), logOf(2)));
    expect(after.log).toEqual([]);
    expect(sent).toEqual([appended(false, 1)]);
  });

  test("rejects a leader from an earlier term", () => {
    const before = { ...fresh, currentTerm: 2 };
    expect(hears(before, brings(1, [], logOf(1)))).toMatchObject({ after: before, sent: [appended(false, 0)] });
  });

  test("deletes a conflicting entry and all that follow it", () => {
    expect(hears({ ...fresh, log: logOf(1, 1, 1) }, brings(2, logOf(1), logOf(2))).after.log).toEqual(logOf(1, 2));
  });

  test("does not truncate its log when a stale message repeats existing entries", () => {
    expect(hears({ ...fresh, log: logOf(1, 1) }, brings(1, [], logOf(1))).after.log).toEqual(logOf(1, 1));
  });

  test("advances its commit index only as far as its log is known to match", () => {
    const before = { ...fresh, log: logOf(1, 1) };
    expect(hears(before, brings(1, logOf(1), [], 2)).after.commitIndex).toBe(1);
    expect(hears(before, brings(1, logOf(1, 1), [], 2)).after.commitIndex).toBe(2);
  });
});

describe("a leader (§5.3, §5.4.2)", () => {
  test("appends a command to its log and broadcasts it", () => {
    const before = { ...leader, log: logOf(1) };
    const { after, sent } = act(node, { before, action: "command", at: 1 });
    expect(after.log).toEqual(logOf(1, 2));
    expect(sent).toEqual([["every server", brings(2, logOf(1), logOf(2))]]);
  });

  test("accepts several commands in a term, each with its own name, and reports the bound", () => {
    const { after } = act(node, { before: leader, action: "command", at: 1 });
    expect(after.log).toEqual([...logOf(1, 2), { term: 2, command: "command 2.2" }]);
    expect(act(node, { before: after, action: "command", at: 1 })).toMatchObject({
      after,
      reached: ["commandsPerTerm"],
    });
  });

  test("reports the bound on the number of terms with commands", () => {
    const before = { ...leader, currentTerm: 4 };
    expect(act(node, { before, action: "command", at: 1 })).toMatchObject({ after: before, reached: ["commands"] });
  });

  test("includes the commit index in heartbeats", () => {
    const { sent } = act(node, { before: { ...leader, commitIndex: 1 }, action: "heartbeat", at: 1 });
    expect(sent).toEqual([["every server", brings(2, logOf(1, 2), [], 1)]]);
  });

  test("commits an entry from its own term, and all earlier entries, once a majority has it", () => {
    const { after, recorded } = hears(leader, { type: "appended", term: 2, success: true, index: 2 });
    expect(after.commitIndex).toBe(2);
    expect(recorded).toEqual([
      { index: 1, entry: entry(1), term: 2 },
      { index: 2, entry: entry(2), term: 2 },
    ]);
  });

  test("does not commit an entry from an earlier term by counting replicas (Figure 8)", () => {
    const { after, recorded } = hears(leader, { type: "appended", term: 2, success: true, index: 1 });
    expect(after.commitIndex).toBe(0);
    expect(recorded).toEqual([]);
  });

  test("retries from the previous index when a follower rejects entries", () => {
    const { sent } = hears(leader, { type: "appended", term: 2, success: false, index: 1 });
    expect(sent).toEqual([["server 0", brings(2, [], logOf(1, 2))]]);
  });
});

describe("membership (dissertation, 4.1)", () => {
  const changing = withChangingMembers(node, all, soundMembership);
  const mayRemove = (before: Server) => changing.actions?.["remove server 2"]?.enabled?.(before, 1);

  test("changes at most once per term, and only after the leader commits an entry from its own term", () => {
    expect(mayRemove({ ...leader, commitIndex: 1 })).toBe(false);
    const before = { ...leader, commitIndex: 2 };
    expect(mayRemove(before)).toBe(true);
    expect(mayRemove(act(changing, { before, action: "remove server 2", at: 1 }).after)).toBe(false);
  });

  test("takes effect as soon as the change is in the log", () => {
    const isMajority = isMajorityOf(all);
    const alone = [{ ...entry(1), members: ["server 1" as const] }];
    expect(isMajority(new Set(["server 1"]), [])).toBe(false);
    expect(isMajority(new Set(["server 1"]), alone)).toBe(true);
  });
});
