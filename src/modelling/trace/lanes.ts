/**
 * Names the lanes that reports show. A node that runs several requests concurrently has a lane for each of them, named
 * like `api 0·b`, so that a reader can tell which request takes a step.
 *
 * In a text report, extra dots give each letter its own column. Steps of the whole node, such as a crash, have no
 * letter. Requests with the same name share a lane, and once a node has six lanes, a new request reuses that of a
 * finished one. A saved trace stores its lanes but no source locations, which always come from the current code.
 *
 * A location such as `:19` is in the same file as the one above it.
 */

import { sortBy } from "../../base/lists.ts";
import { type Address, type Event, findSender } from "../define/event.ts";
import type { NodeLane, StepLanes } from "../define/requests.ts";

export interface StepInLanes {
  readonly event: Event;
  readonly lanes?: StepLanes;
}

const LETTERS = "abcdefghijklmnopqrstuvwxyz";

/** Returns a, b, …, z, aa, ab and so on. */
export function toLaneLetter(index: number): string {
  const before = Math.floor(index / LETTERS.length);
  return (before === 0 ? "" : toLaneLetter(before - 1)) + LETTERS.charAt(index % LETTERS.length);
}

export const formatLaneName = (node: string, lane: Pick<NodeLane, "index"> | undefined): string =>
  lane === undefined ? node : `${node}·${toLaneLetter(lane.index)}`;

/** Returns an event whose addresses are replaced by the names of its lanes. Use it only for display. */
export function applyLaneNames(event: Event, lanes: StepLanes | undefined): Event {
  if (lanes === undefined || event.kind === "action") return event;
  if (event.kind === "restart" && event.during !== undefined)
    return { ...event, during: { ...event.during, from: formatLaneName(event.during.from, lanes.from) as Address } };
  const from = "from" in event && { from: formatLaneName(event.from, lanes.from) as Address };
  return { ...event, node: formatLaneName(event.node, lanes.node) as Address, ...from };
}

/** A lane over the course of a run. */
export interface UsedLane {
  readonly name: string;
  readonly node: Address;
  readonly index: number;
  /** The requests that occupy it, one after another. */
  readonly requests: readonly string[];
  /** The numbers of its first and last steps. */
  readonly first: number;
  readonly last: number;
}

/** Returns the lanes that the steps use. The lanes of each node are sorted by index. */
export function listUsedLanes(steps: readonly StepInLanes[]): UsedLane[] {
  const used = new Map<string, UsedLane>();
  const recordUse = (node: Address, lane: NodeLane | undefined, step: number) => {
    if (lane === undefined) return;
    const name = formatLaneName(node, lane);
    const { requests = [], first = step } = used.get(name) ?? {};
    const all = requests.includes(lane.request) ? requests : [...requests, lane.request];
    used.set(name, { name, node, index: lane.index, requests: all, first, last: step });
  };
  for (const [at, { event, lanes }] of steps.entries()) {
    const sender = findSender(event);
    if (sender !== undefined) recordUse(sender, lanes?.from, at + 1);
    if ("node" in event) recordUse(event.node, lanes?.node, at + 1);
  }
  return sortBy(used.values(), ({ index }) => index);
}
