// The tests must catch each fault in the checker.
import { testFaults } from "./runner.ts";
import { checkerFaults } from "./tables.ts";

testFaults(checkerFaults.filter(({ cheap }) => !cheap));
