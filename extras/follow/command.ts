/**
 * `synod follow`: trace validation. Reports how many lines of a log match steps of a model, and why the next line does
 * not.
 */
import { basename, join, resolve } from "node:path";
import { setFlagsFromString } from "node:v8";
import {
  awaitSignal,
  count,
  documentText,
  EXIT,
  exitBy,
  exportsOf,
  fileName,
  flowed,
  inColour,
  indented,
  type Layout,
  layoutOf,
  lookingAt,
  megabytes,
  nameGivenTwice,
  type Options,
  pageOf,
  pictureOf,
  plural,
  printable,
  StatusLine,
  SynodError,
  seconds,
  shortText,
  showValue,
  type Terminal,
  withMethods,
  writeWhole,
} from "../../src/internal.ts";
import { followJournals } from "../log/host/follow-journals.ts";
import type { HostedSystem } from "../log/host/hosted-node.ts";
import { type LogDefinition, validateDefinition } from "./definition.ts";
import { followInputs } from "./files.ts";
import type { FollowOptions, FollowProgress } from "./limits.ts";
import { fileInput, type Input } from "./read.ts";
import type { Followed, LinePosition, Unexplained, Violation } from "./result.ts";

type AnyLog = LogDefinition<unknown, unknown> | HostedSystem;

export interface FollowedLog extends Followed {
  /** The name of the log. For several files, this is the first file's name followed by the number of others. */
  readonly file: string;
  readonly finding: Finding;
  readonly page: string;
}

/** The verdict on a log, or on one check of a torture test. */
export type Finding = { readonly verdict: keyof typeof VERDICT_OUTPUT; readonly message: string };

/** The mark and exit code of each verdict, from worst to best. */
export const VERDICT_OUTPUT = {
  violated: { mark: "✗", exitCode: EXIT.violated },
  unknown: { mark: "?", exitCode: EXIT.inconclusive },
  holds: { mark: "✓", exitCode: EXIT.held },
} as const;
const VERDICTS = {
  explained: "holds",
  violated: "violated",
  "not explained": "violated",
  "gave up": "unknown",
} as const;

/**
 * Returns the exit code of the worst finding. After a signal, only a violation takes precedence over the signal's code.
 */
export function exitCodeOf(findings: readonly Finding[], { aborted, reason }: AbortSignal): number {
  const worst = Object.entries(VERDICT_OUTPUT).find(([verdict]) => findings.some((each) => each.verdict === verdict));
  const { exitCode } = worst?.[1] ?? VERDICT_OUTPUT.holds;
  return aborted && exitCode !== EXIT.violated ? exitBy(reason) : exitCode;
}

export async function followCommand(terminal: Terminal, options: Options): Promise<number> {
  const { folder, signal, stdout } = terminal;
  const isModule = (word: string) => /\.[mc]?[jt]s$/.test(word);
  const [definition, ...others] = options.words.filter(isModule);
  const files = options.words.filter((word) => !isModule(word));
  if (definition === undefined || others.length > 0 || files.length === 0)
    throw new SynodError("unknownOption", "follow takes a log definition file and one or more logs", {
      hint: "Example: synod follow two-phase.log.ts trace.ndjson",
    });
  const log = definitionAmong(await exportsOf(resolve(folder, definition), definition), definition);
  // By default V8 lets garbage grow to three times the live heap, which contains the whole log.
  setFlagsFromString("--heap-growing-percent=50");
  const results = await followLogs(terminal, options, log, files);
  const findings = results.map(({ finding }) => finding);
  const exitCode = signal.aborted ? exitBy(signal.reason) : exitCodeOf(findings, signal);
  if (!options.isText) stdout.write(documentText({ command: "follow", exitCode, logs: results.map(dataOf) }));
  return exitCode;
}

function definitionAmong(exports: readonly unknown[], file: string): AnyLog {
  const log = exports.find(withMethods("model", "tells")) ?? exports.find(withMethods("nodeOf"));
  if (log !== undefined) return log as AnyLog;
  // An object that did not go through `defineLog` may be a definition with a misspelled option.
  const similar = exports.find(withMethods("model")) ?? exports.find(withMethods("tells"));
  if (similar !== undefined) validateDefinition(similar);
  throw new SynodError("noModels", `${file} exports no log definition`, {
    hint: "Export the result of defineLog({ model, tells }).",
  });
}

