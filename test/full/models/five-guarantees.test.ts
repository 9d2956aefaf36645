// Repeats the exhaustive searches that establish the five guarantees of the replicated log.
import { check } from "synod";
import { expect, test } from "vitest";
import { replicatedLog } from "../../../models/replicated-log/index.ts";
import { searches } from "../../models/replicated-log/five-guarantees.ts";

// "held" implies that every witness was reached.
test.each(searches)("$configuration holds in $states states", async ({ configuration, states }) => {
  const result = await check(replicatedLog.configured(configuration), { engine: "diagrams" });
  expect(result).toMatchObject({ verdict: "held", notIdle: [], warnings: [], distinct: states });
});
