/** Nodes with backoff, retries and heartbeats, for the tests of `recovers`. */
import { type AboutRecovery, actorSystem, bag, check, defineNode, recovers, type System } from "synod";
import { modelOf } from "../../support/model-of.ts";

type Goal<State> = Parameters<typeof recovers<State>>[1];

export const checked = <State>(system: System<State>, goal: Goal<State>, options?: AboutRecovery<State>) =>
  check(modelOf(system, recovers("progress", goal, options)));

export async function resultOf<State>(system: System<State>, goal: Goal<State>, options?: AboutRecovery<State>) {
  return (await checked(system, goal, options)).properties[0];
}

export const HELD = { status: "held" };
export const VIOLATED = { status: "violated" };
export const STUCK = { counterexample: { evidence: { details: { isStuckForGood: true } } } };

type Counter = { count: number; isDone: boolean };
type Note = { readonly type: "note"; readonly number?: number };
export type Parts = Partial<Parameters<typeof defineNode<Counter, Note>>[0]>;

/** Without a timeout in the budget, only the fault-free run fires the timers. */
export function cluster(parts: readonly Parts[], more: object = { faults: { timeout: 0 } }) {
  const initial = () => ({ count: 0, isDone: false });
  const node = parts.map((each) => defineNode<Counter, Note>({ name: "node", initial, on: {}, ...each }));
  return actorSystem({ nodes: { node }, network: bag({ noop: "leave" }), ...more });
}

type State = { readonly nodes: { readonly node: readonly Counter[] } };
export const someIsDone = ({ nodes }: State) => nodes.node.some((each) => each.isDone);
export const countUp = (self: Counter) => void self.count++;
export const finish = (self: Counter) => void Object.assign(self, { isDone: true });
export const heartbeat = (run: NonNullable<Parts["timers"]>[string]["run"]): Parts => ({
  timers: { beat: { after: 50, run } },
});
