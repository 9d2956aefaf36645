// Two runs in which the served log breaks agreement after a disk loss. docs/guides/replicated-log.md lists both under
// "Known ways to lose data". When one is fixed, its scenario can no longer be executed.
import { check, scenario } from "synod";
import { expect, test } from "vitest";
import { replicatedLog } from "../../../models/replicated-log/index.ts";
import type { Options } from "../../../models/replicated-log/parameters.ts";

/** Returns whether `agreement` holds at the end of a run of the served log with three servers. */
async function agreementAfter(options: Partial<Options>, steps: string) {
  const model = replicatedLog({ extension: "served", ...options });
  const { onwards } = scenario(model.system, steps);
  const { properties } = await check({ ...model, system: onwards, expect: { violates: "agreement" } }, { maxDepth: 0 });
  return properties.find(({ name }) => name === "agreement")?.status;
}

const firstElection = `
  server 0 -> server 0  promise
  server 0 -> server 1  prepare
  server 1 -> server 0  promise
`;

test("a value that is chosen without the leader's own vote is lost with a disk", async () => {
  const steps = `${firstElection}
    client 0 -> server 0  request
    server 0 -> server 1  accept
    server 1 -> server 0  accepted
    server 1 is destroyed
    server 1 -> server 2  recover
    server 2 -> server 1  known
    server 0 -> server 2  accept
    server 2 -> server 0  accepted
    server 1 -> server 0  recover
    server 0 -> server 1  known
    server 1 timeout
    server 1 -> server 1  promise
    server 1 -> server 0  prepare
    server 0 -> server 1  promise
    client 1 -> server 1  request
    server 1 -> server 1  accept
    server 1 -> server 0  accept
  `;
  expect(await agreementAfter({ clients: 2, timeouts: 1 }, steps)).toBe("violated");
});

test("a replacement that learns of a membership change reuses an epoch of the destroyed server", async () => {
  const steps = `${firstElection}
    client 0 -> server 0  request
    server 0 -> server 0  accept
    server 0 -> server 0  accepted
    server 0 -> server 1  accept
    server 1 -> server 0  accepted
    server 0 -> client 0  reply
    client 0 -> server 0  request
    server 0 -> server 0  accept
    server 0 -> server 0  accepted
    server 0 -> server 1  accept
    server 1 -> server 0  accepted
    server 0 -> server 1  learn slot 0
    server 0 -> server 1  learn slot 1
    server 0 -> server 2  learn slot 0
    server 0 -> server 2  learn slot 1
    server 1 -> server 2  prepare
    server 1 => server 1  promise
    server 2 => server 1  promise
    server 1 -> server 1  promise
    server 2 -> server 1  promise
    server 0 -> client 0  reply
    client 0 -> server 1  request number 2
    server 1 -> server 1  accept
    server 1 -> server 1  accepted
    server 1 -> server 2  accept
    server 2 -> server 1  accepted
    server 1 -> server 2  learn
    server 1 is destroyed
    server 1 -> server 0  recover
    server 0 -> server 1  snapshot
    server 1 recover
    server 1 -> server 0  recover
    server 0 -> server 1  known
    server 1 -> server 2  recover slot 4
    server 2 -> server 1  known
    server 1 -> server 1  promise
    server 2 -> server 1  promise
    client 0 -> server 1  request number 0
    server 1 -> server 1  accept
    server 1 -> server 2  accept
  `;
  expect(await agreementAfter({ requests: 2, window: 1, timeouts: 1, duplications: 2 }, steps)).toBe("violated");
});
