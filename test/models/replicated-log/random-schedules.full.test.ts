// Property-tests the replicated log at a size that no search can finish.
import { describe } from "vitest";
import { flagship, testRandomSchedules } from "../random-schedules.ts";

describe("replicated-log, with five servers and three clients", () => {
  testRandomSchedules(flagship, 3);
});
