// One scenario for each point of the lecture "Optimizing and Implementing Paxos", in the order of its slides.
//
// `a -> b` delivers a message, `a -/> b` loses it and `a => b` duplicates it. Any other message stays in flight.
// The log has three servers, and server 0 starts by preparing epoch 0. A leader promises and votes in the step in which
// it asks the others, so one answer completes its quorum. Client 0 sends the commands a1, a2 and so on, and client 1
// sends b1. A server's `state`, like each reply, is the list of the commands executed so far.

import { scenario } from "synod";
import { describe, expect, test } from "vitest";
import { basicPaxos } from "../../../models/basic-paxos/index.ts";
import { leaderElection } from "../../../models/leader-election/index.ts";
import { paxos } from "../../../models/paxos/index.ts";
import { NOOP } from "../../../models/paxos/messages.ts";
import { primaryBackup } from "../../../models/primary-backup/index.ts";
import { replicatedLog } from "../../../models/replicated-log/index.ts";
import { choose, logWithFirstSlot, logWithLeader, prepare, takeOver } from "./phases.ts";
import { Run } from "./run.ts";

const twoInFlight = { requests: 2, outstanding: 2 };

const proposeA = `
  proposer 0 start
  proposer 0 -> acceptor 0  prepare
  proposer 0 -> acceptor 1  prepare
  acceptor 0 -> proposer 0  promise
  acceptor 1 -> proposer 0  promise
  proposer 0 -> acceptor 0  accept value a
  proposer 0 -> acceptor 1  accept value a`;

const announceA = `
  acceptor 0 -> proposer 0  accepted
  acceptor 1 -> proposer 0  accepted
  proposer 0 -> learner 0   learn`;

describe("Properties of basic Paxos; Termination", () => {
  test("every learner decides the same proposed value, even if another proposer wants its own", () => {
    const run = new Run(basicPaxos({ learners: 2 }));
    run.play(proposeA, announceA);
    const { learner } = run.play(`
      # Proposer 1 wants b, but acceptor 1 is in both quorums, and reports its vote for a.
      proposer 1 start
      proposer 1 -> acceptor 1  prepare
      proposer 1 -> acceptor 2  prepare
      acceptor 1 -> proposer 1  promise
      acceptor 2 -> proposer 1  promise
      proposer 1 -> acceptor 1  accept
      proposer 1 -> acceptor 2  accept
      acceptor 1 -> proposer 1  accepted
      acceptor 2 -> proposer 1  accepted
      proposer 1 -> learner 1   learn`);
    expect(learner).toMatchObject([{ decided: "a" }, { decided: "a" }]);
    run.expectIgnored("proposer 1 -> learner 0 learn"); // a learner decides only once
  });
});

describe("Basic Paxos", () => {
  test("the proposer collects a majority of promises, then of votes, and announces the value", () => {
    const run = new Run(basicPaxos({ learners: 2 }));
    run.play(`
      proposer 0 start
      proposer 0 -> acceptor 0  prepare
      acceptor 0 -> proposer 0  promise`);
    expect(run.inFlight("accept")).toEqual([]);
    run.play(`
      proposer 0 -> acceptor 1  prepare
      acceptor 1 -> proposer 0  promise
      proposer 0 -> acceptor 0  accept value a
      acceptor 0 -> proposer 0  accepted`);
    expect(run.inFlight("learn")).toEqual([]);
    run.play("proposer 0 -> acceptor 1  accept", "acceptor 1 -> proposer 0  accepted");
    expect(run.play("proposer 0 -> learner 0  learn").learner[0]?.decided).toBe("a");
  });
});

