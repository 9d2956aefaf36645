/** The key-value program, and the messages of its Raft. */
export type Command =
  | { readonly op: "get"; readonly key: string }
  | { readonly op: "put"; readonly key: string; readonly value: number }
  | { readonly op: "cas"; readonly key: string; readonly from: number | null; readonly to: number };
export type Reply = number | boolean | null;
export type Data = Readonly<Record<string, number>>;

export const kv = {
  initial: {} as Data,
  apply(state: Data, command: Command): { state: Data; reply: Reply } {
    const old = state[command.key] ?? null;
    if (command.op === "get") return { state, reply: old };
    if (command.op === "put") return { state: { ...state, [command.key]: command.value }, reply: old };
    return old === command.from
      ? { state: { ...state, [command.key]: command.to }, reply: true }
      : { state, reply: false };
  },
};

interface Request {
  readonly client: `${string} ${number}`;
  readonly seq: number;
  readonly command: Command;
}

/** A null request is the no-op that a new leader appends. */
export interface Entry {
  readonly term: number;
  readonly request: Request | null;
}

/** The state after the entries up to `index`, with the last reply to each client. */
export interface Machine {
  readonly index: number;
  readonly term: number;
  readonly data: Data;
  readonly sessions: Readonly<Record<string, { readonly seq: number; readonly reply: Reply }>>;
}

export type Message =
  | { readonly type: "request"; readonly seq: number; readonly command: Command }
  | { readonly type: "reply"; readonly seq: number; readonly reply: Reply }
  | { readonly type: "requestVote"; readonly term: number; readonly lastIndex: number; readonly lastTerm: number }
  | { readonly type: "vote"; readonly term: number }
  | {
      readonly type: "append";
      readonly term: number;
      readonly prevIndex: number;
      readonly prevTerm: number;
      readonly entries: readonly Entry[];
      readonly commit: number;
    }
  | { readonly type: "install"; readonly term: number; readonly snapshot: Machine }
  | { readonly type: "appended"; readonly term: number; readonly ok: boolean; readonly index: number };

export const idOf = (client: string, seq: number) => `${client}/${seq}`;
