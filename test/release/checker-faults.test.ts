// The tests must catch each fault in the checker.
import { testFaults } from "../deliberate-faults/runner.ts";
import { checkerFaults } from "../deliberate-faults/tables.ts";

testFaults(checkerFaults.filter(({ cheap }) => !cheap));
