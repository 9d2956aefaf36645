/** Faults in the verdict of a job. */
import type { CaughtByTest } from "./fault.ts";

const test = "test/e2e/verdicts/records.test.ts";

export const verdictFaults: readonly CaughtByTest[] = [
  {
    what: "a property that the simulator had given up passed strictly",
    file: "src/verdict/verdict.ts",
    right: "...ledgers.flatMap(abandonedIn),",
    wrong: "",
    test,
    name: "the simulator has given up",
  },
  {
    what: "a configuration for a variant hid the bug that --set had found",
    file: "src/job/job.ts",
    right: "Object.entries(set).every(isOfVariant) ? {} : set",
    wrong: "set",
    test,
    name: "names a variant",
  },
  {
    what: "a guarantee got a check mark from a search without a snapshot",
    file: "properties/state-machine/index.ts",
    right: "...(!isWithinReach(guarantee, settings) && { isOutOfReach: true }),",
    wrong: "",
    test,
    name: "too small for it",
  },
  {
    what: "`where` hid a saved failure",
    file: "src/verdict/stale-traces.ts",
    right: "isCheckedOnlyElsewhere(record, ledgers) &&",
    wrong: "false &&",
    test,
    name: "whose property is gone",
  },
  {
    what: "saved failures were skipped outside their folder",
    file: "src/saved/folders.ts",
    right: "starts.flatMap((start) => upToProject(start))",
    wrong: "[resolve(workingFolder)]",
    test,
    name: "saved for its project",
  },
  {
    what: "the diagrams reported a property as held without evaluating it",
    file: "src/analysis/conclusion.ts",
    right: "withoutBaselessPasses(found, system.initial.length)",
    wrong: "found",
    test: "test/verdict/overlooked.isolated.test.ts",
    name: "is no pass",
  },
  {
    what: "a property in a statement of its own was never checked, and passed strictly",
    file: "src/rewrite/later-uses.ts",
    right: "isDiscarded(stack) || !this.mayBeUsed(call, new Set())",
    wrong: "false",
    test: "test/check/silent/unlisted-properties.test.ts",
    name: "a property that nothing lists is named",
  },
  {
    what: "a model beside a listed one was never checked, and passed strictly",
    file: "src/commands/shared/session/session.ts",
    right: "this.failOn(job.warnings ?? [])",
    wrong: "this.failOn([])",
    test: "test/e2e/commands/unlisted.test.ts",
    name: "warns of an unlisted model",
  },
  {
    what: "--set silently skipped the configurations of a model without declared runs",
    file: "src/commands/shared/session/skips.ts",
    right: "&& isOfCommand;",
    wrong: "&& isOfCommand && declaresRuns(entry.model);",
    test: "test/e2e/commands/variants.test.ts",
    name: "without declared runs",
  },
  {
    what: "strict schedules passed a property that cannot fail, with fewer than 100 runs",
    file: "src/testing/fast-check.ts",
    right: ", ...examineProperties(checkable)]",
    wrong: "]",
    test: "test/testing/schedules.test.ts",
    name: "however few the runs",
  },
];
