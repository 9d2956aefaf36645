/** The view that properties read, and the witnesses that the search reaches the cases which the lease exists for. */
import { type ActorState, sometimes } from "synod";
import type { HistoryView, LinearizabilityChecks, RegisterCall, RegisterResult } from "synod/properties";
import type { client } from "./client.ts";
import { UNWRITTEN } from "./messages.ts";
import type { server } from "./server.ts";

type Nodes = {
  readonly server: readonly ReturnType<typeof server>[];
  readonly client: readonly ReturnType<typeof client>[];
};

export type LeaseState = ActorState<Nodes, LinearizabilityChecks<RegisterCall, RegisterResult>["observers"]>;

export interface Leader {
  readonly name: string;
  readonly epoch: number;
  /** The value with which it would answer a read. */
  readonly value: string;
  /** Whether no write has reached it in its own epoch. */
  readonly isInherited: boolean;
}

export interface LeaseView extends HistoryView<RegisterCall, RegisterResult> {
  /** The servers that are serving, including one that has been deposed during a pause. */
  readonly leaders: readonly Leader[];
  /** The values in the replies to reads that are in flight. */
  readonly answers: readonly string[];
}

export function viewOf({ nodes, network, observed }: LeaseState): LeaseView {
  return {
    get leaders() {
      return nodes.server.flatMap(({ epoch, committed, stored }, index) =>
        committed === null ? [] : [{ name: `server ${index}`, epoch, value: committed, isInherited: stored.seq === 0 }],
      );
    },
    get answers() {
      return network.ofType("value").map(({ message }) => message.value);
    },
    get history() {
      return observed.history;
    },
  };
}

export const aWriteIsReadLocally = sometimes<LeaseView>(
  "a-write-is-read-locally",
  ({ answers }) => answers.some((value) => value !== UNWRITTEN),
  { about: "A leader answers a read with a written value, without asking another server." },
);

export const aSuccessorInheritsAWrite = sometimes<LeaseView>(
  "a-successor-inherits-a-write",
  ({ leaders }) => leaders.some(({ value, isInherited }) => isInherited && value !== UNWRITTEN),
  { about: "A lease ends, and the next leader serves a value that was written before it was elected." },
);

export const aDeposedLeaderIsStale = sometimes<LeaseView>(
  "a-deposed-leader-is-stale",
  ({ leaders }) => new Set(leaders.map(({ value }) => value)).size > 1,
  { about: "A paused leader has not stepped down, although its successor has committed another value." },
);