describe("Acceptors broadcast", () => {
  test("acceptors that broadcast their votes save a message delay, but send more messages", () => {
    const allVote = `${proposeA}
      proposer 0 -> acceptor 2  accept`;
    // Three votes and two announcements, against three votes to each of two learners.
    const announced = new Run(basicPaxos({ learners: 2 }));
    announced.play(allVote);
    const votes = announced.inFlight("accepted").length;
    announced.play("acceptor 0 -> proposer 0  accepted", "acceptor 1 -> proposer 0  accepted");
    const run = new Run(basicPaxos({ learners: 2, learning: "broadcast" }));
    run.play(allVote);
    expect([votes + announced.inFlight("learn").length, run.inFlight("accepted").length]).toEqual([5, 6]);
    expect(run.play("acceptor 0 -> learner 0  accepted").learner[0]?.decided).toBe(null);
    expect(run.play("acceptor 1 -> learner 0  accepted").learner[0]?.decided).toBe("a");
  });
});

describe("Acceptor, learner, replica", () => {
  test("a replica is an acceptor, which votes, and a learner, which executes", () => {
    const { server } = logWithFirstSlot().play("server 0 -> server 2  learn");
    // Server 1 has voted but does not know the outcome. Server 2 knows the outcome without having voted.
    expect([server[1]?.votes.size, server[1]?.state]).toEqual([1, ""]);
    expect([server[2]?.votes.size, server[2]?.state]).toEqual([0, "a1"]);
  });
});

describe("One leader, or two", () => {
  test("in primary-backup, two primaries violate agreement", () => {
    const steps = `
      primary 0 start
      primary 1 start
      primary 0 -> backup 0  store value a
      primary 1 -> backup 0  store value b
      backup 0 -> primary 0  stored
      backup 0 -> primary 1  stored`;
    expect(scenario(primaryBackup({ backups: 1 }), steps).violated).toEqual(["agreement"]);
  });

  test("in Paxos, two leaders propose for the same slot, but only one value is chosen", () => {
    const run = logWithLeader({ clients: 2, timeouts: 1 });
    const { server } = run.play(`
      ${takeOver(1, 2)}
      client 0 -> server 0  request
      client 1 -> server 1  request`);
    expect(server.map(({ leadership }) => leadership?.phase)).toEqual(["leading", "leading", undefined]);
    // The other servers have promised epoch 1, so server 0 cannot get a quorum.
    run.expectIgnored("server 0 -> server 1 accept");
    run.expectIgnored("server 0 -> server 2 accept");
    expect(run.play(choose(0, 1, 2), "server 1 -> server 0  learn").server[0]?.state).toBe("b1");
  });
});

describe("Round-robin leader", () => {
  test("epochs are assigned round robin, so each server has its own", () => {
    const run = logWithLeader({ timeouts: 3 });
    expect(run.play(takeOver(1, 2)).server[1]?.promised).toBe(1);
    expect(run.play("server 2 timeout", "server 2 -> server 0  prepare").server[2]?.promised).toBe(2);
    expect(run.play("server 0 timeout").server[0]?.promised).toBe(3);
  });

  test("when the leader is silent, the next server takes over, and the others wait for it", () => {
    const run = new Run(leaderElection({ gone: "0", timeout: 1 }));
    const { server } = run.play("a tick passes", "server 1 times out", "server 2 times out");
    expect(server[1]).toMatchObject({ epoch: 1, leads: expect.anything() });
    expect(server[2]).toMatchObject({ epoch: 1, leads: null });
  });
});

describe("Growing timeouts", () => {
  test("a timeout may be wrong, so it doubles with each epoch until a value is chosen", () => {
    // Server 0 has crashed. The timeout is one tick, but a message may take four.
    const run = new Run(leaderElection({ gone: "0", timeout: 1, delay: 4, values: 2 }));
    expect(run.play("a tick passes", "server 1 times out", "server 2 times out").server[2]?.ticks).toBe(2);
    const { server } = run.play(`
      # Server 1 leads and is alive, but its prepare is slow, so server 2 replaces it.
      a tick passes
      a tick passes
      server 2 times out
      server 2 -> server 1  prepare`);
    expect(server[1]?.ticks).toBe(4);
    const afterProgress = run.play(`
      server 1 -> server 2  promise
      server 2 -> server 1  accept
      server 1 -> server 2  accepted
      server 2 -> server 1  learn`);
    expect(afterProgress.server[1]).toMatchObject({ chosen: 1, ticks: 1 });
  });
});

