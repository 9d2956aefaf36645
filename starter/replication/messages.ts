/** The messages of a replicated log, in the order in which a request causes them. */

/** A slot holds the id of a request, or null for a no-op. */
export type Entry = string | null;

export interface Vote {
  readonly epoch: number;
  readonly entry: Entry;
}

export type Message =
  /** Client to leader. The id is the client's address and a number, as in "client 0/1". */
  | { readonly type: "request"; readonly id: string }
  /** A new leader asks the replicas to ignore earlier leaders. */
  | { readonly type: "prepare"; readonly epoch: number }
  /** A replica agrees, and reports its votes. The slots before `first` are decided, and only in its snapshot. */
  | { readonly type: "promise"; readonly first: number; readonly votes: ReadonlyMap<number, Vote> }
  /** The leader proposes an entry for a slot, and replicas vote for it. */
  | { readonly type: "propose"; readonly slot: number; readonly vote: Vote }
  | { readonly type: "vote"; readonly slot: number }
  /** A majority has voted. */
  | { readonly type: "decide"; readonly slot: number; readonly entry: Entry }
  /** Replica to client. */
  | { readonly type: "reply"; readonly id: string; readonly reply: number };
