// Every configuration of the replicated log has its pinned result, with both engines.
import { check } from "synod";
import { expect, test } from "vitest";
import { replicatedLog } from "../../../models/replicated-log/index.ts";
import { caughtAfter } from "../../models/pinned.ts";
import { searches } from "../../models/replicated-log/five-guarantees.ts";
import { lengths, pinned, WITH_FACTS } from "../../models/replicated-log/spaces.ts";
import { expectSameAnswer } from "../../models/same-answer.ts";
import { testEveryConfiguration } from "./every-configuration.ts";

/** five-guarantees.test.ts searches these. */
const OF_GUARANTEES = searches.map(({ configuration }) => configuration);
/** This bug lies deep in a huge space. */
const DEEP_BUG = "members-without-the-past";
const TAKEOVER = "five-guarantees-takeover";

testEveryConfiguration(replicatedLog, pinned, { elsewhere: [...OF_GUARANTEES, "served-three", DEEP_BUG, TAKEOVER] });

test("replicated-log/served-three", async () => {
  const result = await check(replicatedLog.configured("served-three"), { engine: "diagrams" });
  expect(result).toMatchObject({ verdict: "held", distinct: 32_093_386_060, notIdle: [] });
});

test(`replicated-log/${DEEP_BUG}`, async () => {
  const result = await check(replicatedLog.configured(DEEP_BUG), { engine: "diagrams" });
  caughtAfter(DEEP_BUG, lengths[DEEP_BUG], 0).verify(result);
});

test(`replicated-log/${TAKEOVER}`, async () => {
  const result = await check(replicatedLog.configured(TAKEOVER), { engine: "explicit", strict: true });
  expect(result).toMatchObject({ verdict: "held", distinct: WITH_FACTS[TAKEOVER] });
  await expectSameAnswer(() => replicatedLog.configured(TAKEOVER), result);
});