describe("Multi-Paxos", () => {
  test("a leader prepares once, and then needs only one round of voting for each slot", () => {
    const { server } = logWithFirstSlot({ clients: 2 }).play("client 1 -> server 0  request", choose(1, 0, 1));
    expect(server[0]).toMatchObject({ promised: 0, state: "a1 b1" });
  });
});

describe("Epochs and promises", () => {
  test("a promise reports the earlier votes, and the new leader proposes their values again", () => {
    // Server 0 has executed a1. The other servers do not know that it is chosen, but server 1 has voted for it.
    const run = logWithFirstSlot({ timeouts: 1 });
    expect(run.play(takeOver(2, 1), choose(0, 2, 1)).server[2]).toMatchObject({ promised: 2, state: "a1" });
  });

  test("of two reported votes in a slot, the one from the later epoch wins", () => {
    const twoVotes = `
      # Only server 0 votes for a1, in epoch 0. Then b1 is chosen in epoch 1.
      client 0 -> server 0  request
      ${takeOver(1, 2)}
      client 1 -> server 1  request
      ${choose(0, 1, 2)}`;
    const { server } = logWithLeader({ clients: 2, timeouts: 2 }).play(`
      ${twoVotes}
      # Server 0 leads again. It sees its own vote for a1, and then that of server 2 for b1.
      server 0 timeout
      server 0 -> server 2  prepare epoch 3
      server 2 -> server 0  promise`);
    expect(server[0]?.votes.get(0)).toMatchObject({ epoch: 3, value: { command: "b1" } });
    // If server 2 takes over instead, it sees the same votes in the opposite order.
    const reversed = logWithLeader({ clients: 2, timeouts: 2 }).play(twoVotes, takeOver(2, 0));
    expect(reversed.server[2]?.votes.get(0)).toMatchObject({ epoch: 2, value: { command: "b1" } });
  });
});

describe("Pipelining", () => {
  test("the window limits the slots in flight", () => {
    const run = logWithLeader({ ...twoInFlight, window: 1 });
    run.play("client 0 -> server 0  request number 1");
    run.expectIgnored("client 0 -> server 0 request");
    run.play(choose(0, 0, 1), "client 0 -> server 0  request number 2");
    expect(run.inFlight("accept")).toContainEqual(expect.objectContaining({ slot: 1 }));
  });

  test("pipelined slots may be chosen in any order, but are executed in slot order", () => {
    const run = logWithLeader(twoInFlight);
    run.play("client 0 -> server 0  request number 1", "client 0 -> server 0  request number 2");
    const { server } = run.play(choose(1, 0, 1));
    expect([server[0]?.chosen.has(1), server[0]?.state]).toEqual([true, ""]);
    expect(run.play(choose(0, 0, 1)).server[0]?.state).toBe("a1 a2");
  });
});

describe("No-ops for gaps", () => {
  test("a new leader fills a gap with a no-op, so that the later slots can be executed", () => {
    const run = logWithLeader({ clients: 2, timeouts: 1 });
    run.play(`
      # Server 0 proposes a1 in slot 0 and b1 in slot 1, but only b1 reaches another server.
      client 0 -> server 0  request
      client 1 -> server 0  request
      server 0 -> server 1  accept slot 1`);
    // The new leader's quorum reports a vote in slot 1, and none in slot 0.
    const { server } = run.play(takeOver(1, 2), choose(1, 1, 2), choose(0, 1, 2));
    expect(server[1]?.chosen.get(0)).toBe(NOOP);
    expect(server[1]).toMatchObject({ executed: 2, state: "b1" });
  });
});

