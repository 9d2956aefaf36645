// Repeats the exhaustive searches that establish the five guarantees of the replicated log.
import { check } from "synod";
import { expect, test } from "vitest";
import { replicatedLog } from "../../../models/replicated-log/index.ts";
import { mainSearch, searches } from "./five-guarantees.ts";

/**
 * The main search takes longer than all of these, and is in
 * test/models/replicated-log/longest-searches.full.test.ts.
 */
const smaller = searches.filter((each) => each !== mainSearch);

// "held" implies that every witness was reached.
test.each(smaller)("$configuration holds in $states states", async ({ configuration, states }) => {
  const result = await check(replicatedLog.configured(configuration), { engine: "diagrams" });
  expect(result).toMatchObject({ verdict: "held", notIdle: [], warnings: [], distinct: states });
});
