/**
 * Remembers what the program has returned for the latest sequence of commands. Every claim is compared with a run of
 * the whole log, which would otherwise build all earlier states again.
 */
import { sameValue } from "synod";
import { textOf } from "./text.ts";

interface Result {
  readonly state: unknown;
  readonly reply: unknown;
}

type Apply = (state: unknown, command: unknown) => Result;

const contentsOf = (state: unknown) => (typeof state === "object" ? textOf(state) : state);

export class Applications {
  private readonly apply: Apply;
  private readonly known: { readonly command: unknown; readonly result: Result }[] = [];
  /** A program that changes the state that it is given would spoil the remembered results. */
  private changesStates = false;

  constructor(apply: Apply) {
    this.apply = apply;
  }

  /** Applies a command to the state that the calls for all earlier positions have just led to. */
  at(position: number, state: unknown, command: unknown): Result {
    if (this.changesStates) return this.apply(state, command);
    const earlier = this.known[position];
    if (earlier !== undefined && sameValue(earlier.command, command)) return earlier.result;
    const before = contentsOf(state);
    try {
      const result = this.apply(state, command);
      this.known.length = position;
      this.known.push({ command, result });
      return result;
    } finally {
      this.changesStates = contentsOf(state) !== before;
    }
  }
}