describe("Failure recovery", () => {
  test("a server that only crashes keeps its promise and its votes, and relearns the log", () => {
    const run = logWithFirstSlot({ restarts: 1, timeouts: 1 });
    expect(run.play("server 0 crashes and restarts").server[0]).toMatchObject({ promised: 0, state: "" });
    // Server 2 has not voted, so the value can only come from the disk of server 0.
    expect(run.play(takeOver(2, 0), choose(0, 2, 0), "server 2 -> server 0  learn").server[0]?.state).toBe("a1");
  });

  test("the replacement for a destroyed server recovers its votes before it participates", () => {
    const run = logWithFirstSlot({ extension: "recovery", timeouts: 1 });
    run.play(`
      server 1 is destroyed
      server 1 -> server 2  recover
      server 2 -> server 1  known
      server 2 timeout`);
    // Neither server knows of a1. If they formed a quorum now, they could choose another value in slot 0.
    run.expectIgnored("server 2 -> server 1 prepare");
    const { server } = run.play(`
      server 1 -> server 0  recover
      server 0 -> server 1  known
      ${prepare(2, 1)}
      ${choose(0, 2, 1)}`);
    expect(server[2]?.state).toBe("a1");
    // Its learner has nothing to recover, and simply learns the log again.
    expect(run.play("server 2 -> server 1  learn").server[1]?.state).toBe("a1");
  });
});

describe("Garbage collection; Taking snapshots", () => {
  test("a snapshot replaces the executed slots, but not the votes in later ones", () => {
    const { server } = logWithFirstSlot({ clients: 2, extension: "snapshots" }).play(`
      client 1 -> server 0  request
      server 0 take a snapshot`);
    expect(server[0]).toMatchObject({ snapshot: { executed: 1, state: "a1" }, chosen: new Map() });
    expect([...(server[0]?.votes.keys() ?? [])]).toEqual([1]);
  });

  test("a server that asks about a discarded slot gets the snapshot instead", () => {
    const { server } = logWithFirstSlot({ extension: "snapshots", timeouts: 1 }).play(`
      server 0 take a snapshot
      # A promise without the vote for a1 would let server 2 fill slot 0 with another value.
      server 2 timeout
      server 2 -> server 0  prepare slot 0
      server 0 -> server 2  snapshot`);
    expect(server[2]).toMatchObject({ executed: 1, state: "a1" });
  });
});

describe("Request IDs", () => {
  test("a request is identified by its client and its number, so several can be outstanding", () => {
    const run = logWithFirstSlot({ ...twoInFlight, clients: 2 });
    const { server, client } = run.play(`
      # Client 1 also has a request number 1, which is not a duplicate.
      client 1 -> server 0  request number 1
      ${choose(1, 0, 1)}
      client 0 -> server 0  request number 2
      ${choose(2, 0, 1)}
      # The second reply overtakes the first.
      server 0 -> client 0  reply number 2`);
    expect(server[0]?.state).toBe("a1 b1 a2");
    expect(client[0]?.waiting).toEqual(new Map([[1, "a1"]]));
  });
});

describe("Never proposing twice", () => {
  test("a leader does not propose a request again while it is in flight", () => {
    const run = logWithLeader({ duplications: 1 });
    run.play("client 0 => server 0  request", "client 0 -> server 0  request");
    run.expectIgnored("client 0 -> server 0 request");
  });

  test("a copy that arrives after its reply was evicted is not proposed again", () => {
    const run = logWithLeader({ requests: 2, duplications: 1 });
    const { server } = run.play(`
      client 0 => server 0  request
      client 0 -> server 0  request number 1
      ${choose(0, 0, 1)}
      server 0 -> client 0  reply
      client 0 -> server 0  request number 2
      ${choose(1, 0, 1)}`);
    expect(server[0]?.sessions.get("client 0")?.replies.has(1)).toBe(false);
    run.expectIgnored("client 0 -> server 0 request");
  });

  test("a request that a later one has overtaken is not mistaken for a duplicate", () => {
    const { server } = logWithLeader(twoInFlight).play(`
      client 0 -> server 0  request number 2
      ${choose(0, 0, 1)}
      client 0 -> server 0  request number 1
      ${choose(1, 0, 1)}`);
    expect(server[0]?.state).toBe("a2 a1");
  });
});

