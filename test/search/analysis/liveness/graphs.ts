/** Small graphs for liveness tests. States are numbers, and all edges with the same label form one action. */
import {
  alwaysEventually,
  type Checkable,
  type Eventual,
  eventually,
  eventuallyAlways,
  leadsTo,
  transitionSystem,
} from "synod";

/**
 * The fairness assumption: none (`nothing`), some step is taken while any is enabled (`something`, WF(Next) in TLA+),
 * each action that stays enabled is taken (`weak`), or each action that is enabled infinitely often is taken
 * (`strong`). Free actions are exempt from fairness.
 */
export const FAIRNESS = ["nothing", "something", "weak", "strong"] as const;
export type Fairness = (typeof FAIRNESS)[number];

export type Arrow = readonly [from: number, action: string, to: number];

export interface Graph {
  readonly initial?: readonly number[];
  readonly steps: readonly Arrow[];
  /** Actions that are exempt from fairness. */
  readonly free?: readonly string[];
  readonly promise: "eventually" | "leadsTo" | "alwaysEventually" | "eventuallyAlways";
  /** The states that trigger `leadsTo`. */
  readonly from?: readonly number[];
  readonly goal: readonly number[];
}

/** Returns the fairness obligation that a step fulfils, or undefined if there is none. */
export function dutyOf({ free = [] }: Graph, fairness: Fairness, action: string): string | undefined {
  if (fairness === "nothing" || free.includes(action)) return undefined;
  return fairness === "something" ? "anything" : action;
}

interface Place {
  readonly at: number;
}

export function modelOf(graph: Graph, fairness: Fairness): Checkable<Place> {
  const { initial = [0], steps } = graph;
  const actionOf = (action: string) =>
    fairness === "something" ? (dutyOf(graph, fairness, action) ?? "free") : action;
  const actions = [...new Set(steps.map(([, action]) => actionOf(action)))].map((name) => {
    const own = steps.filter(([, action]) => actionOf(action) === name);
    const isDue = own.some(([, action]) => dutyOf(graph, fairness, action) !== undefined);
    return {
      name,
      reads: ["at"] as const,
      fair: isDue && (fairness === "strong" ? ("strong" as const) : true),
      next: ({ at }: Place) => own.filter(([from]) => from === at).map(([, , to]) => ({ at: to })),
    };
  });
  const system = transitionSystem<Place>({ initial: initial.map((at) => ({ at })), actions });
  return { name: "graph", parameters: {}, system, properties: [promiseOf(graph)] };
}

function promiseOf({ promise, from = [], goal }: Graph): Eventual<Place> {
  const isGoal = ({ at }: Place) => goal.includes(at);
  switch (promise) {
    case "eventually":
      return eventually("kept", isGoal);
    case "leadsTo":
      return leadsTo("kept", ({ at }) => from.includes(at), isGoal);
    case "alwaysEventually":
      return alwaysEventually("kept", isGoal);
    case "eventuallyAlways":
      return eventuallyAlways("kept", isGoal);
  }
}
