// The default configurations must catch each fault in a model.
import { testFaults } from "../../deliberate-faults/runner.ts";
import { modelFaults } from "../../deliberate-faults/tables.ts";

testFaults(modelFaults.filter(({ cheap }) => !cheap));
