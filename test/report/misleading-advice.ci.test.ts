// The advice in a report, and the absence of a warning, must not lead to a pass that has examined too little.
import {
  actorSystem,
  always,
  bag,
  check,
  defineNode,
  eventually,
  type Faults,
  leadsTo,
  simulate,
  transitionSystem,
} from "synod";
import { describe, expect, test } from "vitest";
import { listInconclusiveReasons } from "../../src/report/inconclusive.ts";
import { modelOf } from "../support/model-of.ts";

function electing(timeout: Faults["timeout"] & {}, mayBeat = true) {
  const server = defineNode<{ leads: boolean; hasBeaten: boolean }, never>({
    name: "server",
    initial: () => ({ leads: false, hasBeaten: false }),
    on: {},
    timers: {
      election: { enabled: ({ leads }) => !leads, run: (self) => ({ ...self, leads: true }) },
      heartbeat: { enabled: ({ leads }) => leads && mayBeat, run: (self) => ({ ...self, hasBeaten: true }) },
    },
  });
  const system = actorSystem({ nodes: { server: [server] }, network: bag({ noop: "leave" }), faults: { timeout } });
  return modelOf(
    system,
    always("fine", () => undefined),
  );
}

describe.each([
  ["the explicit search", (model: ReturnType<typeof electing>) => check(model, { engine: "explicit" })],
  ["diagrams", (model: ReturnType<typeof electing>) => check(model, { engine: "diagrams" })],
  ["a simulation", (model: ReturnType<typeof electing>) => simulate(model, { seed: 1, runs: 10 })],
])("after %s", (_, examine) => {
  test("a timer that the budget stops gets no offer to declare it idle", async () => {
    expect(listInconclusiveReasons(await examine(electing(1)))).toEqual([
      { message: "the timeout budget stops server: heartbeat in every run, so raise `faults.timeout`" },
    ]);
    expect(listInconclusiveReasons(await examine(electing(2)))).toEqual([]);
  });

  test("a timer whose guard never holds does, after the advice to raise a budget that has run out", async () => {
    const message = expect.stringMatching(/^never enabled: server: heartbeat;/);
    const offer = { message, code: ['idle: ["server: heartbeat"]'] };
    expect(listInconclusiveReasons(await examine(electing(2, false)))).toEqual([offer]);
    expect(listInconclusiveReasons(await examine(electing(1, false)))).toEqual([
      { message: "the timeout budget runs out, so try a higher one first" },
      offer,
    ]);
  });

  test.each([0, { times: 2, only: [] }])("a budget of %j is named, and may be meant", async (budget) => {
    const message = /^the timeout budget stops server: election .* if you mean to check without timers/;
    expect(listInconclusiveReasons(await examine(electing(budget)))).toEqual([
      { message: expect.stringMatching(message), code: expect.any(Array) },
    ]);
  });
});

describe("a simulation whose states never repeat", () => {
  type Clock = { readonly n: number };
  const clock = transitionSystem<Clock>({
    initial: { n: 0 },
    actions: [{ name: "tick", reads: ["n"], fair: true, next: ({ n }) => ({ n: n + 1 }) }],
  });
  const warningsIf = async (isAnswered: (state: Clock) => boolean) => {
    const answered = leadsTo<Clock>("answered", () => true, isAnswered);
    return (await simulate(modelOf(clock, answered), { seed: 1, runs: 8 })).warnings;
  };

  test("warns if every run ends in a wait far longer than any that ended", async () => {
    expect(await warningsIf(({ n }) => n === 7)).toEqual([
      "every run ends after waiting at least 292 steps for the goal of answered, and the longest wait that ended took 7",
    ]);
  });

  test("does not warn if the last wait is like the others", async () => {
    expect(await warningsIf(({ n }) => n % 80 === 79)).toEqual([]);
  });

  test("warns if no wait ever ends", async () => {
    const never = eventually<Clock>("never", ({ n }) => n < 0);
    const { warnings } = await simulate(modelOf(clock, never), { seed: 1, runs: 8 });
    expect(warnings).toEqual([expect.stringContaining("no wait ever ended")]);
  });
});
