// More wide systems, and a visited set that grows to millions of states.
import { test } from "vitest";
import { compareWideSystems, expectComputedCounts } from "./wide-systems.ts";

test("matches the oracle on 100 random wide systems", () => compareWideSystems(100));

test("counters with eight million states have the computed counts", () => expectComputedCounts([199, 199, 199]));
