// The data behind the page of a run: the messages with their senders and recipients, and the causes of the failure.

import { type Checkable, check } from "synod";
import { expect, test } from "vitest";
import { basicPaxos } from "../../../models/basic-paxos/index.ts";
import { models } from "../../../models/index.ts";
import { primaryBackup } from "../../../models/primary-backup/index.ts";
import { registerPaxos } from "../../../models/register-paxos/index.ts";
import { replicatedLog } from "../../../models/replicated-log/index.ts";
import { toShiviz } from "../../../src/report/trace/shiviz.ts";
import { key } from "../../fixtures/key.ts";
import { readShiviz } from "../../modelling/trace/shiviz-reader.ts";
import { walk } from "../../modelling/trace/walk.ts";
import { describeEvent, replay } from "../../support/steps.ts";
import { drawn } from "../browser/runs.ts";
import { expectPicturesOfViolations } from "./expect-page-data.ts";

const walked: readonly (readonly [string, Checkable])[] = [
  ["basic Paxos with faults", basicPaxos({ restarts: 2, losses: 2, duplications: 2 })],
  ["Multi-Paxos with faults", replicatedLog({ restarts: 1, losses: 1, duplications: 1 })],
  ["primary-backup", primaryBackup()],
  ["register Paxos", registerPaxos()],
];

const runs = walked.flatMap(([name, model]) =>
  [1, 2, 3].map((seed) => ({ name, seed, model, run: walk(model.system, seed, 60) })),
);

test.each(runs)("the arrows of $name, run $seed, match the ShiViz log", ({ model, run }) => {
  const { steps, flights, lanes } = drawn(model, run);
  const events = readShiviz(toShiviz({ components: model.system.components, ...run }));
  const before = events.length - steps.length;
  const arrived = steps.flatMap(({ kind, flight }, at) => (kind === "deliver" ? [{ at, flight }] : []));
  expect(arrived.length).toBeGreaterThan(0);
  for (const { at, flight } of arrived) {
    const { from = -1, to = -1, sentIn = -1 } = flights[flight ?? -1] ?? {};
    const event = run.steps[at]?.event;
    expect(event && describeEvent(event)).toContain(`${lanes[from]} → ${lanes[to]}`);
    const here = events[before + at];
    const last = events.slice(0, before + at).findLast(({ host }) => host === here?.host);
    // Messages in flight before the first step are attributed to their sender's initial state.
    const sent =
      sentIn === 0 ? events.find(({ host }) => host === lanes[from]?.replace(" ", "_")) : events[before + sentIn - 1];
    const merged = { ...last?.clock };
    for (const [host, count] of Object.entries(sent?.clock ?? {})) merged[host] = Math.max(count, merged[host] ?? 0);
    expect(here?.clock).toEqual({ ...merged, [here?.host ?? ""]: (last?.clock[here?.host ?? ""] ?? 0) + 1 });
  }
});

const buggy = models.flatMap((model) =>
  model.configurations.filter(({ expect }) => expect !== undefined).map(({ name }) => ({ model, name })),
);

test.each(buggy.filter(({ name }) => ["all-backups", "vote-not-durable"].includes(name)))(
  "the picture of $model.modelName/$name ends with its expected violation",
  async ({ model, name }) => {
    const built = model.configured(name);
    expectPicturesOfViolations(built, await check(built));
  },
);

test("evidence links to the steps that caused it", () => {
  const model = primaryBackup({ backups: 1 });
  const { system } = model;
  const events = [
    { kind: "act", node: "primary 0", action: "start" },
    { kind: "act", node: "primary 1", action: "start" },
    { kind: "deliver", node: "backup 0", from: "primary 0", message: { type: "store", value: "a" } },
    { kind: "deliver", node: "primary 0", from: "backup 0", message: { type: "stored" } },
    { kind: "deliver", node: "backup 0", from: "primary 1", message: { type: "store", value: "b" } },
    { kind: "deliver", node: "primary 1", from: "backup 0", message: { type: "stored" } },
  ] as const;
  const run = replay(
    system,
    0,
    events.map((event) => ({ event, choice: 0 })),
  );
  const { evidence, steps } = drawn(model, run, "agreement");
  expect(evidence).toEqual([
    { text: "primary 0", step: 4 },
    { text: " decided a, but " },
    { text: "primary 1", step: 6 },
    { text: " decided b" },
  ]);
  expect(steps.map(({ isCause }) => isCause)).toEqual([false, false, false, true, false, true]);
});

test("a liveness violation starts where the run begins to loop", async () => {
  const model = key({ serves: "last" });
  const { properties } = await check(model);
  const found = properties.flatMap(({ counterexample }) => counterexample ?? []);
  const { initial = 0, steps = [], loop, property } = found[0] ?? {};
  const picture = drawn(model, replay(model.system, initial, steps, loop), property);
  expect([picture.loop, picture.steps.length]).toEqual([4, 9]);
  expect(picture.judgements.find(({ name }) => name === property)?.marks).toBe("aaaaavvvvv");
});
