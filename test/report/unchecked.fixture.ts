// A counter with a goal that only a search can check, and with properties and omissions that depend on a drawn value.
import { always, defineModel, flag, integer, possible, transitionSystem, violation } from "synod";

type State = { count: number };

const small = (name: string) => always<State>(name, ({ count }) => (count < 9 ? undefined : violation("too large")));
const reaches = (name: string, goal: number) => possible<State>(name, ({ count }) => count === goal);

export default defineModel({
  name: "count",
  about: "a counter",
  parameters: {
    saves: flag({ default: false, about: "saves" }),
    interval: integer({ default: 1, needs: { saves: true }, about: "how often" }),
    batch: integer({ default: 5, needs: { saves: true, interval: 3 }, about: "how much" }),
  },
  configurations: [
    { name: "", about: "a search" },
    { name: "fixed", about: "fixed runs", runs: 8 },
    {
      name: "drawn",
      about: "never saves with the short interval",
      runs: 8,
      draw: { saves: [false, true], interval: [3, 12] },
      where: ({ saves, interval }) => saves === (interval === 12),
    },
  ],
  build: ({ saves }) => ({
    system: transitionSystem<State>({
      initial: { count: 0 },
      actions: [{ name: "add", reads: ["count"], next: ({ count }) => ({ count: Math.min(3, count + 1) }) }],
    }),
    properties: [small("small"), reaches("ends", 3), ...(saves ? [small("saved"), reaches("overflows", 99)] : [])],
    acceptWarnings: { "unchecked-property: overflows: skipped": "no search saves" },
    leavesOut: ["resets", ...(saves ? [] : ["saving"])],
  }),
});
