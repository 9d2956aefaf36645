/**
 * Fischer's mutual exclusion. A process that finds the shared variable free writes its own number, waits, and enters if
 * the number is still there. It is correct exactly if the wait is longer than the time from a read to the write. Here
 * the variable is a node, so that time is two message delays.
 */
import { actorSystem, always, bag, defineModel, defineNode, integer, sometimes, violation } from "synod";

type Message =
  { readonly type: "read" | "written" } | { readonly type: "write" | "value"; readonly owner: number | null };
type Process = { phase: "idle" | "testing" | "writing" | "waiting" | "checking" | "critical" | "leaving" };
type State = { readonly nodes: { readonly process: readonly Process[] } };

const variable = defineNode<{ owner: number | null }, Message>({
  name: "variable",
  initial: () => ({ owner: null }),
  on: {
    read: ({ owner }, _, { from, send }) => send(from, { type: "value", owner }),
    write(self, { owner }, { from, send }) {
      self.owner = owner;
      send(from, { type: "written" });
    },
  },
});

const contender = (wait: number) =>
  defineNode<Process, Message>({
    name: "process",
    initial: () => ({ phase: "idle" }),
    actions: {
      try: {
        enabled: ({ phase }) => phase === "idle",
        run(self, { send }) {
          self.phase = "testing";
          send("variable 0", { type: "read" });
        },
      },
      leave: {
        enabled: ({ phase }) => phase === "critical",
        run(self, { send }) {
          self.phase = "leaving";
          send("variable 0", { type: "write", owner: null });
        },
      },
    },
    timers: {
      wait: {
        after: [wait, Number.POSITIVE_INFINITY],
        enabled: ({ phase }) => phase === "waiting",
        run(self, { send }) {
          self.phase = "checking";
          send("variable 0", { type: "read" });
        },
      },
    },
    on: {
      value(self, { owner }, { index, send }) {
        if (self.phase === "checking") self.phase = owner === index ? "critical" : "idle";
        else if (owner !== null) self.phase = "idle";
        else {
          self.phase = "writing";
          send("variable 0", { type: "write", owner: index });
        }
      },
      written(self) {
        self.phase = self.phase === "writing" ? "waiting" : "idle";
      },
    },
  });

export const fischer = defineModel({
  name: "fischer",
  about: "Fischer's timed mutual exclusion",
  parameters: {
    processes: integer({ default: 2, min: 2, max: 9, about: "processes" }),
    delay: integer({ default: 500, min: 1, max: 1e6, about: "the longest message delay" }),
    wait: integer({ default: 1001, min: 1, max: 1e7, about: "the shortest wait" }),
  },
  build: ({ processes, delay, wait }) => ({
    system: actorSystem({
      nodes: { variable: [variable], process: Array.from({ length: processes }, () => contender(wait)) },
      network: bag({ noop: "consume" }),
      time: { delay },
    }),
    properties: [
      always<State>("exclusion", ({ nodes }) =>
        nodes.process.filter(({ phase }) => phase === "critical").length > 1
          ? violation("two processes are in the critical section")
          : undefined,
      ),
      sometimes<State>("one-enters", ({ nodes }) => nodes.process.some(({ phase }) => phase === "critical")),
    ],
  }),
});
