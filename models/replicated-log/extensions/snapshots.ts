/** The garbage collection of ../../paxos/, without its facts. A snapshot also answers a server that is recovering. */
import type { NodeExtension } from "synod";
import type { Slot } from "../../paxos/messages.ts";
import * as paxos from "../../paxos/snapshots.ts";
import type { Server, Voted } from "../server.ts";
import { withoutRecords } from "../without-records.ts";

export type { SnapshotMessage, Snapshotting } from "../../paxos/snapshots.ts";

/** Only servers with recovery.ts send this message. */
type Recover = { readonly type: "recover"; readonly slot: Slot };
export type Said = paxos.AnyMessage | Recover;
type Extension = NodeExtension<Server, paxos.Snapshotting, Said, Voted>;

export const takeSnapshot = (self: Server & paxos.Snapshotting): void => paxos.takeSnapshot(self, withoutRecords({}));

export const snapshotRules = { ...paxos.snapshotRules, takeSnapshot };

/** Makes a server take a snapshot after `every` slots. `inner` has the handlers of the server that is extended. */
export function snapshots(every: number, rules: typeof snapshotRules, inner: paxos.Handlers): Extension {
  const base = paxos.snapshots(every, rules, inner) as Extension;
  const { learn, snapshot, ...requests } = base.on as Required<NonNullable<Extension["on"]>>;
  return {
    ...base,
    restart: (self, context, plain) => base.restart?.(self, withoutRecords(context), plain),
    on: {
      ...requests,
      recover: (self, { slot }, context, plain) => requests.missing(self, { type: "missing", slot }, context, plain),
      learn,
      snapshot: (self, message, context, plain) => snapshot(self, message, withoutRecords(context), plain),
    },
  };
}
