/** The view of a server for the properties about disks, deleted votes and snapshots. */

import { type Epoch, NO_EPOCH } from "../../basic-paxos/epoch.ts";
import type { AnyServerState } from "../every-layer.ts";
import type { AnyLeaderState } from "../nodes.ts";
import { isRecovering } from "../recovery/recovery.ts";
import { FIRST_SLOT, type Slot } from "../slot.ts";
import type { Snapshot } from "../snapshots/snapshot.ts";
import { readable } from "./decisions.ts";

/** With `roles=apart`, a replica is a leader's node, which has no acceptor and therefore never promises or votes. */
type Replica = AnyLeaderState & Partial<Pick<AnyServerState, "base" | "promised" | "votes">>;

export function replicaView({ name, node }: { readonly name: string; readonly node: Replica }) {
  return {
    name,
    get base(): Slot {
      return node.base ?? FIRST_SLOT;
    },
    get position() {
      return node.snapshot.position;
    },
    get executed() {
      return node.executed;
    },
    get votes() {
      return (node.votes ?? []).map(readable);
    },
    /** The slots for which it holds its own vote, a received vote or the decision. */
    get slots() {
      return [...(node.votes ?? []), ...node.heard, ...node.chosen].map(({ slot }) => slot);
    },
    get snapshot() {
      const { cache, ...snapshot } = node.snapshot;
      return { ...snapshot, caches: cachesOf(cache) };
    },
    get isRecovering() {
      return isRecovering(node);
    },
    /** How often this server has been destroyed. */
    get incarnation() {
      return node.incarnation;
    },
    get promised(): Epoch {
      return node.promised ?? NO_EPOCH;
    },
  };
}

export function cachesOf(cache: Snapshot["cache"]) {
  return cache.map(({ client, ...kept }) => ({ client: `client ${client}`, ...kept }));
}
