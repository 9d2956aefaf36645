// The replicated log implements one state machine in its larger configurations, and that catches its other bugs.
import { check } from "synod";
import { refinesStateMachine, replicatedLog } from "synod/models/replicated-log";
import { expect, test } from "vitest";
import { bugs } from "../../../models/replicated-log/bugs.ts";
import { temporaryFolder } from "../../support/folder.ts";
import { alone, expectExitCode, expectToHoldIn, expectToHoldInRuns, quickBugs } from "./log-refinement.ts";

const out = temporaryFolder("state-machine");

const large = [
  "members-loss",
  "served-pipelining",
  "restart",
  "gap",
  "snapshots",
  "too-many-sessions",
  "members",
  "served",
];

test.each(large)("the refinement holds in replicated-log/%s", expectToHoldIn);

// The nightly simulation makes more of these runs.
test.each([
  ["large", { clients: 2, outstanding: 2 }],
  ["served-large", { diskLosses: 0, outstanding: 2 }],
])("the refinement holds in pipelined runs of replicated-log/%s", (name, set) => expectToHoldInRuns(name, set, 8));

test("lost disks are refused because the mapping would blame the sound protocol", async () => {
  const unaware = replicatedLog.withProperties((values) => refinesStateMachine({ ...values, diskLosses: 0 }));
  expect(await check(alone(unaware.configured("recovery", { clients: 2 })))).toMatchObject({ verdict: "violated" });
});

test.each(Object.keys(bugs).filter((bug) => !quickBugs.includes(bug)))(
  "for %s, the refinement alone gives the expected exit code",
  (bug) => expectExitCode(bug, out),
);
