/** Faults that let a saved failure pass after a change. */
import type { CaughtByTest } from "./fault.ts";

const test = "test/job/saved/renamed.ci.test.ts";
const UNREPLAYED = "test/job/saved/unreplayed.ci.test.ts";

export const savedFailureFaults: readonly CaughtByTest[] = [
  {
    what: "a saved failure passed after its property was renamed",
    file: "src/job/saved/replay.ts",
    right: "if (violation !== undefined) return violation;",
    wrong: "",
    test,
    name: "a saved failure still fails",
  },
  {
    what: "a saved failure counted as fixed after a parameter was renamed",
    file: "src/job/saved/renamed.ts",
    right: "return Object.fromEntries(pairs);",
    wrong: "return {};",
    test,
    name: "a saved failure still fails",
  },
  {
    what: "a saved failure got no warning after its events were renamed",
    file: "src/job/saved/replay.ts",
    right: "isChecked ? findMissingInSystem(system, trace) : undefined",
    wrong: "undefined",
    test,
    name: "fails a strict check",
  },
  {
    what: "a saved failure got no warning after its fault budget was removed",
    file: "src/job/saved/renamed.ts",
    right: "return fault &&",
    wrong: "return undefined &&",
    test,
    name: "a lost fault budget",
  },
  {
    what: "--property left out a failure that was saved under the old name",
    file: "src/job/saved/selected.ts",
    right: 'each.outcome === "fails" || isRequested(each)',
    wrong: "saved.some((own) => own.path === each.path && isSelected(own.trace, properties))",
    test,
    name: "includes a trace that has the old name",
  },
  {
    what: "a saved failure that no longer replayed passed although the runs near it were cut short",
    file: "src/job/saved/ledger-entries.ts",
    right: "isCovered === true",
    wrong: "replayed.missing === undefined",
    test: UNREPLAYED,
    name: "does not settle a lost trace",
  },
  {
    what: "a check that named a renamed model dropped its saved failures",
    file: "src/job/saved/origin.ts",
    right: "!isModelDefinedBy(definedIn, name, folder)",
    wrong: "false",
    test: UNREPLAYED,
    name: "a renamed model is noticed",
  },
  {
    what: "a trace that was saved through a re-export was skipped",
    file: "src/job/saved/origin.ts",
    right: "!reached.some((file) => isAmong(file, defining.slice(-1), folder))",
    wrong: "true",
    test: UNREPLAYED,
    name: "through a re-export",
  },
  {
    what: "another file's model called a trace fixed",
    file: "src/job/saved/resolve.ts",
    right: "failure.isOfOtherFile ? withdrawFixed(replayed, failure) : replayed",
    wrong: "replayed",
    test: UNREPLAYED,
    name: "is not called fixed",
  },
  {
    what: "a saved failure overruled `within`",
    file: "src/testing/matchers.ts",
    right: "trace.steps.length <= within",
    wrong: "true",
    test: "test/testing/saved-failures.test.ts",
    name: "longer than",
  },
];
