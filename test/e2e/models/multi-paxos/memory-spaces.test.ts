// Pins the state space sizes of the configurations with snapshots, replaced servers and membership changes.

import { check } from "synod";
import { expect, test } from "vitest";
import { multiPaxos } from "../../../../models/multi-paxos/index.ts";

/** The number of distinct states in each configuration. */
const spaces: [scene: string, distinct: number][] = [
  ["snapshots", 32_569],
  ["snapshots-cache", 7_828],
  ["snapshots-quiet", 1_509],
  ["members-join", 1_166],
  ["members-join-announced", 26_743],
  ["members-change-told", 15_997],
  ["members-change-said-again", 3_944],
  ["members-change-restart", 26_251],
  ["members-change-counted", 19_862],
  ["members-change-refused", 7_221],
  ["members-change-filled", 1_591],
  ["destroyed-snapshots-quorum", 41_375],
  ["destroyed-and-worse", 47_746],
  ["destroyed-vectors-doubled", 35_540],
  ["snapshots-and-later", 152],
  ["snapshots-pruned", 11_625],
  ["snapshots-in-order", 3_232],
  ["snapshots-all-doubled", 7_223],
  ["destroyed", 194_189],
  ["destroyed-only-votes", 50_145],
  ["snapshots-two-slots", 57_649],
  ["snapshots-catching-up", 81_878],
  ["snapshots-restart", 142_719],
  ["destroyed-vectors", 78_379],
  ["destroyed-learner", 97_782],
  ["destroyed-catching-up", 61_582],
  ["destroyed-snapshots", 184_352],
  ["members-change", 380_625],
  ["members-change-duel", 451_769],
  ["members-change-snapshots", 191_811],
  ["members-change-broadcast", 918_731],
  ["members-join-two-at-once", 261_503],
];
const isFull = process.env.SYNOD_FULL !== undefined;

// The default run only checks the small configurations.
test.each(spaces.filter(([, distinct]) => isFull || distinct < 2_000))(
  "multi-paxos/%s has %i states and all properties hold",
  { timeout: 120_000 },
  async (name, distinct) => {
    expect(await check(multiPaxos.configured(name))).toMatchObject({ verdict: "held", distinct, notIdle: [] });
  },
);

test.runIf(isFull)("multi-paxos/destroyed-broadcast-vectors holds after a vote outlives its acceptor", async () => {
  expect(await check(multiPaxos.configured("destroyed-broadcast-vectors"))).toMatchObject({
    verdict: "held",
    distinct: 57_869,
    generated: 195_758,
    stages: [{ reach: "a-vote-outlives-its-acceptor", steps: 6 }],
  });
  const withoutVectors = multiPaxos.configured("destroyed-broadcast-vectors", { recovery: "all" });
  expect(await check(withoutVectors, { until: ["agreement"] })).toMatchObject({ verdict: "violated" });
});

test.runIf(isFull).each([
  ["snapshots-false-gap", 7_887, [8]],
  ["destroyed-while-preparing", 4_981, [4, 10, 14]],
])("multi-paxos/%s has %i states after stages that end at steps %j", async (name, distinct, ends) => {
  expect(await check(multiPaxos.configured(name))).toMatchObject({
    verdict: "held",
    distinct,
    stages: ends.map((steps) => ({ steps })),
  });
});

test.runIf(isFull).each([
  ["destroyed-five-vectors", "a-promise-outlives-its-acceptor", 195_969],
  ["destroyed-five-vectors-vote", "a-vote-outlives-its-acceptor", 925_417],
])("multi-paxos/%s holds after reaching %s and has %i states", { timeout: 120_000 }, async (name, reach, distinct) => {
  expect(await check(multiPaxos.configured(name))).toMatchObject({
    verdict: "held",
    distinct,
    stages: [{ reach, steps: 9 }],
  });
});
