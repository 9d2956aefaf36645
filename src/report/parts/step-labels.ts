/**
 * Formats the first columns of a printed trace (the number, time and actor of each step), its heading and its legend.
 *
 * If a node handles several requests concurrently, each request gets a lane, which is shown as a letter after the
 * node's name. A scenario is a test that lists steps in this same format, and ignores lines that start with `#`.
 */

import { groupBy } from "../../base/lists.ts";
import { actsOn } from "../../modelling/define/event-kinds.ts";
import type { NodeLane } from "../../modelling/define/requests.ts";
import { formatStepTime, toEventColumns } from "../../modelling/trace/describe.ts";
import { formatLaneName, listUsedLanes, toLaneLetter } from "../../modelling/trace/lanes.ts";
import type { ReplayedStep } from "../../modelling/trace/replay.ts";
import {
  flowParts,
  measureWidest,
  measureWidth,
  padToWidth,
  type TextLayout,
  toPrintable,
  truncateToWidth,
} from "./layout.ts";
import { formatSourceSites } from "./source-lines.ts";

/** The width of the step number column. */
export const NUMBER_WIDTH = 4;
export const GAP = "  ";
/** The maximum length of a name, and the maximum fraction of a line for an actor. */
const MAX_NAME_LENGTH = 60;
const ACTOR_SHARE = 0.5;
/** The indentation of the lines below a step, not counting the column of times. */
const DETAIL_INDENT = 9;

export interface LabelledStep {
  readonly step: ReplayedStep;
  readonly number: number;
  /** The number, time and actor, padded to the column width. */
  readonly start: string;
  /** The indentation of the lines below the step. */
  readonly below: number;
  readonly source: string | undefined;
}

/**
 * Returns each step with its label. The narrow form names a receiver of the most common role by its number alone, as in
 * `server 0 → 1`.
 */
export function labelSteps(steps: readonly ReplayedStep[], width: number, form: "whole" | "narrow"): LabelledStep[] {
  const whole = formatActors(steps).map((actor) => truncateToWidth(actor, Math.floor(width * ACTOR_SHARE)));
  const common = form === "narrow" ? findCommonRole(whole) : undefined;
  const actors = whole.map((actor) => actor.replace(RECEIVER, (role) => (role === common ? "" : role)));
  // In the narrow form, the few receivers that keep their role do not widen the column, but overflow it.
  const column = measureWidest(actors.filter((actor) => common === undefined || !RECEIVER.test(actor)));
  const times = steps.map(({ at }) => (at === undefined ? "" : formatStepTime(at) + GAP));
  const timeColumn = measureWidest(times);
  const sources = formatSourceSites(steps.map(({ calledAt }) => calledAt));
  return steps.map((step, at) => {
    const label = padToWidth(times[at] ?? "", timeColumn) + padToWidth(actors[at] ?? "", column);
    const start = String(at + 1).padStart(NUMBER_WIDTH) + GAP + label + GAP;
    return { step, number: at + 1, start, below: DETAIL_INDENT + timeColumn, source: sources[at] };
  });
}

/** Matches the role of a receiver with its space: `server ` in `client 0 → server 1`. ↛ is a loss, ⇉ a duplication. */
const RECEIVER = /(?<= [→↛⇉] ).+ (?=\d+$)/;
/** Matches a message between two nodes of one role, such as `server 0 → server 1`, and captures `server `. */
const AMONG_PEERS = /^(.+ )\d+ +[→↛⇉] \1\d+$/;

/** Returns the role within which most messages are sent, if there is one. Only then is a bare number clear. */
function findCommonRole(actors: readonly string[]): string | undefined {
  const roles = actors.flatMap((actor) => AMONG_PEERS.exec(actor)?.[1] ?? []);
  const isCommon = 2 * roles.length >= actors.filter((actor) => RECEIVER.test(actor)).length;
  return isCommon && new Set(roles).size === 1 ? roles[0] : undefined;
}

/** Returns the actor of each step, such as `server 0 → server 1`. Senders are padded so that the arrows line up. */
function formatActors(steps: readonly ReplayedStep[]): string[] {
  const actors = steps.map(({ shown, lanes = {} }) => {
    const { who } = toEventColumns(shown);
    const messageSender = "from" in shown ? shown.from : undefined;
    const from = actsOn(shown, "link") ? shown.peer : messageSender;
    if (from === undefined) return { sender: "", rest: toPrintable(who, MAX_NAME_LENGTH) + formatLaneMark(lanes.node) };
    // `who` begins with the sender. For `client 0 → server 1`, `rest` is ` → server 1`, or ` → server 1·b` with a lane.
    const rest = formatLaneName(toPrintable(who.slice(from.length), MAX_NAME_LENGTH), lanes.node);
    return { sender: toPrintable(from, MAX_NAME_LENGTH) + formatLaneMark(lanes.from), rest };
  });
  const column = measureWidest(actors.map(({ sender }) => sender));
  return actors.map(({ sender, rest }) => (sender === "" ? rest : padToWidth(sender, column) + rest));
}

/** The maximum number of dots before the letter of a lane. */
const MAX_DOTS = 6;

/** Returns `·a`, `··b` and so on, so that the letters of each lane form a column of their own. */
function formatLaneMark(lane: NodeLane | undefined): string {
  return lane === undefined ? "" : "·".repeat(Math.min(lane.index + 1, MAX_DOTS)) + toLaneLetter(lane.index);
}

/**
 * Renders the heading of the table, if any step is a delivery. A step that delivers a message names two nodes, so the
 * heading says whose effects follow. It is a comment, so a scenario may include it.
 */
export function renderStepHeading(rows: readonly LabelledStep[], { style, width }: TextLayout): string[] {
  const delivery = rows.find(({ step }) => step.shown.kind === "deliver");
  if (delivery === undefined) return [];
  // `#` stands in the column of numbers. The spaces skip the column of times, whose width `below` includes.
  const start = "#".padStart(NUMBER_WIDTH) + GAP + " ".repeat(delivery.below - DETAIL_INDENT);
  const actors = padToWidth(`${start}from → to${GAP}`, measureWidth(delivery.start));
  return [style.dim(truncateToWidth(`${actors}event, and its effect on the receiver`, width))];
}

/** Names the request in each lane, with one entry per node. The lines are comments, so a scenario may include them. */
export function renderLaneLegend(steps: readonly ReplayedStep[], { style, width }: TextLayout): string[] {
  const start = `${"#".padStart(NUMBER_WIDTH)}${GAP}`;
  return groupBy(listUsedLanes(steps), ({ node }) => node).flatMap((lanes) => {
    const entries = lanes.map(
      ({ name, requests }) =>
        `${toPrintable(name, MAX_NAME_LENGTH)} = ${toPrintable(requests.join(", "), MAX_NAME_LENGTH)}`,
    );
    return flowParts(entries, ";", width - start.length).map((line) => style.dim(start + line));
  });
}
