// Each fault that is marked as cheap must be caught. The full and release suites have the others.
import { testFaults } from "../../deliberate-faults/runner.ts";
import { checkerFaults, modelFaults } from "../../deliberate-faults/tables.ts";

testFaults([...checkerFaults, ...modelFaults].filter(({ cheap }) => cheap));
