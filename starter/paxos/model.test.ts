import * as fc from "fast-check";
import { initialTransition, transition } from "synod";
import { schedules } from "synod/fast-check";
import { expect, test } from "vitest";
import { epochOf } from "../../models/basic-paxos/epoch.ts";
import { paxos } from "../../models/paxos/model.ts";
import { server } from "../../models/replicated-log/server.ts";

test("a replica promises a later epoch", () => {
  const options = { address: "server 1", roles: { server: 3 } } as const;
  const { state } = initialTransition(server(), options);
  const message = { type: "prepare", epoch: epochOf(2), slot: 0 } as const;
  const { sent } = transition(server(), state, { kind: "deliver", from: "server 2", message }, options);
  expect(sent).toMatchObject([{ to: "server 2", message: { type: "promise", epoch: 2 } }]);
});

// A plain `synod check` skips these configurations.
test.for(["gap", "duel", "large"])("random runs of %s violate no property", { timeout: 300_000 }, (name) => {
  const holds = fc.property(schedules(paxos.configured(name)), (run) => run.holds);
  return fc.assert(holds, { seed: 1, numRuns: 100 });
});
