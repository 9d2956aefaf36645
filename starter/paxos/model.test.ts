import * as fc from "fast-check";
import { initialTransition, transition } from "synod";
import { schedules } from "synod/fast-check";
import { expect, test } from "vitest";
import { epochOf } from "../../models/basic-paxos/epoch.ts";
import { paxos } from "../../models/paxos/model.ts";
import { server } from "../../models/paxos/server.ts";

const options = { address: "server 1", roles: { server: 3 } } as const;

test("a replica promises a later epoch", () => {
  const { state } = initialTransition(server(), options);
  const message = { type: "prepare", epoch: epochOf(2), slot: 0 } as const;
  const { sent } = transition(server(), state, { kind: "deliver", from: "server 2", message }, options);
  expect(sent).toMatchObject([{ to: "server 2", message: { type: "promise", epoch: 2 } }]);
});

// A cluster rarely gets an old request chosen again, but a learner can simply be given such a log.
test("a learner executes no request twice, whatever the log holds", () => {
  const executesOnce = fc.property(fc.array(fc.integer({ min: 1, max: 5 })), (log) => {
    let { state } = initialTransition(server(), options);
    for (const [slot, number] of log.entries()) {
      const message = { type: "learn", slot, value: { client: "client 0", number, command: `a${number}` } } as const;
      ({ state } = transition(server(), state, { kind: "deliver", from: "server 0", message }, options));
    }
    const executed = String(state.state).split(" ");
    expect(executed).toEqual([...new Set(executed)]);
  });
  return fc.assert(executesOnce, { seed: 1 });
});

// An example of generating schedules with fast-check. `synod check` makes far more runs, with larger bounds.
test("random runs violate no property", { timeout: 60_000 }, () => {
  const holds = fc.property(schedules(paxos.configured("gap")), (run) => run.holds);
  return fc.assert(holds, { seed: 1, numRuns: 10 });
});
