/**
 * Describes the nodes at the end of a run that has missed its goal, as a section of the failure report. The differences
 * between nodes usually explain the miss, so equal nodes share a line, and a line may list only the differences, as in
 * `server 2: like server 0, but term 3`. The section also has shorter versions, for a report with little room.
 */

import { sortBy, sortByDescending } from "../../base/lists.ts";
import { pluralise } from "../../base/numbers.ts";
import { mapValues } from "../../base/records.ts";
import { roleOf } from "../define/event.ts";
import type { EvidenceSection } from "../define/evidence.ts";
import { isRecord } from "../define/views.ts";
import type { Value } from "../values/value.ts";
import { showValue } from "./describe.ts";
import { describeContrast, type ExcerptFocus, formatExcerpt, getPartsByKey, listDifferingKeys } from "./excerpt.ts";

/** The characters for one field in each of the shorter versions. */
const FIELD_WIDTHS = [200, 80];
/** An outline shows a value in full if it has at most so many characters. */
const MAX_OUTLINE_LENGTH = 24;

/** Nodes of one role that have the same state. */
interface EqualNodeGroup {
  readonly role: string;
  readonly names: string[];
  readonly fields: ReadonlyMap<string, Value>;
}

/**
 * Returns the section for these node states. When a long collection is shortened, it keeps the entries whose keys are
 * nodes that `reason` mentions.
 */
export function describeFinalNodes(states: ReadonlyMap<string, Value>, reason = ""): EvidenceSection {
  const groups = groupEqualNodes(states);
  // `server 1` is not mentioned by `server 12`.
  const isMentioned = (name: string) => reason.split(name).some((rest, at) => at > 0 && !/^\d/.test(rest));
  const keys = [...states.keys()].filter(isMentioned);
  const formatLines = (room: number) => groups.map((group) => formatGroup(group, groups, { room, keys }));
  const lines = formatLines(Number.POSITIVE_INFINITY);
  const shorter = FIELD_WIDTHS.map(formatLines);
  const isShort = shorter.every((version) => version.join() === lines.join());
  return { title: "the nodes in the end:", lines, shorter: isShort ? [] : shorter };
}

/** Like `describeFinalNodes`, for nodes whose tables hold many requests of no interest. Only `--verbose` lists them. */
export function outlineFinalNodes(states: ReadonlyMap<string, Value>): EvidenceSection {
  const outlines = describeFinalNodes(new Map([...states].map(([name, state]) => [name, outlineValue(state, 2)])));
  return { ...describeFinalNodes(states), shorter: FIELD_WIDTHS.map(() => outlines.lines) };
}

/** Replaces a long value with its size, except for objects in the outer `levels`. */
function outlineValue(value: Value, levels: number): Value {
  if (showValue(value).length <= MAX_OUTLINE_LENGTH) return value;
  const parts = getPartsByKey(value);
  // A record with names such as `client 7` is a table.
  const hasFields = isRecord(value) && parts.keys().every((key) => /^\w+$/.test(key));
  if (!hasFields) return parts.size === 0 ? "…" : `(${pluralise(parts.size, "item")})`;
  return levels === 0 ? "…" : mapValues(value, (part) => outlineValue(part, levels - 1));
}

function groupEqualNodes(states: ReadonlyMap<string, Value>): EqualNodeGroup[] {
  const groups: EqualNodeGroup[] = [];
  for (const [name, state] of states) {
    const role = roleOf(name);
    const fields = getPartsByKey(isRecord(state) ? state : { state });
    const same = groups.find((each) => each.role === role && listDifferingKeys(fields, each.fields).length === 0);
    if (same !== undefined) same.names.push(name);
    else if (fields.size > 0) groups.push({ role, names: [name], fields });
  }
  return groups;
}

/** Lists all fields, the differing ones first, or only the differences from an earlier group if that is shorter. */
function formatGroup(group: EqualNodeGroup, groups: readonly EqualNodeGroup[], focus: ExcerptFocus): string {
  const { role, names, fields } = group;
  const peers = groups.filter((each) => each.role === role);
  const differing = new Set(peers.flatMap((peer) => listDifferingKeys(fields, peer.fields)));
  const ordered = sortByDescending(fields, ([key]) => Number(differing.has(key)));
  const listPeerValues = (field: string) => peers.map((peer) => peer.fields.get(field));
  const whole = ordered
    .map(([field, value]) => `${field} ${formatExcerpt(value, listPeerValues(field), focus)}`)
    .join(", ");
  const comparisons = peers.slice(0, peers.indexOf(group)).map((peer) => {
    const describeField = (field: string) => describeContrast(field, fields.get(field), peer.fields.get(field), focus);
    return `like ${peer.names[0]}, but ${listDifferingKeys(fields, peer.fields).map(describeField).join(", ")}`;
  });
  const [shortest] = sortBy([whole, ...comparisons], ({ length }) => length);
  return `${names.join(", ")}: ${shortest}`;
}
