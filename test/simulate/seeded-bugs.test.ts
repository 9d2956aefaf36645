// The strategy portfolio must find the seeded bugs of both Paxos models and report nothing for correct configurations.

import { type Checkable, type Model, simulate } from "synod";
import { expect, test } from "vitest";
import { basicPaxos } from "../../models/basic-paxos/index.ts";
import { multiPaxos } from "../../models/multi-paxos/index.ts";
import { isFull } from "../full.ts";

/** Bugs whose median over 20 seeds is more than a thousand runs or a large fraction of a second. */
const rare = [
  "basic-paxos/accept-no-bump",
  "basic-paxos/adopt-any",
  "basic-paxos/adopt-lowest",
  "basic-paxos/count-messages-not-senders",
  "basic-paxos/single-epoch-variable",
  "basic-paxos/reuse-epoch",
  "multi-paxos/adopt-lowest",
  "multi-paxos/single-ballot-var",
  "multi-paxos/accept-no-bump",
  "multi-paxos/stale-promise",
  "multi-paxos/destroyed-five-quorum",
  "multi-paxos/members-count-at-once",
  "multi-paxos/vectors-on-promises-only",
  "multi-paxos/leads-again",
];

/** `possible` is a property of the whole state space, so a single run cannot check it. */
const isSeenInRuns = ({ expect: expected, properties }: Checkable) =>
  !properties.some(({ name, kind }) => kind === "possible" && name === expected?.violates);

const configurations = ([basicPaxos, multiPaxos] as readonly Model[])
  .flatMap((model) =>
    model.configurations.map(({ name, expect: expected }) => ({
      name: name === "" ? model.modelName : `${model.modelName}/${name}`,
      build: () => model.configured(name),
      isBug: expected !== undefined,
    })),
  )
  .filter(({ build }) => isSeenInRuns(build()));

const bugs = configurations.filter(({ isBug }) => isBug);
const common = bugs.filter(({ name }) => !rare.includes(name));

test("the list of seeded bugs is not empty", () => {
  expect(common.length).toBeGreaterThan(30);
  expect(bugs.length - common.length).toBe(rare.length);
});

/** The default run covers the small model's bugs and a few that exhaustive search is slow to find. */
const deep = ["cache-evict-early", "stale-epoch-ack"];
const isToday = ({ name }: (typeof bugs)[number]) =>
  isFull || name.startsWith("basic-paxos/") || deep.some((bug) => name === `multi-paxos/${bug}`);

test.each(common.filter(isToday))("$name is found in 1,000 runs", async ({ build }) => {
  expect(await simulate(build(), { seed: 1, runs: 1000 })).toMatchObject({ asExpected: true, verdict: "violated" });
});

test.runIf(isFull).each(bugs.filter(({ name }) => rare.includes(name)))(
  "$name is found in 100,000 runs",
  async ({ build }) => {
    expect(await simulate(build(), { seed: 1, runs: 100_000 })).toMatchObject({
      asExpected: true,
      verdict: "violated",
    });
  },
);

/** The default run samples a few configurations with few runs, since exhaustive search covers them all. */
const everyDay = [
  "basic-paxos/restart",
  "multi-paxos/restart",
  "multi-paxos/dedupe-election",
  "multi-paxos/roles-apart",
];
const sound = configurations.filter(({ name, isBug }) => !isBug && (isFull || everyDay.includes(name)));
const runs = isFull ? 2000 : 20;

test.each(sound)("finds no failure in $name", async ({ build }) => {
  const { failures, notIdle } = await simulate(build(), { seed: 1, runs });
  expect(failures).toEqual([]);
  expect(notIdle).toEqual([]);
});
