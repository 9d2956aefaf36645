/** Faults that let a saved failure pass after a rename. */
import type { CaughtByTest } from "./fault.ts";

const test = "test/e2e/commands/renames.test.ts";

export const savedFailureFaults: readonly CaughtByTest[] = [
  {
    what: "a saved failure passed after its property was renamed",
    file: "src/trace/saved.ts",
    right: "if (failure !== undefined) return failure;",
    wrong: "",
    test,
    name: "a saved failure still fails",
  },
  {
    what: "a saved failure counted as fixed after a parameter was renamed",
    file: "src/trace/renamed.ts",
    right: "return Object.fromEntries(pairs);",
    wrong: "return {};",
    test,
    name: "a saved failure still fails",
  },
  {
    what: "a saved failure got no warning after its events were renamed",
    file: "src/trace/saved.ts",
    right: "isChecked ? missingFromSystem(system, trace) : undefined",
    wrong: "undefined",
    test,
    name: "fails a strict check",
  },
  {
    what: "a saved failure got no warning after its fault budget was removed",
    file: "src/trace/renamed.ts",
    right: "if (fault !== undefined) return",
    wrong: "if (false) return",
    test,
    name: "a lost fault budget",
  },
  {
    what: "--property left out a failure that was saved under the old name",
    file: "src/job/saved-failures.ts",
    right: 'each.outcome === "fails" || isAsked(each)',
    wrong: "own.some((saved) => saved.path === each.path && isSelected(saved, options))",
    test,
    name: "includes a trace that has the old name",
  },
];
