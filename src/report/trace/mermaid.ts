/**
 * Exports a run as a Mermaid sequence diagram, which GitHub can render. Messages become arrows, and other steps become
 * notes.
 */

import { dedupe, listNames } from "../../base/lists.ts";
import { toPrintable } from "../../base/printable.ts";
import { type Event, parseNodeIndex, roleOf, unwrapInterrupted } from "../../modelling/define/event.ts";
import { actsOn } from "../../modelling/define/event-kinds.ts";
import { toEventColumns } from "../../modelling/trace/describe.ts";
import { applyLaneNames, listUsedLanes, type StepInLanes } from "../../modelling/trace/lanes.ts";
import type { Replay, ReplayedStep } from "../../modelling/trace/replay.ts";
import { compact } from "../parts/layout.ts";

type MermaidStep = StepInLanes & Pick<ReplayedStep, "at" | "drops">;

export interface MermaidRun extends Pick<Replay, "start" | "loop"> {
  readonly steps: readonly MermaidStep[];
  /** A note to show below the last step. */
  readonly ending: string | undefined;
}

/** The maximum numbers of arrows and participants that keep a diagram readable. */
const MAX_ARROWS = 60;
const MAX_PARTICIPANTS = 30;
/** Mermaid rejects diagrams longer than this. */
const MAX_CHARACTERS = 50_000;
const MAX_NAME_LENGTH = 60;
const MAX_LABEL_LENGTH = 160;

/**
 * Returns a `sequenceDiagram`. If the run is too long, its first steps are replaced with a note giving their number.
 */
export function toMermaid({ start, steps, loop = steps.length, ending }: MermaidRun): string {
  const lanes = assignLanes(steps);
  const titles = new Map(listUsedLanes(steps).map(({ name, requests }) => [name, `${name} (${requests.join(", ")})`]));
  const all = [...lanes.values()];
  // A note spans all participants by naming the first and the last.
  const everybody = all.length < 2 ? (all[0] ?? "p0") : `${all[0]},${all.at(-1)}`;
  const formatNote = (text: string) => `  Note over ${everybody}: ${escapeLabel(text, 2 * MAX_LABEL_LENGTH)}`;
  const formatOmission = (count: number) =>
    formatNote(count === 1 ? "step 1 is omitted" : `steps 1 to ${count} are omitted`);
  const opening = [
    "sequenceDiagram",
    ...[...lanes].map(
      ([name, lane]) => `  participant ${lane} as ${escapeLabel(titles.get(name) ?? name, MAX_NAME_LENGTH)}`,
    ),
    ...compact(start !== undefined && formatNote(`begins with ${start}`)),
  ];
  const hasLoop = loop < steps.length;
  const loopStart = compact(hasLoop && `  loop forever, from step ${loop + 1}`);
  const end = compact(hasLoop && "  end", ending !== undefined && formatNote(ending));
  const lines = steps.map((step, index) => formatStep(index + 1, step, lanes, everybody));
  // The length of everything but the steps, with the longest possible note about omitted steps.
  const overhead = [...opening, formatOmission(steps.length), ...loopStart, ...end, ""].join("\n").length + 1;
  const first = findFirstShown(lines, MAX_CHARACTERS - overhead);
  const beforeLoop = lines.slice(first, Math.max(first, loop));
  const repeated = lines.slice(first + beforeLoop.length);
  const omission = compact(first > 0 && formatOmission(first));
  return [...opening, ...omission, ...beforeLoop, ...loopStart, ...repeated, ...end, ""].join("\n");
}

const SYSTEM = "system";
const OTHERS = "others";

/** Maps the name of each participant to its ID in the diagram, such as `p0`. Those beyond the limit share one lane. */
function assignLanes(steps: readonly StepInLanes[]): ReadonlyMap<string, string> {
  const all = listLaneNames(steps);
  const shown = all.length <= MAX_PARTICIPANTS ? all : [...all.slice(0, MAX_PARTICIPANTS - 1), OTHERS];
  return new Map((shown.length === 0 ? [SYSTEM] : shown).map((name, index) => [name, `p${index}`]));
}

