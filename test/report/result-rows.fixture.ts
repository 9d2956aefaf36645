// A counter whose configurations differ in their properties, their omissions and the lengths of their traces.
import {
  actorSystem,
  always,
  bag,
  defineModel,
  defineNode,
  flag,
  integer,
  recovers,
  transitionSystem,
  violation,
} from "synod";

type State = { count: number };

const below = (name: string, limit: number) =>
  always<State>(name, ({ count }) => (count < limit ? undefined : violation("too large")));

export const stridesBelow = (limit: number) =>
  defineModel({
    name: "strides",
    about: "a counter",
    parameters: { stride: integer({ default: 1, min: 1, max: 6, about: "the size of a step" }) },
    configurations: [
      { name: "", about: "short steps" },
      { name: "long", about: "long steps", set: { stride: 6 } },
      { name: "drawn", about: "other steps", draw: { stride: [1, 2, 3] }, runs: 64 },
      { name: "nightly", about: "no declared runs", simulateOnly: true },
    ],
    build: ({ stride }) => ({
      system: transitionSystem<State>({
        initial: { count: 0 },
        actions: [{ name: "add", reads: ["count"], next: ({ count }) => ({ count: Math.min(12, count + stride) }) }],
      }),
      properties: [below("small", limit), ...(stride % 2 === 0 ? [below(`finite-${stride}`, 99)] : [])],
      leavesOut: ["resets", ...(stride === 6 ? ["odd counts"] : [])],
    }),
  });

/** In `early`, the goal holds from the start, so its property cannot fail. */
export const lateStart = defineModel({
  name: "late-start",
  about: "two nodes that finish on a timer",
  parameters: { isDone: flag({ default: false, about: "the nodes have finished at the start" }) },
  configurations: [
    { name: "late", about: "unfinished nodes" },
    { name: "early", about: "finished nodes", set: { isDone: true } },
  ],
  build({ isDone }) {
    const finish = {
      enabled: (self: { isDone: boolean }) => !self.isDone,
      run(self: { isDone: boolean }) {
        self.isDone = true;
      },
    };
    const node = defineNode<{ isDone: boolean }, never>({
      name: "node",
      initial: () => ({ isDone }),
      on: {},
      timers: { finish },
    });
    const system = actorSystem({ nodes: { node: [node, node] }, network: bag({ noop: "leave" }) });
    const ends = recovers<ReturnType<typeof system.state>>(
      "ends",
      ({ nodes }) => nodes.node.some((each) => each.isDone),
      { down: ["node 0"] },
    );
    return { system, idle: ["node: finish"], properties: [ends] };
  },
});
