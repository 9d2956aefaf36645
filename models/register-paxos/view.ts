/**
 * The view of register Paxos that properties read. It uses getters so that a property depends only on what it reads.
 */
import { type ActorState, sometimes } from "synod";
import type { DecisionsView, HistoryView, LinearizabilityChecks, RegisterCall, RegisterResult } from "synod/properties";
import type { client } from "./client.ts";
import type { server } from "./server.ts";

/** The register's initial value. No client writes it. */
export const UNWRITTEN = "";

type Nodes = {
  readonly server: readonly ReturnType<typeof server>[];
  readonly client: readonly ReturnType<typeof client>[];
};

export type RegisterState = ActorState<Nodes, LinearizabilityChecks<RegisterCall, RegisterResult>["observers"]>;

export interface RegisterView extends DecisionsView, HistoryView<RegisterCall, RegisterResult> {
  /** The values in the replies to gets that are in flight. */
  readonly answers: readonly string[];
}

export function viewOf({ nodes, network, observed }: RegisterState): RegisterView {
  return {
    get decisions() {
      return nodes.server.flatMap(({ isDecided, accepted }, index) =>
        isDecided && accepted !== null ? [{ by: `server ${index}`, value: accepted.proposal.value }] : [],
      );
    },
    get history() {
      return observed.history;
    },
    get answers() {
      return network.ofType("getOk").map(({ message }) => message.value);
    },
  };
}

/** The same property as in Stateright. Its shortest witness takes 8 deliveries. */
export const aValueIsChosen = sometimes<Pick<RegisterView, "answers">>(
  "a-value-is-chosen",
  ({ answers }) => answers.some((value) => value !== UNWRITTEN),
  { about: "A reply with a written value is in flight to a client.", source: "Stateright, examples/paxos.rs" },
);
