/** What a property sees of a state: the nodes, the messages in flight, and the history. */
import type { Address, NetworkView, NodeDefinition } from "synod";
import type { MachineHistory } from "synod/properties";
import type { Client } from "./client.ts";
import type { serverOf } from "./cluster.ts";
import type { Slot, Vote } from "./messages.ts";

type ServerNode = ReturnType<typeof serverOf>;
export type ServerMessage =
  ServerNode extends NodeDefinition<infer _, infer Message, infer _Recorded> ? Message : never;

/** A vote and its voter. It is lost if only a destroyed server has cast it. */
export type Cast = Vote & { readonly by: Address; readonly isLost?: true };

export type State = {
  nodes: { server: readonly ReturnType<ServerNode["initial"]>[]; client: readonly Client[] };
  /** `network.ofType("accept")` returns envelopes of the form `{ from, to, message }`. */
  network: NetworkView<ServerMessage>;
  observed: {
    /** What has been submitted and decided so far. */
    stateMachine: MachineHistory;
    /** Every vote ever cast, the latest first. A property that reads it needs `where: ({ lemmas }) => lemmas`. */
    cast: ReadonlyMap<Slot, readonly Cast[]>;
  };
};

export const serversIn = ({ nodes }: State) => nodes.server;
