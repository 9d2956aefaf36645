// With the option `quorum`, a correct follower is never violated, and a broken one never passes without a warning.
import { actorSystem, bag, check, defineNode } from "synod";
import { type Fact, replicatedStateMachine, type StorageFact } from "synod/properties";
import { describe, expect, test } from "vitest";

type Message = { readonly type: "append" | "ack"; readonly slot: number };

interface Follower {
  readonly disk: "synced" | "unsynced" | "not synced after a restart" | "atomic" | "none" | "only the term";
  readonly restates?: boolean;
  /** Whether its log holds something other than the ids. */
  readonly encodes?: boolean;
}

const idOf = (slot: number) => `r${slot}`;

const leader = defineNode<object, Message, Fact | StorageFact>({
  name: "leader",
  initial: () => ({}),
  start(_, { send, record }) {
    for (const slot of [0, 1]) {
      record({ type: "stored", slot, id: idOf(slot) });
      send("follower 0", { type: "append", slot });
    }
  },
  on: { ack: (_, { slot }, { record }) => record({ type: "decided", slot, id: idOf(slot) }) },
});

function followerWith({ disk, restates, encodes }: Follower) {
  const syncs = disk === "synced" || disk === "not synced after a restart";
  const withoutLog = disk === "none" ? [] : (["term"] as const);
  return defineNode<{ log: string[]; term: number; hasLeader: boolean }, Message, Fact | StorageFact>({
    name: "follower",
    initial: () => ({ log: [], term: 0, hasLeader: false }),
    durable: disk === "none" || disk === "only the term" ? withoutLog : ["log", "term"],
    ...((syncs || disk === "unsynced") && { unsynced: "prefix" }),
    restart(self, { sync, record }) {
      if (disk === "synced") sync();
      if (!restates) return;
      record({ type: "truncated", from: 0 });
      for (const slot of self.log.keys()) record({ type: "stored", slot, id: idOf(slot) });
    },
    on: {
      append(self, { slot }, { from, send, sync, record }) {
        if (slot > self.log.length) return;
        if (slot === self.log.length) {
          self.term = 1;
          self.hasLeader = true;
          self.log.push(encodes ? `entry ${slot}` : idOf(slot));
          if (syncs) sync();
          record({ type: "stored", slot, id: idOf(slot) });
        }
        send(from, { type: "ack", slot });
      },
    },
  });
}

describe.each(["explicit", "diagrams"] as const)("with the %s engine", (engine) => {
  async function outcomeOf(follower: Follower): Promise<string> {
    const without = ["integrity", "in-order-execution", "exactly-once", "gc-safety"] as const;
    const { observers, properties } = replicatedStateMachine({ quorum: 2, without });
    const system = actorSystem({
      nodes: { leader: [leader], follower: [followerWith(follower)] },
      network: bag({ noop: "leave" }),
      faults: { restart: 2, duplication: 1 },
      observers,
    });
    const { verdict, warnings } = await check({ name: "append", parameters: {}, system, properties }, { engine });
    return verdict === "inconclusive" && warnings.some((each) => each.includes("survived a crash"))
      ? "in doubt"
      : verdict;
  }

  test.each<[Follower, string, string]>([
    [{ disk: "synced" }, "held", "held"],
    [{ disk: "atomic" }, "held", "held"],
    [{ disk: "synced", encodes: true }, "in doubt", "held"],
    [{ disk: "unsynced" }, "violated", "violated"],
    [{ disk: "not synced after a restart" }, "violated", "violated"],
    [{ disk: "none" }, "violated", "violated"],
    [{ disk: "only the term" }, "in doubt", "violated"],
    [{ disk: "unsynced", encodes: true }, "in doubt", "violated"],
  ])("the follower %j is %s, and %s if it records its log again", async (follower, silent, restating) => {
    expect(await outcomeOf(follower)).toBe(silent);
    expect(await outcomeOf({ ...follower, restates: true })).toBe(restating);
  });
});
