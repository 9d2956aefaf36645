// Failures with choices, crashes within a sync, pauses, partitions and resets shrink to short runs that replay.
import * as fc from "fast-check";
import { actorSystem, always, bag, type Checkable, defineNode, type Event, shrink, violation } from "synod";
import { schedules } from "synod/fast-check";
import { describe, expect, test } from "vitest";
import { CandidateRunner, type ShrinkableProperty } from "../../../src/random/shrink/candidate-runner.ts";
import { lowerNumbers } from "../../../src/random/shrink/lower-numbers.ts";
import { detailsOf } from "../../support/run-details.ts";
import { dice, earlyAck, lease, numbered, takeover } from "../simulate/faulty-models.ts";
import { expectNearlyShortest, failureOf } from "./faulty-runs.ts";

test.each([earlyAck(), numbered()])(
  "a random failure of $name shrinks to within a step of the shortest, even without a search",
  expectNearlyShortest,
);

test.each([1, 2, 3])("choices shrink to low numbers (seed %i)", async (seed) => {
  const shrunk = await shrink(dice(), await failureOf(dice(), seed));
  expect(shrunk?.steps.map(({ event }) => event.chose)).toEqual([[3], [20]]);
});

test("a choice shrinks among steps that have none", async () => {
  const player = defineNode<{ isReady: boolean; pips: number }, never>({
    name: "player",
    initial: () => ({ isReady: false, pips: 0 }),
    on: {},
    actions: {
      prepare: {
        enabled: ({ isReady }) => !isReady,
        run(self) {
          self.isReady = true;
        },
      },
      roll: {
        enabled: ({ isReady }) => isReady,
        run(self, { choose }) {
          self.pips = choose([1, 2, 3, 4]);
        },
      },
    },
  });
  const system = actorSystem({ nodes: { player: [player] }, network: bag({ noop: "consume" }) });
  type State = ReturnType<typeof system.state>;
  const low = always<State>("low", ({ nodes }) =>
    nodes.player.some(({ pips }) => pips > 1) ? violation("high") : undefined,
  );
  const events = [
    { kind: "act", node: "player 0", action: "prepare" },
    { kind: "act", node: "player 0", action: "roll", chose: [4] },
  ] as Event[];
  const failure = { property: "low", initial: 0, steps: events.map((event) => ({ event, choice: 0 })) };
  const shrunk = await shrink({ ...dice(), system, properties: [low] } as Checkable, failure);
  expect(shrunk?.steps.map(({ event }) => event.chose)).toEqual([undefined, [2]]);
});

test("nodes are renumbered in the step that a crash interrupts", () => {
  const { system, properties } = earlyAck();
  const runs = new CandidateRunner(system, properties as ShrinkableProperty<unknown>[], 0);
  const put = { kind: "deliver", node: "store 2", from: "client 0", message: { type: "put", value: 2 } };
  const events = [
    { kind: "act", node: "client 0", action: "write" },
    { kind: "act", node: "client 0", action: "write" },
    { kind: "restart", node: "store 2", within: put, sync: 1, lost: ["value"] },
    { kind: "deliver", node: "client 0", from: "store 2", message: { type: "ack", value: 2 } },
  ] as Event[];
  const lower = lowerNumbers(runs, runs.internSteps(events.map((event) => ({ event, choice: 0 }))));
  expect(lower[2]?.event).toMatchObject({ node: "store 0", within: { node: "store 0" } });
});

test("a needless crash is replaced with the step that it interrupts", async () => {
  type State = { readonly nodes: { readonly client: readonly { readonly acked: readonly number[] }[] } };
  const silent = always<State>("silent", ({ nodes }) => (nodes.client[0]?.acked[0] ? violation("acked") : undefined));
  const put = { kind: "deliver", node: "store 0", from: "client 0", message: { type: "put", value: 1 } };
  const events = [
    { kind: "act", node: "client 0", action: "write" },
    { kind: "restart", node: "store 0", within: put, sync: 1, lost: ["value"] },
    { kind: "deliver", node: "client 0", from: "store 0", message: { type: "ack", value: 1 } },
  ] as Event[];
  const failure = { property: "silent", initial: 0, steps: events.map((event) => ({ event, choice: 0 })) };
  const shrunk = await shrink({ ...earlyAck(), properties: [silent] } as Checkable, failure);
  expect(shrunk?.steps.map(({ event }) => event.kind)).toEqual(["act", "deliver", "deliver"]);
});

describe("fast-check", () => {
  const shrunkFor = async (model: Checkable, isBad: (event: Event) => boolean, seed = 1) => {
    const property = fc.property(schedules(model.system), ({ events }) => !events.some(isBad));
    return (await detailsOf(property, { seed })).counterexample?.[0].events;
  };

  test("shrinks a choice to the lowest that fails the predicate", async () => {
    const events = await shrunkFor(dice(), ({ kind, chose }) => kind === "act" && Number(chose?.[0]) >= 2);
    expect(events?.map(({ chose }) => chose)).toEqual([[2]]);
  });

  test("renumbers the nodes of a partition", async () => {
    const cutsLeader = (event: Event) => event.kind === "partition" && event.sides[0].includes("leader 0");
    for (let seed = 1; seed <= 4; seed++)
      expect(await shrunkFor(takeover(), cutsLeader, seed)).toMatchObject([{ sides: [["leader 0"], ["follower 0"]] }]);
  });

  test("finds and shrinks the bug that needs a pause", async () => {
    const property = fc.property(schedules(lease(), { strategy: "guided" }), ({ holds }) => holds);
    const kinds = (await detailsOf(property, { seed: 1 })).counterexample?.[0].events.map(({ kind }) => kind);
    expect(kinds).toEqual(expect.arrayContaining(["pause", "expire"]));
    expect(kinds).toHaveLength(9);
  });
});
