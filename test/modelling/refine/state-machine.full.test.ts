// The replicated log implements one state machine, and that property catches most of its seeded bugs.
import { check, refines } from "synod";
import { type ReplicatedLogView, replicatedLog, stateMachine } from "synod/models/replicated-log";
import { expect, test } from "vitest";
import { temporaryFolder } from "../../support/folder.ts";
import { alone, expectExitCode, expectToHoldIn, expectToHoldInRuns, quickBugs } from "./log-refinement.ts";

const out = temporaryFolder("state-machine");

test.each(["explicit", "diagrams"] as const)("the refinement holds with the engine %s", async (engine) => {
  const result = await check(alone(replicatedLog.configured("state-machine")), { engine });
  expect(result).toMatchObject({ verdict: "held", distinct: 10_152, warnings: [] });
});

const small = ["reordering", "snapshots-restart", "sessions-retry"];

test.each(small)("the refinement holds in replicated-log/%s", expectToHoldIn);

test.each([
  ["large", { clients: 2, outstanding: 1 }],
  ["served-large", { diskLosses: 0, outstanding: 1 }],
])("the refinement holds in random runs of replicated-log/%s", (name, set) => expectToHoldInRuns(name, set, 2));

test("a mapping that takes server 1 for the machine is wrong", async () => {
  const wrong = refines(
    "wrong",
    stateMachine({ servers: 3, clients: 1, requests: 1, outstanding: 1 }),
    ({ learners }: ReplicatedLogView) => ({
      executed: learners[1]?.application.split(" ").filter(Boolean) ?? [],
      copies: learners.map(({ application }) => application),
      replies: new Map(),
    }),
  );
  const { properties } = await check(replicatedLog.withProperties(wrong)());
  expect(properties.filter(({ status }) => status === "violated")).toMatchObject([{ name: "wrong" }]);
});

test("the machine executes no command before its client has sent it, and none twice", async () => {
  const system = stateMachine({ servers: 1, clients: 1, requests: 2, outstanding: 1 });
  // Nothing is executed (1 state), a1 is (2 copies, with or without its reply), or both are (3 copies, likewise).
  expect(await check({ name: "machine", parameters: {}, changed: {}, system, properties: [] })).toMatchObject({
    distinct: 1 + 2 * 2 + 3 * 2,
  });
});

test("too many outstanding requests are refused", () => {
  expect(() => replicatedLog.configured("large", { refinement: true })).toThrow("allows 4 outstanding requests");
});

test.each(quickBugs)("for %s, the refinement alone gives the expected exit code", (bug) => expectExitCode(bug, out));
