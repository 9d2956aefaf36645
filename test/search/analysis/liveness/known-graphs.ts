/** Graphs with known verdicts, each of which targets a mistake that a liveness checker could make. */
import type { Arrow, Fairness, Graph } from "./graphs.ts";

export interface KnownGraph extends Graph {
  /** The case that the graph demonstrates. */
  readonly name: string;
  /** The kinds of fairness under which the property holds. */
  readonly keptIf: readonly Fairness[];
}

const NEVER: readonly Fairness[] = [];
const ALWAYS: readonly Fairness[] = ["nothing", "something", "weak", "strong"];
const IF_ANYTHING_HAPPENS: readonly Fairness[] = ["something", "weak", "strong"];
const IF_FAIR: readonly Fairness[] = ["weak", "strong"];
const IF_STRONG: readonly Fairness[] = ["strong"];

/** Parses edges. In `0 a 1, 1 b 0`, action a leads from 0 to 1 and action b leads back. */
function arrows(text: string): readonly Arrow[] {
  return text.split(", ").map((arrow) => {
    const [from, action = "", to] = arrow.split(" ");
    return [Number(from), action, Number(to)];
  });
}

const round = "0 a 1, 1 b 0";

export const knownGraphs: readonly KnownGraph[] = [
  {
    name: "a single step to the goal needs some fairness",
    steps: arrows("0 a 1"),
    promise: "eventually",
    goal: [1],
    keptIf: IF_ANYTHING_HAPPENS,
  },
  {
    name: "the initial state satisfies the goal",
    steps: arrows("0 a 1"),
    promise: "eventually",
    goal: [0],
    keptIf: ALWAYS,
  },
  {
    name: "a terminal state that misses the goal violates the property under any fairness",
    steps: arrows("0 a 1, 0 b 2"),
    promise: "eventually",
    goal: [2],
    keptIf: NEVER,
  },
  {
    name: "a stuttering step is not progress",
    steps: arrows("0 a 0"),
    promise: "eventually",
    goal: [],
    keptIf: NEVER,
  },
  {
    name: "stuttering forever does not satisfy fairness",
    steps: arrows("0 a 0, 0 b 1"),
    promise: "eventually",
    goal: [1],
    keptIf: IF_ANYTHING_HAPPENS,
  },
  {
    name: "an action that can stutter must still make progress",
    steps: arrows("0 a 0, 0 a 1"),
    promise: "eventually",
    goal: [1],
    keptIf: IF_ANYTHING_HAPPENS,
  },
  {
    name: "two paths merge and only one has passed the goal",
    steps: arrows("0 a 1, 0 b 2, 1 c 3, 2 c 3"),
    promise: "eventually",
    goal: [1],
    keptIf: NEVER,
  },
  {
    name: "two paths merge before a loop and only one has passed the goal",
    steps: arrows("0 a 1, 0 b 2, 1 c 3, 2 c 3, 3 d 4, 4 e 3"),
    promise: "eventually",
    goal: [1],
    keptIf: NEVER,
  },
  {
    name: "eventually needs the goal only once",
    steps: arrows("0 a 1, 1 b 2, 2 c 3, 3 d 2"),
    promise: "eventually",
    goal: [1],
    keptIf: IF_ANYTHING_HAPPENS,
  },
  {
    name: "alwaysEventually needs the goal infinitely often",
    steps: arrows("0 a 1, 1 b 2, 2 c 3, 3 d 2"),
    promise: "alwaysEventually",
    goal: [1],
    keptIf: NEVER,
  },
  {
    name: "the only loop passes through the goal",
    steps: arrows(round),
    promise: "alwaysEventually",
    goal: [1],
    keptIf: IF_ANYTHING_HAPPENS,
  },
  {
    name: "an action that is enabled throughout a loop is eventually taken",
    steps: arrows(`${round}, 0 out 2, 1 out 2`),
    promise: "eventually",
    goal: [2],
    keptIf: IF_FAIR,
  },
  {
    name: "an action that is enabled once per loop needs strong fairness",
    steps: arrows(`${round}, 0 out 2`),
    promise: "eventually",
    goal: [2],
    keptIf: IF_STRONG,
  },
  {
    name: "fairness never forces a free action",
    steps: arrows(`${round}, 0 out 2, 1 out 2`),
    free: ["out"],
    promise: "eventually",
    goal: [2],
    keptIf: NEVER,
  },
  {
    name: "a run may stop when only a free action, such as a crash, is enabled",
    steps: arrows("0 a 1, 1 crash 2"),
    free: ["crash"],
    promise: "eventually",
    goal: [2],
    keptIf: NEVER,
  },
  {
    name: "free actions can keep a loop going",
    steps: arrows("0 ask 1, 1 answer 0"),
    free: ["ask"],
    promise: "eventually",
    goal: [],
    keptIf: NEVER,
  },
  {
    name: "two alternately enabled exits do not count as one continuously enabled exit",
    steps: arrows(`${round}, 0 left 2, 1 right 2`),
    promise: "eventually",
    goal: [2],
    keptIf: IF_STRONG,
  },
  {
    name: "an exit can lead to another loop",
    steps: arrows(`${round}, 0 out 2, 1 out 2, 2 c 3, 3 d 2`),
    promise: "eventually",
    goal: [],
    keptIf: NEVER,
  },
  {
    name: "only the larger of two loops in a component is fair",
    steps: arrows(`${round}, 0 on 2, 1 on 2, 2 c 0`),
    promise: "eventually",
    goal: [],
    keptIf: NEVER,
  },
  {
    name: "the fair one of two loops in a component passes through the goal",
    steps: arrows(`${round}, 0 on 2, 1 on 2, 2 c 0`),
    promise: "alwaysEventually",
    goal: [2],
    keptIf: IF_FAIR,
  },
  {
    name: "a run can avoid the state with an exit, so the component must be refined",
    steps: arrows(`${round}, 1 b 2, 2 c 0, 2 out 3`),
    promise: "eventually",
    goal: [3],
    keptIf: NEVER,
  },
  {
    name: "a run cannot avoid a state that a separate fair action leads to",
    steps: arrows(`${round}, 1 on 2, 2 c 0, 2 out 3`),
    promise: "eventually",
    goal: [3],
    keptIf: IF_STRONG,
  },
  {
    name: "every trigger leads to the goal because there is no other path",
    steps: arrows("0 ask 1, 1 answer 2, 2 rest 0"),
    free: ["ask"],
    promise: "leadsTo",
    from: [1],
    goal: [2],
    keptIf: IF_ANYTHING_HAPPENS,
  },
  {
    name: "the trigger state satisfies the goal",
    steps: arrows("0 a 1"),
    promise: "leadsTo",
    from: [0],
    goal: [0],
    keptIf: ALWAYS,
  },
  {
    name: "a loop before the trigger is not a violation",
    steps: arrows(`${round}, 0 ask 2, 2 answer 3`),
    free: ["ask"],
    promise: "leadsTo",
    from: [2],
    goal: [3],
    keptIf: IF_ANYTHING_HAPPENS,
  },
  {
    name: "a second trigger after the goal is never answered",
    steps: arrows("0 a 1, 1 b 2, 2 c 3, 3 d 2"),
    promise: "leadsTo",
    from: [0, 2],
    goal: [1],
    keptIf: NEVER,
  },
  {
    name: "only one of two initial states leads to the goal",
    initial: [0, 1],
    steps: arrows("0 a 2, 1 b 3, 3 c 1"),
    promise: "eventually",
    goal: [2],
    keptIf: NEVER,
  },
  {
    name: "a step that exits a loop does not count as taken within it",
    steps: arrows(`${round}, 0 on 2, 1 on 3, 2 c 3`),
    promise: "eventually",
    goal: [3],
    keptIf: IF_FAIR,
  },
  {
    // 0: no reader; 1 and 3: one of two readers; 2: both; 4: the writer.
    name: "two overlapping readers starve the writer",
    steps: arrows("0 one 1, 0 two 3, 1 one 0, 1 two 2, 2 one 3, 2 two 1, 3 one 2, 3 two 0, 0 writer 4, 4 writer 0"),
    promise: "alwaysEventually",
    goal: [4],
    keptIf: NEVER,
  },
];

/** A `leadsTo` property that is never triggered and so holds vacuously. */
export const neverAsked: Graph = { steps: arrows(round), promise: "leadsTo", from: [2], goal: [1] };
