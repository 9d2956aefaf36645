import * as fc from "fast-check";
import { type Address, initialTransition, transition } from "synod";
import { schedules } from "synod/fast-check";
import { expect, test } from "vitest";
import raft from "./model.ts";
import { server } from "./server.ts";
import type { Server } from "./state.ts";

const options = { address: "server 0", roles: { server: 3 } } as const;

function askForVote(state: Server, from: Address) {
  const message = { type: "requestVote", term: 1, lastLogIndex: 0, lastLogTerm: 0 } as const;
  return transition(server, state, { kind: "deliver", from, message }, options);
}

test("a server votes for only one candidate in a term", () => {
  const first = askForVote(initialTransition(server, options).state, "server 1");
  expect(first.sent).toMatchObject([{ to: "server 1", message: { type: "vote", granted: true } }]);
  const second = askForVote(first.state, "server 2");
  expect(second.sent).toMatchObject([{ to: "server 2", message: { type: "vote", granted: false } }]);
});

// An example of generating schedules with fast-check. `synod check` makes far more runs, with larger bounds.
test("random runs violate no property", { timeout: 60_000 }, () => {
  const holds = fc.property(
    schedules(raft({ requests: 3, timeouts: 8, restarts: 1, thorough: true })),
    (run) => run.holds,
  );
  return fc.assert(holds, { seed: 1, numRuns: 10 });
});
