// Every configuration of the replicated log has its pinned result.
import { check } from "synod";
import { expect, test } from "vitest";
import { replicatedLog } from "../../../models/replicated-log/index.ts";
import { testEveryConfiguration } from "../every-configuration.ts";
import { holdsIn } from "../pinned.ts";
import { searches } from "./five-guarantees.ts";
import { LARGEST, pinned, spaces, WITH_FACTS } from "./spaces.ts";

const TAKEOVER = "five-guarantees-takeover";

const withoutDepth = [
  holdsIn("served-three", { distinct: 32_093_546_242, notIdle: [] }, 0),
  holdsIn(TAKEOVER, { distinct: WITH_FACTS[TAKEOVER], warnings: [] }, 0),
];

testEveryConfiguration(replicatedLog, [...pinned, ...withoutDepth], {
  // Liveness, recoveries, stages, a lost disk, unsynced writes, observers, a safety bug and a stall.
  withBoth: [
    "termination",
    "progress",
    "served-eviction",
    "recovery-restart",
    "syncs",
    "five-guarantees",
    "noop-over-a-vote",
    "stalls-after-a-snapshot",
  ],
  withDiagrams: ["served-three", TAKEOVER, "members-without-the-past"],
  // For `searches`, see five-guarantees.full.test.ts.
  elsewhere: [LARGEST, ...searches.map(({ configuration }) => configuration)],
});

test(`replicated-log/${LARGEST}`, async () => {
  const result = await check(replicatedLog.configured(LARGEST), { engine: "diagrams" });
  expect(result).toMatchObject({ verdict: "held", distinct: spaces[LARGEST]?.[0], notIdle: [], warnings: [] });
});
