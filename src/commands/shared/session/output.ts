/** The live output of `synod check` and `synod simulate`: full results, rows, or one line per model. */

import { performance } from "node:perf_hooks";
import { count, plural, seconds } from "../../../base/numbers.ts";
import { triaged, warningsIn } from "../../../define/accepted-warnings.ts";
import { combinationText } from "../../../define/draws.ts";
import { type Chosen, hasRuns } from "../../../job/chosen.ts";
import type { Covered } from "../../../job/progress.ts";
import { type Ending, endingText, modelLine } from "../../../report/ending.ts";
import { skipsLiveness } from "../../../report/external.ts";
import { exceptionText, goneText } from "../../../report/parts/failure.ts";
import { printable, widest } from "../../../report/parts/layout.ts";
import { ShownRuns } from "../../../report/parts/shown-runs.ts";
import { passesText, rowText } from "../../../report/rows.ts";
import { type AnyOutcome, type Found, goneIn, isFound, isOfRuns, replayIn, resultsIn } from "../../../report/run.ts";
import { coverageLines } from "../../../report/runs-covered.ts";
import { shortestFailureTexts } from "../../../report/shortest-failures.ts";
import { resultText, warningLines } from "../../../report/text.ts";
import { nearLine } from "../../../report/trace/trace-of.ts";
import { isFile } from "../cli/model-argument.ts";
import type { Options } from "../cli/options.ts";
import { StatusLine } from "../cli/status-line.ts";
import { isContinued, layoutOf, printError, type Terminal } from "../cli/terminal.ts";
import { groupsOf } from "../loading/selection.ts";
import { Previews } from "./previews.ts";

/** The maximum width of a column of names. */
const MOST_COLUMNS = 30;

/** After this many seconds, warnings are printed without waiting for the result, which may never arrive. */
const LONG = 1;

const isFine = (outcome: AnyOutcome): boolean =>
  isFound(outcome) && outcome.result.asExpected && outcome.result.warnings.length === 0;

