// Property-tests the replicated log at a size that no search can finish.
import { describe } from "vitest";
import { flagship, testRandomSchedules } from "./random-schedules.ts";

describe("replicated-log, with five servers and three clients", () => {
  // One value is many executions, and takes seconds. The full suite has more.
  testRandomSchedules(flagship, 1);
});
