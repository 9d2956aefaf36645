/**
 * A deterministic automaton that accepts the sequences of external events near a saved one: the saved events in their
 * order, with any of them left out, and with a limited number of others added anywhere.
 */
import { memoised } from "../../base/memo.ts";

/**
 * What may still happen. At each index is the largest number of saved events that remain if that many additions are
 * still unused. The state is 0 once nothing may happen, because the engines skip a budget with that value.
 */
export type Remaining = readonly number[] | 0;

export class Automaton {
  readonly initial: Remaining;
  private readonly saved: readonly string[];
  /** Equal states are identical, so that they can be the keys of a Map. */
  private readonly states = new Map<string, Remaining>();

  constructor(saved: readonly string[], additions: number) {
    this.saved = saved;
    this.initial = this.stateOf(new Array<number>(additions + 1).fill(saved.length));
  }

  /** Returns the state after an event, or undefined if the event is not allowed. */
  after(state: Remaining, event: string): Remaining | undefined {
    if (state === 0) return undefined;
    const ifSaved = state.map((left) => this.leftAfter(left, event));
    const ifAdded = state.slice(1);
    const lefts = ifSaved.map((left, unused) => Math.max(left, ifAdded[unused] ?? -1)).filter((left) => left >= 0);
    return lefts.length === 0 ? undefined : this.stateOf(lefts);
  }

  /** Returns how many saved events follow the first match among the last `left`, or -1 if there is no match. */
  private leftAfter(left: number, event: string): number {
    const { saved } = this;
    const match = saved.indexOf(event, saved.length - left);
    return match < 0 ? -1 : saved.length - match - 1;
  }

  /** An addition can stand for one more saved event. Counting it as such merges states that allow the same events. */
  private stateOf(lefts: number[]): Remaining {
    for (let unused = lefts.length - 2; unused >= 0; unused--) {
      const byAddition = Math.min(this.saved.length, (lefts[unused + 1] as number) + 1);
      lefts[unused] = Math.max(lefts[unused] as number, byAddition);
    }
    if (lefts.length === 1 && lefts[0] === 0) return 0;
    return memoised(this.states, lefts.join(), () => Object.freeze(lefts));
  }
}
