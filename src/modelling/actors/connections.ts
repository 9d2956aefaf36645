/**
 * Implements `restart: { disconnects: true }`: on a FIFO network, a crash ends the connections of its node. The crash
 * itself drops the messages to the node. Messages from the node may be in a buffer of their receiver, so they can still
 * be delivered in order, until a `reset` event drops the rest.
 *
 * A message that is still in flight on an ended connection is called an orphan. One component counts the orphans of
 * each link. For example, `"a 0 → b 0": [2, 1]` means that the two oldest messages on that link are from before one
 * crash of `a 0`, and the next message is from before a later crash.
 */

import { incrementCount } from "../../base/counts.ts";
import { sum } from "../../base/numbers.ts";
import type { Address, Event } from "../define/event.ts";
import type { Inbox } from "../define/network.ts";
import type { Effect } from "../define/system.ts";
import { sameValue } from "../values/value.ts";
import { type ActorGroup, applyLayer, createFaultGroup, type LayerReader } from "./layer.ts";
import { formatLink } from "./partitions.ts";
import { createDropUpdate, listInboxOperations, type NetworkedNodes } from "./traffic.ts";

/**
 * Maps each link to the number of orphans on each of its ended connections. The counts are positive, and the oldest
 * connection comes first. Links without such messages have no entry.
 */
type OrphanCounts = ReadonlyMap<string, readonly number[]>;

export const createOrphanCounts = (): OrphanCounts => new Map();

/** Makes every group of steps keep the orphan counts in `component` up to date, and adds the `reset` steps. */
export function addConnectionLayer(
  groups: readonly ActorGroup[],
  system: NetworkedNodes,
  component: number,
): ActorGroup[] {
  const { nodes } = system;
  const resets = createFaultGroup("resets", [component], ([orphans]) =>
    nodes.flatMap(({ inbox, identity: { address: node } }) =>
      nodes.flatMap(({ identity: { address: peer } }): Effect[] => {
        const count = (orphans as OrphanCounts).get(formatLink(peer, node))?.[0];
        if (count === undefined) return [];
        const event: Event = Object.freeze({ kind: "reset", node, peer });
        return [{ event, action: "reset", writes: [], updates: [[inbox, createDropUpdate([peer], count)]] }];
      }),
    ),
  );
  const rewrite = (effect: Effect, read: LayerReader): Effect => {
    const before = read(component) as OrphanCounts;
    if (before.size === 0 && effect.event.kind !== "restart") return effect;
    const after = updateOrphanCounts(before, effect, read, system);
    return sameValue(before, after) ? effect : { ...effect, writes: [...effect.writes, [component, after]] };
  };
  const inboxes = nodes.map(({ inbox }) => inbox);
  const all: readonly ActorGroup[] = [...groups, { group: resets }];
  // A crash must count its node's messages in flight, so its group reads every inbox.
  return all.map((each) => ({
    ...each,
    group: applyLayer(each.group, { reads: each.crashes ? [component, ...inboxes] : [component], rewrite }),
  }));
}

/** Returns the orphan counts after a step, given what the step does to the inboxes. */
function updateOrphanCounts(
  before: OrphanCounts,
  effect: Effect,
  read: LayerReader,
  system: NetworkedNodes,
): OrphanCounts {
  const orphans = new Map(before);
  const updateLink = (from: Address, to: Address, after: (counts: readonly number[]) => readonly number[]) => {
    const link = formatLink(from, to);
    const counts = after(orphans.get(link) ?? []).filter((count) => count > 0);
    if (counts.length === 0) orphans.delete(link);
    else orphans.set(link, counts);
  };
  const { event } = effect;
  const isRestart = event.kind === "restart";
  /** For a crash, the number of messages from its node to each node, including those of an interrupted step. */
  const inFlight = new Map<Address, number>();
  if (isRestart)
    for (const { inbox, identity } of system.nodes)
      inFlight.set(identity.address, (read(inbox) as Inbox).filter(({ from }) => from === event.node).length);
  for (const traffic of listInboxOperations(effect, read, system)) {
    const { to } = traffic;
    if (traffic.kind === "send") incrementCount(inFlight, to);
    else if (traffic.kind === "drop") {
      // In a crash, this drop empties the inbox of the crashing node, `to`, and marks the moment of the crash. The
      // messages from that node that are not orphans yet become those of a newly ended connection.
      if (isRestart)
        for (const [peer, count] of inFlight) updateLink(to, peer, (counts) => [...counts, count - sum(counts)]);
      // A crash or a partition drops all messages of a link. A reset, which has a count, drops the oldest connection.
      for (const from of traffic.senders)
        updateLink(from, to, (counts) => (traffic.count === undefined ? [] : counts.slice(1)));
    } else {
      // The nth message of a link is removed or duplicated. If it is an orphan, the count of its connection follows.
      const { nth, kind, envelope } = traffic;
      const difference = kind === "copy" ? 1 : -1;
      updateLink(envelope.from, to, (counts) => {
        const connectionIndex = counts.findIndex((_, at) => nth < sum(counts.slice(0, at + 1)));
        return counts.map((count, at) => (at === connectionIndex ? count + difference : count));
      });
    }
  }
  return orphans;
}