/**
 * Lists the participants of some steps by role, in order of appearance, and then by number. A node is followed by its
 * concurrent requests.
 */
export function listLaneNames(steps: readonly StepInLanes[]): string[] {
  const listParticipants = (event: Event) => {
    if (event.kind === "action") return [SYSTEM];
    if (event.kind === "heal") return [];
    if (actsOn(event, "network")) return event.sides.flat();
    if (actsOn(event, "link")) return [event.peer, event.node];
    const cause = unwrapInterrupted(event);
    return "from" in cause ? [cause.from, event.node] : [event.node];
  };
  const names = dedupe(steps.flatMap(({ event }) => listParticipants(event)));
  const roles = dedupe(names.map(roleOf));
  const nodes = names.sort(
    (a, b) => roles.indexOf(roleOf(a)) - roles.indexOf(roleOf(b)) || parseNodeIndex(a) - parseNodeIndex(b),
  );
  const requests = listUsedLanes(steps);
  // A node keeps its own lane only if it takes part in some step outside of its requests.
  const used = new Set(steps.flatMap(({ event, lanes }) => listParticipants(applyLaneNames(event, lanes))));
  return nodes
    .flatMap((node) => [node, ...listNames(requests.filter((lane) => lane.node === node))])
    .filter((name) => used.has(name));
}

const ARROW = { deliver: "->>", lose: "-x", duplicate: "-->>", reset: "-x" } as const;

/**
 * Formats a step as an arrow or a note. `everybody` is the range of all participants. A crash that interrupts a
 * delivery takes two lines.
 */
function formatStep(number: number, step: MermaidStep, lanes: ReadonlyMap<string, string>, everybody: string): string {
  const event = applyLaneNames(step.event, step.lanes);
  const getLane = (name: string) => lanes.get(name) ?? lanes.get(OTHERS) ?? "p0";
  const start = step.at === undefined ? `${number}` : `${number} (at ${step.at})`;
  const formatText = (...parts: readonly string[]) => {
    const words = compact(start, ...parts).join(" ");
    return escapeLabel([words, ...(step.drops ?? [])].join(", "), MAX_LABEL_LENGTH);
  };
  const { who, what, details } = toEventColumns(event);
  if ("from" in event)
    return `  ${getLane(event.from)}${ARROW[event.kind]}${getLane(event.node)}: ${formatText(what, details)}`;
  if (actsOn(event, "link"))
    return `  ${getLane(event.peer)}${ARROW[event.kind]}${getLane(event.node)}: ${formatText(what)}`;
  if (event.kind === "action") return `  Note over ${getLane(SYSTEM)}: ${formatText(who, what, details)}`;
  if (actsOn(event, "network")) return `  Note over ${everybody}: ${formatText(who, what, details)}`;
  const note = `  Note over ${getLane(event.node)}: ${formatText(what, "during" in event ? "" : details)}`;
  const cause = unwrapInterrupted(event);
  return "from" in cause ? `${formatStep(number, { event: cause }, lanes, everybody)}\n${note}` : note;
}

/** Returns the index at which the longest suffix of `lines` that fits within the limits starts. */
function findFirstShown(lines: readonly string[], room: number): number {
  let arrows = MAX_ARROWS;
  let characters = room;
  let first = lines.length;
  for (const line of lines.toReversed()) {
    characters -= line.length + 1;
    const isArrow = /^ {2}p\d+-/.test(line);
    if (isArrow) arrows -= 1;
    if (arrows < 0 || characters < 0) break;
    first -= 1;
  }
  return first;
}

/** Matches characters that Mermaid or HTML may interpret as syntax. A hyphen inside a word is safe. */
const UNSAFE_CHARACTERS = /(?!(?<=[\p{L}\p{N}])-[\p{L}\p{N}])[^\p{L}\p{M}\p{N} .,()/→↛↮⇉–_…]/gu;

function escapeLabel(text: string, limit: number): string {
  const safe = toPrintable(text, limit).trim();
  return (safe === "" ? "–" : safe).replace(UNSAFE_CHARACTERS, (character) => `#${character.codePointAt(0)};`);
}
