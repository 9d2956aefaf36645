/** `synod follow`: reports how many lines of a log are steps of a model, and why the next one is not. */
import { basename, join, resolve } from "node:path";
import { textIn } from "../define/text-in.ts";
import { SynodError } from "../errors.ts";
import { type Followed, follow, type LogDefinition, type Unexplained } from "../follow/follow.ts";
import { followJournals } from "../host/follow-journals.ts";
import type { HostedSystem } from "../host/hosted-node.ts";
import { documentText } from "../report/json.ts";
import { pageOf } from "../report/page/page.ts";
import { pictureOf } from "../report/page/picture-of.ts";
import { indented, type Layout, printable } from "../report/parts/layout.ts";
import { inColour } from "../report/parts/story.ts";
import { showValue } from "../trace/describe.ts";
import { parsed } from "../trace/encoding.ts";
import { plural } from "../trace/numbers.ts";
import { fileName, writeWhole } from "../trace/trace-file.ts";
import { awaitSignal, EXIT, exitBy } from "./exit.ts";
import { exportsOf, withMethods } from "./models.ts";
import type { Options } from "./options.ts";
import { layoutOf, type Terminal } from "./terminal.ts";

type AnyLog = LogDefinition<unknown, unknown> | HostedSystem;

export interface FollowedLog extends Followed {
  readonly file: string;
  /** The first line that is not explained, as a report names it, and its text. */
  readonly next: { readonly place: string; readonly number: number; readonly text: string } | undefined;
  readonly finding: Finding;
  readonly page: string;
}

/** The verdict on a log, or on an aspect of a torture. */
export type Finding = { readonly verdict: keyof typeof JUDGED; readonly message: string };

/** Verdicts, the worst first. */
export const JUDGED = {
  violated: { mark: "✗", exitCode: EXIT.violated },
  unknown: { mark: "?", exitCode: EXIT.inconclusive },
  holds: { mark: "✓", exitCode: EXIT.held },
} as const;
const VERDICTS = { explained: "holds", "not explained": "violated", "gave up": "unknown" } as const;

/** The exit code of the worst finding. A signal leaves the rest unknown. */
export function exitCodeOf(findings: readonly Finding[], { aborted, reason }: AbortSignal): number {
  const worst = Object.entries(JUDGED).find(([verdict]) => findings.some((each) => each.verdict === verdict));
  const { exitCode } = worst?.[1] ?? JUDGED.holds;
  return aborted && exitCode !== EXIT.violated ? exitBy(reason) : exitCode;
}

export async function followCommand(terminal: Terminal, options: Options): Promise<number> {
  const { folder, signal, stdout } = terminal;
  const isModule = (word: string) => /\.[mc]?[jt]s$/.test(word);
  const [definition, ...others] = options.words.filter(isModule);
  const files = options.words.filter((word) => !isModule(word));
  if (definition === undefined || others.length > 0 || files.length === 0)
    throw new SynodError("unknownOption", "follow takes the file of a log definition, and one log or more", {
      hint: "As in: synod follow two-phase.log.ts trace.ndjson",
    });
  const exports = await exportsOf(resolve(folder, definition), definition);
  const log = (exports.find(withMethods("model", "tells")) ?? exports.find(withMethods("nodeOf"))) as
    | AnyLog
    | undefined;
  if (log === undefined)
    throw new SynodError("noModels", `${definition} exports no log definition`, {
      hint: "Export the result of defineLog({ model, tells }).",
    });
  const results = await followLogs(terminal, options, log, files);
  const findings = results.map(({ finding }) => finding);
  const exitCode = signal.aborted ? exitBy(signal.reason) : exitCodeOf(findings, signal);
  if (!options.isText) stdout.write(documentText({ command: "follow", exitCode, logs: results.map(dataOf) }));
  return exitCode;
}

