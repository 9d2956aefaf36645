// Each fault that is marked as cheap must be caught. The full suite has the others.
import { testFaults } from "./runner.ts";
import { checkerFaults, modelFaults } from "./tables.ts";

testFaults([...checkerFaults, ...modelFaults].filter(({ cheap }) => cheap));
