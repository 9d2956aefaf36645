// Rules of leadership, forwarding and rejoining that need more timeouts or faults than a default search has.
import type { Message } from "synod";
import { describe, expect, test } from "vitest";
import { NOOP } from "../../../models/paxos/messages.ts";
import { ALL_FEATURES } from "../../../models/replicated-log/extensions/assembly.ts";
import { OPEN } from "../../../models/replicated-log/extensions/sessions.ts";
import { serverWith } from "./one-server.ts";

const served = (fields: object = {}) => serverWith(ALL_FEATURES, fields);
const typesOf = (sent: readonly Message[]) => sent.map(({ type }) => type);

/** The fields of server 1 as the leader of epoch 4, with proposals in the given slots. */
const leading = (...slots: number[]) => ({
  promised: 4,
  leadership: {
    phase: "leading",
    next: slots.length,
    open: new Map(slots.map((slot) => [slot, { value: NOOP, voters: new Set() }])),
  },
});
const recovering = () => ({ unheard: new Set(["server 0", "server 2"]) });
const withMembers = (...indices: number[]) => ({
  state: { members: indices.map((index) => `server ${index}`), since: 0, state: "" },
});
const withSnapshot = (executed: number) => ({ executed, snapshot: { executed, state: null, sessions: new Map() } });

describe("an election", () => {
  const preVote = { type: "preVote", executed: 0 };
  const preVoted = { type: "preVoted", promised: 0 };

  test("has a timer only on a member that has recovered and does not lead", () => {
    const all = [{}, leading(), recovering(), withMembers(0, 2)];
    expect(all.map((fields) => served(fields).isEnabled("timeout"))).toEqual([true, false, false, false]);
  });

  test("needs no pre-vote if there is only one member", () => {
    expect(typesOf(served(withMembers(1)).fire("timeout"))).toEqual(["prepare", "prepare"]);
  });

  test("is supported neither by a leader nor by a replacement", () => {
    expect(typesOf(served().deliver("server 2", preVote))).toEqual(["preVoted"]);
    expect(served(leading()).deliver("server 2", preVote)).toEqual([]);
    expect(served(recovering()).deliver("server 2", preVote)).toEqual([]);
  });

  test("is supported by a non-member, which cannot tell whether its leader is gone", () => {
    const { deliver } = served({ ...withMembers(0), leader: "server 0" });
    expect(typesOf(deliver("server 2", preVote))).toEqual(["preVoted"]);
  });

  test("is not supported if the candidate needs a snapshot", () => {
    const { deliver } = served(withSnapshot(2));
    expect(deliver("server 2", { ...preVote, executed: 1 })).toEqual([]);
    expect(typesOf(deliver("server 2", { ...preVote, executed: 2 }))).toEqual(["preVoted"]);
  });

  test("waits for a majority of the members, and starts only once", () => {
    const { deliver, fire } = served(withMembers(0, 1, 2, 3, 4));
    fire("timeout");
    expect(deliver("server 0", preVoted)).toEqual([]);
    expect(typesOf(deliver("server 2", preVoted))).toEqual(["prepare", "prepare"]);
    expect(deliver("server 3", preVoted)).toEqual([]);
  });

  test.each([
    [0, 5, 7],
    [5, 0, 7],
  ])("after the promises %i of the candidate and %i of its supporter uses epoch %i", (own, promised, epoch) => {
    const { deliver, fire } = served({ promised: own });
    fire("timeout");
    expect(deliver("server 2", { ...preVoted, promised })[0]).toMatchObject({ type: "prepare", epoch });
  });

  test("is called off by the heartbeat of a leader", () => {
    const { deliver, fire } = served();
    fire("timeout");
    deliver("server 0", { type: "heartbeat", epoch: 0, executed: 0 });
    expect(deliver("server 2", preVoted)).toEqual([]);
  });

  test("is not started by late support for a server that leads by now", () => {
    expect(served({ ...leading(), supporters: new Set(["server 1"]) }).deliver("server 2", preVoted)).toEqual([]);
  });
});

describe("a heartbeat", () => {
  const heartbeat = { type: "heartbeat", epoch: 6, executed: 0 };

  test("deposes the leader of an earlier epoch, but not of a later one", () => {
    const { state, deliver } = served(leading());
    deliver("server 0", { ...heartbeat, epoch: 3 });
    expect(state).toMatchObject({ leader: null, leadership: { phase: "leading" } });
    deliver("server 0", heartbeat);
    expect(state).toMatchObject({ leader: "server 0", leadership: null });
  });

  test("is followed in the promised epoch", () => {
    const { state, deliver } = served({ promised: 6 });
    deliver("server 0", heartbeat);
    expect(state).toMatchObject({ leader: "server 0" });
  });

  test("makes a server catch up only if it is behind", () => {
    const { state, deliver } = served();
    deliver("server 0", heartbeat);
    expect(state).toMatchObject({ ahead: null });
    deliver("server 0", { ...heartbeat, executed: 1 });
    expect(state).toMatchObject({ ahead: "server 0" });
  });

  test("is not answered by a replacement", () => {
    expect(served(recovering()).deliver("server 0", heartbeat)).toEqual([]);
  });
});