describe("Missing replies: a client that gets no reply resends its request, which is executed once, if", () => {
  const faults = { losses: 2, restarts: 1, timeouts: 2 };
  const answeredOnce = new Map([["client 0", [{ seq: 1, reply: "a1" }]]]);

  test("the request is lost", () => {
    const run = logWithLeader(faults);
    run.play(`
      client 0 -/> server 0  request
      client 0 resend
      client 0 -> server 0   request
      ${choose(0, 0, 1)}
      server 0 -> client 0   reply`);
    expect(run.state.observed.replies).toEqual(answeredOnce);
  });

  test("the leader crashes before the request is chosen", () => {
    const run = logWithLeader(faults);
    run.play(`
      client 0 -/> server 1  request
      client 0 -> server 0   request
      server 0 crashes and restarts
      # The new leader's quorum has no vote for the request, so only the client can bring it back.
      ${takeOver(1, 2)}
      client 0 resend
      client 0 -> server 1   request
      ${choose(0, 1, 2)}
      server 1 -> client 0   reply`);
    expect(run.state.observed.replies).toEqual(answeredOnce);
  });

  test("the leader crashes after the request is chosen, but before it replies", () => {
    const run = logWithLeader(faults);
    run.play(`
      client 0 -/> server 1  request
      client 0 -> server 0   request
      server 0 -> server 1   accept
      server 0 crashes and restarts
      client 0 resend
      ${takeOver(1, 2)}`);
    // The new leader has adopted the request, so it does not give the copy a second slot.
    run.expectIgnored("client 0 -> server 1 request");
    run.play(choose(0, 1, 2), "server 1 -> client 0  reply");
    expect(run.state.observed.replies).toEqual(answeredOnce);
  });

  test("the reply is lost", () => {
    const run = logWithFirstSlot(faults);
    run.play(`
      server 0 -/> client 0  reply
      client 0 resend
      client 0 -> server 0   request
      server 0 -> client 0   reply`);
    expect(run.state.observed.replies).toEqual(answeredOnce);
  });

  test("the reply is only slow", () => {
    const run = logWithFirstSlot(faults);
    run.play(`
      client 0 resend
      client 0 -> server 0  request
      server 0 -> client 0  reply`);
    run.expectIgnored("server 0 -> client 0 reply");
    expect(run.state.observed.replies).toEqual(answeredOnce);
  });
});

describe("The leader's three cases", () => {
  test("a leader proposes a new request, waits if it is in flight, and replies if it is executed", () => {
    const run = logWithLeader({ timeouts: 1 });
    // New: the leader asks the two other servers to vote.
    run.play("client 0 -> server 0  request");
    expect(run.inFlight("accept")).toHaveLength(2);
    // In flight: the copy has no effect.
    run.play("client 0 resend");
    run.expectIgnored("client 0 -> server 0 request");
    // Executed: the copy gets a second reply, but no slot.
    const { server } = run.play(choose(0, 0, 1), "client 0 -> server 0  request");
    expect(run.inFlight("reply")).toMatchObject([{ reply: "a1" }, { reply: "a1" }]);
    expect(server[0]?.leadership).toMatchObject({ next: 1 });
  });

  test("unlike the lecture, `paxos` answers a retry in flight by resending its proposal, in the same slot", () => {
    const retried = `
      ${prepare(0, 1)}
      client 0 -> server 0  request
      client 0 resend
      client 0 -> server 0  request`;
    const { states } = scenario(paxos({ retries: true }), retried);
    expect(
      states
        .at(-1)
        ?.network.ofType("accept")
        .map(({ message }) => message.slot),
    ).toEqual([0, 0, 0, 0]);
  });
});

