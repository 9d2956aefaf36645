// Terminal-dependent output: colours, and progress as either a line that is redrawn or periodic lines in a log.
import { actorSystem, bag, defineNode, type Faults } from "synod";
import { expect, onTestFinished, test, vi } from "vitest";
import { SilenceMonitor } from "../../../../src/base/silence.ts";
import { formatHelp } from "../../../../src/commands/commands.ts";
import { WaitingNotice } from "../../../../src/commands/entry/waiting-notice.ts";
import { COMMAND_NAMES, readOptions } from "../../../../src/commands/shared/cli/options.ts";
import { StatusLine } from "../../../../src/commands/shared/cli/status-line.ts";
import { createLayout, type Terminal } from "../../../../src/commands/shared/cli/terminal.ts";
import { SessionPrinter } from "../../../../src/commands/shared/session/output.ts";
import { measureWidth } from "../../../../src/report/parts/layout.ts";
import { screenOf } from "../../../support/screen.ts";

type Env = Readonly<Record<string, string>>;

const ERASE = "\r\u001b[2K";
const coverage = { distinct: 1_234_567, generated: 9_876_543, depth: 21, frontier: 98_765, terminal: 0 };

function terminalWith(env: Env, isTTY: boolean, columns = 80): { terminal: Terminal; written: string[] } {
  const written: string[] = [];
  const stderr = { isTTY, columns, write: (text: string) => void written.push(text) };
  const signal = new AbortController().signal;
  const invocationOf = (command: string) => `synod ${command}`;
  return { terminal: { stdout: stderr, stderr, env, folder: "/", formatInvocation: invocationOf, signal }, written };
}

/** Returns the output from the first 30 seconds of a search that reports progress 20 times a second. */
function halfMinute(env: Env, isTTY: boolean, quiet = false): string[] {
  const { terminal, written } = terminalWith(env, isTTY);
  const status = new StatusLine(terminal, quiet);
  for (let slice = 1; slice <= 600; slice++)
    status.showProgress("two-phase-commit/seven-with-a-long-name", coverage, slice / 20);
  status.clear();
  return written;
}

test("a terminal shows one progress line that is redrawn, fits the width and is erased at the end", () => {
  const written = halfMinute({}, true);
  expect(written.length).toBeGreaterThan(100);
  expect(written[50]?.startsWith(ERASE)).toBe(true);
  expect(written[50]?.slice(ERASE.length)).toMatch(
    /^\S+… {2}1,234,567 states {2}\S+\/s {2}98\.8k queued {2}depth 21 {2}[\d,]+ MB {2}\S+ s$/,
  );
  expect(Math.max(...written.map((text) => text.length - ERASE.length))).toBeLessThan(78);
  expect(written.join("")).not.toContain("\n");
  expect(written.at(-1)).toBe(ERASE);
});

test.each([
  ["a log", {}, false],
  ["a dumb terminal", { TERM: "dumb" }, true],
  ["CI", { CI: "true" }, true],
])("%s gets a new progress line every ten seconds", (_where, env, isTTY) => {
  const written = halfMinute(env, isTTY);
  expect(written).toHaveLength(3);
  expect(written.join("")).not.toContain("\u001b");
  expect(written[0]).toMatch(/^two-phase-commit\/seven-with-a-long-name {2}1,234,567 states .* 10\.0 s\n$/);
});

test("prints the state growth hint on a separate line that is not erased", () => {
  const growth = { component: "node 0", field: "term", took: "values", count: 1_234, advice: ["reset it"] } as const;
  const { terminal, written } = terminalWith({}, true);
  const status = new StatusLine(terminal, false);
  status.showProgress("raft", coverage, 29);
  status.showProgress("raft", { ...coverage, growth }, 30);
  expect(written.slice(1, 3)).toEqual([
    ERASE,
    "raft  fastest growing part of the state: node 0: term, with 1,234 different values in 30.0 s\n",
  ]);
  expect(written[3]?.startsWith(`${ERASE}raft  1,234,567 states`)).toBe(true);
});

test("reports a budget without effect once, during the search", () => {
  const counter = defineNode<object, { readonly type: "none" }>({ name: "counter", initial: () => ({}), on: {} });
  const faults = { timeout: 2 } as Faults;
  const system = actorSystem({ nodes: { counter: [counter] }, network: bag({ noop: "leave" }), faults });
  const build = () => ({ name: "counts", parameters: {}, system, properties: [] });
  const { terminal, written } = terminalWith({}, false);
  const options = readOptions([], "check");
  const chosen = { name: "counts", build, file: undefined };
  const printer = new SessionPrinter({
    ...terminal,
    options,
    command: "check",
    all: [chosen],
    chosen: [chosen],
    skips: [],
  });
  for (const elapsed of [0.5, 1, 2]) printer.progress.showProgress(chosen, coverage, elapsed);
  expect(written).toEqual([
    "counts  warning: the timeout budget has no effect: none of its nodes has `timers` [ineffective-option: timeout budget]\n",
  ]);
});