describe("a leader", () => {
  const alive = { type: "alive", promised: 4, executed: 0 };

  test("alone has timers for heartbeats, quorum checks and a handover", () => {
    const timers = ["heartbeat", "check quorum", "hand over"];
    expect(timers.map(served(leading()).isEnabled)).toEqual([true, true, true]);
    expect(timers.map(served().isEnabled)).toEqual([false, false, false]);
  });

  test("never hands over to itself", () => {
    expect(served({ ...leading(), ...withMembers(1) }).isEnabled("hand over")).toBe(false);
  });

  test("steps down if a member has promised a later epoch, but not if another server has", () => {
    const { state, deliver } = served({ ...leading(), ...withMembers(0, 1) });
    deliver("server 2", { ...alive, promised: 5 });
    deliver("server 0", { ...alive, promised: 3 });
    expect(state.leadership).not.toBeNull();
    deliver("server 0", { ...alive, promised: 5 });
    expect(state.leadership).toBeNull();
  });

  test("does not count an answer that arrived before it led", () => {
    const { state, deliver } = served();
    deliver("server 0", alive);
    expect(state).toMatchObject({ responders: new Set() });
  });

  test("steps down if it is stalled at an unknown command", () => {
    const { state, deliver, fire, learn } = served(leading());
    learn(0, 0, OPEN);
    learn(1, 1, "new");
    deliver("server 0", alive);
    fire("check quorum");
    expect(state.leadership).toBeNull();
  });

  test("repeats its proposals in slot order, and only if it has executed nothing since the last check", () => {
    const { deliver, fire } = served({ ...leading(2, 1), executed: 1 });
    const slotsAtCheck = () => {
      deliver("server 0", alive);
      return fire("check quorum");
    };
    expect(slotsAtCheck()).toEqual([]);
    expect(slotsAtCheck()).toMatchObject([1, 1, 2, 2].map((slot) => ({ type: "accept", epoch: 4, slot })));
  });

  test.each([
    [2, "server 2"],
    [1, "server 0"],
  ])(
    "with a snapshot of two slots, and an answer of server 2 from slot %i, hands over to %s",
    (executed, successor) => {
      const { state, deliver, fire } = served({ ...leading(), ...withSnapshot(2) });
      deliver("server 2", { ...alive, executed });
      expect(fire("hand over")).toEqual([{ type: "handover", epoch: 4, successor }]);
      expect(state.leadership).toBeNull();
    },
  );
});

describe("a handover", () => {
  const handover = { type: "handover", epoch: 6, successor: "server 1" };

  test("leads to a later epoch, even if the successor has missed the leader's prepare", () => {
    expect(served().deliver("server 0", handover)[0]).toMatchObject({ type: "prepare", epoch: 7 });
  });

  test("is ignored if it is outdated, or if the successor may not lead", () => {
    for (const fields of [{ promised: 8 }, recovering(), withMembers(0, 2)])
      expect(served(fields).deliver("server 0", handover)).toEqual([]);
  });

  test("makes the other followers forget the leader, and nothing more", () => {
    const { state, deliver } = served({ leader: "server 0" });
    expect(deliver("server 0", { ...handover, successor: "server 2" })).toEqual([]);
    expect(state).toMatchObject({ leader: null });
  });
});

describe("forwarding", () => {
  const direct = { type: "request", number: 0, command: OPEN };
  const request = { ...direct, mayForward: true };
  const forward = (client = "client 0") => ({ type: "forward", client, request });

  test("needs the client's permission, and a follower that knows a leader", () => {
    expect(served({ leader: "server 0" }).deliver("client 0", request)).toEqual([forward()]);
    expect(served({ leader: "server 0" }).deliver("client 0", direct)).toEqual([]);
    expect(served().deliver("client 0", request)).toEqual([]);
    const leader = served({ ...leading(), leader: "server 0" });
    expect(typesOf(leader.deliver("client 0", request))).toEqual(["accept", "accept"]);
  });

  test("happens only once", () => {
    expect(served({ leader: "server 0" }).deliver("server 2", forward())).toEqual([]);
  });

  test("relays answers until the client reaches the leader directly", () => {
    const { deliver, learn } = served(leading());
    deliver("server 2", forward());
    expect(typesOf(learn(0, 0, OPEN))).toEqual(["reply", "relay"]);
    expect(typesOf(learn(1, 0, OPEN, "client 1"))).toEqual(["reply"]);
    deliver("client 0", direct);
    expect(typesOf(learn(2, 0, OPEN))).toEqual(["reply"]);
  });

  test("keeps no more routes than there can be sessions", () => {
    const { state, deliver } = served(leading());
    for (const index of [0, 1, 2]) deliver("server 2", forward(`client ${index}`));
    expect(state).toHaveProperty("routes.size", 3);
    deliver("server 2", forward("client 3"));
    expect(state).toHaveProperty("routes.size", 1);
  });
});

describe("rejoining", () => {
  const answers = (fields: object, slot = 0) =>
    typesOf(served({ ...withSnapshot(1), ...fields }).deliver("server 2", { type: "recover", slot }));
  const remaining = { type: "remaining", since: 1, promised: 3, votes: [] };

  test("reports the remaining votes only if an earlier slot was asked for", () => {
    expect(answers({})).toEqual(["snapshot", "remaining"]);
    expect(answers({}, 1)).toEqual(["known"]);
  });

  test("gets no report from a replacement, or from a leader that has yet to vote for its proposal", () => {
    expect(answers(recovering())).toEqual(["snapshot"]);
    expect(answers(leading(1))).toEqual(["snapshot"]);
  });

  test("counts a report only once the earlier slots are executed, and only during recovery", () => {
    const promisedAfter = (fields: object) => {
      const { state, deliver } = served(fields);
      deliver("server 0", remaining);
      return state.promised;
    };
    expect(promisedAfter({ ...recovering(), ...withSnapshot(1) })).toBe(3);
    expect(promisedAfter({ ...recovering(), ...withSnapshot(2) })).toBe(3);
    expect(promisedAfter(recovering())).toBe(-1);
    expect(promisedAfter(withSnapshot(1))).toBe(-1);
  });
});
