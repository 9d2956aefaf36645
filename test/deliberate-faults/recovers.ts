/** Faults in `recovers`. Each is caught by `npm test`. */
import type { CaughtByTest } from "./fault.ts";

const RULES = "test/recovers/continuation.test.ts";
const METHODS = "test/recovers/methods.test.ts";

export const recoveryFaults: readonly CaughtByTest[] = [
  {
    what: "a recovery ignored resetTimer",
    file: "src/simulate/fault-free/clocks.ts",
    right: "isActor && taken!.step.resets?.includes(name)",
    wrong: "false",
    test: RULES,
    name: "heartbeats prevent an election",
  },
  {
    what: "an unfair timer rescued a recovery",
    file: "src/simulate/fault-free/clocks.ts",
    right: " || move.fairness === undefined",
    wrong: "",
    test: RULES,
    name: "is no rescue",
  },
  {
    what: "an unfair action rescued a recovery",
    file: "src/simulate/fault-free/bursts.ts",
    right: "move.fairness !== undefined",
    wrong: "true",
    test: RULES,
    name: "is no rescue",
  },
  {
    what: "a recovery was stuck for good although a timer could have fired",
    file: "src/simulate/fault-free/clocks.ts",
    right: "if (earliest <= this.now) this.postponedSince",
    wrong: "if (false) this.postponedSince",
    test: RULES,
    name: "merely unlikely",
  },
  {
    what: "a recovery passed over a step that a bound cuts off",
    file: "src/actors/in-place.ts",
    right: "if (shared.isSynchronous) abandon();",
    wrong: "",
    test: RULES,
    name: "spoiling the recovery",
  },
  {
    what: "a recovery healed a permanent partition",
    file: "src/simulate/fault-free/recovers.ts",
    right: '? "stay cut" : "heal"',
    wrong: '? "heal" : "heal"',
    test: RULES,
    name: "unless it has heals: false",
  },
  {
    what: "a recovery missed a goal within a burst",
    file: "src/simulate/fault-free/recovers.ts",
    right: " || hasPassedGoal(run)",
    wrong: "",
    test: RULES,
    name: "between two deliveries",
  },
  {
    what: "a recovery did not update an observer",
    file: "src/simulate/fault-free/moment.ts",
    right: "cell = change.applyTo(cell);",
    wrong: ";",
    test: RULES,
    name: "observers are updated",
  },
  {
    what: "a search held although a recovery was cut off",
    file: "src/analysis/gaps.ts",
    right: "if (undecided !== undefined) return",
    wrong: "if (false) return",
    test: METHODS,
    name: "a check with",
  },
  {
    what: "random runs passed although a recovery was cut off",
    file: "src/simulate/conclusion.ts",
    right: "if (cutOff.length > 0) return",
    wrong: "if (false) return",
    test: METHODS,
    name: "give the same verdicts",
  },
  {
    what: "random runs tried no recovery from their last state",
    file: "src/simulate/runner.ts",
    right: "this.checked.sample();",
    wrong: "",
    test: METHODS,
    name: "always try their last state",
  },
  {
    what: "a saved failure counted as fixed although its recovery was cut off",
    file: "src/trace/retrace.ts",
    right: "requireNoCutOff(property.name, tally);",
    wrong: "",
    test: METHODS,
    name: "not fixed by a bound",
  },
];
