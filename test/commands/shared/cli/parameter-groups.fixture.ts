// A counter with grouped parameters, two of which depend on a third.
import { always, defineModel, flag, grouped, integer, transitionSystem, violation } from "synod";

type State = { count: number };

export default defineModel({
  name: "link",
  about: "a counter",
  parameters: grouped({
    sizes: { limit: integer({ default: 9, about: "the count that fails" }) },
    faults: {
      lossy: flag({ default: false, about: "loses" }),
      losses: integer({ default: 2, needs: { lossy: true }, about: "how often" }),
      retries: flag({ default: false, needs: { lossy: false }, about: "resends" }),
    },
  }),
  configurations: [
    { name: "retry", about: "retries", set: { retries: true } },
    { name: "drawn", about: "losses", draw: { lossy: [false, true], losses: [3, 4] }, simulateOnly: true },
    { name: "lossy", about: "the default losses", set: { lossy: true }, runs: 8 },
    { name: "mistaken", about: "forgets lossy", set: { losses: 3 }, full: true },
  ],
  build: ({ limit, lossy }) => ({
    system: transitionSystem<State>({
      initial: { count: 0 },
      actions: [{ name: "add", reads: ["count"], next: ({ count }) => ({ count: Math.min(3, count + 1) }) }],
    }),
    properties: [
      always<State>("small", ({ count }) => (count < limit ? undefined : violation("too large"))),
      ...(lossy ? ["a", "b", "c", "d"] : []).map((name) =>
        always<State>(name, ({ count }) => (count < 9 ? undefined : violation("too large"))),
      ),
    ],
  }),
});
