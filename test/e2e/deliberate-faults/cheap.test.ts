// The default configurations must catch each cheap fault in a model. The full suite has the other faults.
import { testFaults } from "../../deliberate-faults/runner.ts";
import { modelFaults } from "../../deliberate-faults/tables.ts";

testFaults(modelFaults.filter(({ cheap }) => cheap));
