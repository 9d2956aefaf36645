/** Faults in liveness, mostly in `eventuallyAlways`. Each is caught by a test that runs on every commit. */
import type { CaughtByTest } from "./fault.ts";

const test = "test/search/analysis/liveness/eventually-always.ci.test.ts";

export const livenessFaults: readonly CaughtByTest[] = [
  {
    what: "a pass listed only one of the strongly fair steps that it needs",
    file: "src/search/analysis/liveness/fair-components.ts",
    right: "for (const event of neglected) open.assume([event]);",
    wrong: "open.assume([...neglected]);",
    test: "test/search/analysis/liveness/engines.ci.test.ts",
    name: "every strongly fair step",
  },
  {
    what: "the search for a loop that loses a persistent goal left out the states in which the goal holds",
    file: "src/search/analysis/liveness/open-states.ts",
    right: 'kind === "open" || this.isPersistent',
    wrong: 'kind === "open"',
    test,
    name: "a leadership that flaps",
  },
  {
    what: "a persistent goal was said to rely on the fairness of a step that only leaves a loop within the goal",
    file: "src/search/analysis/liveness/fair-components.ts",
    right: "if (!states.some(recurring)) return;",
    wrong: "",
    test,
    name: "a goal may be lost before it lasts",
  },
  {
    what: "a persistent goal held although a bound cut off the step that loses it",
    file: "src/search/analysis/liveness/liveness.ts",
    right: "open.isPersistent ? anyState : open.isOpen",
    wrong: "open.isOpen",
    test,
    name: "a bound leaves the property undecided",
  },
  {
    what: "a bound left a persistent goal undecided in an exempt state",
    file: "src/search/analysis/liveness/liveness.ts",
    right: "!open.isOpen(state) && open.is(EXEMPT, state)",
    wrong: "false",
    test,
    name: "upTo and unless exempt a run",
  },
  {
    what: "a persistent goal held although no run kept it",
    file: "src/search/analysis/liveness/liveness.ts",
    right: "return open.isPersistent && (yield*",
    wrong: "return false && (yield*",
    test,
    name: "vacuous if every run flaps",
  },
  {
    what: "a persistent goal held only because `unless` exempted a bound at which the goal was true",
    file: "src/search/analysis/liveness/liveness.ts",
    right: "open.isExempt = true;",
    wrong: "open.isExempt ||= false;",
    test,
    name: "vacuous if every run flaps",
  },
  {
    what: "random runs forgot their earlier states whenever they reached a persistent goal",
    file: "src/random/simulate/checking/liveness.ts",
    right: "if (!property.isPersistent) monitor.visits.clear();",
    wrong: "monitor.visits.clear();",
    test,
    name: "random runs find a loop that passes through the goal",
  },
  {
    what: "a replay accepted a loop that loses a persistent goal, because the loop also reaches it",
    file: "src/modelling/trace/whole-run.ts",
    right: "if (!property.isPersistent) {",
    wrong: "{",
    test,
    name: "a replayed loop is a violation",
  },
];