/** Validates the logs and prints each result, stopping at a signal. The journals of all nodes count as one log. */
export async function followLogs(
  terminal: Terminal,
  options: Options,
  log: AnyLog,
  files: readonly string[],
): Promise<FollowedLog[]> {
  const { folder, signal, stdout } = terminal;
  const isOneRun = options.merge || "nodeOf" in log;
  const twice = nameGivenTwice(files.filter((file) => options.merge || file === "-"));
  if (twice !== undefined) throw new SynodError("unknownOption", `the log ${twice} is given twice`);
  const results: FollowedLog[] = [];
  for (const group of isOneRun ? [files] : files.map((file) => [file])) {
    const first = group[0] === "-" ? STDIN : `${group[0]}`;
    const file = group.length === 1 ? first : `${first} and ${group.length - 1} more`;
    const followed = await followRun(terminal, options, log, group, file);
    const page = join(options.out, "logs", `${fileName(file.replace(/^(\.{0,2}\/)+/, ""))}.html`);
    const finding = { verdict: VERDICTS[followed.verdict], message: sentenceOn(followed) };
    const result = { ...followed, file, finding, page };
    writeWhole(resolve(folder, page), pageFor(result));
    await awaitSignal(signal);
    if (options.isText && !(options.quiet && result.verdict === "explained" && !result.warnings?.length))
      stdout.write(textOf(result, layoutOf(terminal, options), options.verbose));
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
async function followRun(terminal: Terminal, options: Options, log: AnyLog, files: readonly string[], name: string) {
  const { folder, signal } = terminal;
  const status = new StatusLine(terminal, options.quiet);
  const onProgress = (progress: FollowProgress) => status.show(printable(name), figuresOf(progress), progress.seconds);
  const settings: FollowOptions = { ...options.limits, onProgress };
  lookingAt("", options.limits.time);
  try {
    if ("nodeOf" in log) {
      const paths = files.map((file) => resolve(folder, file));
      return followJournals(log, paths, settings);
    }
    const inputs = files.map((file) => inputOf(terminal, file));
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

function figuresOf({ phase, lines, of, seconds: elapsed }: FollowProgress): string {
  const goal = of === undefined ? "" : ` of ${count(of)}`;
  const done = `${count(lines)}${goal} lines${phase === "reading" ? " read" : ""}`;
  return `${done}  ${megabytes(process.memoryUsage.rss())}  ${seconds(elapsed)}`;
}

function pageFor({ file, model, run, finding, unexplained, violation }: FollowedLog): string {
  const { verdict, message } = finding;
  const violated = model.properties.find(({ name }) => name === violation?.property);
  if (verdict === "violated" && violated !== undefined)
    return pageOf(pictureOf({ model, run, property: violated, verdict, evidence: violation, notes: [message] }));
  const property = { name: basename(file), about: "Each line of the log is a step of the model." };
  const faults = verdict === "violated" && unexplained ? `: ${faultsOf(unexplained).join("; ")}` : "";
  const evidence = verdict === "holds" ? undefined : { message: message + faults, details: {} };
  return pageOf(pictureOf({ model, run, property, verdict, evidence }));
}

/** Summarises a result. The number of matched lines is always included, because accepting zero lines proves nothing. */
function sentenceOn({
  verdict,
  explained,
  about,
  skipped = 0,
  model,
  unexplained,
  violation,
  reason,
}: Followed): string {
  const ofModel = `of ${model.name}${skipped > 0 ? ` (${count(skipped)} more skipped)` : ""}`;
  const all = about === 1 ? `the only line is a step ${ofModel}` : `all ${count(about)} lines are steps ${ofModel}`;
  if (verdict === "explained") return all;
  if (verdict === "violated" && violation !== undefined)
    return `${all}, but ${violation.property} is violated ${momentOf(violation)}`;
  const found = `${count(explained)} of ${count(about)} lines ${explained === 1 ? "is a step" : "are steps"} ${ofModel}`;
  return verdict === "gave up" ? `${found}; ${reason}` : `${found}, but ${unexplained && nameOf(unexplained)} is not`;
}

type LogLine = LinePosition & Pick<Unexplained, "node" | "event">;

const numberOf = ({ source, line }: LogLine): number => source?.line ?? line;

/** Describes a line's position. The file is included only if there are several. */
function nameOf(place: LogLine): string {
  const { node, log, source } = place;
  if (node !== undefined) return `event ${numberOf(place)} of ${node}`;
  return `line ${numberOf(place)}${log === undefined ? "" : ` of ${source?.file}`}`;
}

function momentOf({ at, isUnlogged }: Violation): string {
  if (at === undefined) return isUnlogged ? "by an unlogged step before the first line" : "in the initial state";
  return `${isUnlogged ? "by an unlogged step after" : "at"} ${nameOf(at)}`;
}

const LISTED = 6;

/** Formats a label and the first few items, wrapping between items. */
function listed(label: string, items: readonly string[], width: number): string[] {
  const more = items.length > LISTED ? [`and ${count(items.length - LISTED)} more`] : [];
  const [first, ...others] = [...items.slice(0, LISTED), ...more].map((item) => printable(item, 1000));
  return flowed([`${label}: ${first ?? "nothing"}`, ...others], ";", width - 4);
}

/** Describes the properties that were checked on an accepted log. */
function checksOf({ properties = [], checkedRuns }: Followed): string {
  if (properties.length === 0) return "no invariant or step property was checked";
  const runs = checkedRuns === "all" ? "every matching run" : "one of possibly several matching runs";
  return `checked along ${runs}: ${properties.join(", ")}`;
}

/** Describes the assumptions needed to match the log to a run. */
function assumptionsOf({ ignored = 0, unlogged = 0 }: Followed): string[] {
  return [
    ...(ignored > 0 ? [`${plural(ignored, "line")} matched a message that the model ignores`] : []),
    ...(unlogged > 0 ? [`the run assumes ${plural(unlogged, "unlogged step")}`] : []),
  ];
}

function textOf(log: FollowedLog, { style, width }: Layout, isVerbose: boolean): string {
  const { finding, file, files = [], unexplained, violation, warnings = [], page } = log;
  const { mark } = VERDICT_OUTPUT[finding.verdict];
  const quoted = (line: LogLine) =>
    `${nameOf(line)}: ${printable(line.source?.text ?? showValue(line.event), 2 * width)}`;
  const lines = [finding.message];
  if (finding.verdict === "holds") lines.push(checksOf(log));
  if (violation?.at !== undefined) lines.push(quoted(violation.at));
  if (violation !== undefined) lines.push(`${violation.property}: ${violation.message}`);
  if (unexplained !== undefined) {
    const { possible, others = [], node } = unexplained;
    const isRejected = finding.verdict === "violated";
    lines.push(quoted(unexplained), ...(isRejected ? faultsOf(unexplained) : []));
    // For journals, the time limit may have prevented the replay that computes the enabled steps.
    if (possible.length > 0 || (isRejected && node === undefined))
      lines.push(...listed("possible here", possible, width));
    if (others.length > 0) lines.push(...listed("next in the other files", others.map(nameOf), width));
  }
  lines.push(...assumptionsOf(log));
  for (const each of isVerbose ? files : [])
    lines.push(`${each.file}: ${plural(each.lines, "line")}, ${count(each.skipped)} more skipped`);
  lines.push(...warnings.map((warning) => `warning: ${warning}`));
  const paragraphs = indented(
    lines.map((line) => printable(line, 1000)),
    width,
  );
  const title = `${inColour(mark, mark, style)} ${style.bold(printable(file))}`;
  return `${[title, ...paragraphs, `    ${style.dim(`run: ${page}`)}`].join("\n")}\n`;
}

function faultsOf({ event, differences, reason }: Unexplained): string[] {
  if (reason !== undefined) return [reason];
  if (differences.length === 0)
    return [event === undefined ? "no step is possible here" : `no step with ${partsOf(event)} is possible here`];
  return differences.map(({ path, logged, model }) => {
    const show = showValue(logged) === showValue(model) ? shortText : showValue;
    return `${path} is ${show(logged)} in the log, but ${show(model)} in the model`;
  });
}

/** Formats an event's fields, such as `action TMCommit, args (rm 0)`. */
const partsOf = (event: object): string => showValue(event).slice(1, -1);

export function dataOf({ model, about, unexplained, violation, run: _, finding: __, ...log }: FollowedLog): object {
  const { differences, possible, others } = unexplained ?? {};
  const failing = unexplained ?? violation?.at;
  const placeOf = (line: LinePosition) => ({ file: line.source?.file, line: numberOf(line) });
  return {
    ...log,
    model: model.name,
    lines: about,
    line: failing && numberOf(failing),
    lineFile: failing?.source?.file,
    differences,
    possible,
    others: others?.map(placeOf),
    violation: violation && {
      property: violation.property,
      message: violation.message,
      isUnlogged: violation.isUnlogged,
      ...(violation.at && placeOf(violation.at)),
    },
  };
}
