// The two longest searches of the replicated log. The others are in configurations.full.test.ts.
import { check } from "synod";
import { expect, test } from "vitest";
import { replicatedLog } from "../../../models/replicated-log/index.ts";
import { mainSearch } from "./five-guarantees.ts";
import { LARGEST, spaces } from "./spaces.ts";

test(`${mainSearch.configuration} holds in ${mainSearch.states} states`, async () => {
  const result = await check(replicatedLog.configured(mainSearch.configuration), { engine: "diagrams" });
  expect(result).toMatchObject({ verdict: "held", notIdle: [], warnings: [], distinct: mainSearch.states });
});

test(`the explicit search finds the states and the depth of ${LARGEST}`, async () => {
  const { verdict, distinct, depth } = await check(replicatedLog.configured(LARGEST), { engine: "explicit" });
  expect(verdict).toBe("held");
  expect([distinct, depth]).toEqual(spaces[LARGEST]);
});
