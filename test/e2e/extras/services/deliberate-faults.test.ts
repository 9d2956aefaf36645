// The default configurations must catch each fault in an example.
import { testFaults } from "../../../deliberate-faults/runner.ts";
import { exampleFaults } from "./deliberate-faults.ts";

testFaults(exampleFaults);
