/** The observers of `replicatedStateMachine`, and how its properties find their values in a state. */
import { type Observer, SynodError } from "synod";
import type { AnyFact } from "./facts.ts";
import type { MachineHistory } from "./history.ts";
import type { Requests } from "./requests.ts";

/** With `termination` there is a second observer, `stateMachineRequests`, so pass on the whole object. */
export type MachineObservers = { readonly stateMachine: Observer<MachineHistory, AnyFact> };

/** The part of a state that the guarantees read. */
export interface ObservedMachine {
  readonly observed: { readonly stateMachine: MachineHistory; readonly stateMachineRequests?: Requests };
}

export const historyIn = ({ observed }: ObservedMachine) => required(observed?.stateMachine);

export const requestsIn = ({ observed }: ObservedMachine) => required(observed?.stateMachineRequests);

function required<Seen>(seen: Seen | undefined): Seen {
  if (seen !== undefined) return seen;
  throw new SynodError("badDefinition", "the system lacks the observers of replicatedStateMachine", {
    hint: "Write it as in: actorSystem({ nodes, network, observers })",
  });
}
