/** Models that count upwards, and misbehave only late. */
import { type Action, actorSystem, bag, defineNode, type System, transitionSystem } from "synod";

/** A count at which fewer than one call in ten is audited, and the end of the count. */
export const LATE = 900;
export const END = 1_300;

export interface Counter {
  count: number;
  readonly names: ReadonlySet<string>;
  note: unknown;
}

export const initial: Counter = { count: 0, names: new Set(["a", "b"]), note: null };

/** Computes the note that a step leaves. */
export type Noting = (state: Counter) => unknown;

export const firstOf = (names: ReadonlySet<string>) => [...names][0];

/** Returns a function that depends on the order of a Set at some counts. */
export function impureAt(isImpure: (count: number) => boolean): Noting {
  return ({ count, names }) => (isImpure(count) ? firstOf(names) : null);
}

export function withActions(...nexts: readonly Action<Counter>["next"][]): System<Counter> {
  const reads = ["count", "names", "note"] as const;
  return transitionSystem({ initial, actions: nexts.map((next, at) => ({ name: "step", args: { at }, reads, next })) });
}

export const counting = (noteIn: Noting) => (state: Counter) =>
  state.count < END ? { count: state.count + 1, note: noteIn(state) } : undefined;

export const withAction = (noteIn: Noting) => withActions(counting(noteIn));

export function withHandler(noteIn: Noting) {
  const run = (self: Counter) => {
    self.note = noteIn(self);
    self.count++;
  };
  const node = defineNode<Counter, never>({
    name: "node",
    initial: () => initial,
    on: {},
    actions: { step: { enabled: ({ count }) => count < END, run } },
  });
  return actorSystem({ nodes: { node: [node] }, network: bag(), unordered: ["names"] });
}

export const impure = { code: "SYN013" };
