/**
 * The variables of Paxos.tla, partitioned so that each action reads few components. Messages are never removed from
 * `msgs`, so they are stored by sender or by ballot:
 *
 *   acceptor a   maxBal[a], and the 2b messages of a, its votes; maxVBal[a] and maxVal[a] are the latest of them
 *   ballot b     the 1a and 2a messages of b: whether it was started, which value was proposed
 *   promises b   the 1b messages of b
 *
 * The 1b messages are stored by ballot because Phase2a(b, v) reads them from all acceptors. Storing them by sender
 * would make it read the votes as well.
 */
import type { Change } from "synod";

export type Value = `v${number}`;

/** A vote, as 1b messages report it: mbal and mval. */
export interface Vote {
  readonly ballot: number;
  readonly value: Value;
}

export interface Acceptor {
  /** maxBal[a]: the highest ballot it has participated in, initially -1. */
  readonly maxBal: number;
  /** Sorted by ballot, with at most one vote per ballot. */
  readonly votes: readonly Vote[];
}

export interface Ballot {
  /** Whether the 1a message was sent. */
  readonly started: boolean;
  /** The value of the 2a message: the guard of Phase2a allows only one. */
  readonly proposed: Value | null;
}

/**
 * The 1b messages of one ballot, indexed by acceptor. Each is the reported vote, "none" if the acceptor had not voted,
 * or null if it has not answered.
 */
export type Promises = readonly (Vote | "none" | null)[];

export interface Components {
  readonly [acceptor: `acceptor ${number}`]: Acceptor;
  readonly [ballot: `ballot ${number}`]: Ballot;
  readonly [promises: `promises ${number}`]: Promises;
}

/** The size of the bounded model: TLA+'s constants Acceptor, Value and Ballot. */
export interface Size {
  readonly acceptors: number;
  readonly values: number;
  readonly ballots: number;
}

export function initialState({ acceptors, ballots }: Size): Components {
  const acceptor: Acceptor = { maxBal: -1, votes: [] };
  const ballot: Ballot = { started: false, proposed: null };
  const promises: Promises = upTo(acceptors).map(() => null);
  return Object.fromEntries<Acceptor | Ballot | Promises>([
    ...upTo(acceptors).map((a) => [`acceptor ${a}`, acceptor] as const),
    ...upTo(ballots).map((b) => [`ballot ${b}`, ballot] as const),
    ...upTo(ballots).map((b) => [`promises ${b}`, promises] as const),
  ]) as unknown as Components;
}

/** Being generic in the name stops TypeScript from adding `undefined` to the type of a computed-key lookup. */
export function read<Name extends keyof Components>(state: Pick<Components, Name>, name: Name): Components[Name] {
  return state[name];
}

/** The cast is needed because TypeScript widens a computed key to `string`. */
export function become<Name extends keyof Components>(
  name: Name,
  next: Required<Change<Components>>[Name],
): Change<Components> {
  return { [name]: next } as Change<Components>;
}

export function upTo(count: number): number[] {
  return Array.from({ length: count }, (_, each) => each);
}

/** The TLA+ constant Value. */
export function valuesUpTo(count: number): Value[] {
  return upTo(count).map((at) => `v${at + 1}` as const);
}
