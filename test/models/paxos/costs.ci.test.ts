// The costs of a request that docs/protocols/paxos.md quotes. ../costs.test.ts checks those of basic Paxos.
import { join } from "node:path";
import { expect, test } from "vitest";
import type { CostSheet } from "../../../src/tools/costs/costs.ts";
import { temporaryFolder } from "../../support/folder.ts";
import { run } from "../../support/run-cli.ts";

const folder = temporaryFolder("paxos-costs");
const SERVERS = [3, 5, 7];

/** Returns the delays, and the number of messages between servers, for each number of servers. */
async function measureCosts(...args: string[]) {
  const { stdout } = await run(folder, [
    "costs",
    "paxos",
    ...args,
    "--set",
    `servers=${SERVERS}`,
    "--reporter",
    "json",
  ]);
  const sheets: readonly CostSheet[] = JSON.parse(stdout).tables;
  return sheets[0]?.rows[0]?.costs.map((cost) => {
    const [spent] = Object.values(cost ?? {});
    const { request, reply, ...betweenServers } = spent?.messages ?? {};
    return { delays: spent?.delays, messages: Object.values(betweenServers).reduce((sum, each) => sum + each, 0) };
  });
}

test("the first request waits for the leader to prepare, and takes five delays", async () => {
  const costs = await measureCosts("--to", "a-request-is-answered", "--set", "requests=1");
  expect(costs).toEqual(SERVERS.map((n) => ({ messages: 5 * (n - 1), delays: 5 })));
});

test("a leader that has already prepared needs 3(n - 1) messages and four delays", async () => {
  const goal = ["--with", join(import.meta.dirname, "second-reply.fixture.ts"), "--to", "two-requests-are-answered"];
  const costs = await measureCosts("--from", "a-request-is-answered", ...goal);
  expect(costs).toEqual(SERVERS.map((n) => ({ messages: 3 * (n - 1), delays: 4 })));
});
