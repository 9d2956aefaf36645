/** Faults in the simulator. */
import type { CaughtByTest } from "./fault.ts";

const test = "test/e2e/simulate/simulator.test.ts";

export const simulatorFaults: readonly CaughtByTest[] = [
  {
    what: "in the simulator, two fields of a state shared an array",
    file: "src/simulate/simulator/live-node.ts",
    right: "this.copyAssignedFields();",
    wrong: "",
    test,
    name: "every run agrees with the walk",
  },
  {
    what: "in the simulator, a handler changed a message in flight",
    file: "src/simulate/simulator/live-node.ts",
    right: "call(this.state, copy(message))",
    wrong: "call(this.state, message)",
    test,
    name: "a part of a message",
  },
  {
    what: "in the simulator, no budget was spent",
    file: "src/simulate/simulator/live-system.ts",
    right: "(this.values[budget.component] as number)--",
    wrong: "(this.values[budget.component] as number) -= 0",
    test,
    name: "every run agrees with the walk",
  },
  {
    what: "in the simulator, messages overtook each other on an ordered network",
    file: "src/simulate/simulator/packets.ts",
    right: "return this.previous?.isInFlight === true;",
    wrong: "return false;",
    test,
    name: "every run agrees with the walk",
  },
  {
    what: "in the simulator, a crash lost writes that had been synced",
    file: "src/simulate/simulator/live-system.ts",
    right: "this.stored[number] = durable;",
    wrong: "",
    test,
    name: "connections agree with the walk",
  },
  {
    what: "in the simulator, a crash kept the messages to its node",
    file: "src/simulate/simulator/live-system.ts",
    right: "this.packets.disconnect(node);",
    wrong: "continue;",
    test,
    name: "connections agree with the walk",
  },
  {
    what: "in the simulator, step properties saw only stuttering steps",
    file: "src/simulate/simulator/run.ts",
    right: "property.check(before!, after)",
    wrong: "property.check(after, after)",
    test,
    name: "every run agrees with the walk",
  },
  {
    what: "in the simulator, a rejected suspicion ended the sampling at once",
    file: "src/simulate/simulator/simulator.ts",
    right: "if (!this.isAlwaysCareful) {",
    wrong: "if (false) {",
    test,
    name: "from a shared object",
  },
  {
    what: "in the simulator, an exception in a guard was dropped",
    file: "src/simulate/simulator/simulator.ts",
    right: "checked.tryOwnSteps();",
    wrong: "return;",
    test,
    name: "a guard that throws",
  },
  {
    what: "in the simulator, a run that did not repeat was dropped silently",
    file: "src/simulate/simulator/simulator.ts",
    right: "if (this.isUnrepeatable(run, plan))",
    wrong: "if (false)",
    test,
    name: "is a warning, in any shard",
  },
];
