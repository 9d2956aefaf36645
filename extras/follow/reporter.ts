/** Reports the validation of a log: as progress, as text, as JSON and as an HTML page. */
import { basename } from "node:path";
import {
  buildRunPageData,
  EXIT,
  flowParts,
  formatCount,
  formatMegabytes,
  formatSeconds,
  paintByMark,
  pluralise,
  renderRunPage,
  showValue,
  type TextLayout,
  toPrintable,
  toShortText,
  wrapIndented,
} from "../internal.ts";
import type { FollowProgress } from "./limits.ts";
import type { Followed, LinePosition, Unexplained, Violation } from "./result.ts";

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

export function figuresOf({ phase, lines, of, seconds: elapsed }: FollowProgress): string {
  const goal = of === undefined ? "" : ` of ${formatCount(of)}`;
  const done = `${formatCount(lines)}${goal} lines${phase === "reading" ? " read" : ""}`;
  return `${done}  ${formatMegabytes(process.memoryUsage.rss())}  ${formatSeconds(elapsed)}`;
}

export function pageFor({ file, model, run, finding, unexplained, violation }: FollowedLog): string {
  const { verdict, message } = finding;
  const violated = model.properties.find(({ name }) => name === violation?.property);
  if (verdict === "violated" && violated !== undefined)
    return renderRunPage(
      buildRunPageData({ model, run, property: violated, verdict, evidence: violation, notes: [message] }),
    );
  const property = { name: basename(file), about: "Each line of the log is a step of the model." };
  const faults = verdict === "violated" && unexplained ? `: ${faultsOf(unexplained).join("; ")}` : "";
  const evidence = verdict === "holds" ? undefined : { message: message + faults, details: {} };
  return renderRunPage(buildRunPageData({ model, run, property, verdict, evidence }));
}

export const findingOn = (followed: Followed): Finding => ({
  verdict: VERDICTS[followed.verdict],
  message: sentenceOn(followed),
});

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
  const ofModel = `of ${model.name}${skipped > 0 ? ` (${formatCount(skipped)} more skipped)` : ""}`;
  const all =
    about === 1 ? `the only line is a step ${ofModel}` : `all ${formatCount(about)} lines are steps ${ofModel}`;
  if (verdict === "explained") return all;
  if (verdict === "violated" && violation !== undefined)
    return `${all}, but ${violation.property} is violated ${momentOf(violation)}`;
  const found = `${formatCount(explained)} of ${formatCount(about)} lines ${explained === 1 ? "is a step" : "are steps"} ${ofModel}`;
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
  const more = items.length > LISTED ? [`and ${formatCount(items.length - LISTED)} more`] : [];
  const [first, ...others] = [...items.slice(0, LISTED), ...more].map((item) => toPrintable(item, 1000));
  return flowParts([`${label}: ${first ?? "nothing"}`, ...others], ";", width - 4);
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
    ...(ignored > 0 ? [`${pluralise(ignored, "line")} matched a message that the model ignores`] : []),
    ...(unlogged > 0 ? [`the run assumes ${pluralise(unlogged, "unlogged step")}`] : []),
  ];
}

export function textOf(log: FollowedLog, { style, width }: TextLayout, isVerbose: boolean): string {
  const { finding, file, files = [], unexplained, violation, warnings = [], page } = log;
  const { mark } = VERDICT_OUTPUT[finding.verdict];
  const quoted = (line: LogLine) =>
    `${nameOf(line)}: ${toPrintable(line.source?.text ?? showValue(line.event), 2 * width)}`;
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
    lines.push(`${each.file}: ${pluralise(each.lines, "line")}, ${formatCount(each.skipped)} more skipped`);
  lines.push(...warnings.flatMap((warning) => (finding.message.endsWith(warning) ? [] : `warning: ${warning}`)));
  const paragraphs = wrapIndented(
    lines.map((line) => toPrintable(line, 1000)),
    width,
  );
  const title = `${paintByMark(mark, mark, style)} ${style.bold(toPrintable(file))}`;
  return `${[title, ...paragraphs, `    ${style.dim(`run: ${page}`)}`].join("\n")}\n`;
}

function faultsOf({ event, differences, reason }: Unexplained): string[] {
  if (reason !== undefined) return [reason];
  if (differences.length === 0)
    return [event === undefined ? "no step is possible here" : `no step with ${partsOf(event)} is possible here`];
  return differences.map(({ path, logged, model }) => {
    const show = showValue(logged) === showValue(model) ? toShortText : showValue;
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
