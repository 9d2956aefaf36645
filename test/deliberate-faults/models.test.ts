// The default configurations must catch each fault in a model.
import { protocolFaults } from "./protocols.ts";
import { logFaults } from "./replicated-log.ts";
import { logExtensionFaults } from "./replicated-log-extensions.ts";
import { testFaults } from "./runner.ts";

testFaults([...protocolFaults, ...logFaults, ...logExtensionFaults]);
