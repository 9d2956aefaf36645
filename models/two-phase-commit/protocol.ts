/**
 * Two-phase commit, with the same actions as the TLA+ module TwoPhase (Gray and Lamport, "Consensus on Transaction
 * Commit") so that its state counts can be compared with TLC's. The message set is partitioned by sender, and each
 * process forms one component together with the messages it has sent. An action therefore reads either a single
 * process, or one resource manager (RM) and the transaction manager (TM).
 */
import { type Action, action, type Change } from "synod";

export interface ResourceManager {
  /** rmState[i] */
  readonly state: "working" | "prepared" | "committed" | "aborted";
  /** Whether Prepared(i) is in the message set. It stays there after the RM changes state. */
  readonly sentPrepared: boolean;
}

export interface TransactionManager {
  /** tmState. The message set contains Commit exactly when this is "committed", and Abort when it is "aborted". */
  readonly state: "init" | "committed" | "aborted";
  /** tmPrepared */
  readonly prepared: ReadonlySet<number>;
}

type RmName = `rm ${number}`;
export type State = { readonly tm: TransactionManager } & { readonly [name: RmName]: ResourceManager };

/** The actions in TwoPhase's Next that involve one RM, with their TLA+ names. */
export function actionsOf(rm: number): Action<State>[] {
  return [
    rmAction("RMPrepare", rm, (self) =>
      self.state === "working" ? { ...self, state: "prepared", sentPrepared: true } : undefined,
    ),
    // Otherwise an RM would abort only when the TM does.
    rmAction("RMChooseToAbort", rm, (self) => (self.state === "working" ? { ...self, state: "aborted" } : undefined)),
    rmAndTmAction("RMRcvCommitMsg", rm, (self, tm) =>
      tm.state === "committed" ? become(rm, { ...self, state: "committed" }) : undefined,
    ),
    rmAndTmAction("RMRcvAbortMsg", rm, (self, tm) =>
      tm.state === "aborted" ? become(rm, { ...self, state: "aborted" }) : undefined,
    ),
    // This stays enabled after the TM has received the message, because messages are never removed.
    rmAndTmAction("TMRcvPrepared", rm, ({ sentPrepared }, tm) =>
      // Check for `init`; otherwise the TM would keep counting after it has decided.
      tm.state === "init" && sentPrepared ? { tm: { ...tm, prepared: new Set([...tm.prepared, rm]) } } : undefined,
    ),
  ];
}

export function actionsOfTm(rms: number): Action<State>[] {
  return [
    action<State, "tm">({
      name: "TMCommit",
      reads: ["tm"],
      next: ({ tm }) =>
        tm.state === "init" && tm.prepared.size === rms ? { tm: { ...tm, state: "committed" } } : undefined,
    }),
    action<State, "tm">({
      name: "TMAbort",
      reads: ["tm"],
      next: ({ tm }) => (tm.state === "init" ? { tm: { ...tm, state: "aborted" } } : undefined),
    }),
  ];
}

function rmAction(
  name: string,
  rm: number,
  next: (self: ResourceManager) => ResourceManager | undefined,
): Action<State> {
  return action<State, RmName>({
    name,
    args: { rm },
    reads: [nameOf(rm)],
    next: (state) => {
      const moved = next(read(state, nameOf(rm)));
      return moved && become(rm, moved);
    },
  });
}

function rmAndTmAction(
  name: string,
  rm: number,
  next: (self: ResourceManager, tm: TransactionManager) => Change<State> | undefined,
): Action<State> {
  return action<State, RmName | "tm">({
    name,
    args: { rm },
    reads: [nameOf(rm), "tm"],
    next: (state) => next(read(state, nameOf(rm)), state.tm),
  });
}

export function nameOf(rm: number): RmName {
  return `rm ${rm}`;
}

// Being generic in the name stops TypeScript from adding `undefined` to the type of a computed-key lookup.
export function read<Name extends RmName>(state: Pick<State, Name>, name: Name): State[Name] {
  return state[name];
}

// The cast is needed because TypeScript widens a computed key to `string`.
function become(rm: number, next: ResourceManager): Change<State> {
  return { [nameOf(rm)]: next } as Change<State>;
}

export function initialState(rms: number): State {
  const names = Array.from({ length: rms }, (_, rm) => nameOf(rm));
  const working: ResourceManager = { state: "working", sentPrepared: false };
  return {
    tm: { state: "init", prepared: new Set() },
    ...Object.fromEntries(names.map((name) => [name, working] as const)),
  };
}
