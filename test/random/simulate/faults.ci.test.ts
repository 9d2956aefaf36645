// Random runs of models with choices, disks, time, pauses, partitions and connection resets.
import { actorSystem, bag, check, defineNode, eventually, simulate } from "synod";
import { describe, expect, test } from "vitest";
import { CheckedWalk } from "../../../src/random/simulate/checking/checked-walk.ts";
import { insertLateDuplicate } from "../../../src/random/simulate/guided/late-duplicates.ts";
import { RandomRunner } from "../../../src/random/simulate/runner.ts";
import { Random } from "../../../src/random/walk/random.ts";
import { toSchedule } from "../../../src/random/walk/walk.ts";
import { sameInAllModes } from "../../differential/random-runs.ts";
import { dice, earlyAck, heartbeats, lease, modelOf, numbered, takeover } from "./faulty-models.ts";

const MODELS = [dice({ duplication: 1 }), earlyAck(), lease(), takeover(), numbered()];

describe.each(MODELS)("$name", (model) => {
  test("has a bug that guided runs find", async () => {
    expect((await simulate(model, { seed: 1, strategy: "guided", runs: 256 })).verdict).toBe("violated");
  });
});

test.each(["uniform", "paced"])("the strategy %s takes every kind of event and outcome", (strategy) => {
  const seen = new Set<string>();
  for (const system of [...MODELS.map(({ system }) => system), heartbeats({ pause: 3 })]) {
    const runner = new RandomRunner({ system, properties: [] }, { seed: 1, strategy, depth: 30, audit: "none" });
    for (let run = 0; run < 40; run++) {
      runner.play(run);
      for (const { event } of runner.schedule.steps)
        for (const word of [event.kind, ...Object.keys(event)]) seen.add(word);
    }
  }
  const wanted = ["chose", "within", "lost", "pause", "expire", "resume", "partition", "heal", "reset"];
  expect(wanted.filter((word) => !seen.has(word))).toEqual([]);
});

test("a guided run duplicates a message whose handler has made a choice", () => {
  const checked = new CheckedWalk({ ...dice({ duplication: 1 }), properties: [] }, { onViolation: () => true }, "none");
  const { walk } = checked;
  checked.start(0);
  for (const kind of ["act", "deliver"])
    walk.someMove(({ event }, group, index) => event.kind === kind && (checked.take(group, index) ?? true));
  const random = new Random(1);
  let pending = insertLateDuplicate(checked, random);
  for (let tries = 0; tries < 20; tries++) pending ??= insertLateDuplicate(checked, random);
  expect(toSchedule(walk).steps.map(({ event }) => event.kind)).toEqual(["act", "duplicate", "deliver"]);
  expect(walk.listMoves(pending?.group ?? 0)).toContain(pending?.move);
});

test("whether a message is duplicated does not depend on how its handler runs, if it only records", () => {
  const node = defineNode<{ hasSent: boolean }, { type: "note" }, string>({
    name: "node",
    initial: () => ({ hasSent: false }),
    on: { note: (_self, _message, { record }) => record("noted") },
    actions: {
      write: {
        enabled: ({ hasSent }) => !hasSent,
        run(self, { broadcast }) {
          self.hasSent = true;
          broadcast("node", { type: "note" });
        },
      },
    },
  });
  const network = bag({ noop: "consume" });
  const system = actorSystem({ nodes: { node: [node, node, node] }, network, faults: { duplication: 1 } });
  expect(sameInAllModes({ system, properties: [] }, 1).map(({ strategy }) => strategy)).toContain("guided");
});

test("states are counted without their zones, as in a search", async () => {
  const model = modelOf("heartbeats", heartbeats({ pause: { times: 1, atMost: 3 } }));
  const { distinct } = await check(model);
  const { coverage } = await simulate(model, { seed: 1, runs: 100, depth: 30 });
  expect(coverage.states).toBeLessThanOrEqual(distinct);
  expect(coverage.states).toBeGreaterThan(distinct / 2);
});

describe("liveness in random runs", () => {
  type State = { readonly nodes: { readonly follower: readonly { leads: boolean; hasHeard: boolean }[] } };
  const allHear = eventually<State>("all-hear", ({ nodes }) => nodes.follower.every(({ hasHeard }) => hasHeard));
  const oneLeads = eventually<State>("one-leads", ({ nodes }) => nodes.follower.some(({ leads }) => leads));

  test.each([
    ["a partition must heal", { partition: { times: 1 } }, allHear, 0],
    ["unless it is permanent", { partition: { times: 1, heals: false } }, allHear, 1],
    ["a paused node must resume", { pause: 2 }, allHear, 0],
    ["a timer that is always restarted in time need not fire", {}, oneLeads, 1],
  ] as const)("%s", async (_, faults, property, violations) => {
    const { failures } = await simulate(modelOf("beats", heartbeats(faults), property), {
      seed: 1,
      runs: 20,
      depth: 60,
    });
    expect(failures).toHaveLength(violations);
  });
});
