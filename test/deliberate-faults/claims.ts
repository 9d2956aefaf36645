/** Fixed bugs in which a verdict, a hint or the page claimed more than was checked (see regressions.ts). */
import type { CaughtByTest } from "./fault.ts";

export const claimFaults: readonly CaughtByTest[] = [
  {
    what: "quorum counted an entry that a crash had erased",
    file: "properties/state-machine/storage.ts",
    right: "getFate(ids)",
    wrong: '"kept" as string',
    test: "test/properties/quorum-across-crashes.ci.test.ts",
    name: "records its log again",
  },
  {
    what: "quorum missed an entry that a crash in sync() had kept",
    file: "properties/state-machine/storage.ts",
    right: "!crash.hasUnsyncedWrites",
    wrong: "true",
    test: "test/properties/quorum-across-crashes.ci.test.ts",
    name: "records its log again",
  },
  {
    what: "a hint advised reversing an explicit fair: false",
    file: "src/modelling/trace/fairness-advice.ts",
    right: "system.isUnfairByDefault?.(event)",
    wrong: "true",
    test: "test/modelling/define/liveness-hints.test.ts",
    name: "against an explicit",
  },
  {
    what: "a hint advised upTo for eventuallyAlways",
    file: "src/report/inconclusive.ts",
    right: "persistence === undefined",
    wrong: "true",
    test: "test/modelling/define/liveness-hints.test.ts",
    name: "advises removing the bound",
  },
  {
    what: "a small search audited only a sample of its calls",
    file: "src/search/engine/final-audit.ts",
    right: "states > SMALL_SEARCH_STATES",
    wrong: "true",
    test: "test/modelling/values/purity/sampled-audits.ci.test.ts",
    name: "a small search",
  },
  {
    what: "canonicalText cached the string of a view",
    file: "src/modelling/values/value.ts",
    right: "changeable.count === before",
    wrong: "Object.isFrozen(object)",
    test: "test/modelling/values/text-of-views.test.ts",
    name: "follows its getters",
  },
  {
    what: "the page called any differing step the cause",
    file: "src/report/browser/steps.tsx",
    right: "cause.isSufficient ?",
    wrong: "true ?",
    test: "test/report/browser/run.ci.test.ts",
    name: "does not call a step the cause",
    needsBuild: true,
  },
];
