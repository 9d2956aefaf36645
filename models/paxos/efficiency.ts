/** The lecture also promises that no slot or memory is wasted. The guarantees would hold even if they were. */
import { alwaysEach, stepEach, transition, violation } from "synod";
import type { Bounds } from "./bounds.ts";
import { serverOf } from "./cluster.ts";
import { idsIn } from "./facts.ts";
import type { Snapshotting } from "./snapshots.ts";
import type { Server } from "./state.ts";
import { serversIn } from "./view.ts";

// These two exempt the step in which a server starts to lead, since it must adopt whatever has been reported.
const requestsAreProposedOnce = stepEach("requests-are-proposed-once", serversIn, (before, after, states) => {
  const [was, is] = [before.leadership, after.leadership];
  if (was?.phase !== "leading" || is?.phase !== "leading" || is.next === was.next) return undefined;
  const log = new Map(after.chosen);
  for (const [slot, { value }] of is.open) log.set(slot, value);
  const all = [...log.values()].flatMap(idsIn);
  const added = [...log].flatMap(([slot, value]) => (slot >= was.next ? idsIn(value) : []));
  const repeated = added.sort().find((id) => all.indexOf(id) !== all.lastIndexOf(id));
  // A deposed leader's log mixes its own proposals with the decisions of its successor.
  if (repeated === undefined || serversIn(states.after).some(({ promised }) => promised > before.promised)) return;
  return violation(`the leader of epoch ${before.promised} gives the request "${repeated}" a second slot`);
});

const pipelinesAreBounded = (window: number) =>
  stepEach("pipelines-are-bounded", serversIn, ({ leadership: was }, { leadership: is, executed }) => {
    if (was?.phase !== "leading" || is?.phase !== "leading" || is.next <= Math.max(was.next, executed + window)) return;
    return violation(`${is.next - executed} slots are proposed but not executed, although the window is ${window}`);
  });

const replyCachesAreBounded = (outstanding: number) =>
  alwaysEach("reply-caches-are-bounded", serversIn, ({ sessions }) => {
    for (const [client, { replies }] of sessions) {
      const [oldest, latest] = [Math.min(...replies.keys()), Math.max(...replies.keys())];
      if (latest - oldest >= outstanding)
        return violation(`reply ${oldest} to ${client} is kept, although request ${latest} has acknowledged it`);
    }
    return undefined;
  });

const snapshotsReplaceTheLog = alwaysEach("snapshots-replace-the-log", serversIn, ({ votes, chosen, snapshot }) => {
  const first = Math.min(...votes.keys(), ...chosen.keys());
  return first < snapshot.executed ? violation(`slot ${first} is kept, although the snapshot covers it`) : undefined;
});

/** Safety must not depend on when a snapshot is taken, so a server may put it off. But it must stay ready to. */
function snapshotsAreTaken(bounds: Bounds) {
  const node = serverOf(bounds);
  const action = "take a snapshot";
  const options = { roles: { server: bounds.servers, client: bounds.clients } };
  const isDue = ({ executed, snapshot }: Server & Snapshotting) => executed - snapshot.executed >= bounds.interval;
  return alwaysEach("snapshots-are-taken", serversIn, (server) => {
    if (!isDue(server)) return undefined;
    const due = `a snapshot is due after slot ${server.executed - 1}`;
    if (!node.actions?.[action]?.enabled?.(server, 0)) return violation(`${due}, but "${action}" is not enabled`);
    if (bounds.lossy) return undefined; // trying the action is too slow for random runs
    const { state } = transition(node, { ...server }, { kind: "act", action }, options);
    return isDue(state) ? violation(`${due}, but "${action}" would not take it`) : undefined;
  });
}

export const leaderEfficiency = (bounds: Bounds) => [
  { ...requestsAreProposedOnce, mayBeEmpty: ["nodes.server[].leadership.open"] }, // if one vote is a quorum
  pipelinesAreBounded(bounds.window),
];

export const learnerEfficiency = (bounds: Bounds) => [
  replyCachesAreBounded(bounds.outstanding),
  ...(bounds.snapshots
    ? [snapshotsAreTaken(bounds), { ...snapshotsReplaceTheLog, mayBeEmpty: ["nodes.server[].votes"] }]
    : []),
];
