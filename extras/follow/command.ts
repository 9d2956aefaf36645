/**
 * `synod follow`: trace validation. Reports how many lines of a log match steps of a model, and why the next line does
 * not.
 */
import { join, resolve } from "node:path";
import { setFlagsFromString } from "node:v8";
import {
  awaitSignal,
  createLayout,
  EXIT,
  findDuplicateName,
  formatJsonDocument,
  getSignalExitCode,
  type Invocation,
  loadExportedValues,
  recordCurrentModel,
  StatusLine,
  SynodError,
  type Terminal,
  toPrintable,
  toSafeFileName,
  writeAtomically,
} from "../internal.ts";
import { followJournals } from "../log/host/follow-journals.ts";
import type { HostedSystem } from "../log/host/hosted-node.ts";
import { type LogDefinition, validateDefinition } from "./definition.ts";
import { followInputs } from "./files.ts";
import type { FollowOptions, FollowProgress } from "./limits.ts";
import { createMethodsPredicate } from "./methods.ts";
import { fileInput, type Input } from "./read.ts";
import {
  dataOf,
  type Finding,
  type FollowedLog,
  figuresOf,
  findingOn,
  pageFor,
  textOf,
  VERDICT_OUTPUT,
} from "./reporter.ts";

type AnyLog = LogDefinition<unknown, unknown> | HostedSystem;

/**
 * Returns the exit code of the worst finding. After a signal, only a violation takes precedence over the signal's code.
 */
export function exitCodeOf(findings: readonly Finding[], { aborted, reason }: AbortSignal): number {
  const worst = Object.entries(VERDICT_OUTPUT).find(([verdict]) => findings.some((each) => each.verdict === verdict));
  const { exitCode } = worst?.[1] ?? VERDICT_OUTPUT.holds;
  return aborted && exitCode !== EXIT.violated ? getSignalExitCode(reason) : exitCode;
}

export async function followCommand(invocation: Invocation): Promise<number> {
  const { folder, signal, stdout, options } = invocation;
  const isModule = (word: string) => /\.[mc]?[jt]s$/.test(word);
  const [definition, ...others] = options.words.filter(isModule);
  const files = options.words.filter((word) => !isModule(word));
  if (definition === undefined || others.length > 0 || files.length === 0)
    throw new SynodError("unknownOption", "follow takes a log definition file and one or more logs", {
      hint: "Example: synod follow two-phase.log.ts trace.ndjson",
    });
  const log = definitionAmong(await loadExportedValues(resolve(folder, definition), definition), definition);
  // By default V8 lets garbage grow to three times the live heap, which contains the whole log.
  setFlagsFromString("--heap-growing-percent=50");
  const results = await followLogs(invocation, log, files);
  const findings = results.map(({ finding }) => finding);
  const exitCode = signal.aborted ? getSignalExitCode(signal.reason) : exitCodeOf(findings, signal);
  if (!options.isText) stdout.write(formatJsonDocument({ command: "follow", exitCode, logs: results.map(dataOf) }));
  return exitCode;
}

function definitionAmong(exports: readonly unknown[], file: string): AnyLog {
  const log = exports.find(createMethodsPredicate("model", "tells")) ?? exports.find(createMethodsPredicate("nodeOf"));
  if (log !== undefined) return log as AnyLog;
  // An object that did not go through `defineLog` may be a definition with a misspelled option.
  const similar = exports.find(createMethodsPredicate("model")) ?? exports.find(createMethodsPredicate("tells"));
  if (similar !== undefined) validateDefinition(similar);
  throw new SynodError("noModels", `${file} exports no log definition`, {
    hint: "Export the result of defineLog({ model, tells }).",
  });
}

/** Validates the logs and prints each result, stopping at a signal. The journals of all nodes count as one log. */
export async function followLogs(
  invocation: Invocation,
  log: AnyLog,
  files: readonly string[],
): Promise<FollowedLog[]> {
  const { folder, signal, stdout, options } = invocation;
  const isOneRun = options.merge || "nodeOf" in log;
  const twice = findDuplicateName(files.filter((file) => options.merge || file === "-"));
  if (twice !== undefined) throw new SynodError("unknownOption", `the log ${twice} is given twice`);
  const results: FollowedLog[] = [];
  for (const group of isOneRun ? [files] : files.map((file) => [file])) {
    const first = group[0] === "-" ? STDIN : `${group[0]}`;
    const file = group.length === 1 ? first : `${first} and ${group.length - 1} more`;
    const followed = await followRun(invocation, log, group, file);
    const page = join(options.out, "logs", `${toSafeFileName(file.replace(/^(\.{0,2}\/)+/, ""))}.html`);
    const result = { ...followed, file, finding: findingOn(followed), page };
    writeAtomically(resolve(folder, page), pageFor(result));
    await awaitSignal(signal);
    if (options.isText && !(options.quiet && result.verdict === "explained" && !result.warnings?.length))
      stdout.write(textOf(result, createLayout(invocation), options.verbose));
    results.push(result);
    if (signal.aborted) break;
  }
  const hasRejection = results.length > 1 && results.some(({ verdict }) => verdict === "not explained");
  if (hasRejection && options.isText)
    stdout.write("Each file was validated separately. If they belong to one run, add --merge.\n");
  return results;
}

const STDIN = "stdin";

/** Validates the files that make up one run, showing progress on the status line. */
async function followRun(invocation: Invocation, log: AnyLog, files: readonly string[], name: string) {
  const { folder, signal, options } = invocation;
  const status = new StatusLine(invocation, options.quiet);
  const onProgress = (progress: FollowProgress) =>
    status.show(toPrintable(name), figuresOf(progress), progress.seconds);
  const settings: FollowOptions = { ...options.limits, onProgress };
  recordCurrentModel("", options.limits.time);
  try {
    if ("nodeOf" in log) {
      const paths = files.map((file) => resolve(folder, file));
      return followJournals(log, paths, settings);
    }
    const inputs = files.map((file) => inputOf(invocation, file));
    return await followInputs(log, inputs, settings);
  } catch (failure) {
    await awaitSignal(signal);
    // If a signal left the result undecided, exit with the signal's code instead.
    const isInterrupted = signal.aborted && failure instanceof SynodError && failure.kind === "undecided";
    throw isInterrupted ? new SynodError("endless", failure.message) : failure;
  } finally {
    status.clear();
  }
}

function inputOf({ folder, stdin }: Terminal, file: string): Input {
  if (file !== "-") return fileInput(file, resolve(folder, file));
  if (stdin === undefined) throw new SynodError("cannotRead", "standard input is not available");
  return { name: STDIN, open: stdin };
}
