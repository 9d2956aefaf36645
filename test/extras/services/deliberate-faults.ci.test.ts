// The default configurations must catch each fault in an example.
import { testEntries, testFaults } from "../../deliberate-faults/runner.ts";
import { exampleFaults } from "./deliberate-faults.ts";

testEntries(exampleFaults);
testFaults(exampleFaults);