export function printerFor(
  terminal: Terminal,
  options: Options,
  chosen: readonly Chosen[],
  command: "check" | "simulate",
) {
  const { quiet, verbose, words, isText } = options;
  const layout = { ...layoutOf(terminal, options), shown: new ShownRuns() };
  const status = new StatusLine(terminal, quiet);
  // The report may refer to a preview only if both are on the screen.
  const isOneScreen = status.isLive && terminal.stdout.isTTY === true;
  const previews = new Previews(options, status, isOneScreen ? layout : layoutOf(terminal, options));
  const startedAt = performance.now();
  const isBrief = chosen.length > 1 && !verbose && !options.coverage;
  const groups = groupsOf(chosen, terminal.folder);
  const models = groups.map(({ model }) => model);
  const column = widest(models, MOST_COLUMNS);
  const rowColumn = widest(
    chosen.flatMap(({ name, replays }) => (replays ? [] : [name])),
    MOST_COLUMNS,
  );
  const isNamed = words.some((word) => word.includes("/") && !isFile(word));
  const isOverview = command === "check" && !verbose && groups.length > 1 && !isNamed;
  /** The last configuration whose warnings were printed early. */
  let warned: string | undefined;
  /** The last configuration that was said to wait for statistics. */
  let waiting: string | undefined;
  const finished = new Set<Chosen>();
  let last: "line" | "block" | undefined;
  /** Whether an earlier thread already computed and printed this outcome. */
  const isRecalled = ({ name }: AnyOutcome) => terminal.previous?.found.has(name) === true;
  const siblingsOf = (name: string) =>
    groups.find(({ members }) => members.some((each) => each.name === name))?.members ?? [];
  /** Whether a trace waits for the model's other configurations, which may have a shorter one. */
  const isHeldBack = ({ name, result }: Found) =>
    isBrief && result.verdict === "violated" && result.expected === undefined && siblingsOf(name).length > 1;

  /** Consecutive lines are printed together, whereas blocks are separated by blank lines. */
  const print = (text: string, form: "line" | "block") => {
    if (!isText) return;
    status.clear();
    const isApart = last !== undefined && (form === "block" || last === "block");
    terminal.stdout.write(`${isApart ? "\n" : ""}${text}\n`);
    last = form;
  };

  /** Names the files that `--save` has written. */
  const printKept = (paths: readonly string[]) => {
    if (paths.length === 0) return;
    const text = paths.map((path) => `saved as a regression test: ${printable(path)}`).join("\n");
    if (isText) print(text, "block");
    else terminal.stderr.write(`${text}\n`);
  };

  /** Prints what had to wait for all configurations of a model. */
  const printModel = (model: string, ended: readonly AnyOutcome[], left: number) => {
    const failed = ended.filter(isFound).filter(isHeldBack);
    for (const text of shortestFailureTexts(failed, layout)) print(text, "block");
    if (quiet) return;
    if (isOverview) {
      // The line adds nothing if every outcome was printed on its own.
      if (ended.some((each) => isRecalled(each) || isFine(each)))
        print(modelLine({ outcomes: ended, left }, model, column, layout), "line");
    } else if (isBrief) {
      const text = passesText(resultsIn(ended), layout, groups.length > 1 ? model : undefined);
      if (text !== "") print(text, "block");
    }
  };

  return {
    previews,

    /** Announces a check with declared runs, whose first result may be long in coming. */
    start(): void {
      if (!isText || chosen.length < 2 || !chosen.some(hasRuns) || isContinued(terminal)) return;
      const configurations = plural(chosen.filter(({ replays }) => !replays).length, "configuration");
      status.keep(`checking ${configurations}, ${count(chosen.filter(hasRuns).length)} of them with random runs`);
    },

    cover({ name, build }: Chosen, covered: Covered, elapsed: number): void {
      if ("guided" in covered && covered.guided?.thrown !== undefined) previews.showError(name, covered.guided.thrown);
      previews.showHeldBack();
      if (elapsed >= LONG) previews.showQueued();
      if (elapsed >= LONG && warned !== name) {
        warned = name;
        const { system, acceptWarnings } = build();
        for (const warning of warningsIn(triaged(system.oversights ?? [], acceptWarnings)))
          status.keep(`${name}  warning: ${printable(warning)}`);
      }
      if ("awaitsStatistics" in covered && waiting !== name) {
        waiting = name;
        status.keep(`${name}  waiting only for statistics, which --no-statistics skips`);
      }
      if (!isOverview || !("distinct" in covered)) return status.cover(name, covered, elapsed);
      const total = (performance.now() - startedAt) / 1000;
      const done = finished.size;
      const states = covered.distinct === 0 ? "" : `${plural(covered.distinct, "state")}  `;
      status.show(name, `${states}${count(done)} of ${count(chosen.length)} done  ${seconds(total)}`, total);
    },

    shrinking({ name }: Chosen, elapsed: number): void {
      previews.showHeldBack();
      status.show(name, `shrinking a failure  ${seconds(elapsed)}`, elapsed);
    },

    /** Called for each outcome that an earlier thread already printed. */
    recall(): void {
      last = isOverview || isBrief ? "line" : "block";
    },

    outcome(outcome: AnyOutcome): void {
      previews.settle(outcome.name);
      if (!isOverview) status.clear();
      if (!isFound(outcome)) {
        const { exception, error } = outcome;
        if (exception !== undefined) print(exceptionText(exception, error.message, layout), "block");
        printKept(exception?.kept === undefined ? [] : [exception.kept]);
        return;
      }
      // A saved failure that is gone gets only the lines below.
      const isGone = replayIn(outcome.result) !== undefined && outcome.result.verdict !== "violated";
      if (!isGone && (!isFine(outcome) || !(quiet || isOverview))) {
        const isRow = isHeldBack(outcome) || (isBrief && outcome.result.asExpected);
        if (isRow) print(rowText(outcome.result, rowColumn, layout), "line");
        else print(resultText(outcome, layout), "block");
        const covered = options.coverage && "coverage" in outcome.result && outcome.result.coverage;
        if (covered) print(coverageLines(covered, layout).join("\n"), "block");
      }
      if (isHeldBack(outcome)) previews.holdBack(outcome, siblingsOf(outcome.name).some(hasRuns));
      printKept([...(outcome.kept?.values() ?? [])]);
      const gone = goneIn(outcome);
      const files = chosen.find(({ name }) => name === outcome.name) ?? {};
      const nearCommandFor = (path: string) => nearLine(terminal.invocationOf("check"), path, files);
      if (gone.length > 0) print(goneText(gone, layout, nearCommandFor), isBrief ? "line" : "block");
      const warnings = isGone ? warningLines(outcome.result, layout) : [];
      if (warnings.length > 0) print(warnings.join("\n"), "line");
    },

    warning(line: string): void {
      status.clear();
      terminal.stderr.write(`${line}\n`);
    },

    failure(failure: unknown, where?: string): void {
      status.clear();
      printError(terminal, options, failure, where);
    },

    /** Called when a configuration has finished or was skipped. */
    passed(passed: Chosen, outcomes: readonly AnyOutcome[]): void {
      const group = groups.find(({ members }) => members.includes(passed));
      finished.add(passed);
      if (!group?.members.every((each) => finished.has(each))) return;
      previews.release(passed.name);
      const ended = group.members.flatMap(({ name }) => outcomes.find((each) => each.name === name) ?? []);
      const left = group.members.length - ended.length;
      // An earlier thread has printed the model only if it has finished all of it.
      if (left > 0 || !ended.every(isRecalled)) printModel(group.model, ended, left);
    },

    ending(ending: Ending): void {
      const results = resultsIn(ending.outcomes);
      status.clear();
      const configurations = chosen.length + (ending.skips?.length ?? 0);
      // Silence would suggest that every property has held.
      const hasCaveat =
        quiet && results.some((each) => !isOfRuns(each) && each.verdict === "held" && skipsLiveness(each));
      const settings = isBrief ? combinationText(options.set) : "";
      // A single result needs no summary, unless a long trace may have pushed the verdict off the screen.
      if (configurations > 1 || hasCaveat || results.some(({ verdict }) => verdict === "violated"))
        print(endingText({ ...ending, isOverview, settings }, layout), "block");
      const isAllAsExpected = chosen.length === results.length && results.every(({ asExpected }) => asExpected);
      if (isOverview && isAllAsExpected && !quiet)
        print(layout.style.dim("synod check <model> shows the result of each configuration"), "line");
    },
  };
}
