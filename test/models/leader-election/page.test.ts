// docs/protocol.md shows the duel of leader election as it is.
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { check, stepsText } from "synod";
import { expect, test } from "vitest";
import { leaderElection } from "../../../models/leader-election/index.ts";

const page = readFileSync(join(import.meta.dirname, "../../../docs/protocol.md"), "utf8");

test("S7: the duel", async () => {
  const { properties, expected } = await check(leaderElection.configured("duel-without-patience"));
  const steps = properties.find((property) => property.name === expected)?.counterexample?.steps ?? [];
  expect(page).toContain(`\n${stepsText(steps)}\n   ↺  and so on from step 5\n`);
});
