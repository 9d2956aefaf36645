/** Describes the nodes at the end of a run that has missed its goal. Their differences usually explain the miss. */
import { roleOf } from "../define/event.ts";
import type { Section } from "../define/evidence.ts";
import { isRecord } from "../define/views.ts";
import type { Value } from "../values/value.ts";
import { contrastOf, differingKeys, excerptOf, type Focus, partsOf } from "./excerpt.ts";

/** The characters for one field in each of the shorter versions. */
const ROOMS = [200, 80];

/** Nodes of one role that have the same state. */
interface Group {
  readonly role: string;
  readonly names: string[];
  readonly fields: ReadonlyMap<string, Value>;
}

/** A long table keeps its entries for the nodes that `reason` names. */
export function finalNodes(states: ReadonlyMap<string, Value>, reason = ""): Section {
  const groups = groupsOf(states);
  const keys = [...states.keys()].filter((name) => reason.split(name).some((rest, at) => at > 0 && !/^\d/.test(rest)));
  const linesWith = (room: number) => groups.map((group) => lineOf(group, groups, { room, keys }));
  const lines = linesWith(Number.POSITIVE_INFINITY);
  const shorter = ROOMS.map(linesWith);
  const isShort = shorter.every((version) => version.join() === lines.join());
  return { title: "the nodes in the end:", lines, shorter: isShort ? [] : shorter };
}

function groupsOf(states: ReadonlyMap<string, Value>): Group[] {
  const groups: Group[] = [];
  for (const [name, state] of states) {
    const role = roleOf(name);
    const fields = partsOf(isRecord(state) ? state : { state });
    const same = groups.find((each) => each.role === role && differingKeys(fields, each.fields).length === 0);
    if (same !== undefined) same.names.push(name);
    else if (fields.size > 0) groups.push({ role, names: [name], fields });
  }
  return groups;
}

/** Lists all fields, the differing ones first, or only the differences from an earlier group if that is shorter. */
function lineOf(group: Group, groups: readonly Group[], focus: Focus): string {
  const { role, names, fields } = group;
  const peers = groups.filter((each) => each.role === role);
  const differing = new Set(peers.flatMap((peer) => differingKeys(fields, peer.fields)));
  const ordered = [...fields].sort(([a], [b]) => Number(differing.has(b)) - Number(differing.has(a)));
  const valuesOf = (field: string) => peers.map((peer) => peer.fields.get(field));
  const whole = ordered.map(([field, value]) => `${field} ${excerptOf(value, valuesOf(field), focus)}`).join(", ");
  const comparisons = peers.slice(0, peers.indexOf(group)).map((peer) => {
    const textOf = (field: string) => contrastOf(field, fields.get(field), peer.fields.get(field), focus);
    return `like ${peer.names[0]}, but ${differingKeys(fields, peer.fields).map(textOf).join(", ")}`;
  });
  const [shortest] = [whole, ...comparisons].sort((a, b) => a.length - b.length);
  return `${names.join(", ")}: ${shortest}`;
}