describe("The learner's reply cache", () => {
  test("a learner executes a request once, even if it is chosen in two slots", () => {
    const { server } = logWithLeader({ clients: 2, timeouts: 2 }).play(`
      # Server 0 proposes b1 in slot 0 and a1 in slot 1. Nobody else votes.
      client 1 -> server 0  request
      client 0 -> server 0  request
      # Server 1 sees neither vote, and gets a1 chosen in slot 0.
      ${takeOver(1, 2)}
      client 0 -> server 1  request
      ${choose(0, 1, 2)}
      # Server 2 must adopt a1 in slot 0 from its own vote, and in slot 1 from that of server 0.
      ${takeOver(2, 0)}
      ${choose(0, 2, 0)}
      ${choose(1, 2, 0)}`);
    expect([...(server[2]?.chosen.values() ?? [])]).toMatchObject([{ command: "a1" }, { command: "a1" }]);
    expect(server[2]).toMatchObject({ executed: 2, state: "a1" });
  });

  test("every learner caches the reply, so the next leader can resend it", () => {
    const { client } = logWithFirstSlot({ losses: 1, timeouts: 1 }).play(`
      server 0 -/> client 0  reply
      server 0 -> server 1   learn
      ${takeOver(1, 2)}
      client 0 -> server 1   request
      server 1 -> client 0   reply`);
    expect(client[0]?.waiting.size).toBe(0);
  });
});

describe("Limiting the reply cache", () => {
  test("with two outstanding requests, request 3 implies that reply 1 can be evicted", () => {
    const run = logWithFirstSlot({ requests: 3, outstanding: 2 });
    const { client } = run.play(`
      client 0 -> server 0  request number 2
      ${choose(1, 0, 1)}
      server 0 -> client 0  reply number 2`);
    // The limit is a window of numbers and not a count, so request 3 has to wait for reply 1.
    expect(client[0]?.sent).toBe(2);
    const { server } = run.play(`
      server 0 -> client 0  reply number 1
      client 0 -> server 0  request number 3
      ${choose(2, 0, 1)}`);
    expect([...(server[0]?.sessions.get("client 0")?.replies.keys() ?? [])]).toEqual([2, 3]);
  });

  test("an acknowledgement that is piggybacked on a request evicts replies sooner", () => {
    // This server has every extension, so it votes in separate steps, and request 0 opens a session.
    const run = new Run(replicatedLog({ extension: "served", servers: 1, requests: 3, outstanding: 2 }));
    const { server } = run.play(`
      server 0 -> server 0  promise
      client 0 -> server 0  request number 0
      ${choose(0, 0, 0)}
      server 0 -> client 0  reply number 0
      client 0 -> server 0  request number 1
      ${choose(1, 0, 0)}
      client 0 -> server 0  request number 2
      ${choose(2, 0, 0)}
      server 0 -> client 0  reply number 2
      server 0 -> client 0  reply number 1
      client 0 -> server 0  request number 3, acknowledged 2
      ${choose(3, 0, 0)}`);
    expect([...(server[0]?.sessions.get("client 0")?.replies.keys() ?? [])]).toEqual([3]);
  });
});

describe("The reply cache in snapshots", () => {
  test("a snapshot includes the reply cache, so its recipient recognises a resent request", () => {
    const { server, client } = logWithFirstSlot({ extension: "snapshots", losses: 1, timeouts: 1 }).play(`
      server 0 -/> client 0  reply
      server 0 take a snapshot
      # Server 2 never executes a1 itself. It gets the snapshot while it takes over.
      server 2 timeout
      server 2 -> server 0   prepare slot 0
      server 0 -> server 2   snapshot
      ${prepare(2, 0)}
      client 0 -> server 2   request
      server 2 -> client 0   reply`);
    expect(server[2]).toMatchObject({ state: "a1", leadership: { next: 1 } });
    expect(client[0]?.waiting.size).toBe(0);
  });
});
