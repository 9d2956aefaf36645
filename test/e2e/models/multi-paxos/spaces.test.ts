// Pins the state space sizes. If they change, either the protocol or the definition of a step has changed.

import { check } from "synod";
import { describe, expect, test } from "vitest";
import { baseConfigurations } from "../../../../models/multi-paxos/configurations/basic.ts";
import { multiPaxos } from "../../../../models/multi-paxos/index.ts";
import { isFull } from "../../../full.ts";

/** The distinct states, steps and depth of each configuration. */
const spaces: Readonly<Record<string, readonly [distinct: number, steps: number, depth: number]>> = {
  "happy-path": [37, 73, 8],
  broadcast: [128, 305, 9],
  "one-server": [7, 6, 7],
  "five-servers": [1_096_232, 3_934_465, 23],
  "five-servers-duplication": [842, 2_567, 10],
  "five-servers-partition": [8_016, 24_965, 28],
  "one-request": [2_739, 7_138, 14],
  duel: [3_085, 7_928, 14],
  "duel-commit": [4_341, 9_792, 17],
  "duel-broadcast": [46_928, 139_730, 17],
  "duel-network": [26_745, 77_481, 20],
  "duel-prepared": [17_000, 44_114, 17],
  "no-step-down": [8_855, 26_932, 16],
  loss: [450_862, 1_863_812, 23],
  duplication: [11_574, 29_021, 15],
  restart: [14_691, 44_043, 16],
  "restarted-leader": [210, 515, 9],
  "catching-up": [84_204, 274_136, 18],
  "three-epochs": [208_087, 540_135, 20],
  "leads-twice": [1_265_243, 2_782_005, 26],
  "leads-twice-announced": [5_680_545, 14_997_085, 26],
  pipelining: [2_537, 10_010, 15],
  "pipelining-broadcast": [29_293, 136_548, 17],
  "pipelining-three-slots": [253_645, 1_500_243, 22],
  "one-slot-at-a-time": [2_385, 9_450, 15],
  election: [190_793, 599_609, 21],
  "election-announced": [2_901_609, 12_781_067, 23],
  "election-resend": [1_376_828, 5_150_776, 25],
  "election-backlog": [2_383_352, 8_618_068, 25],
  "prepare-window": [42_225, 144_815, 21],
  "prepare-window-resend": [4_154_258, 15_952_227, 27],
  "two-outstanding": [2_537, 10_010, 15],
  "answered-at-last": [20_048, 82_426, 18],
  "client-order": [1_269, 5_005, 15],
  "client-order-election": [578_627, 1_933_035, 24],
  dedupe: [303_826, 1_783_253, 23],
  "dedupe-acknowledged": [316_434, 1_846_405, 23],
  "dedupe-only-votes": [11_706, 44_045, 17],
  "dedupe-election": [8_354, 24_451, 16],
  redirects: [18_118, 51_638, 17],
  "cache-window": [79_913, 425_098, 22],
  "cache-window-resend": [649_138, 3_906_413, 25],
  register: [28_441, 95_906, 21],
  "register-restart": [562, 1_515, 12],
  "register-election": [79_883, 234_918, 23],
  "roles-apart": [57_856, 195_453, 21],
  "three-leaders-apart": [2_304_720, 9_799_302, 30],
  "duplication-apart": [3_943, 10_613, 15],
  "restart-apart": [7_878, 19_528, 20],
  "restart-apart-prepared": [170_140, 419_659, 25],
  "cache-acknowledged": [371, 655, 10],
  "register-pruned": [922, 2_090, 12],
  "broadcast-restart": [15_370, 46_358, 26],
  "broadcast-three-epochs": [855, 1_506, 15],
  "backlog-election": [3_290, 7_936, 20],
  "window-election": [3_260, 6_628, 23],
  "dedupe-takeover": [9_156, 26_057, 18],
  "redirects-network": [4_726, 11_954, 22],
  "redirects-in-order": [24_736, 73_780, 21],
  "leads-twice-answered": [1_731, 3_866, 18],
  "leads-twice-in-private": [130, 170, 14],
  "loss-answered": [540, 1_564, 14],
  "loss-window": [2_056, 7_852, 16],
};

/** The default run only checks configurations with fewer states than this. */
const SMALL = 300;

const configured = (name: string) => multiPaxos.configured(name === "happy-path" ? "" : name);

const all = Object.entries(spaces).map(([name, [distinct, steps, depth]]) => ({ name, distinct, steps, depth }));

/** Snapshots, replaced servers and membership changes are covered by memory-spaces.test.ts. */
const isOfMemory = (name: string) => /^(snapshots|destroyed|members)/.test(name);
const covered = Object.entries(baseConfigurations).filter(([name]) => !isOfMemory(name));

test("every configuration has an expected size", () => {
  expect(Object.keys(spaces)).toEqual(covered.map(([name]) => name));
});

test.each(all.filter(({ distinct }) => isFull || distinct < SMALL))(
  "multi-paxos/$name has $distinct states",
  async ({ name, distinct, steps, depth }) => {
    const result = await check(configured(name));
    expect(result).toMatchObject({ verdict: "held", distinct, generated: steps + 1, depth, notIdle: [] });
  },
  300_000,
);

// A small independent enumerator gets the same counts when steps are defined the same way: clients receive no replies,
// and a delivery with no effect counts as a step.
describe("state counts match a reference enumerator", () => {
  const asReference = { late: "consumed", answers: "nobody" } as const;

  test.each([
    ["one request, announced decisions", {}, 25],
    ["one request, broadcast votes", { learning: "broadcast" }, 101],
    ["two requests in two slots", { clients: 2, slots: 2 }, 1_201],
    ...(isFull ? [["three requests in three slots", { clients: 3, slots: 3 }, 86_473] as const] : []),
  ] as const)("%s: %o has %i states", async (_, set, distinct) => {
    const model = multiPaxos({ ...asReference, ...set });
    expect(await check({ ...model, properties: [] })).toMatchObject({ verdict: "held", distinct });
  });

  // Each request that has arrived gets its own slot, whatever the arrival order, and then behaves like a single
  // request.
  test.each([
    ["announce", 2],
    ...(isFull
      ? ([
          ["broadcast", 2],
          ["announce", 3],
        ] as const)
      : []),
  ] as const)("the state count follows from the count for one slot (%s, %i requests)", async (learning, requests) => {
    const distinctWith = async (clients: number) => {
      const model = multiPaxos({ ...asReference, learning, clients, slots: clients });
      return (await check({ ...model, properties: [] })).distinct;
    };
    const placed = (await distinctWith(1)) - 1;
    const arrived = Array.from({ length: requests + 1 }, (_, count) => orders(requests, count) * placed ** count);
    expect(await distinctWith(requests)).toBe(arrived.reduce((sum, each) => sum + each));
  });
});

/** Returns the number of orders in which `count` of `all` messages can arrive. */
function orders(all: number, count: number): number {
  return count === 0 ? 1 : all * orders(all - 1, count - 1);
}
