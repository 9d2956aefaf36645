/** Faults that made the checker misjudge a model that is written in an unusual but correct way. */
import type { CaughtByTest } from "./fault.ts";

const BUILDS = "test/modelling/define/builds.ci.test.ts";
const SEND_ORDER = "test/modelling/actors/send-order.ci.test.ts";

export const correctModelFaults: readonly CaughtByTest[] = [
  {
    what: "a model ran with the constants of the one that was built last",
    file: "src/modelling/define/builds.ts",
    right: "if (!isInEffect) runBuild(build, () => collectCreated(build.repeat));",
    wrong: "",
    test: BUILDS,
    name: "a build during a pause",
  },
  {
    what: "a search went on with the constants of a model that was built between its slices",
    file: "src/check/explicit.ts",
    right: "    restoreBuild(search.space.system);",
    wrong: "",
    test: BUILDS,
    name: "a build between two slices",
  },
  {
    what: "a build with the usual parameters replaced the constants of --set",
    file: "src/modelling/define/builds.ts",
    right: "thread.latest = undefined;\n  return suspendTracking(run);",
    wrong: "return suspendTracking(run);",
    test: BUILDS,
    name: "whether a property usually applies",
  },
  {
    what: "the order of the sends to one receiver was an error on a bag",
    file: "src/modelling/define/network.ts",
    right: "ignoresSendOrder?.(each) ?",
    wrong: "false ?",
    test: SEND_ORDER,
    name: "only another node's messages are observed",
  },
  {
    what: "the order of sends was ignored although an observer saw it",
    file: "src/modelling/actors/actor-system.ts",
    right: " && !isObserved",
    wrong: "",
    test: SEND_ORDER,
    name: "must not depend on the order with",
  },
  {
    what: "the order of sends was ignored on a custom network",
    file: "src/modelling/actors/actor-system.ts",
    right: " && isBuiltIn(system.network)",
    wrong: "",
    test: SEND_ORDER,
    name: "must not depend on the order with",
  },
  {
    what: "the order of the messages that a node handles at once was ignored",
    file: "src/modelling/actors/actor-system.ts",
    right: " && !(to === address && handlesAtOnce(definition, message))",
    wrong: "",
    test: SEND_ORDER,
    name: "that it handles at once",
  },
  {
    what: "an imported function that asserts was taken for a discarded value",
    file: "src/base/rewrite/effects.ts",
    right: '"source" in each || ',
    wrong: "",
    test: "test/base/rewrite/ineffective-checks.ci.test.ts",
    name: "correct properties get none",
  },
];
