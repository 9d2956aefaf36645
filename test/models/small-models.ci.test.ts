// The fast and the reduced search agree with the naive explorer on the first small configuration of every model.
import { expect, test } from "vitest";
import { models } from "../../models/index.ts";
import { replicatedLog } from "../../models/replicated-log/index.ts";
import { standsForAll } from "../differential/reduced.ts";
import { testSmallConfigurations } from "./small-models.ts";

test("a reduced search is closed when a timeout makes a duplicated message inert", async () => {
  const { system } = replicatedLog.configured("duplication");
  const subject = { system: () => system.fresh(), properties: () => [] };
  expect(await standsForAll(subject, { maxStates: 20_000 })).toMatchObject({ full: 4712 });
});

for (const model of models)
  await testSmallConfigurations(model, { configurations: 1, small: 4_000, naive: 300, reduced: 1_000 });
