/**
 * Caches the results of the user's program for the latest sequence of commands. Every state or reply that a node
 * records is compared with a run of the whole log, which would otherwise compute all earlier states again.
 */
import { sameValue } from "synod";
import { formatValue } from "./text.ts";

interface ApplyResult {
  readonly state: unknown;
  readonly reply: unknown;
}

type ApplyFunction = (state: unknown, command: unknown) => ApplyResult;

const computeFingerprint = (state: unknown) => (typeof state === "object" ? formatValue(state) : state);

export class ApplyCache {
  private readonly apply: ApplyFunction;
  private readonly cached: { readonly command: unknown; readonly result: ApplyResult }[] = [];
  /** A program that changes the state that it is given would spoil the remembered results. */
  private changesStates = false;

  constructor(apply: ApplyFunction) {
    this.apply = apply;
  }

  /** Applies a command to the state that the calls for all earlier positions have just led to. */
  applyAt(position: number, state: unknown, command: unknown): ApplyResult {
    if (this.changesStates) return this.apply(state, command);
    const earlier = this.cached[position];
    if (earlier !== undefined && sameValue(earlier.command, command)) return earlier.result;
    const before = computeFingerprint(state);
    try {
      const result = this.apply(state, command);
      this.cached.length = position;
      this.cached.push({ command, result });
      return result;
    } finally {
      this.changesStates = computeFingerprint(state) !== before;
    }
  }
}