/** Follows logs up to a signal, and prints each result. */
export async function followLogs(
  terminal: Terminal,
  options: Options,
  log: AnyLog,
  files: readonly string[],
): Promise<FollowedLog[]> {
  const { folder, signal, stdout } = terminal;
  const results: FollowedLog[] = [];
  for (const followed of followedIn(folder, files, log, options.limits)) {
    const page = join(options.out, "logs", `${fileName(followed.file.replace(/^(\.{0,2}\/)+/, ""))}.html`);
    const finding = { verdict: VERDICTS[followed.verdict], message: sentenceOn(followed) };
    const result = { ...followed, finding, page };
    writeWhole(resolve(folder, page), pageFor(result));
    await awaitSignal(signal);
    if (options.isText && !(options.quiet && result.verdict === "explained"))
      stdout.write(textOf(result, layoutOf(terminal, options)));
    results.push(result);
    if (signal.aborted) break;
  }
  return results;
}

/** Follows one log after the other. The journals of all nodes are one log. */
function* followedIn(
  folder: string,
  files: readonly string[],
  log: AnyLog,
  limits: Options["limits"],
): Generator<Omit<FollowedLog, "finding" | "page">> {
  if ("nodeOf" in log) {
    const paths = files.map((file) => resolve(folder, file));
    const found = followJournals(log, paths, limits);
    const { line: number = 0, node, event } = found.unexplained ?? {};
    const next = { place: `event ${number} of ${node}`, number, text: showValue(event) };
    const file = files.length === 1 ? `${files[0]}` : `${files[0]} and ${files.length - 1} more`;
    return yield { ...found, file, next: found.unexplained && next };
  }
  for (const file of files) {
    const lines = textIn(resolve(folder, file)).split(/\r\n?|\n/);
    const filled = [...lines.entries()].filter(([, text]) => text.trim() !== "");
    const hint = "A log has one JSON value in each line.";
    const errorOn = (at: number) => (reason: string) =>
      new SynodError("cannotRead", `line ${at + 1} of ${file} is not JSON: ${reason}`, { hint });
    const values = filled.map(([at, text]) => parsed(text, errorOn(at)));
    const found = follow(log, values, limits);
    const [at, text] = filled[found.unexplained?.line ?? -1] ?? [0, ""];
    yield { ...found, file, next: found.unexplained && { place: `line ${at + 1}`, number: at + 1, text } };
  }
}

function pageFor({ file, model, run, finding, unexplained }: FollowedLog): string {
  const { verdict, message } = finding;
  const property = { name: basename(file), about: "Each line of the log is a step of the model." };
  const faults = verdict === "violated" && unexplained ? `: ${faultsOf(unexplained).join("; ")}` : "";
  const evidence = verdict === "holds" ? undefined : { message: message + faults, details: {} };
  return pageOf(pictureOf({ model, run, property, verdict, evidence }));
}

/** Always has the number of explained lines: an accepted log without any would be worth nothing. */
function sentenceOn({ verdict, explained, about, model, next, reason }: Omit<FollowedLog, "finding" | "page">): string {
  const lines = plural(about, "line");
  if (verdict === "explained") return `all ${lines} are steps of ${model.name}`;
  const found = `${explained} of ${lines} are steps of ${model.name}`;
  return verdict === "gave up" ? `${found}; ${reason}` : `${found}, but ${next?.place} is not`;
}

const LISTED = 6;

function textOf({ finding, file, next, unexplained, page }: FollowedLog, { style, width }: Layout): string {
  const { mark } = JUDGED[finding.verdict];
  const lines = [finding.message];
  if (next !== undefined && unexplained !== undefined) {
    const { possible } = unexplained;
    const more = possible.length > LISTED ? `; and ${possible.length - LISTED} more` : "";
    lines.push(
      `${next.place}: ${printable(next.text, 2 * width)}`,
      ...(finding.verdict === "violated" ? faultsOf(unexplained) : []),
      `possible here: ${possible.slice(0, LISTED).join("; ") || "nothing"}${more}`,
    );
  }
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
  return differences.map(
    ({ path, logged, model }) => `${path} is ${showValue(logged)} in the log, but ${showValue(model)} in the model`,
  );
}

/** As in `action TMCommit, args (rm 0)`. */
const partsOf = (event: object): string => showValue(event).slice(1, -1);

export function dataOf({ model, about, next, unexplained, run: _, finding: __, ...log }: FollowedLog): object {
  const { differences, possible } = unexplained ?? {};
  return { ...log, model: model.name, lines: about, line: next?.number, differences, possible };
}
