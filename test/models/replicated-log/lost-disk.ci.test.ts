// Runs in which the log would break agreement after a disk loss, but for one rule each.
import { check, scenario } from "synod";
import { expect, test } from "vitest";
import type { Options } from "../../../models/replicated-log/checking/parameters.ts";
import { replicatedLog } from "../../../models/replicated-log/index.ts";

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

test("a value is chosen only with the leader's own vote, or it could be lost with a disk", async () => {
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
    server 2 timeout
    server 1 timeout
    server 1 -> server 2  preVote
    server 2 -> server 1  preVoted
    server 1 -> server 1  promise
    server 1 -> server 0  prepare
    server 0 -> server 1  promise
    client 1 -> server 1  request
    server 1 -> server 1  accept
    server 1 -> server 0  accept
  `;
  const options = { clients: 2, timeouts: 2 };
  expect(await agreementAfter({ ...options, bug: "decides-without-own-vote" }, steps)).toBe("violated");
  await expect(agreementAfter(options, steps)).rejects.toMatchObject({ code: "SYN022" });
});

test("a replacement that learns of a membership change does not reuse an epoch of the destroyed server", async () => {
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
  const options = { requests: 2, window: 1, timeouts: 1, duplications: 2 };
  expect(await agreementAfter({ ...options, bug: "leads-while-recovering" }, steps)).toBe("violated");
  await expect(agreementAfter(options, steps)).rejects.toMatchObject({ code: "SYN022" });
});

test("a replacement keeps a chosen value that the promises to the destroyed server omit", () => {
  const model = replicatedLog({ timeouts: 2, ownVotes: "apart", extension: "recovery" });
  const steps = `
    server 0 -> server 0  promise
    server 0 -> server 2  prepare
    server 2 -> server 0  promise
    client 0 -> server 0  request
    server 0 -> server 0  accept
    server 0 -> server 0  accepted
    server 0 -> server 2  accept
    server 2 -> server 0  accepted
    server 0 -> server 1  learn
    # Server 1 prepares epoch 1 from slot 1. Nobody has seen that when its replacement recovers.
    server 1 timeout
    server 1 is destroyed
    server 1 -> server 0  recover
    server 1 -> server 2  recover
    server 0 -> server 1  known
    server 2 -> server 1  known
    server 1 -> server 0  prepare
    server 1 -> server 2  prepare
    # The replacement prepares epoch 1 from slot 0, and gets the two answers that omit that slot.
    server 1 timeout
    server 0 -> server 1  promise
    server 2 -> server 1  promise
  `;
  const leadership = scenario(model, steps).end.nodes.server[1]?.leadership;
  expect(leadership?.phase === "leading" && leadership.open.get(0)?.value).toMatchObject({ command: "a1" });
});