test("the progress of random runs has no count of states until there is one", () => {
  const { terminal, written } = terminalWith({}, true);
  const status = new StatusLine(terminal, false);
  for (const states of [0, 7]) status.showProgress("raft", { runs: 13, of: 128, steps: 460, states }, 1 + states);
  expect(written.map((line) => /\d+ states/.exec(line)?.[0])).toEqual([undefined, "7 states"]);
});

test("work that prints nothing says so at least every 30 seconds, counted from the last output", () => {
  const clock = vi.spyOn(process, "uptime").mockReturnValue(100);
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => void vi.restoreAllMocks());
  const silence = new SilenceMonitor();
  for (let second = 1; second <= 70; second++) {
    clock.mockReturnValue(100 + second);
    if (second === 10) silence.recordOutput();
    silence.printIfSilent("still working");
  }
  expect(write.mock.calls).toEqual([["still working after 35.0 s\n"], ["still working after 60.0 s\n"]]);
});

test("a slow call replaces the status line until it returns, and stays below other output", () => {
  const write = vi.spyOn(process.stderr, "write").mockReturnValue(true);
  onTestFinished(() => void vi.restoreAllMocks());
  const readScreen = () => screenOf(write.mock.calls.map(([text]) => text).join(""));
  const notice = new WaitingNotice({ isLive: true, preventsSilence: true });
  notice.update({ subject: "raft", what: "node 0: step", seconds: 3 });
  notice.print("stderr", "a result\n");
  notice.print("stderr", `${ERASE}raft  7 states`);
  expect(readScreen()).toBe("a result\nwaiting 3.00 s for node 0: step in raft to return");
  notice.update(undefined);
  expect(readScreen()).toBe("a result\n");
});

test("a terminal shows the configurations that have ended above the progress line, until their report", () => {
  const { terminal, written } = terminalWith({}, true);
  const status = new StatusLine(terminal, false);
  for (const done of [1, 2]) {
    status.addNote(`ended ${done}`);
    status.show("raft", `${done} of 4 done`, done);
  }
  expect(screenOf(written.join(""))).toBe("ended 1\nended 2\nraft  2 of 4 done");
  status.dropNotes();
  status.show("paxos", "3 of 4 done", 3);
  expect(screenOf(written.join(""))).toBe("paxos  3 of 4 done");
});

test("CI=false does not count as CI", () => {
  expect(halfMinute({ CI: "false" }, true).length).toBeGreaterThan(100);
});

test("--quiet shows no progress", () => {
  expect(halfMinute({}, true, true)).toEqual([]);
});

test("shows no progress for a search that finishes immediately", () => {
  const { terminal, written } = terminalWith({}, true);
  const status = new StatusLine(terminal, false);
  status.showProgress("quick", coverage, 0.05);
  status.clear();
  expect(written).toEqual([]);
});

test("many short searches share one progress line, redrawn ten times a second", () => {
  const { terminal, written } = terminalWith({}, true);
  const status = new StatusLine(terminal, false);
  for (let done = 0; done < 4; done++) status.show(`raft/bug-${done}`, `${done} of 4 done`, 0.06 * done);
  status.clear();
  status.clear();
  expect(written).toEqual([`${ERASE}raft/bug-2  2 of 4 done`, ERASE]);
});

test.each<[string, Env, boolean, boolean]>([
  ["a terminal", {}, true, true],
  ["a pipe", {}, false, false],
  ["a dumb terminal", { TERM: "dumb" }, true, false],
  ["NO_COLOR", { NO_COLOR: "1" }, true, false],
  ["an empty NO_COLOR", { NO_COLOR: "" }, true, true],
  ["FORCE_COLOR on a pipe", { FORCE_COLOR: "1" }, false, true],
  ["FORCE_COLOR=0", { FORCE_COLOR: "0" }, true, false],
  ["FORCE_COLOR=false", { FORCE_COLOR: "false" }, true, false],
  ["FORCE_COLOR on a dumb terminal", { FORCE_COLOR: "3", TERM: "dumb" }, true, true],
  ["both NO_COLOR and FORCE_COLOR", { NO_COLOR: "1", FORCE_COLOR: "1" }, true, false],
])("detects colour support with %s", (_what, env, isTTY, colours) => {
  const { terminal } = terminalWith(env, isTTY);
  const { red } = createLayout({ ...terminal, options: { noColor: false, verbose: false } }).style;
  expect(red("x") !== "x").toBe(colours);
  expect(createLayout({ ...terminal, options: { noColor: true, verbose: false } }).style.red("x")).toBe("x");
});

test("takes the width from the terminal, then COLUMNS, then the default for logs", () => {
  const width = (env: Env, columns: number) =>
    createLayout({ ...terminalWith(env, true, columns).terminal, options: { noColor: false, verbose: false } }).width;
  expect([
    width({}, 72),
    width({ COLUMNS: "60" }, 72),
    width({ COLUMNS: "60" }, 0),
    width({}, 0),
    width({}, 10),
  ]).toEqual([72, 72, 60, 100, 40]);
});

test.each(["", ...COMMAND_NAMES])("the help for %j fits in 80 columns", (command) => {
  const lines = (formatHelp(command) + formatHelp(command, true)).split("\n");
  expect(lines.filter((line) => measureWidth(line) > 80)).toEqual([]);
});
