// The tests must catch each fault in the checker.
import { engineFaults } from "./engines.ts";
import { regressions } from "./regressions.ts";
import { testFaults } from "./runner.ts";
import { stateMachineFaults } from "./state-machine.ts";

testFaults([...regressions, ...engineFaults, ...stateMachineFaults]);
